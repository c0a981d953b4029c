package service

import (
	"cmp"
	"time"
)

// steadySamples is the number of samples in a row with a reader after which the reader has settled.
const steadySamples = 3

// Habit describes how the reader of an instance connects: it stays, or it polls, or it is too new to know.
type Habit struct {
	// Polling is set for a reader that opens the queue only from time to time.
	Polling bool
	// Period is how long a polling reader stays away between two polls; 0 if unknown.
	Period time.Duration
	// Brief is set if a reader left soon after it was first seen, which suggests that it polls.
	Brief bool

	// A visit is one connection of the reader. previousStay is the length of the visit before the latest one.
	visit        visit
	previousStay time.Duration
	// overstays is set while a visit is too long for one poll.
	overstays bool
	// samplesToSettle is the number of further samples that must show a reader.
	samplesToSettle int
}

// visit is the current or last connection of a reader.
type visit struct {
	cameAt time.Time // the first sample that showed it
	seenAt time.Time // the last time at which the reader was connected or got a message
	// sawArrival is false if cameAt is merely the daemon's first sample.
	sawArrival bool
}

func (v *visit) length() time.Duration { return v.seenAt.Sub(v.cameAt) }

// Polls reports whether the reader polls at present.
func (h *Habit) Polls() bool { return h.Polling && !h.overstays }

// IsUnsettled reports whether one of the last samples found no reader. Such a reader may poll, or crash in a loop.
func (h *Habit) IsUnsettled() bool { return h.samplesToSettle > 0 }

// PollsTooSeldom reports whether the reader's period leaves no time to move its messages if it stays away.
func (h *Habit) PollsTooSeldom(l *Limits) bool {
	return l.AgesCount && h.Polls() && h.Period > l.LongestPeriod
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

func (h *Habit) update(c change, away absence, l *Limits) {
	now := c.now
	if now.hasReader() || now.Triggered {
		h.samplesToSettle = max(h.samplesToSettle-1, 0)
	} else {
		h.samplesToSettle = steadySamples
	}
	gotAt, got := timedGet(c)
	switch {
	case !now.Monitored, now.Triggered:
		h.forgetPolling()
	case c.isFirst():
		h.visit.cameAt = now.At
	case c.before.hasReader():
		h.continueVisit(c, l)
	case got:
		h.beginVisit(now, gotAt, away, l)
	case now.hasReader():
		h.beginVisit(now, now.At, away, l)
	}
	h.overstays = now.hasReader() && now.At.Sub(h.visit.cameAt) >= l.LongStay
	if now.hasReader() {
		h.visit.seenAt = now.At
	} else if got {
		h.visit.seenAt = gotAt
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

// beginVisit records a reader that was not there at the last sample, and has been there since the given time.
func (h *Habit) beginVisit(now *Reading, since time.Time, away absence, l *Limits) {
	h.learnPeriod(since.Sub(h.visit.seenAt), away, l)
	h.previousStay = h.visit.length()
	h.visit.cameAt = now.At
	h.visit.sawArrival = true
	if !now.hasReader() { // it came and went between two samples
		h.Polling = true
	}
}

// continueVisit follows a reader that was connected at the last sample.
func (h *Habit) continueVisit(c change, l *Limits) {
	isLong := c.now.At.Sub(h.visit.cameAt) >= l.LongStay
	idles := !h.IsUnsettled() && c.before.Depth+c.now.Depth == 0
	switch {
	case !c.now.hasReader() && !isLong:
		h.endShortVisit(c.now, l)
	case isLong && !h.Polling:
		h.forgetPolling()
	case idles: // a polling reader would not stay connected to an empty queue
		h.forgetPolling()
	}
}

// endShortVisit takes a short visit for a poll if it got messages, and followed a short absence.
func (h *Habit) endShortVisit(now *Reading, l *Limits) {
	worked := now.lastGetAt().After(h.visit.cameAt.Add(-l.UnseenStay))
	followedShortAbsence := h.Period > 0 && h.Period <= l.MaxWait
	if worked && followedShortAbsence {
		h.Polling = true
	}
	h.Brief = worked || h.visit.sawArrival
}

func (h *Habit) forgetPolling() {
	h.Polling = false
	h.Brief = false
	h.Period = 0
}

// learnPeriod updates Period with the length of an absence.
func (h *Habit) learnPeriod(length time.Duration, away absence, l *Limits) {
	known := cmp.Or(h.Period, l.MaxWait)
	length = min(length, 2*max(known, l.MaxWait))
	period := (length + ageRounding + l.PeriodStep - 1).Truncate(l.PeriodStep)
	// A poll of an empty queue leaves no trace, so a longer absence counts only if messages have waited.
	mayHavePolled := away.waited < length/2 && !away.stalled
	switch {
	case period < 0: // the clock was set back, so the absence is unknown
	case period > known && mayHavePolled:
	case h.Period > l.MaxWait: // that was an outage
		h.Period = period
	default: // a shorter absence may just follow a long poll, so Period shrinks by one step at a time
		h.Period = max(period, h.Period-l.PeriodStep)
	}
}
