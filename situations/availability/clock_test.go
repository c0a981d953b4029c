package availability

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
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
		b := newTrackerBench(sample.RejectRate{})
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
	const s = time.Second
	for name, c := range map[string]struct {
		pattern                        ReaderPattern
		readers                        int
		waited, inHand, sinceGet, want time.Duration
	}{
		"a crash loop":             {crashes, 1, 70 * s, 80 * s, 9 * s, 80 * s},
		"it was got in time":       {crashes, 1, 55 * s, 65 * s, 5 * s, next},
		"it was got late":          {crashes, 1, 55 * s, 65 * s, 3 * s, 65 * s},
		"the get may be another's": {crashes, 2, 55 * s, 65 * s, 3 * s, next},
		"the last get is unknown":  {crashes, 1, 55 * s, 65 * s, -1, next},
		"it was committed":         {crashes, 1, 70 * s, 20 * s, 0, next},
		"the reader is back":       {ReaderPattern{samplesUntilSteady: 2}, 1, 70 * s, 80 * s, 0, next},
		"the reader has settled":   {ReaderPattern{LeftQuickly: true}, 1, 70 * s, 80 * s, 0, next},
	} {
		clock := waitClock{wait: c.waited, measuredAt: time.Unix(0, 0)}
		reading := Reading{At: time.Unix(10, 0), Readers: c.readers, Depth: 1, Uncommitted: 1, Monitored: true, OldestAge: c.inHand, SinceGet: c.sinceGet}
		a := Assessment{Latest: reading, Pattern: c.pattern, Backlog: Backlog{Count: 1, Wait: next}}
		clock.advance(&a, &Limits{AgesCount: true, MaxWait: time.Minute}, true)
		if clock.wait != c.want {
			t.Errorf("%s: the wait is %s, want %s", name, clock.wait, c.want)
		}
	}
}
