package mqengine

import "time"

// clock is the time source of one queue manager. It follows the system clock but never goes backwards, since
// that would delay every deadline of the machine. When the system clock is set back, clock runs slower until
// the two agree again. Only the actor uses it.
type clock struct {
	read  time.Time // system time of the last reading, including the monotonic clock
	shown time.Time // result of the last reading
}

// slowdown makes a clock that is ahead of the system clock lose 1/slowdown of the elapsed time.
const slowdown = 10

func newClock(now time.Time) *clock { return &clock{read: now, shown: now.Round(0)} }

func (c *clock) now() time.Time {
	now := time.Now()
	c.shown = nextReading(c.shown, now.Sub(c.read), now.Round(0))
	c.read = now
	return c.shown
}

// lead returns how far the last reading was ahead of the system clock.
func (c *clock) lead() time.Duration { return c.shown.Sub(c.read.Round(0)) }

// until returns the minimum time until the clock reaches at.
func (c *clock) until(at time.Time) time.Duration { return at.Sub(c.now()) }

// nextReading returns the clock's new value, given its previous value, the elapsed time and the system time.
func nextReading(shown time.Time, passed time.Duration, wall time.Time) time.Time {
	next := shown.Add(passed)
	if !wall.Before(next) {
		return wall
	}
	if slower := next.Add(-passed / slowdown); slower.After(wall) {
		return slower
	}
	return wall
}
