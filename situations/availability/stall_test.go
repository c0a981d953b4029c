package availability

import (
	"testing"
	"time"
)

// A slow reader is restored once its messages have moved, so a hang must not pass for slowness.
func TestStall_AllowsForRoundedAges(t *testing.T) {
	t.Parallel()
	limits := LimitsOf(time.Minute, false)
	for sinceGet, want := range map[time.Duration]Reason{30 * time.Second: HungReader, 29 * time.Second: HungReader, 28 * time.Second: SlowReader} {
		reading := Reading{At: time.Unix(1e9, 0), Readers: 1, Depth: 300, Monitored: true, OldestAge: 30 * time.Second, SinceGet: sinceGet, QueueTime: -1}
		if got := Assess(&Assessment{}, &reading, &limits).Reason; got != want {
			t.Errorf("a wait of 30 s, and the last get %v ago: the reason is %v, want %v", sinceGet, got, want)
		}
	}
}

// The first sample after a gap cannot be compared with the last one, and must still show that a reader works.
func TestStall_AfterAGapInTheSamples(t *testing.T) {
	t.Parallel()
	limits, begin := LimitsOf(30*time.Second, false), time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		readersBefore int
		after         Reading
		wantStall     bool
	}{
		"a new reader has emptied the queue": {0, Reading{Readers: 1, SinceGet: time.Second}, false},
		"a new reader has just connected":    {0, Reading{Readers: 1, Depth: 10, OldestAge: 50 * time.Second, SinceGet: -1}, false},
		"there is still no reader":           {0, Reading{Depth: 10, OldestAge: 50 * time.Second, SinceGet: -1}, true},
		"a hung reader has resumed":          {1, Reading{Readers: 1, SinceGet: time.Second}, false},
		"it hangs, and messages have moved":  {1, Reading{Readers: 1, SinceGet: 70 * time.Second}, true},
	} {
		var s Series
		s.Add(&Reading{At: begin, Readers: c.readersBefore, Depth: 10, Monitored: true, OldestAge: 20 * time.Second, SinceGet: 40 * time.Second}, true, &limits)
		if !s.Newest.Stall.On {
			t.Fatalf("%s: there is no stall before the gap", name)
		}
		s.Interrupt()
		c.after.At, c.after.Monitored, c.after.QueueTime = begin.Add(30*time.Second), true, -1
		if s.Add(&c.after, true, &limits); s.Newest.Stall.On != c.wantStall {
			t.Errorf("%s: stalled is %v", name, s.Newest.Stall.On)
		}
	}
}
