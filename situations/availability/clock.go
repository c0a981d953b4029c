package availability

import "time"

// waitClock measures how long the oldest message of an instance has waited for a reader, for alerts. Unlike
// Backlog.Wait it works without MONQ, and leaves out the hours in which no reader is expected.
type waitClock struct {
	wait       time.Duration
	measuredAt time.Time
	// emptyAt is the last sample without a waiting message, and closedAt the last one outside the served hours.
	emptyAt, closedAt time.Time
	// strandedAt is the start of the current run of samples with waiting messages and no working reader.
	strandedAt time.Time
}

// advance adds the newest assessment.
func (c *waitClock) advance(a *Assessment, l *Limits, readersExpected bool) {
	at := a.Latest.At
	if a.Backlog.Count == 0 {
		c.emptyAt = at
	}
	if !readersExpected {
		c.closedAt = at
	}
	isStranded := a.Backlog.Count > 0 && a.State == unserved
	if !isStranded {
		c.strandedAt = time.Time{}
	} else if c.strandedAt.IsZero() {
		c.strandedAt = at
	}
	wait := c.measure(a, l)
	if l.AgesCount {
		wait = max(wait, a.Latest.Returning.Age)
	}
	c.wait = max(min(wait, at.Sub(c.closedAt)), 0)
	c.measuredAt = at
}

func (c *waitClock) measure(a *Assessment, l *Limits) time.Duration {
	now := &a.Latest
	hasAges := now.Monitored && l.AgesCount
	mayHaveUncommittedGet := now.hasReader() && now.Uncommitted > 0
	switch {
	case hasAges && mayHaveUncommittedGet && c.lateMessageMayReturn(a, l):
		return c.waitAt(now.At)
	case hasAges && mayHaveUncommittedGet: // MSGAGE may be the age of an uncommitted get
		return min(a.Backlog.Wait, now.At.Sub(c.emptyAt))
	case hasAges:
		return a.Backlog.Wait
	case c.strandedAt.IsZero():
		return 0
	case now.Monitored:
		return min(now.At.Sub(c.strandedAt), now.OldestAge)
	}
	return now.At.Sub(c.strandedAt)
}

// waitAt continues the last measured wait.
func (c *waitClock) waitAt(at time.Time) time.Duration { return c.wait + at.Sub(c.measuredAt) }

// lateMessageMayReturn reports whether a late message is still not committed, and its reader may crash in a loop.
// Each get of such a reader would otherwise end the page, and each crash would send a new one.
func (c *waitClock) lateMessageMayReturn(a *Assessment, l *Limits) bool {
	comesAndGoes := a.Pattern.LeftQuickly && a.Pattern.WasRecentlyAbsent()
	isSameMessage := (a.Latest.OldestAge - c.waitAt(a.Latest.At)).Abs() <= ageRounding
	return c.waitBeforeGet(&a.Latest) > l.MaxWait && comesAndGoes && isSameMessage
}

// waitBeforeGet returns the least time for which the message of the last sample waited until a reader got it.
// Only a lone reader with one message shows the time of that get.
func (c *waitClock) waitBeforeGet(now *Reading) time.Duration {
	gotAt := now.lastGetAt()
	if now.Readers > 1 || now.Uncommitted > 1 || gotAt.IsZero() {
		return c.wait
	}
	return max(c.wait, c.waitAt(gotAt)-ageRounding)
}

// Stranding records whether messages wait in an outage, because without MONQ a restarted daemon cannot see since when.
// The zero value means unknown, as in the state of 0.4.0.
type Stranding struct {
	Since time.Time
	None  bool
}

// Stranding returns the state of the last sample.
func (t *Tracker) Stranding() Stranding {
	return Stranding{Since: t.clock.strandedAt.Round(0).UTC(), None: t.clock.strandedAt.IsZero()}
}

// start returns the time since which messages may have waited, or zero.
func (s Stranding) start(lastServedAt time.Time) time.Time {
	isKnown := s.None || !s.Since.IsZero()
	if isKnown {
		return s.Since
	}
	return lastServedAt
}
