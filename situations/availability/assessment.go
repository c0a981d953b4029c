package availability

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// The states of an instance, from worst to best.
const (
	unserved = sample.StateUnserved
	behind   = sample.StateBehind
	busy     = sample.StateBusy
	keepsUp  = sample.StateKeepsUp
)

// Assessment summarizes the samples of one instance so far. The zero value precedes the first sample.
type Assessment struct {
	Latest  Reading
	Backlog Backlog
	Pattern ReaderPattern
	Stall   Stall

	State  sample.ServiceState
	Reason Reason
	// crashLoop is set while an instance is behind because its reader repeatedly gets the oldest message, and then ends
	// without committing.
	crashLoop bool

	// Only a Tracker sets the remaining fields.
	ToIdle     ToIdleState
	Failure    Failure
	HeldGets   HeldGets
	rejectRate sample.RejectRate
}

// Assess adds a reading to the previous assessment, and finds the state of the instance.
func Assess(previous *Assessment, reading *Reading, l *Limits) Assessment {
	a := *previous
	a.Latest = *reading
	a.Latest.excludeReturning(&previous.Pattern, l)
	c := change{before: &previous.Latest, now: &a.Latest}
	a.Backlog.update(c, l)
	a.Backlog.Expiry.update(c, &a.Backlog, l)
	a.Pattern.update(c, &a.Backlog, absence{waited: previous.Backlog.Wait, stalled: previous.Stall.On}, l)
	a.updateStall(previous, c, l)
	a.Reason = a.findReason(c, l)
	a.State = a.findState(l)
	a.crashLoop = a.findCrashLoop(c)
	return a
}

// findReason returns the first reason that applies, from the worst to the best.
func (a *Assessment) findReason(c change, l *Limits) Reason {
	now, isOld := c.now, a.Backlog.isOld(l)
	switch {
	case now.GetDisabled:
		return GetDisabled
	case a.Stall.On && now.hasReader():
		return HungReader
	case a.Stall.On && now.Triggered:
		return TriggerStartedNone
	case a.Stall.On && a.Pattern.KnownToPoll:
		return MissedPoll
	case a.Stall.On && isOld:
		return OldWithoutReader
	case now.Deserted && !a.expectsReader():
		return ReaderLeft
	case l.BackoutWait > 0 && a.readerLeftMessages() && now.SinceGet >= l.BackoutWait: // too new a reader for the pulses
		return ReaderLeft

	case a.Backlog.Wait >= a.allowedWait(l):
		return SlowReader
	case isOld && a.Pattern.PollsTooSeldom(l):
		return SeldomPoll
	case a.isHalfFullDespiteReader():
		return HalfFull
	case a.ToIdle.IsOn():
		return OthersIdle

	case now.Triggered:
		return Triggered
	case now.hasReader():
		return ReaderOpen
	case c.got() && !a.Backlog.IsHalfFull:
		return RecentGet
	case a.Pattern.KnownToPoll:
		return PollingReader
	}
	return NoReader
}

// expectsReader reports whether a reader is connected, or comes without a person's help.
func (a *Assessment) expectsReader() bool {
	return a.Latest.hasReader() || a.Pattern.KnownToPoll || a.Latest.Triggered
}

func (a *Assessment) isFull() bool {
	return a.Backlog.IsHalfFull && a.Latest.Depth >= a.Latest.MaxDepth
}

func (a *Assessment) isHalfFullDespiteReader() bool { return a.Backlog.IsHalfFull && a.expectsReader() }

func (a *Assessment) findState(l *Limits) sample.ServiceState {
	best := a.Reason.bestState()
	if best == keepsUp && a.isBusy(l) {
		return busy
	}
	return best
}

// isBusy reports whether a served instance may lack the capacity to take over the load of another one.
func (a *Assessment) isBusy(l *Limits) bool {
	switch {
	case a.Pattern.WasRecentlyAbsent():
		return true
	case !a.Latest.Monitored, !l.AgesCount:
		return a.Backlog.Count > 0
	}
	return a.Backlog.Wait >= a.Backlog.busy(l) || a.Pattern.PollsNow() || a.Pattern.mayBeInPoll(l)
}

func (a *Assessment) findCrashLoop(c change) bool {
	if a.State != behind || !a.Pattern.WasRecentlyAbsent() {
		return false
	}
	gotWithoutProgress := c.got() && c.keptOldest()
	return a.crashLoop || gotWithoutProgress
}

// allowedWait returns how long messages may wait before the instance counts as behind or unserved.
func (a *Assessment) allowedWait(l *Limits) time.Duration {
	switch {
	case a.Latest.Triggered: // the reader must be started first
		return a.Backlog.longest(l)
	case a.Pattern.Period > 0 && a.emptiesByPolling(): // the next poll will take them all
		return max(a.Pattern.longestAbsence(l), a.Backlog.behind(l))
	case a.Pattern.PollsNow(): // its period is unknown, or its polls leave messages behind
		return max(cmp.Or(a.Pattern.Period, a.Backlog.longest(l)), a.Backlog.behind(l))
	}
	return a.Backlog.behind(l)
}

// emptiesByPolling reports whether the reader polls, and its last poll emptied the queue. A reader in a crash loop
// also connects and disconnects, but it must not be sent a whole backlog at once.
func (a *Assessment) emptiesByPolling() bool {
	mayHaveEmptied := a.Latest.hasReader() || a.Backlog.cameAfterLastGet(&a.Latest)
	return a.Pattern.PollsNow() && mayHaveEmptied
}

// IsServed reports whether the readers take the messages in time.
func (a *Assessment) IsServed() bool { return sample.IsServed(a.State) }

func (a *Assessment) isUnread() bool { return a.State == unserved && !a.Latest.hasReader() }

// Service converts the state to the coarser value that earlier releases use.
func (a *Assessment) Service(l *Limits) sample.Service {
	switch {
	case a.IsServed():
		return sample.ServiceServed
	case a.State == behind, a.Backlog.isOld(l):
		return sample.ServiceBehind
	}
	return sample.ServiceUnserved
}

// Report describes the instance for the peers.
func (a *Assessment) Report(l *Limits) sample.ServiceReport {
	report := sample.ServiceReport{
		Service:     a.Service(l),
		State:       a.State,
		Growing:     a.Backlog.IsGrowing(),
		Unsteady:    a.Backlog.IsGrowing() || a.Pattern.WasRecentlyAbsent(),
		Polls:       a.emptiesByPolling(),
		Stays:       a.Pattern.staysConnected(l),
		Leftovers:   a.Backlog.Leftovers,
		AgeMisleads: max(a.Latest.OldestAge, a.Latest.Returning.Age)-a.Backlog.Wait >= l.MisleadingAge,
		Fails:       a.Failure.IsCertain(),
		RejectRate:  a.rejectRate,
		Unread:      a.isUnread(),
	}
	if a.Reason == RecentGet && a.Latest.Monitored { // without MONQ, a polling reader looks the same
		report.ReaderJustLeft = !a.Pattern.KnownToPoll
	}
	if !a.Latest.hasReader() && !a.Latest.Triggered {
		report.ReaderAway = a.State != unserved && !report.ReaderJustLeft
	}
	if a.State == behind {
		report.Wait = a.Backlog.Wait.Truncate(time.Second)
	}
	return report
}
