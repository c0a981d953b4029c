package redistribute

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/synctest"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// For any shares, all messages are allotted, and each target is within one message of its exact share.
func TestAllot(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 100_000).Draw(t, "n")
		weights := rapid.SliceOfN(rapid.IntRange(1, 99), 1, 12).Draw(t, "weights")
		sum := 0
		for _, w := range weights {
			sum += w
		}
		share := map[string]float64{}
		for i, w := range weights {
			share[fmt.Sprint("QM", i)] = float64(w) / float64(sum)
		}
		total := 0
		for name, got := range Allot(n, share) {
			total += got
			if exact := share[name] * float64(n); math.Abs(exact-float64(got)) > 1 {
				t.Fatalf("%s gets %d, and its part is %f", name, got, exact)
			}
		}
		if total != n {
			t.Fatalf("%d of %d are allotted", total, n)
		}
	})
}

// No target gets more messages than fit, and none is left over while a target has room.
func TestFit(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 10_000).Draw(t, "n")
		share, room, all, unbounded := map[string]float64{}, map[string]int{}, 0, false
		for i, part := range rapid.SliceOfN(rapid.IntRange(1, 9), 1, 5).Draw(t, "parts") {
			name := fmt.Sprint("QM", i)
			share[name] = float64(part)
			if rapid.Bool().Draw(t, "known") {
				room[name] = rapid.IntRange(0, 5000).Draw(t, "room")
				all += room[name]
			} else {
				unbounded = true
			}
		}
		to, left := Fit(n, share, room)
		sum := left
		for name, got := range to {
			sum += got
			if free, known := room[name]; known && got > free {
				t.Fatalf("%s gets %d and has room for %d", name, got, free)
			}
		}
		if sum != n {
			t.Fatalf("%d of %d are accounted for", sum, n)
		}
		if want := max(n-all, 0); left != 0 && unbounded || !unbounded && left != want {
			t.Fatalf("%d stay, want %d", left, want)
		}
	})
}

// fixedRoutes returns a route lookup with a fixed result.
func fixedRoutes(r Routes, err error) func(context.Context) (Routes, error) {
	return func(context.Context) (Routes, error) { return r, err }
}

func TestForesee(t *testing.T) {
	t.Parallel()
	there := Routes{Here: "QM2", Share: map[string]float64{"QM3": 1}}
	for _, c := range []struct {
		name    string
		set     func(*fakeQueue)
		rules   Rules
		routes  Routes
		outcome Outcome // empty if nothing prevents the run
		reason  string
		movable int
	}{
		{name: "all", routes: there, movable: 30},
		{name: "some stay", routes: there, set: func(q *fakeQueue) { q.here[3].addressed, q.here[4].bound = true, true }, movable: 28},
		{name: "bound, with EvenIfBound", routes: there, rules: Rules{EvenIfBound: true}, set: func(q *fakeQueue) { q.here[4].bound = true }, movable: 30},
		{name: "never", routes: there, rules: Rules{Never: true}, outcome: Refused, reason: "never", movable: 30},
		{name: "reader", routes: there, set: func(q *fakeQueue) { q.readers = 1 }, outcome: Reader, reason: "open for input", movable: 30},
		{name: "no other instance", routes: there, set: func(q *fakeQueue) { q.ready = 0 }, outcome: Waiting, reason: "no other instance", movable: 30},
		{
			name: "messages would come back", routes: Routes{Here: "QM2", Share: map[string]float64{"QM3": 0.75, "QM2": 0.25}, Remedy: "do that"},
			outcome: Refused, reason: "(25 % of them); do that", movable: 30,
		},
		{name: "no route", routes: Routes{Here: "QM2", Reason: "2189"}, outcome: Waiting, reason: "2189", movable: 30},
	} {
		q := newFakeQueue(30)
		if c.set != nil {
			c.set(q)
		}
		f, err := job(q, c.rules).Foresee(t.Context(), fixedRoutes(c.routes, nil))
		if err != nil {
			t.Fatal(err)
		}
		if (f.Prevents == nil) != (c.outcome == "") || f.Prevents != nil && (f.Prevents.Outcome != c.outcome || !strings.Contains(f.Prevents.Reason, c.reason)) {
			t.Errorf("%s: prevented by %+v", c.name, f.Prevents)
		}
		if f.Movable != c.movable || f.Depth != 30 || f.Movable+f.Skipped.Total() != 30 {
			t.Errorf("%s: %+v", c.name, f)
		}
		if f.Prevents == nil && f.To["QM3"] != c.movable {
			t.Errorf("%s: to %v", c.name, f.To)
		}
		if len(q.here) != 30 || q.dry == 0 || q.dry != q.units {
			t.Errorf("%s: %d messages left, %d units of which %d dry", c.name, len(q.here), q.units, q.dry)
		}
	}
}

