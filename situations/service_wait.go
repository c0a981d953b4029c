package situations

import "time"

// waitClock measures how long the oldest message of an instance has waited for a reader. Unlike assessment.wait it
// works without MONQ, and leaves out the hours in which no reader is expected.
type waitClock struct {
	wait time.Duration
	// emptyAt is the last sample without a waiting message, and closedAt the last one outside the served hours.
	emptyAt, closedAt time.Time
	// strandedAt is the first of the samples in a row that had messages and no working reader.
	strandedAt time.Time
}

// advance adds the newest assessment. agesCount is false under behind: ignore.
func (c *waitClock) advance(a *assessment, agesCount, readersExpected bool) {
	r := &a.latest
	if a.waiting == 0 {
		c.emptyAt = r.at
	}
	if !readersExpected {
		c.closedAt = r.at
	}
	if a.waiting == 0 || a.state != StateUnserved {
		c.strandedAt = time.Time{}
	} else if c.strandedAt.IsZero() {
		c.strandedAt = r.at
	}
	switch {
	case r.monitored && agesCount && r.readers > 0 && r.uncommitted > 0: // MSGAGE may be that of a message in hand
		c.wait = min(a.wait, r.at.Sub(c.emptyAt))
	case r.monitored && agesCount:
		c.wait = a.wait
	case c.strandedAt.IsZero():
		c.wait = 0
	case r.monitored:
		c.wait = min(r.at.Sub(c.strandedAt), r.oldestAge)
	default:
		c.wait = r.at.Sub(c.strandedAt)
	}
	c.wait = max(min(c.wait, r.at.Sub(c.closedAt)), 0)
}

// longestWait implements ItemStatus.Wait.
func (it *item) longestWait() time.Duration {
	if tracker := it.existingTracker(); tracker != nil && it.verdict != Gone {
		return tracker.clock.wait
	}
	return 0
}
