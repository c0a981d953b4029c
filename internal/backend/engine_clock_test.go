package backend

import (
	"testing"
	"time"
)

func TestEngineClock_Lead(t *testing.T) {
	t.Parallel()
	noon, none := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), time.UnixMilli(0)
	var c engineClock
	for _, step := range []struct {
		what       string
		conn       int
		stamp, now time.Time
		want       time.Duration
	}{
		{"the clocks agree", 1, noon.Add(-time.Second), noon, 0},
		{"a stamp is ahead", 1, noon.Add(time.Hour), noon, time.Hour},
		{"the engine is idle, and loses a tenth", 1, none, noon.Add(10 * time.Minute), 59 * time.Minute},
		{"the engine has restarted", 2, none, noon.Add(11 * time.Minute), 0},
	} {
		if got := c.lead(step.conn, step.stamp, step.now); got != step.want {
			t.Errorf("%s: the lead is %v, want %v", step.what, got, step.want)
		}
	}
}
