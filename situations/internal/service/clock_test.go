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
