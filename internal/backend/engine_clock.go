package backend

import (
	"sync"
	"time"
)

// engineClock estimates the clock of an embedded queue manager. That clock never goes back: after the host's clock was
// set back, it stays ahead and runs at nine tenths of the speed. The estimate is never later than the real value.
type engineClock struct {
	mu     sync.Mutex
	conn   any       // a restarted queue manager begins at the host's time again
	stamp  time.Time // a time that the engine's clock had reached at seenAt
	seenAt time.Time
}

func (c *engineClock) lead(conn any, stamp, now time.Time) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	passed := now.Sub(c.seenAt)
	reached := c.stamp.Add(passed - passed/10)
	if conn != c.conn || stamp.After(reached) {
		c.conn = conn
		c.stamp = stamp
		c.seenAt = now
		reached = stamp
	}
	return max(reached.Sub(now), 0)
}

// EngineLead returns how far the clock of an embedded queue manager is ahead of the host's, which is usually 0. Add it to
// the host's time before taking an age. newest is the latest time in a reply on conn, in Unix milliseconds.
func (l *Link) EngineLead(conn Conn, newest int64) time.Duration {
	return l.engineClock.lead(conn, time.UnixMilli(newest), time.Now())
}