// Foresee fails if it cannot read the routes or the queue, or if it is cancelled.
func TestForesee_Fails(t *testing.T) {
	t.Parallel()
	there := Routes{Here: "QM2", Share: map[string]float64{"QM3": 1}}
	q := newFakeQueue(3)
	if _, err := job(q, Rules{}).Foresee(t.Context(), fixedRoutes(there, errDown)); err == nil {
		t.Error("no error although the routes are unknown")
	}
	q.fault = func(int) (error, bool) { return errDown, false }
	if _, err := job(q, Rules{}).Foresee(t.Context(), fixedRoutes(there, nil)); err == nil {
		t.Error("no error although the queue cannot be read")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := job(newFakeQueue(3), Rules{}).Foresee(ctx, fixedRoutes(there, nil)); err == nil {
		t.Error("no error although the context is cancelled")
	}
}

// A run with a limit moves exactly that many messages if enough are movable, regardless of units in flight and
// of messages that must stay. A group that would exceed the limit stays as a whole.
func TestRunLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		groups := newFakeQueue(650)
		for i, m := range groups.here[50:] {
			m.group = 1 + i/150
		}
		runLimit(t, groups, 300, UnitSize)
		// Hide the type: rapid would call Deadline on a *testing.T, which a synctest bubble forbids.
		testseed.Check(struct{ testing.TB }{t}, func(t *rapid.T) {
			q := drawMixedQueue(t)
			runLimit(t, q, rapid.IntRange(1, len(q.here)+20).Draw(t, "limit"), rapid.IntRange(1, 60).Draw(t, "unit"))
		})
	})
}

// drawMixedQueue returns a queue of groups and single messages, some of which must stay.
func drawMixedQueue(t *rapid.T) *fakeQueue {
	q := newFakeQueue(0)
	id, longest := 0, rapid.SampledFrom([]int{1, 20, 60}).Draw(t, "longest group")
	for stretch := range rapid.IntRange(0, 12).Draw(t, "stretches") {
		groupSize := rapid.IntRange(1, longest).Draw(t, "together")
		for range rapid.IntRange(0, 20).Draw(t, "singles") + groupSize {
			m := q.put(id)
			id++
			stay := 300 // chance in a thousand that the message must stay
			if groupSize > 1 {
				m.group, stay = 1+stretch, 2
				groupSize--
			}
			m.addressed = rapid.IntRange(0, 999).Draw(t, "addressed") < stay
		}
	}
	if rapid.Bool().Draw(t, "interleaved") {
		q.here = rapid.Permutation(q.here).Draw(t, "order")
		for i, m := range q.here {
			m.seq = uint64(i + 1)
		}
	}
	return q
}

func runLimit(t rapid.TB, q *fakeQueue, limit, unit int) {
	q.inFlight = MaxInFlight
	depth, want := len(q.here), withinLimit(q.here, limit)
	j := job(q, Rules{Limit: limit, UnitSize: unit})
	j.Queue = &slowQueue{fakeQueue: q}
	r := j.Run(context.Background())
	if r.Moved != want || len(q.there) != want {
		t.Fatalf("%d moved, %d arrived, want %d of %d at a limit of %d: %+v", r.Moved, len(q.there), want, depth, limit, r)
	}
	if reached := r.Outcome == Left && strings.Contains(r.Reason, "limit"); reached != (want == limit && depth > limit) {
		t.Fatalf("%d moved, limit %d: %+v", r.Moved, limit, r)
	}
}

// withinLimit returns how many messages move if each message or whole group moves whenever it fits the limit.
func withinLimit(queue []*message, limit int) int {
	members, stays, decided := map[int]int{}, map[int]bool{}, map[int]bool{}
	for _, m := range queue {
		members[m.group]++
		stays[m.group] = stays[m.group] || m.addressed
	}
	members[0] = 1
	moved := 0
	for _, m := range queue {
		if m.addressed || m.group > 0 && (stays[m.group] || decided[m.group]) {
			continue
		}
		decided[m.group] = true
		if moved+members[m.group] <= limit {
			moved += members[m.group]
		}
	}
	return moved
}
