package availability

import (
	"cmp"
	"time"
)

// steadySamples is the number of samples in a row with a reader after which the reader counts as steady.
const steadySamples = 3

// ReaderPattern describes how the reader of an instance connects: it stays, or it polls, or it is too new to know.
type ReaderPattern struct {
	// KnownToPoll is set for a reader that opens the queue only from time to time.
	KnownToPoll bool
	// Period is how long a polling reader stays away between two polls; 0 if unknown.
	Period time.Duration
	// LeftQuickly is set if a reader left soon after it was first seen, which suggests that it polls.
	LeftQuickly bool
	// SteadyReaderLeft is set from the departure of a reader that stayed on an empty queue until the next sign of a reader.
	// Its return is visible without messages.
	SteadyReaderLeft bool

	// connection is the reader's latest connection, and previousLength the length of the one before.
	connection     connection
	previousLength time.Duration
	// isTooLongForPoll is set while the connection is too long for one poll.
	isTooLongForPoll bool
	// samplesUntilSteady is the number of further samples that must show a reader.
	samplesUntilSteady int
	// usesSyncpoint is set once a reader was seen with an uncommitted get. Only then does UNCOM show whether it works.
	usesSyncpoint bool
}

// connection is the current or last connection of a reader.
type connection struct {
	firstSeenAt time.Time // the first sample that showed it
	lastSeenAt  time.Time // the last time at which the reader was connected or got a message
	// neverSeen is set if the daemon has seen no reader yet. The last one may then have left long before seenAt.
	neverSeen bool
	// sawArrival is false if cameAt is merely the daemon's first sample.
	sawArrival bool
	// isRestart is set if the previous connection was that of a steady reader.
	isRestart bool
	// samplesWithoutWait counts the samples in a row at which no message had to wait. It stops at steadySamples.
	samplesWithoutWait int
	// wasIdle is set once a sample has shown the reader without work.
	wasIdle bool
}

// stayedWithoutBacklog reports whether the reader has stayed connected although no message waited. A poll would have ended then.
func (conn *connection) stayedWithoutBacklog() bool {
	return conn.samplesWithoutWait >= steadySamples && conn.wasIdle
}

// countSample adds a sample to the evidence that the reader stays without a backlog.
func (p *ReaderPattern) countSample(now *Reading, backlog *Backlog, l *Limits) {
	conn := &p.connection
	if backlog.Wait == 0 && !p.mayWorkWithoutPause(now, l) {
		conn.wasIdle = true
	}
	switch {
	case conn.samplesWithoutWait >= steadySamples:
	case backlog.Wait == 0:
		conn.samplesWithoutWait++
	default:
		conn.samplesWithoutWait = 0
	}
}

// mayWorkWithoutPause reports whether the last messages had to wait for a reader, and each reader may be working on one.
// The end of a long poll looks like this, although the queue is empty.
func (p *ReaderPattern) mayWorkWithoutPause(now *Reading, l *Limits) bool {
	switch {
	case now.QueueTime < ageRounding:
		return false
	case p.usesSyncpoint:
		return now.Uncommitted >= now.Readers
	}
	return now.SinceGet < l.UnseenJob
}

func (conn *connection) isLong(now *Reading, l *Limits) bool {
	return now.At.Sub(conn.firstSeenAt) >= l.LongConnection
}

func (conn *connection) length() time.Duration { return conn.lastSeenAt.Sub(conn.firstSeenAt) }

// PollsNow reports whether the reader is known to poll, and has not stayed too long for a poll.
func (p *ReaderPattern) PollsNow() bool { return p.KnownToPoll && !p.isTooLongForPoll }

// hasStayed reports whether the latest connection is that of a reader that does not poll.
func (p *ReaderPattern) hasStayed(l *Limits) bool {
	return p.connection.stayedWithoutBacklog() && p.connection.length() >= l.LongConnection && !p.KnownToPoll
}

// staysConnected reports whether the reader is of a kind that stays connected, even if it has just restarted.
func (p *ReaderPattern) staysConnected(l *Limits) bool {
	return p.hasStayed(l) || (p.connection.isRestart && !p.KnownToPoll)
}

