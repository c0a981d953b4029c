package mover

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/backend/backendtest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/redistribute"
)

// forecast returns the forecast for the order that p.move would use.
func forecast(t *testing.T, p *backendtest.Pair, change func(*actions.Order)) redistribute.Forecast {
	t.Helper()
	o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL"}
	if change != nil {
		change(&o)
	}
	f, err := New(p.Link, p.Ledger, Options{}).Foresee(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if f.Depth != f.Movable+f.Skipped.Total()+f.Uncommitted+f.Expired {
		t.Errorf("the forecast does not add up: %+v", f)
	}
	return f
}

// For any mix of messages, the run matches its forecast in every count, and the forecast itself moves nothing.
// The first queue is deeper than the engine scans in one call.
func TestForesee_AgreesWithTheRun(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	p := backendtest.NewPair(t, "BOTHRESH(2) HARDENBO")
	seed := testseed.Seed(t)
	for i, n := range []int{4500, 300, 40, 300} {
		seed := seed + uint64(i)
		t.Logf("seed %d, %d messages", seed, n)
		backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		x := newPopulation(t, p, seed)
		x.generate(n)
		x.put()
		for _, s := range x.testMessages {
			if s.fate == returned {
				md := &s.msg.MD
				key := redistribute.Key{MsgID: md.MsgId, CorrelID: md.CorrelId, PutDateTime: md.PutDateTime}
				if err := p.Ledger.Note("DCQ1", []redistribute.Sent{{Key: key}}, time.Now()); err != nil {
					t.Fatal(err)
				}
			}
		}
		x.putExpiring(n/25+1, time.Millisecond)
		backendtest.Eventually(t, "expiry of all short-lived messages", func() bool {
			return x.count(func(s *testMessage) bool {
				return s.fate == expiring && !time.Now().After(s.expires.Add(10*time.Millisecond))
			}) == 0
		})
		p.Lower(t)
		evenIfBound := func(o *actions.Order) { o.EvenIfBound = i == 1 }
		compareForecastWithRun(t, p, evenIfBound)
		if err := x.getter.Back(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := x.putter.Commit(t.Context()); err != nil {
			t.Fatal(err)
		}
		compareForecastWithRun(t, p, evenIfBound)
		p.WaitForDelivery(t)
	}
}

// compareForecastWithRun makes a forecast, runs the move and compares the two.
func compareForecastWithRun(t *testing.T, p *backendtest.Pair, change func(*actions.Order)) {
	t.Helper()
	before := backendtest.Depth(t, p.C2, "DCQ1")
	f := forecast(t, p, change)
	if f.Prevents != nil || before != f.Depth || backendtest.Depth(t, p.C2, "DCQ1") != before {
		t.Fatalf("%+v of %d messages", f, before)
	}
	m := move(t, p, change)
	type sums struct {
		Start, Moved, Expired int
		Left                  journal.Left
		To                    string
	}
	want := sums{f.Depth, f.Movable, f.Expired, actions.LeftOf(&f.Skipped), fmt.Sprint(f.To)}
	got := sums{m.Start, m.Moved, m.Expired, m.Left, fmt.Sprint(m.To)}
	if f.Movable == 0 {
		want.To = "map[]"
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-forecast +run: %s\n%+v\n%+v", diff, f, m)
	}
}

// The forecast reports why a run would be refused or would have to wait, and how many messages could move
// otherwise. Prevented reports the same reason.
func TestForesee_ReportsWhyARunIsPrevented(t *testing.T) {
	t.Parallel()
	p := backendtest.NewPair(t, "")
	h := backendtest.Open(t, p.C2, "DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	for i := range 7 {
		m := &local.Message{MD: mqi.NewMD(), Body: []byte{byte(i)}}
		if _, err := p.C2.Put(t.Context(), h, m, mqi.PMO{}); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name, commands, undo string
		outcome              redistribute.Outcome
		reason               string
	}{
		{
			"not lowered", "ALTER QLOCAL(DCQ1) PUT(ENABLED)", "", redistribute.Refused,
			"messages put here return here (100 % of them); disable this instance first: ALTER QLOCAL(DCQ1) PUT(DISABLED); MQ then refuses messages that are bound or addressed to the instance, so enable PUT again after the move",
		},
		{
			"not lowered, CLWLUSEQ(ANY)", "ALTER QLOCAL(DCQ1) CLWLUSEQ(ANY)", "ALTER QLOCAL(DCQ1) CLWLUSEQ(QMGR)", redistribute.Refused,
			"messages put here return here (50 % of them); disable this instance first: ALTER QLOCAL(DCQ1) PUT(DISABLED); MQ then refuses messages that are bound or addressed to the instance, so enable PUT again after the move",
		},
		{"gets are disabled", "ALTER QLOCAL(DCQ1) GET(DISABLED)", "ALTER QLOCAL(DCQ1) GET(ENABLED)", redistribute.Refused, "the queue is GET(DISABLED)"},
		{"no other instance", "SUSPEND QMGR CLUSTER(C1)", "RESUME QMGR CLUSTER(C1)", redistribute.Waiting, "no other instance is ready"},
	} {
		at := p.C2
		if c.name == "no other instance" {
			backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
			at = p.C3
		} else {
			p.Lower(t) // waits until QM2 knows the other instance
			backendtest.MQSC(t, p.C2, "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		}
		backendtest.MQSC(t, at, c.commands)
		backendtest.Eventually(t, c.name, func() bool {
			f := forecast(t, p, nil)
			return f.Prevents != nil && f.Prevents.Outcome == c.outcome && f.Prevents.Reason == c.reason
		})
		if f := forecast(t, p, nil); f.Movable != 7 || len(f.To) != 0 {
			t.Errorf("%s: %+v", c.name, f)
		}
		o := actions.Order{Queue: "DCQ1", Base: "DCQ1", Type: "QLOCAL"}
		if end, err := New(p.Link, p.Ledger, Options{}).Prevented(t.Context(), o); err != nil || end == nil || end.Reason != c.reason {
			t.Errorf("%s: %+v, %v", c.name, end, err)
		}
		if c.undo != "" {
			backendtest.MQSC(t, at, c.undo)
		}
	}
	if n := backendtest.Depth(t, p.C2, "DCQ1"); n != 7 {
		t.Errorf("%d messages are left of 7", n)
	}
}
