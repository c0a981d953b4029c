package actions

import (
	"sync/atomic"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
)

type switchedItems struct {
	Items
	off atomic.Bool
}

func (s *switchedItems) IsDisabled(string) bool { return s.off.Load() }

// addSwitch returns a switch that disables all rules.
func addSwitch(w *world) *atomic.Bool {
	w.engine.mu.Lock()
	defer w.engine.mu.Unlock()
	items := &switchedItems{Items: w.engine.opt.Items}
	w.engine.opt.Items = items
	return &items.off
}

func TestDisabledRule_ProgramWaitsUntilItIsEnabled(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		off, in := addSwitch(w), w.intent("S", open, script)
		off.Store(true)
		w.tick(in)
		w.runIntervals(3)
		w.wantHeld("S", decide.HoldDisabled)
		if got := w.engine.Preview(w.engine.guards.view.latest, []rule.Intent{in}); got[0].Result != "would" {
			t.Errorf("a dry run that enables the rule shows %+v", got)
		}
		off.Store(false)
		w.runIntervals(3)
		if n := w.programs.count(); n != 1 {
			t.Errorf("%d runs, want 1", n)
		}
	})
}

func TestDisabledRule_MoveStopsUntilItIsEnabled(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		off := addSwitch(w)
		w.depth, w.mover.perSecond = 1000, 1
		w.tick(w.intent("S", open, put(disabled), moveAction))
		isMoving := func() bool {
			w.runIntervals(3)
			before := w.depth
			w.runIntervals(3)
			return w.depth < before
		}
		for step, isOff := range []bool{false, true, false} {
			off.Store(isOff)
			if isMoving() == isOff {
				t.Errorf("step %d: the move ignores the switch; journal %q", step, w.results())
			}
		}
	})
}