// mayBeInPoll reports whether the reader has come after a short absence, and has had work ever since.
func (p *ReaderPattern) mayBeInPoll(l *Limits) bool {
	looksSteady := p.connection.stayedWithoutBacklog() || p.connection.length() >= l.LongestPoll
	return p.followedShortAbsence(l) && !looksSteady
}

func (p *ReaderPattern) followedShortAbsence(l *Limits) bool {
	return p.Period > 0 && p.Period <= l.MaxWait
}

// WasRecentlyAbsent reports whether one of the last samples found no reader. Such a reader may poll, or crash in a loop.
func (p *ReaderPattern) WasRecentlyAbsent() bool { return p.samplesUntilSteady > 0 }

// PollsTooSeldom reports whether the reader's period leaves no time to move its messages if it stays away.
func (p *ReaderPattern) PollsTooSeldom(l *Limits) bool {
	return l.AgesCount && p.PollsNow() && p.Period > l.LongestPeriod
}

// longestAbsence returns how long a reader with a known period may stay away. A long poll can overrun a fixed
// schedule, and the next one then comes late. If the long poll came first, Period is too short by its length.
func (p *ReaderPattern) longestAbsence(l *Limits) time.Duration {
	longPoll := max(p.connection.length(), p.previousLength)
	return max(p.Period, min(p.Period+longPoll, l.LatePoll))
}

// absence describes the time before a reader came back.
type absence struct {
	waited  time.Duration // by the oldest message
	stalled bool
}

func (p *ReaderPattern) update(c change, backlog *Backlog, away absence, l *Limits) {
	now := c.now
	if now.hasReader() || now.Triggered {
		p.samplesUntilSteady = max(p.samplesUntilSteady-1, 0)
	} else {
		p.samplesUntilSteady = steadySamples
	}
	if now.showsUncommittedGet() {
		p.usesSyncpoint = true
	}
	gotAt, got := timedGet(c)
	switch {
	case !now.Monitored, now.Triggered:
		p.forgetPolling()
	case c.isFirst():
		p.beginWatching(now, got, backlog, l)
	case c.before.hasReader() && now.hasReader():
		p.continueConnection(c, backlog, l)
	case c.before.hasReader():
		p.endConnection(now, backlog, l)
	case got:
		p.beginConnection(now, gotAt, backlog, away, l)
	case now.hasReader():
		p.beginConnection(now, now.At, backlog, away, l)
	}
	p.followDeparture(c, l)
	p.isTooLongForPoll = now.hasReader() && p.connection.isLong(now, l)
	if now.hasReader() {
		p.connection.lastSeenAt = now.At
	} else if got {
		p.connection.lastSeenAt = gotAt
	}
}

// followDeparture updates SteadyReaderLeft. The pulses alone cannot set it, because they also find one long poll steady.
func (p *ReaderPattern) followDeparture(c change, l *Limits) {
	pulseSawReader := c.before.Deserted && !c.now.Deserted
	switch {
	case c.now.hasReader(), p.KnownToPoll, pulseSawReader:
		p.SteadyReaderLeft = false
	case c.now.Deserted && p.connection.stayedWithoutBacklog(), c.before.hasReader() && p.hasStayed(l):
		p.SteadyReaderLeft = true
	}
}

// timedGet returns the time of a get that the change shows with LGETTIME. The first reading shows the last get ever.
func timedGet(c change) (time.Time, bool) {
	switch {
	case !c.now.knowsLastGet():
		return time.Time{}, false
	case c.isFirst():
		return c.now.lastGetAt(), true
	}
	return c.gotAt(), c.got()
}

// beginWatching handles the first sample after a start or a gap.
func (p *ReaderPattern) beginWatching(now *Reading, got bool, backlog *Backlog, l *Limits) {
	p.connection.firstSeenAt = now.At
	p.countSample(now, backlog, l)
	if p.connection.lastSeenAt.IsZero() { // MONQ may be too new to show a get, but no reader has taken these messages
		p.connection.lastSeenAt = now.At.Add(-backlog.Wait)
		p.connection.neverSeen = !now.hasReader() && !got
	}
	p.previousLength = l.LatePoll // the last poll may have been long
}

