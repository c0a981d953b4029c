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

// probeBench has a mover whose one target has a backout queue.
type probeBench struct {
	t     *testing.T
	room  Room
	mover *Mover
	run   *capacity
}

func withProbes(t *testing.T, test func(*testing.T, *probeBench)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := &probeBench{t: t, room: Room{QMgr: "QM2", Free: 9000, MaxDepth: 9000, BackoutDepth: new(20)}}
		b.mover = &Mover{rooms: func(context.Context, string, []string) []Room { return []Room{b.room} }}
		test(t, b)
	})
}

// free waits a second, and returns how many messages a new run may send.
func (b *probeBench) free(o *actions.Order) int {
	time.Sleep(time.Second)
	b.run = b.mover.newCapacity(o)
	return b.run.targets(b.t.Context(), []string{"QM2"}, 1)[0].free
}

// probe waits until a rule may send messages, and sends them. The reader takes all, and rejects some.
func (b *probeBench) probe(rejects int) (size int, waited time.Duration) {
	for began := time.Now(); size == 0 && waited < time.Hour; waited = time.Since(began) {
		size = b.free(&actions.Order{Confirm: decide.ConfirmServed})
	}
	b.run.recordSent(slices.Repeat([]api.Moved{{QMgr: "QM2"}}, size))
	b.room.BackoutDepth = new(*b.room.BackoutDepth + rejects)
	return size, waited
}

func TestRejects_ProbesGrowUnlessNearlyAllAreSetAside(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		var sizes []int
		for _, rejects := range []int{9, 31, 128, 0} {
			size, _ := b.probe(rejects)
			sizes = append(sizes, size)
		}
		if want := []int{10, 40, 160, 10}; !slices.Equal(sizes, want) {
			t.Errorf("the probes have %v messages, want %v", sizes, want)
		}
	})
}

func TestRejects_AVerdictDoublesUntilAProbePasses(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		b.probe(10)
		var got []int
		for _, rejects := range []int{10, 10, 10, 10, 10, 10, 0, 40, 0} {
			_, waited := b.probe(rejects)
			got = append(got, int(waited.Truncate(10*time.Second).Seconds()))
		}
		if want := []int{30, 60, 120, 240, 480, 600, 600, 0, 30}; !slices.Equal(got, want) {
			t.Errorf("the verdicts last %v seconds, want %v", got, want)
		}
	})
}

func TestRejects_AVerdictEndsWithARepair_AndBindsNoPerson(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		for range 3 { // the last verdict lasts two minutes
			b.probe(10)
		}
		byRule := &actions.Order{Confirm: decide.ConfirmServed}
		for range cleanTime/time.Second + 1 {
			b.free(byRule)
		}
		if got := b.free(byRule); got != 0 {
			t.Errorf("without a get since the rejects, a run may send %d messages", got)
		}
		if got := b.free(&actions.Order{ByHand: true}); got != 8100 {
			t.Errorf("a move by hand may send %d messages, want nine tenths of MAXDEPTH", got)
		}
		b.room.LastGet = time.Now()
		if got := b.free(byRule); got != firstProbe {
			t.Errorf("after the repair, a run may send %d messages", got)
		}
	})
}

// Only the moved messages may be bad, as when a local program puts nothing else.
func TestRejects_OnlyRejectsOfNewMessagesEndALowering(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		b.probe(10)
		byRule := &actions.Order{Confirm: decide.ConfirmServed}
		setsAside := func() bool {
			for range longestWait / time.Second {
				b.free(byRule)
			}
			return b.mover.LookAtInstances(t.Context(), "", nil)[0].SetsAside
		}
		if setsAside() || b.free(byRule) != 0 {
			t.Error("a verdict on moved messages must stop the moves, and nothing else")
		}
		b.room.BackoutDepth = new(*b.room.BackoutDepth + 1)
		if !setsAside() {
			t.Error("the reader rejects new messages too, and the lowering stays")
		}
	})
}

func TestRejects_AReaderThatHandlesNewMessagesGetsNoVerdict(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		b.probe(10)
		b.free(&actions.Order{Confirm: decide.ConfirmServed})
		b.room.LastGet = time.Now().Add(stillTime)
		if size, waited := b.probe(0); size != 40 || waited > longestWait {
			t.Errorf("the second probe has %d messages, after %v", size, waited)
		}
	})
}

func TestRejects_ABurstOfOtherBadMessagesGivesNoVerdict(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		b.probe(9 + 9)
		if size, waited := b.probe(0); size != 40 || waited > longestWait {
			t.Errorf("the second probe has %d messages, after %v", size, waited)
		}
	})
}

// A busy reader never empties its queue, and its usual rejects never pause. Neither may hold up the next probe.
func TestRejects_AProbeEndsOnceItCannotFail(t *testing.T) {
	withProbes(t, func(t *testing.T, b *probeBench) {
		b.probe(1)
		b.room.Free -= 8
		if size, waited := b.probe(0); size != 40 || waited > time.Second {
			t.Errorf("the second probe has %d messages, after %v", size, waited)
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
	}{{0, 100, backlog}, {0.1, 0, backlog}, {0.1, 4, backlog}, {0.1, 20, backlog}, {0.1, 400, backlog}, {1, 0, 10}, {1, 4, 50}, {1, 100, 210}} {
		for seed := range uint64(20) {
			random := rand.New(rand.NewPCG(seed, 1))
			var count rejectCount
			moved, rejects := 0, 0
			for now := time.Unix(1, 0); now.Unix() < 60 && moved < backlog && !count.fails(); now = now.Add(step) {
				count.addReport(&Room{BackoutDepth: new(rejects)}, now)
				sent := 0
				for ; !count.fails() && count.probeRoom() > 0 && moved < backlog; moved++ {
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
