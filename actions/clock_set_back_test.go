package actions

import (
	"testing"
	"time"
)

func TestClockSetBack_StoredTimesBlockNoLowering(t *testing.T) {
	withEngine(t, func(w *world) { w.opt.Budget = 1 }, func(_ *testing.T, w *world) {
		w.end()
		ahead := time.Now().Add(time.Hour)
		w.store.raised[localQueue] = ahead
		w.store.budget = []time.Time{ahead}
		w.run()
		w.runIntervals(61)
		w.tick(w.intent("D", open, allowLast(put(disabled))))
		w.runIntervals(3)
		w.want(attrPut, disabled)
	})
}

func TestClockSetBack_ValueUndoneByARestartIsSetAgain(t *testing.T) {
	requests := 0
	withEngine(t, func(w *world) { w.opt.Reapply = func(string, string) { requests++ } }, func(t *testing.T, w *world) {
		w.tick(w.intent("D", open, allowLast(claimed(put(disabled)))))
		w.runIntervals(3)
		w.end()
		for _, claim := range w.store.claims {
			claim.Holders[0].Since = time.Now().Add(time.Hour)
		}
		w.started = time.Now()
		w.setByPerson(attrPut, enabled)
		w.run()
		if w.runIntervals(3); requests != 1 {
			t.Errorf("the rule was asked %d times, want once", requests)
		}
	})
}
