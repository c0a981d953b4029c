package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
)

// A paced move sends a target a limited number of messages at a time (a portion), depending on how fast its
// reader is. This reader takes 500 messages a second, so it needs 6 s for all of them. Pacing must add little,
// because a rule may wait for half of max_wait before it starts the move.
func TestPacedMove_3000Messages_KeepUpWithAFastReader(t *testing.T) {
	t.Parallel()
	for maxWait, limits := range map[time.Duration][2]time.Duration{
		time.Minute:      {12 * time.Second, 7 * time.Second},
		12 * time.Second: {15 * time.Second, 7 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newModelTarget(t, 2*time.Millisecond)
			for run, limit := range limits { // the second run reuses the measured reading rate
				begin, before, requests := time.Now(), len(m.inquiries), m.requests
				moved := m.putAndMove(t, "Q", 3000, maxWait)
				took, inquiries := time.Since(begin), len(m.inquiries)-before
				longest, last := m.longestStay("Q")
				t.Logf("max_wait %v, run %d: the last message is read after %v, none waits more than %v at the target; %d inquiries in %v",
					maxWait, run+1, last.Sub(begin), longest, inquiries, took)
				if moved.Moved != 3000 || last.Sub(begin) > limit || longest > maxWait/4 || inquiries > 1+int(took.Seconds()) || m.requests-requests > inquiries {
					t.Errorf("want at most %v, and one request a second; got %d requests, %+v", limit, m.requests-requests, moved)
				}
				time.Sleep(time.Until(last) + time.Second)
			}
		})
	}
}

func TestPacedMove_300Queues_ShareOneInquiryASecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const queues, depth = 300, 30
		m := newModelTarget(t, 20*time.Millisecond)
		for i := range queues {
			m.here[fmt.Sprint("PAY.", i)] = depth
		}
		begin, runs := time.Now(), make(chan struct{}, 64) // as many runs as the action engine allows
		var wait sync.WaitGroup
		for i := range queues {
			runs <- struct{}{}
			wait.Go(func() {
				defer func() { <-runs }()
				if moved := m.putAndMove(t, fmt.Sprint("PAY.", i), 0, time.Minute); moved.Moved != depth {
					t.Errorf("queue %d: %+v", i, moved)
				}
			})
		}
		wait.Wait()
		took, shared := time.Since(begin), slices.DeleteFunc(slices.Clone(m.inquiries), func(name string) bool { return name != "PAY.*" })
		t.Logf("%d inquiries in %v, %d of them for all queues", len(m.inquiries), took, len(shared))
		if took > 30*time.Second || len(shared) > 1+int(took.Seconds()) || len(m.inquiries)-len(shared) > maxSingleLooks {
			t.Errorf("inquiries: %v", m.inquiries)
		}
	})
}

func TestLooker_AsksForFewQueuesByName_AndNeverForAllQueues(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newModelTarget(t, 0)
		for _, queue := range []string{"ORD.1", "PAY.1", "PAY.2", "PAY.3", "PAY.4", "PAY.2"} {
			m.looker.Look(t.Context(), queue, nil)
		}
		time.Sleep(demandTTL + time.Second)
		if _, ok := m.looker.Look(t.Context(), "PAY.4", nil); ok {
			t.Error("Look succeeded for a queue that does not exist")
		}
		if want := []string{"ORD.1", "PAY.1", "PAY.2", "PAY.3", "PAY.*", "PAY.4"}; !slices.Equal(m.inquiries, want) {
			t.Errorf("inquiries: %v", m.inquiries)
		}
	})
}

func TestPacedMove_SlowReader_GetsNoBacklog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newModelTarget(t, 2*time.Second)
		moved := m.putAndMove(t, "Q", 100, time.Minute)
		longest, last := m.longestStay("Q")
		if busy := last.Sub(m.messages["Q"][0].from); moved.Moved != 100 || longest > 15*time.Second || busy > 220*time.Second {
			t.Errorf("messages waited up to %v at the target, whose reader needed %v; %+v", longest, busy, moved)
		}
	})
}

// The reader takes one message and hangs. The next run must not send another portion.
func TestPacedMove_HangingReader_GetsOnePortion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m, begin := newModelTarget(t, time.Hour), time.Now()
		first := m.putAndMove(t, "Q", 100, time.Minute)
		if took := time.Since(begin); first.Moved != 3 || first.Outcome != actions.MoveWaiting || took < 20*time.Second || took > 25*time.Second {
			t.Errorf("after %v: %+v", took, first)
		}
		m.change = func(r *Room) { r.Look = nil } // after a failed request, the last poll's report is used, which has no snapshot
		begin = time.Now()
		if next := m.putAndMove(t, "Q", 0, time.Minute); next.Moved != 0 || !strings.Contains(next.Reason, "QM2 has not taken the last messages") || time.Since(begin) > time.Second {
			t.Errorf("the next run: %+v", next)
		}
	})
}