// beginConnection records a reader that was not there at the last sample, and has been there since the given time.
func (p *ReaderPattern) beginConnection(now *Reading, since time.Time, backlog *Backlog, away absence, l *Limits) {
	length := since.Sub(p.connection.lastSeenAt)
	if p.connection.neverSeen { // with too short a period, the next poll would seem to be missed
		length = max(length, l.LatePoll)
	}
	isRestart := p.hasStayed(l) && now.hasReader() // if that reader dies soon, it must not be taken for a polling one
	if !isRestart {
		p.learnPeriod(length, away, l)
	}
	p.connection.neverSeen = false
	p.connection.isRestart = isRestart
	p.previousLength = p.connection.length()
	p.connection.firstSeenAt = now.At
	p.connection.sawArrival = true
	p.connection.samplesWithoutWait = 0
	p.connection.wasIdle = false
	p.countSample(now, backlog, l)
	if !now.hasReader() { // it came and went between two samples
		p.KnownToPoll = true
	}
}

// continueConnection follows a reader that is still connected.
func (p *ReaderPattern) continueConnection(c change, backlog *Backlog, l *Limits) {
	p.countSample(c.now, backlog, l)
	if !p.connection.stayedWithoutBacklog() {
		return
	}
	staysUnexpectedly := p.connection.isLong(c.now, l) && !p.KnownToPoll
	idles := c.before.Depth+c.now.Depth == 0 // a polling reader would not stay connected to an empty queue
	if staysUnexpectedly || idles {
		p.forgetPolling()
	}
}

// endConnection follows a reader that has left. Under load a poll can be long, but it ends as soon as the queue is empty.
func (p *ReaderPattern) endConnection(now *Reading, backlog *Backlog, l *Limits) {
	leftOnceEmpty := !p.connection.stayedWithoutBacklog() && backlog.cameAfterLastGet(now)
	switch {
	case !p.connection.isLong(now, l), leftOnceEmpty:
		p.considerPolling(now, l)
	case !p.KnownToPoll:
		p.forgetPolling()
	}
}

// considerPolling takes the last connection for a poll if it got messages, and followed a short absence.
func (p *ReaderPattern) considerPolling(now *Reading, l *Limits) {
	worked := now.lastGetAt().After(p.connection.firstSeenAt.Add(-l.UnseenConnection))
	if worked && p.followedShortAbsence(l) {
		p.KnownToPoll = true
	}
	// An extra sample may have set LeftQuickly already, before an early move hid the reader's last get.
	if worked || p.connection.sawArrival {
		p.LeftQuickly = true
	}
}

func (p *ReaderPattern) forgetPolling() {
	p.KnownToPoll = false
	p.LeftQuickly = false
	p.Period = 0
}

// assumePeriod handles a reader that has come during a trial. Its polls of the empty queue left no trace, so its
// absence seems too long for a period. Without one, the end of this poll would look like another death.
func (p *ReaderPattern) assumePeriod(l *Limits) {
	p.Period = cmp.Or(p.Period, l.LongestPeriod)
}

// learnPeriod updates Period with the length of an absence.
func (p *ReaderPattern) learnPeriod(length time.Duration, away absence, l *Limits) {
	known := cmp.Or(p.Period, l.MaxWait)
	length = min(length, 2*max(known, l.MaxWait))
	period := (length + ageRounding + l.PeriodStep - 1).Truncate(l.PeriodStep)
	// A poll of an empty queue leaves no trace, so a longer absence counts only if messages have waited.
	mayHavePolled := away.waited < length/2 && !away.stalled
	clockWasSetBack := period < 0
	isUnproven := period > known && mayHavePolled
	if clockWasSetBack || isUnproven {
		return
	}
	if p.Period > l.MaxWait { // the old period came from an outage
		p.Period = period
		return
	}
	// A shorter absence may just follow a long poll, so Period shrinks by one step at a time.
	p.Period = max(period, p.Period-l.PeriodStep)
}
