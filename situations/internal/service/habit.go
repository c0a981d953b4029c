package service

import (
	"cmp"
	"time"
)

// steadySamples is the number of samples in a row with a reader after which the reader has settled.
const steadySamples = 3

// Habit describes how the reader of an instance connects: it stays, or it polls, or it is too new to know.
type Habit struct {
	// KnownToPoll is set for a reader that opens the queue only from time to time.
	KnownToPoll bool
	// Period is how long a polling reader stays away between two polls; 0 if unknown.
	Period time.Duration
	// Brief is set if a reader left soon after it was first seen, which suggests that it polls.
	Brief bool
	// SteadyLeft is set from the departure of a reader that stayed on an empty queue until the next sign of a reader.
	// Its return is visible without messages.
	SteadyLeft bool

	// A visit is one connection of the reader. previousStay is the length of the visit before the latest one.
	visit        visit
	previousStay time.Duration
	// overstays is set while a visit is too long for one poll.
	overstays bool
	// samplesToSettle is the number of further samples that must show a reader.
	samplesToSettle int
	// usesSyncpoint is set once a reader was seen with an uncommitted get. Only then does UNCOM show whether it works.
	usesSyncpoint bool
}

// visit is the current or last connection of a reader.
type visit struct {
	cameAt time.Time // the first sample that showed it
	seenAt time.Time // the last time at which the reader was connected or got a message
	// isUnseen is set if the daemon has seen no reader yet. The last one may then have left long before seenAt.
	isUnseen bool
	// sawArrival is false if cameAt is merely the daemon's first sample.
	sawArrival bool
	// isRestart is set if the reader of the visit before had stayed.
	isRestart bool
	// promptSamples counts the samples in a row at which no message had to wait. It stops at steadySamples.
	promptSamples int
	// wasIdle is set once a sample has shown the reader without work.
	wasIdle bool
}

// keptPace reports whether the reader has stayed although it had no backlog. A poll would have ended then.
func (v *visit) keptPace() bool { return v.promptSamples >= steadySamples && v.wasIdle }

func (h *Habit) countPrompt(now *Reading, backlog *Backlog, l *Limits) {
	v := &h.visit
	if backlog.Wait == 0 && !h.mayWorkWithoutPause(now, l) {
		v.wasIdle = true
	}
	switch {
	case v.promptSamples >= steadySamples:
	case backlog.Wait == 0:
		v.promptSamples++
	default:
		v.promptSamples = 0
	}
}

// mayWorkWithoutPause reports whether the last messages had to wait for a reader, and each reader may have one in hand.
// The end of a long poll looks like this, although the queue is empty.
func (h *Habit) mayWorkWithoutPause(now *Reading, l *Limits) bool {
	switch {
	case now.QueueTime < ageRounding:
		return false
	case h.usesSyncpoint:
		return now.Uncommitted >= now.Readers
	}
	return now.SinceGet < l.UnseenJob
}

func (v *visit) isLong(now *Reading, l *Limits) bool { return now.At.Sub(v.cameAt) >= l.LongStay }

func (v *visit) length() time.Duration { return v.seenAt.Sub(v.cameAt) }

// PollsNow reports whether the reader is known to poll, and has not stayed too long for a poll.
func (h *Habit) PollsNow() bool { return h.KnownToPoll && !h.overstays }

// hasStayed reports whether the latest visit is that of a reader that does not poll.
func (h *Habit) hasStayed(l *Limits) bool {
	return h.visit.keptPace() && h.visit.length() >= l.LongStay && !h.KnownToPoll
}

// stays reports whether the reader is of a kind that stays connected, even if it has just restarted.
func (h *Habit) stays(l *Limits) bool { return h.hasStayed(l) || (h.visit.isRestart && !h.KnownToPoll) }

// mayBeInPoll reports whether the reader has come after a short absence, and has had work ever since.
func (h *Habit) mayBeInPoll(l *Limits) bool {
	looksSteady := h.visit.keptPace() || h.visit.length() >= l.LongestPoll
	return h.followedShortAbsence(l) && !looksSteady
}

func (h *Habit) followedShortAbsence(l *Limits) bool { return h.Period > 0 && h.Period <= l.MaxWait }

// IsUnsettled reports whether one of the last samples found no reader. Such a reader may poll, or crash in a loop.
func (h *Habit) IsUnsettled() bool { return h.samplesToSettle > 0 }

// PollsTooSeldom reports whether the reader's period leaves no time to move its messages if it stays away.
func (h *Habit) PollsTooSeldom(l *Limits) bool {
	return l.AgesCount && h.PollsNow() && h.Period > l.LongestPeriod
}

// longestAbsence returns how long a reader with a known period may stay away. A long poll can overrun a fixed
// schedule, and the next one then comes late. If the long poll came first, Period is too short by its length.
func (h *Habit) longestAbsence(l *Limits) time.Duration {
	longPoll := max(h.visit.length(), h.previousStay)
	return max(h.Period, min(h.Period+longPoll, l.LatePoll))
}

// absence describes the time before a reader came back.
type absence struct {
	waited  time.Duration // by the oldest message
	stalled bool
}

