package mover

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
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
		byRule := &actions.Order{Confirm: decide.ConfirmServed}
		if got := freeInNewRun(byRule); got != probeSize {
			t.Errorf("the first run may send %d messages", got)
		}
		run.recordSent(slices.Repeat([]api.Moved{{QMgr: "QM2"}}, probeSize))
		room.BackoutDepth = new(20 + probeSize)
		for range quietTime / time.Second {
			if got := freeInNewRun(byRule); got != 0 {
				t.Errorf("during the pause, a run may send %d messages", got)
			}
		}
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

// A backlog of 2,000 moves to a reader that also gets new messages, and rejects a share of all.
func TestRejects_TellsAFailingReaderFromAChoosyOne(t *testing.T) {
	t.Parallel()
	const backlog, step = 2000, 250 * time.Millisecond
	for _, c := range []struct {
		share     float64
		perSecond int
		limit     int // of the moved messages
	}{{0, 100, backlog}, {0.1, 0, backlog}, {0.1, 4, backlog}, {0.1, 20, backlog}, {0.1, 400, backlog}, {1, 0, 6}, {1, 4, 45}, {1, 100, 400}} {
		for seed := range uint64(20) {
			random := rand.New(rand.NewPCG(seed, 1))
			var count rejectCount
			moved, rejects := 0, 0
			for now := time.Unix(1, 0); now.Unix() < 60 && moved < backlog && !count.fails(); now = now.Add(step) {
				count.addReport(&Room{BackoutDepth: new(rejects)}, now)
				sent := 0
				for ; !count.isPaused() && !count.fails() && count.probeRoom() > 0 && moved < backlog; moved++ {
					count.addSent(now)
					sent++
				}
				for range sent + c.perSecond/int(time.Second/step) {
					if random.Float64() < c.share {
						rejects++
					}
				}
			}
			if isSound := c.limit == backlog; count.fails() == isSound || moved > c.limit || (isSound && moved < backlog) {
				t.Errorf("%+v, seed %d: %d messages moved, and the verdict is %v", c, seed, moved, count.fails())
			}
		}
	}
}
