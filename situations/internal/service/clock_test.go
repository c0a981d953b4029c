package service

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
)

func TestLongestWait_WithoutMONQ_AfterARestart(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, samples string
		isOldState    bool
		want          time.Duration
	}{
		{"the queue was empty", "1/0 0/0x9", false, 0},
		{"a message had just come", "1/0 0/0x8 0/1", false, 10 * time.Second},
		{"messages had waited long", "1/0 0/1x9", false, 90 * time.Second},
		{"the state of 0.4.0", "1/0 0/0x9", true, 100 * time.Second},
	} {
		b := newTrackerBench(formula.RejectRate{})
		b.play(t, tc.name, tc.samples, ".x10", func(*trackerBench) string { return "." })
		memory := Memory{LastServedAt: b.LastServedAt}
		if !tc.isOldState {
			memory.Stranding = b.Stranding()
		}
		b.Tracker = NewTracker(memory)
		b.observe("0/1")
		if got := b.LongestWait(); got != tc.want {
			t.Errorf("%s: the wait is %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestWaitClock_MessageInHand(t *testing.T) {
	t.Parallel()
	const next = 5 * time.Second // the wait of the oldest available message
	crashes := ReaderPattern{LeftQuickly: true, samplesUntilSteady: 2}
	for name, c := range map[string]struct {
		pattern              ReaderPattern
		waited, inHand, want time.Duration
	}{
		"a crash loop":           {crashes, 70 * time.Second, 80 * time.Second, 80 * time.Second},
		"it was got in time":     {crashes, 55 * time.Second, 65 * time.Second, next},
		"it was committed":       {crashes, 70 * time.Second, 20 * time.Second, next},
		"the reader is back":     {ReaderPattern{samplesUntilSteady: 2}, 70 * time.Second, 80 * time.Second, next},
		"the reader has settled": {ReaderPattern{LeftQuickly: true}, 70 * time.Second, 80 * time.Second, next},
	} {
		clock := waitClock{wait: c.waited, measuredAt: time.Unix(0, 0)}
		reading := Reading{At: time.Unix(10, 0), Readers: 1, Depth: 1, Uncommitted: 1, Monitored: true, OldestAge: c.inHand}
		a := Assessment{Latest: reading, Pattern: c.pattern, Backlog: Backlog{Count: 1, Wait: next}}
		clock.advance(&a, &Limits{AgesCount: true, MaxWait: time.Minute}, true)
		if clock.wait != c.want {
			t.Errorf("%s: the wait is %s, want %s", name, clock.wait, c.want)
		}
	}
}
