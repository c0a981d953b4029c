package availability

import "time"

// Stall describes a time in which messages wait and no application gets any.
type Stall struct {
	// On is set once messages have waited too long without a get. It outlasts a move of these messages.
	On bool
	// InUnit is set during a stall that began while a unit of work was open.
	InUnit bool

	// activeAt is the time of the last get. It also advances when a reader connects, and while gets are disabled
	// or hidden by the mover.
	activeAt time.Time
	// lackedReader is set if the last sample had no reader. Unlike the last reading, it outlasts a gap in the samples.
	lackedReader bool
}

// updateStall needs the backlog and the reader's pattern of the same sample.
func (a *Assessment) updateStall(previous *Assessment, c change, l *Limits) {
	stall, now := &a.Stall, c.now
	getsWereHidden := previous.State == behind && c.moved()
	connectedInGap := c.isFirst() && stall.lackedReader && now.hasReader()
	gotInGap := c.isFirst() && previous.State != "" && now.lastGetAt().After(stall.activeAt.Add(2*ageRounding))
	stall.lackedReader = !now.hasReader()
	switch {
	case connectedInGap:
		stall.activeAt = now.At
	case c.isFirst():
		stall.activeAt = now.lastGetAt()
	case c.got():
		stall.activeAt = c.gotAt()
	case c.connected(), c.before.GetDisabled, getsWereHidden:
		stall.activeAt = now.At
	}
	switch {
	case !now.Monitored, !l.AgesCount:
		stall.On = false
	case c.got(), c.connected(), connectedInGap, gotInGap, a.hasEmptiedWithoutGet(previous, c), now.Idle.ReaderIdle:
		stall.On = false
	case a.hasWaitedWithoutGet(l), a.fillsWithoutGet(l), a.hangsAfterMove(l):
		stall.On = true
	case now.Triggered:
		stall.On = false
	}
	if !stall.On {
		stall.InUnit = false
	} else if !previous.Stall.On && now.Uncommitted > 0 {
		stall.InUnit = true
	}
}

// hasEmptiedWithoutGet reports whether the waiting messages of a connected reader are gone, as after their expiry. It does not
// count if the daemon has moved them, its own browse has discarded them, or the reader still has one in an open unit of work.
func (a *Assessment) hasEmptiedWithoutGet(previous *Assessment, c change) bool {
	emptied := previous.Backlog.Count > 0 && a.Backlog.Count == 0
	stillHolds := a.Stall.InUnit && c.now.Uncommitted > 0
	hasOtherCause := c.moved() || c.keptOldest() || stillHolds || a.Backlog.Expiry.Limit > 0
	return c.now.hasReader() && emptied && !hasOtherCause
}

// hasWaitedWithoutGet reports whether messages have waited too long, and no reader has got one in that time.
func (a *Assessment) hasWaitedWithoutGet(l *Limits) bool {
	allowedWait := a.allowedWait(l)
	if a.Backlog.Wait < allowedWait {
		return false
	}
	return !a.expectsReader() || a.sinceActive() >= allowedWait || a.steadyReaderGotNone()
}

// fillsWithoutGet reports whether the queue has become half full, and its steady reader has got nothing meanwhile. It would
// be full long before its messages are old.
func (a *Assessment) fillsWithoutGet(l *Limits) bool {
	return a.Backlog.IsHalfFull && a.steadyReaderGotNone() && a.Backlog.Wait >= l.FullStall
}

// steadyReaderGotNone reports whether a steady reader has got nothing since the oldest waiting message came.
func (a *Assessment) steadyReaderGotNone() bool {
	hasSteadyReader := a.Latest.hasReader() && !a.Pattern.PollsNow()
	return hasSteadyReader && a.sinceActive()+ageRounding >= a.Backlog.Wait
}

func (a *Assessment) sinceActive() time.Duration { return a.Latest.At.Sub(a.Stall.activeAt) }