func TestPacedMove_Targets(t *testing.T) {
	t.Parallel()
	waited := func(r *Room) { r.Look.Oldest = 16 * time.Second }
	for name, tt := range map[string]struct {
		age    int // of the oldest message on QM1
		change func(*Room)
		units  []int
		reason string
	}{
		"keeps up":                                {30, func(*Room) {}, []int{1, 2, 4, 14, 39}, ""},
		"target's messages half as old":           {32, func(r *Room) { waited(r); r.Polls = true }, []int{50, 10}, ""},
		"target's messages more than half as old": {31, waited, nil, "have waited too long"},
		"peer of an earlier release":              {30, func(r *Room) { r.Look = nil }, []int{50, 10}, ""},
		"unserved":                                {30, func(r *Room) { r.Unserved = true }, nil, "not served"},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newModelTarget(t, time.Millisecond)
			m.age, m.change = tt.age, tt.change
			if moved := m.putAndMove(t, "Q", 60, time.Minute); !slices.Equal(m.units, tt.units) || !strings.Contains(moved.Reason, tt.reason) {
				t.Errorf("%s: units %v, %+v", name, m.units, moved)
			}
		})
	}
}

// A cached snapshot of the target (a Look) does not include the messages that the previous run moved. They
// must still count against the target's free space.
func TestPacedMove_PollingTarget_IsFilledToHalf(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		m := newModelTarget(t, time.Hour)
		m.maxDepth, m.change = 100, func(r *Room) { r.Polls = true }
		first, next := m.putAndMove(t, "Q", 40, time.Minute), m.putAndMove(t, "Q", 40, time.Minute)
		if first.Moved != 40 || next.Moved != 11 || !strings.Contains(next.Reason, "half full") { // the reader has taken one
			t.Errorf("%+v\n%+v", first, next)
		}
	})
}

func TestPacedMove_WithLocalReader_SkipsTargetThatWouldBeLate(t *testing.T) {
	t.Parallel()
	for readers, want := range []int{1, 0} {
		mover := &Mover{roomsWithLooks: func(context.Context, string, []string) []Room {
			return []Room{{QMgr: "QM2", Free: 100, MaxDepth: 100, Look: &Look{At: time.Now(), Oldest: 20 * time.Second, AgeKnown: true}}}
		}}
		c := mover.newCapacity(&actions.Order{Version: 2, MaxWait: time.Minute, Backlog: true})
		c.lookAtSource = func(context.Context) Look { return Look{Oldest: 45 * time.Second, AgeKnown: true} }
		c.setReaders(readers)
		if got := c.targets(t.Context(), []string{"QM2"}, 1)[0]; got.free != want {
			t.Errorf("%d readers: %+v", readers, got)
		}
	}
}

func TestPacedMove_WhenTheMeasuredRateIsForgotten(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		between func(*testing.T, *modelTarget)
		kept    bool
	}{
		"soon":             {func(*testing.T, *modelTarget) { time.Sleep(4 * time.Minute) }, true},
		"much later":       {func(*testing.T, *modelTarget) { time.Sleep(6 * time.Minute) }, false},
		"another max_wait": {func(t *testing.T, m *modelTarget) { m.putAndMove(t, "Q", 0, time.Hour) }, false},
		"a manual run":     {func(t *testing.T, m *modelTarget) { m.putAndMove(t, "Q", 0, 0) }, true},
		"the reader was away": {func(t *testing.T, m *modelTarget) {
			m.change = func(r *Room) { r.Unserved = true }
			m.putAndMove(t, "Q", 1, time.Minute)
			m.change = func(*Room) {}
		}, false},
		"messages did not arrive": {func(t *testing.T, m *modelTarget) {
			m.stalled = true
			m.putAndMove(t, "Q", 1, time.Minute)
			m.stalled = false
		}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newModelTarget(t, time.Millisecond)
			m.putAndMove(t, "Q", 30, time.Minute)
			time.Sleep(time.Second)
			tt.between(t, m)
			m.units = nil
			if m.putAndMove(t, "Q", 30, time.Minute); (m.units[0] > 1) != tt.kept {
				t.Errorf("%s: units %v", name, m.units)
			}
		})
	}
}
