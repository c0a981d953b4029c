package situations

import (
	"testing"
	"time"
)

func TestAvailability_Wait(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, keys, samples string
		want                int // seconds
	}{
		{"the age of the oldest", "", "1/0/0g 0/3/8 0/5/18", 18},
		{"behind a slow reader", "", "1/9/60g 1/9/70g", 70},
		{"an empty queue", "", "1/9/60g 1/0/0g", 0},
		{"leftovers", "", "1/2/500/0g 1/2/510/0g", 0},
		{"the mover passed over the oldest before a restart", "", "0/5/70/0G", 70},
		{"uncommitted puts", "", "1/0/0g 1/2/5U 1/2/15U", 0},
		{"a message in hand is older than those behind it", "", "1/0/0g 1/0/10u 1/0/20u 1/0/70u 1/3/80u", 10},
		{"no MONQ: the reader died", "", "1/4 0/4x8", 70},
		{"no MONQ: a message arrives in a long outage", "", "1/0 0/0x20 0/1x2", 10},
		{"no MONQ: a connected reader", "", "1/4x9", 0},
		{"ignored behind a reader", "behind: ignore", "1/9/600 1/9/610", 0},
		{"ignored, and the reader died", "behind: ignore", "1/9/600 0/9/610 0/9/620 0/9/630", 20},
		{"ignored, and the old ones were moved", "behind: ignore", "1/9/600 0/9/610 0/9/620 0/2/5", 5},
		{"outside the served hours", `served: ["Sat 08:00-12:00"]`, "0/9/600 0/9/610", 0},
	} {
		b := newOutageBench(t, 2, tc.keys)
		b.play(tc.samples)
		if got := b.evaluator.slots[0].items[0].longestWait(); got != time.Duration(tc.want)*time.Second {
			t.Errorf("%s: the wait is %s, want %ds", tc.name, got, tc.want)
		}
	}
}

func TestWaitClock_StartsWithTheServedHours(t *testing.T) {
	t.Parallel()
	var c waitClock
	a := assessment{waiting: 9, wait: 8 * time.Hour, latest: queueReading{at: benchStart, monitored: true}}
	c.advance(&a, true, false)
	a.latest.at = benchStart.Add(sampleGap)
	if c.advance(&a, true, true); c.wait != sampleGap {
		t.Errorf("the night's messages have waited %s", c.wait)
	}
}
