package actions

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func withKeeper(w *world) { w.opt.Keeper = &fakeKeeper{records: map[decide.Target][]decide.Out{}} }

// fillChangeSlots makes every change wait until free is called.
func (w *world) fillChangeSlots() (free func()) {
	slots := w.engine.workers.executor.changeSlots
	for range maxChanges {
		slots <- struct{}{}
	}
	return func() {
		<-slots
		w.sleep(0)
	}
}

func (w *world) availabilityIntent(edge rule.Edge, actions ...rule.Action) rule.Intent {
	in := w.intent("D", edge, actions...)
	in.MaxWait = time.Minute
	return in
}

func TestWaitingLowering_SurvivesItsRepeat(t *testing.T) {
	for name, clears := range map[string]bool{"still open": false, "cleared after the repeat": true} {
		t.Run(name, func(t *testing.T) {
			withEngine(t, withKeeper, func(t *testing.T, w *world) {
				w.depth = 3
				w.setPeerReport(sample.ServiceServed, 1)
				free := w.fillChangeSlots()
				w.tick(w.availabilityIntent(open, claimed(put(disabled))))
				w.tick(w.availabilityIntent(rule.EdgeRepeat, claimed(put(disabled)), moveAction))
				if clears {
					w.tick(w.availabilityIntent(closed, revert))
				}
				free()
				isWithdrawn := slices.Contains(w.results(), "put DISABLED superseded")
				if isWithdrawn != clears || (len(w.sets) == 0) != clears {
					t.Errorf("%d changes, journal %q", len(w.sets), w.results())
				}
				if w.mover.runs > 0 {
					t.Error("the move has not waited for the lowering to spread")
				}
				w.runIntervals(2)
				if !clears {
					w.wantDepth(0)
				}
				w.tick(w.availabilityIntent(closed, revert))
				w.want(attrPut, enabled)
			})
		})
	}
}

func TestRun_YieldsToLowerings_ForAQuarterOfMaxWait(t *testing.T) {
	withEngine(t, withKeeper, func(t *testing.T, w *world) {
		w.depth = 3
		w.setPeerReport(sample.ServiceServed, 1)
		w.tick(w.availabilityIntent(open, put(disabled), moveAction))
		for range longLine {
			w.engine.workers.executor.changeLine.join(&waitingStep{place: time.Now()})
		}
		w.runIntervals(14)
		w.wantDepth(3)
		w.runIntervals(3)
		w.wantDepth(0)
	})
}

func TestPlaceInLine_OldMessagesFirst_EmptyRestoresLast(t *testing.T) {
	en, now := &entry{intent: rule.Intent{MaxWait: time.Minute}}, time.Now()
	place := func(kind decide.Kind, queue sample.Attributes) time.Time {
		s := step{entry: en, at: now, decision: decide.Decision{Kind: kind}, row: sample.Row{Env: queue}}
		return s.placeInLine()
	}
	places := []time.Time{
		place(decide.KindRaising, sample.Attributes{CURDEPTH: 1, MSGAGE: 9}),
		place(decide.KindLowering, sample.Attributes{CURDEPTH: 5, MSGAGE: 1}),
		place(decide.KindLowering, sample.Attributes{}),
		place(decide.KindRaising, sample.Attributes{}),
	}
	for i := range len(places) - 1 {
		if !places[i].Before(places[i+1]) {
			t.Errorf("step %d does not come before the next", i)
		}
	}
}

// countingStore has the number of intents whose progress each transaction stores.
type countingStore struct {
	Store
	sizes []int
}

func (s *countingStore) SaveActions(u statedb.Update) error {
	s.sizes = append(s.sizes, len(u.Progress))
	return nil
}

func TestSave_WaitingWorkersShareATransaction(t *testing.T) {
	store := new(countingStore)
	st := newState(&Options{Store: store}, new(statedb.Stored))
	st.saving.Lock() // an earlier transaction
	entries := []*entry{{intent: rule.Intent{ID: "a"}}, {intent: rule.Intent{ID: "b"}}}
	for _, en := range entries {
		st.outbox.add(en)
	}
	var workers sync.WaitGroup
	for _, en := range entries {
		workers.Go(func() { st.save(en) })
	}
	for waiting, began := 0, time.Now(); waiting < len(entries) && time.Since(began) < 10*time.Second; {
		st.mu.Lock()
		waiting = len(st.outbox.unsavedProgress)
		st.mu.Unlock()
	}
	st.saving.Unlock()
	workers.Wait()
	if !slices.Equal(store.sizes, []int{2}) {
		t.Errorf("the transactions have %v intents", store.sizes)
	}
}
