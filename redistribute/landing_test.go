package redistribute

import (
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Whatever room the other instance has, whether it is up and what it makes of
// messages that it does not take: the report says of each message where it is, and
// the run sends few that are not taken.
func TestLanding_AddsUp(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		depth := rapid.IntRange(1, 400).Draw(rt, "depth")
		away := &elsewhere{
			room: rapid.IntRange(0, 500).Draw(rt, "room"), pace: rapid.SampledFrom([]int{0, 3, 20, 100}).Draw(rt, "pace"),
			dead: rapid.SampledFrom([]int{0, 0, 3, 10_000}).Draw(rt, "dead letters"),
			fate: Fate{To: map[string]int{}, Why: map[string]int{}},
		}
		flying := rapid.IntRange(1, 4).Draw(rt, "in flight")
		synctest.Test(t, func(t *testing.T) {
			q := newFakeQueue(depth)
			q.inFlight, q.away = flying, away
			ledger := NewLedger(0, nil)
			rep := (&Job{Name: "Q", Queue: q, Ledger: ledger}).Run(t.Context())
			if rep.Moved != len(q.there) || rep.InTransit != len(away.moving) || rep.DeadLetter != len(away.lost) || rep.Remaining != len(q.here) {
				t.Fatalf("%d there, %d on their way, %d dead, %d here; the report says %+v", len(q.there), len(away.moving), len(away.lost), len(q.here), rep)
			}
			if rep.Taken != 0 || rep.Refused < q.home || rep.Refused > rep.Remaining {
				t.Fatalf("%d came home: %+v", q.home, rep)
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
func TestLanding_OneForAMemberThatIsDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newFakeQueue(500)
		q.away = &elsewhere{room: 1000, fate: Fate{To: map[string]int{}, Why: map[string]int{}}}
		rep := (&Job{Name: "Q", Queue: q, Ledger: NewLedger(0, nil)}).Run(t.Context())
		if rep.InTransit != 1 || rep.Remaining != 499 || rep.Reason != "1 message is still on its way" || rep.Took > 2*arrivalTimeout {
			t.Errorf("%+v", rep)
		}
	})
}

// A queue manager that ends may have told the fate of messages in its last answer: it
// counts, since nobody is there to ask again.
func TestLanding_FateOfAFailedLookCounts(t *testing.T) {
	t.Parallel()
	for _, failed := range []int{2, 3, 4} { // after the unit, while waiting for messages to land, and at the end
		synctest.Test(t, func(t *testing.T) {
			q := newFakeQueue(1)
			q.away = &elsewhere{room: 1000, fate: Fate{To: map[string]int{}, Why: map[string]int{}}}
			q.blindness = func(n int) (bool, error) {
				if n < failed {
					return false, nil
				}
				q.away.pace = 1
				return n == failed, errDown
			}
			rep := (&Job{Name: "Q", Queue: q, Ledger: NewLedger(0, nil)}).Run(t.Context())
			if rep.Outcome != Failed || rep.Moved != 1 || rep.InTransit != 0 || len(q.there) != 1 {
				t.Errorf("look %d failed, %d messages there: %+v", failed, len(q.there), rep)
			}
		})
	}
}