func (h *Habit) update(c change, backlog *Backlog, away absence, l *Limits) {
	now := c.now
	if now.hasReader() || now.Triggered {
		h.samplesToSettle = max(h.samplesToSettle-1, 0)
	} else {
		h.samplesToSettle = steadySamples
	}
	if now.showsUncommittedGet() {
		h.usesSyncpoint = true
	}
	gotAt, got := timedGet(c)
	switch {
	case !now.Monitored, now.Triggered:
		h.forgetPolling()
	case c.isFirst():
		h.beginWatching(now, got, backlog, l)
	case c.before.hasReader() && now.hasReader():
		h.continueVisit(c, backlog, l)
	case c.before.hasReader():
		h.endVisit(now, backlog, l)
	case got:
		h.beginVisit(now, gotAt, backlog, away, l)
	case now.hasReader():
		h.beginVisit(now, now.At, backlog, away, l)
	}
	h.followDeparture(c, l)
	h.overstays = now.hasReader() && h.visit.isLong(now, l)
	if now.hasReader() {
		h.visit.seenAt = now.At
	} else if got {
		h.visit.seenAt = gotAt
	}
}

// followDeparture updates SteadyLeft. The pulses alone cannot set it, because they also find one long poll steady.
func (h *Habit) followDeparture(c change, l *Limits) {
	pulseSawReader := c.before.Deserted && !c.now.Deserted
	switch {
	case c.now.hasReader(), h.KnownToPoll, pulseSawReader:
		h.SteadyLeft = false
	case c.now.Deserted && h.visit.keptPace(), c.before.hasReader() && h.hasStayed(l):
		h.SteadyLeft = true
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
func (h *Habit) beginWatching(now *Reading, got bool, backlog *Backlog, l *Limits) {
	h.visit.cameAt = now.At
	h.countPrompt(now, backlog, l)
	if h.visit.seenAt.IsZero() { // MONQ may be too new to show a get, but no reader has taken these messages
		h.visit.seenAt = now.At.Add(-backlog.Wait)
		h.visit.isUnseen = !now.hasReader() && !got
	}
	h.previousStay = l.LatePoll // the last poll may have been long
}

// beginVisit records a reader that was not there at the last sample, and has been there since the given time.
func (h *Habit) beginVisit(now *Reading, since time.Time, backlog *Backlog, away absence, l *Limits) {
	length := since.Sub(h.visit.seenAt)
	if h.visit.isUnseen { // with too short a period, the next poll would seem to be missed
		length = max(length, l.LatePoll)
	}
	isRestart := h.hasStayed(l) && now.hasReader() // if that reader dies soon, it must not be taken for a polling one
	if !isRestart {
		h.learnPeriod(length, away, l)
	}
	h.visit.isUnseen = false
	h.visit.isRestart = isRestart
	h.previousStay = h.visit.length()
	h.visit.cameAt = now.At
	h.visit.sawArrival = true
	h.visit.promptSamples = 0
	h.visit.wasIdle = false
	h.countPrompt(now, backlog, l)
	if !now.hasReader() { // it came and went between two samples
		h.KnownToPoll = true
	}
}

// continueVisit follows a reader that is still connected.
func (h *Habit) continueVisit(c change, backlog *Backlog, l *Limits) {
	h.countPrompt(c.now, backlog, l)
	if !h.visit.keptPace() {
		return
	}
	staysUnexpectedly := h.visit.isLong(c.now, l) && !h.KnownToPoll
	idles := c.before.Depth+c.now.Depth == 0 // a polling reader would not stay connected to an empty queue
	if staysUnexpectedly || idles {
		h.forgetPolling()
	}
}

// endVisit follows a reader that has left. Under load a poll can be long, but it ends as soon as the queue is empty.
func (h *Habit) endVisit(now *Reading, backlog *Backlog, l *Limits) {
	leftOnceEmpty := !h.visit.keptPace() && backlog.cameAfterLastGet(now)
	switch {
	case !h.visit.isLong(now, l), leftOnceEmpty:
		h.considerPolling(now, l)
	case !h.KnownToPoll:
		h.forgetPolling()
	}
}

// considerPolling takes the last visit for a poll if it got messages, and followed a short absence.
func (h *Habit) considerPolling(now *Reading, l *Limits) {
	worked := now.lastGetAt().After(h.visit.cameAt.Add(-l.UnseenStay))
	if worked && h.followedShortAbsence(l) {
		h.KnownToPoll = true
	}
	// An extra sample may have set Brief already, before an early move hid the reader's last get.
	if worked || h.visit.sawArrival {
		h.Brief = true
	}
}

func (h *Habit) forgetPolling() {
	h.KnownToPoll = false
	h.Brief = false
	h.Period = 0
}

// assumePeriod handles a reader that has come during a trial. Its polls of the empty queue left no trace, so its
// absence seems too long for a period. Without one, the end of this poll would look like another death.
func (h *Habit) assumePeriod(l *Limits) {
	h.Period = cmp.Or(h.Period, l.LongestPeriod)
}

// learnPeriod updates Period with the length of an absence.
func (h *Habit) learnPeriod(length time.Duration, away absence, l *Limits) {
	known := cmp.Or(h.Period, l.MaxWait)
	length = min(length, 2*max(known, l.MaxWait))
	period := (length + ageRounding + l.PeriodStep - 1).Truncate(l.PeriodStep)
	// A poll of an empty queue leaves no trace, so a longer absence counts only if messages have waited.
	mayHavePolled := away.waited < length/2 && !away.stalled
	clockWasSetBack := period < 0
	isUnproven := period > known && mayHavePolled
	if clockWasSetBack || isUnproven {
		return
	}
	if h.Period > l.MaxWait { // the old period came from an outage
		h.Period = period
		return
	}
	// A shorter absence may just follow a long poll, so Period shrinks by one step at a time.
	h.Period = max(period, h.Period-l.PeriodStep)
}
