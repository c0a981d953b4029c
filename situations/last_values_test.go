package situations

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// notes is a NoteStore that counts its writes.
type notes struct {
	texts  map[string]string
	writes int
}

func (n *notes) Noted(name string) (string, error) { return n.texts[name], nil }

func (n *notes) Note(name, value string) error {
	n.texts[name] = value
	n.writes++
	return nil
}

// lifeOf runs a runner while do runs, and returns the situations that are then open.
func lifeOf(t *testing.T, f *fakeQM, n *notes, rules string, do func()) (open []string) {
	t.Helper()
	r, err := New(Options{QMgr: "QM2", Source: f, Store: f, Notes: n, Sink: f, Rules: mustLoad(t, rules)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) }) // it returns no error
	do()
	stop()
	running.Wait()
	for _, s := range r.evaluator.live {
		if it := r.evaluator.slots; len(it) > 0 && it[0].itemFor(s).isOpenNow(nil) {
			open = append(open, s.Name)
		}
	}
	slices.Sort(open)
	return open
}

const changeRules = `version: 3
defaults: {sample: 10s, clear_for: 1h, for: 1 sample}
situations:
  - {name: Alerts, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 0, severity: minor}
  - {name: Events, watch: {queue: DCQ1}, formula: 0 < CHANGE(IPPROCS), actions: [{event: more}]}
  - {name: Rate, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 1, severity: minor}
  - {name: Acts, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 0, actions: [{exec: [/bin/true]}]}
  - {name: ActsAtTheEnd, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 0, severity: minor, on_clear: [{exec: [/bin/true]}]}
  - {name: Named, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 0, severity: minor}
  - {name: Between, watch: {queue: DCQ1}, formula: SITUATION("Named"), severity: minor}
  - {name: Ends, watch: {queue: DCQ1}, formula: CHANGE(IPPROCS) > 0, severity: minor}
  - {name: Names, watch: {queue: DCQ1}, formula: SITUATION("Between"), until: {situation: Ends}, actions: [{exec: [/bin/true]}]}
`

func TestLastValues_ShowAChangeAcrossRestarts(t *testing.T) {
	t.Parallel()
	for readers, want := range map[int]string{1: "[]", 5: "[Alerts Events]"} {
		synctest.Test(t, func(t *testing.T) {
			f, n := newFakeQM(), &notes{texts: map[string]string{}}
			awhile := func() { advance(25 * time.Second) }
			lifeOf(t, f, n, changeRules, awhile)
			f.set(func(f *fakeQM) { f.readers, f.err = readers, errors.New("it is down") })
			lifeOf(t, f, n, changeRules, func() { advance(2 * earlierValuesTime) })
			f.set(func(f *fakeQM) { f.err = nil })
			if got := fmt.Sprint(lifeOf(t, f, n, changeRules, awhile)); got != want {
				t.Errorf("with %d readers, %s are open, want %s", readers, got, want)
			}
		})
	}
}

func TestLastValues_AreWrittenSeldom_AndAtTheStop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, n := newFakeQM(), &notes{texts: map[string]string{lastValuesNote: "damaged"}}
		lifeOf(t, f, n, changeRules, func() {
			advance(time.Hour)
			if n.writes != 1 {
				t.Errorf("%d writes in an hour without a change", n.writes)
			}
			for i := range 32 {
				f.set(func(f *fakeQM) { f.readers = 100 + i })
				advance(10 * time.Second)
			}
		})
		const want = `{"Alerts":{"DCQ1":{"IPPROCS":131}},"Events":{"DCQ1":{"IPPROCS":131}}}`
		if n.writes != 13 || n.texts[lastValuesNote] != want {
			t.Errorf("%d writes have left %s", n.writes, n.texts[lastValuesNote])
		}
	})
}
