package availability

import "time"

// recovery follows a reader that has returned to a backlog. It affects only how the status describes the instance.
type recovery struct {
	isAway, isStalled bool
	// progressAt is when the reader returned, or last took the depth below lowest. It is zero outside a recovery.
	progressAt time.Time
	lowest     int
	sampledAt  time.Time
}

func (c *recovery) follow(a *Assessment, l *Limits) {
	now := &a.Latest
	hasMoved := !now.MovedAt.Before(c.sampledAt) // the daemon's own move is no progress of the reader
	hasShrunk := now.Depth < c.lowest && !hasMoved
	isOn := !c.progressAt.IsZero()
	hasResumed := c.isStalled && a.State != unserved // expiry also shrinks the backlog of a reader that hangs
	isAway := now.Readers == 0 && (a.State == unserved || a.ToIdle.Overran)
	switch {
	case isAway:
		*c = recovery{isAway: true}
	case a.State == keepsUp:
		*c = recovery{}
	case c.isAway, hasResumed, isOn && hasShrunk:
		*c = recovery{progressAt: now.At, lowest: now.Depth}
	case isOn && now.At.Sub(c.progressAt) <= l.MaxWait/2:
		c.lowest = min(c.lowest, now.Depth)
	default:
		*c = recovery{isStalled: a.State == unserved, lowest: now.Depth}
	}
	c.sampledAt = now.At
}

// AwaitsReader reports whether the instance was unserved, and had no reader, in the last reading.
func (t *Tracker) AwaitsReader() bool { return t.recovery.isAway }

// BacklogShrinks reports whether a reader has returned, and the backlog has reached a new low within half of max_wait.
func (t *Tracker) BacklogShrinks() bool { return !t.recovery.progressAt.IsZero() }
