package actions

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

const slowWrite = 3500 * time.Millisecond

// slowKeeper takes slowWrite to record a lowering.
type slowKeeper struct{ *fakeKeeper }

func (k slowKeeper) Keep(ctx context.Context, t Target, lowered []Out) error {
	if len(lowered) > 0 {
		time.Sleep(slowWrite)
	}
	return k.fakeKeeper.Keep(ctx, t, lowered)
}

func slowJournal(w *world) { w.journal.syncTakes = slowWrite }

func TestSlowStart_ReaderIsBack_NothingIsLowered(t *testing.T) {
	t.Parallel()
	for _, slow := range []string{"journal", "keeper"} {
		t.Run(slow, func(t *testing.T) {
			keeper := &fakeKeeper{records: map[Target][]Out{}}
			bubble(t, func(w *world) {
				if w.opt.Keeper = (slowKeeper{keeper}); slow == "journal" {
					w.opt.Keeper, w.journal.syncTakes = keeper, slowWrite
				}
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("S", open, claimed(put(disabled)), moving))
				w.pass(1)
				w.tick(w.intent("S", closed, revert))
				w.pass(10)
				want := []string{"put DISABLED started", "put DISABLED superseded", "revert no_change"}
				if diff := cmp.Diff(want, w.results()); diff != "" {
					t.Error(diff)
				}
				if len(w.sets) > 0 || len(keeper.records) > 0 || len(w.store.claims) > 0 {
					t.Errorf("changes %v, records %v, claims %v; want none", w.sets, keeper.records, w.store.claims)
				}
			})
		})
	}
}

func TestSlowStart_ReaderStaysAway_IsLowered(t *testing.T) {
	bubble(t, slowJournal, func(_ *testing.T, w *world) {
		w.tick(w.intent("S", open, claimed(put(disabled))))
		w.pass(3)
		w.want(attrPut, enabled)
		time.Sleep(time.Second)
		synctest.Wait()
		w.want(attrPut, disabled)
	})
}

func TestSlowStart_SituationCleared_NoActionRuns(t *testing.T) {
	t.Parallel()
	for _, a := range []situations.Action{script, {Verb: situations.VerbMQSC, Value: "PING QMGR"}, hang(time.Second)} {
		t.Run(string(a.Verb), func(t *testing.T) {
			commands := 0
			bubble(t, func(w *world) {
				slowJournal(w)
				withReader(&hungWorld{})(w)
				w.opt.Commands = commandFunc(func() { commands++ })
			}, func(t *testing.T, w *world) {
				w.pass(2)
				w.tick(w.intent("S", open, a, moving))
				w.pass(1)
				w.tick(w.intent("S", closed))
				w.pass(15)
				if commands > 0 || w.programs.count() > 0 || w.readers != 1 || w.depth != 50 {
					t.Errorf("%d commands and %d programs ran; %d readers and %d messages are left", commands, w.programs.count(), w.readers, w.depth)
				}
				if lines := w.journal.all(); len(lines) < 2 || lines[1].Result != journal.Superseded {
					t.Errorf("journal: %v", w.results())
				}
			})
		})
	}
}

// An obstacle that comes during the wait delays the lowering and does not cancel it.
func TestSlowStart_Obstacle_LowersAfterIt(t *testing.T) {
	t.Parallel()
	var inactive atomic.Value
	for name, obstacle := range map[string]struct{ begin, end func(*world) }{
		"hold":           {func(w *world) { w.hold(queueName) }, func(w *world) { w.release(queueName) }},
		"maintenance":    {func(w *world) { w.items.window = true }, func(w *world) { w.items.window = false }},
		"another daemon": {func(*world) { inactive.Store("host7 acts") }, func(*world) { inactive.Store("") }},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(w *world) {
				if slowJournal(w); name == "another daemon" {
					inactive.Store("")
					w.opt.Inactive = func() string { return inactive.Load().(string) }
				}
			}, func(t *testing.T, w *world) {
				w.tick(w.intent("S", open, claimed(put(disabled))))
				w.pass(1)
				obstacle.begin(w)
				w.pass(10)
				w.want(attrPut, enabled)
				obstacle.end(w)
				w.pass(5)
				w.want(attrPut, disabled)
				w.tick(w.intent("S", closed, revert))
				w.pass(5)
				w.want(attrPut, enabled)
				if !slices.Contains(w.results(), "put DISABLED superseded") {
					t.Errorf("the first attempt has no end: %v", w.results())
				}
			})
		})
	}
}
