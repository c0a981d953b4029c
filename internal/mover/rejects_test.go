package mover

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/mqengine/api"
)

// A verdict outlasts its run, and ends once the reader has worked for a while.
func TestRejects_AFailingReaderGetsOnlyTheProbe(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		room := Room{QMgr: "QM2", Free: 900, MaxDepth: 900, BackoutDepth: new(20)}
		mover := &Mover{rooms: func(context.Context, string, []string) []Room { return []Room{room} }}
		var run *capacity
		freeInNewRun := func(o *actions.Order) int {
			time.Sleep(time.Second)
			run = mover.newCapacity(o)
			return run.targets(t.Context(), []string{"QM2"}, 1)[0].free
		}
		byRule := &actions.Order{Confirm: actions.ConfirmServed}
		if got := freeInNewRun(byRule); got != probeSize {
			t.Errorf("the first run may send %d messages", got)
		}
		run.recordSent(slices.Repeat([]api.Moved{{QMgr: "QM2"}}, probeSize))
		room.BackoutDepth = new(20 + probeSize)
		if got := freeInNewRun(byRule); got != 0 || !mover.LookAtInstances(t.Context(), "", nil)[0].SetsAside {
			t.Errorf("after the rejects, a run may send %d messages", got)
		}
		if got := freeInNewRun(&actions.Order{ByHand: true}); got != 810 {
			t.Errorf("a move by hand may send %d messages, want nine tenths of MAXDEPTH", got)
		}
		time.Sleep(cleanTime)
		if got := freeInNewRun(byRule); got != 0 {
			t.Errorf("without a get since, a run may send %d messages", got)
		}
		room.LastGet = time.Now()
		freeInNewRun(byRule)
		run.recordSent(slices.Repeat([]api.Moved{{QMgr: "QM2"}}, probeSize))
		if got := freeInNewRun(byRule); got != 810 {
			t.Errorf("after the repair and a new probe, a run may send %d messages", got)
		}
	})
}
