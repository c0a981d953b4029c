package redistribute

import (
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// The report accounts for every message, whether the other instance is up or down, has room or not, and
// returns or dead-letters refused messages. The number of messages in transit stays bounded.
func TestLanding_AddsUp(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		depth := rapid.IntRange(1, 400).Draw(rt, "depth")
		remote := &remoteInstance{
			room: rapid.IntRange(0, 500).Draw(rt, "room"), pace: rapid.SampledFrom([]int{0, 3, 20, 100}).Draw(rt, "pace"),
			dead: rapid.SampledFrom([]int{0, 0, 3, 10_000}).Draw(rt, "dead letters"),
			fate: Fate{To: map[string]int{}, Why: map[string]int{}},
		}
		activeUnits := rapid.IntRange(1, 4).Draw(rt, "in flight")
		synctest.Test(t, func(t *testing.T) {
			q := newFakeQueue(depth)
			q.inFlight, q.remote = activeUnits, remote
			ledger := NewLedger(0, nil)
			rep := (&Job{Name: "Q", Queue: q, Ledger: ledger}).Run(t.Context())
			if rep.Moved != len(q.there) || rep.InTransit != len(remote.moving) || rep.DeadLetter != len(remote.lost) || rep.Remaining != len(q.here) {
				t.Fatalf("%d arrived, %d in transit, %d dead, %d remaining; the report is %+v", len(q.there), len(remote.moving), len(remote.lost), len(q.here), rep)
			}
			if rep.Taken != 0 || rep.Refused < q.returned || rep.Refused > rep.Remaining {
				t.Fatalf("%d were returned: %+v", q.returned, rep)
			}
			known, err := ledger.Known("Q", time.Now())
			if err != nil || len(known) != rep.Moved+rep.InTransit+rep.DeadLetter {
				t.Fatalf("the ledger knows %d messages: %+v, %v", len(known), rep, err)
			}
			if rep.InTransit > maxTransit+MaxInFlight*UnitSize {
				t.Fatalf("%d messages went to an instance that does not take them in time", rep.InTransit)
			}
		})
	})
}

// An instance that is down gets one message, not all of them.
func TestLanding_MemberDown_GetsOneMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newFakeQueue(500)
		q.remote = &remoteInstance{room: 1000, fate: Fate{To: map[string]int{}, Why: map[string]int{}}}
		rep := (&Job{Name: "Q", Queue: q, Ledger: NewLedger(0, nil)}).Run(t.Context())
		if rep.InTransit != 1 || rep.Remaining != 499 || rep.Reason != "1 message is still on its way" || rep.Took > 2*arrivalTimeout {
			t.Errorf("%+v", rep)
		}
	})
}

// A queue manager that is ending may report the Fate of messages together with an error. The report must use
// it, because there is no later chance to ask.
func TestLanding_FateOfAFailedLookCounts(t *testing.T) {
	t.Parallel()
	for _, failed := range []int{2, 3, 4} { // after the unit, while waiting for messages to land, and at the end
		synctest.Test(t, func(t *testing.T) {
			q := newFakeQueue(1)
			q.remote = &remoteInstance{room: 1000, fate: Fate{To: map[string]int{}, Why: map[string]int{}}}
			q.lookFault = func(n int) (bool, error) {
				if n < failed {
					return false, nil
				}
				q.remote.pace = 1
				return n == failed, errDown
			}
			rep := (&Job{Name: "Q", Queue: q, Ledger: NewLedger(0, nil)}).Run(t.Context())
			if rep.Outcome != Failed || rep.Moved != 1 || rep.InTransit != 0 || len(q.there) != 1 {
				t.Errorf("look %d failed, %d messages there: %+v", failed, len(q.there), rep)
			}
		})
	}
}
