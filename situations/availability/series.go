package availability

import "time"

// Series assesses the samples of one instance in order.
type Series struct {
	// Newest is the assessment at the last sample.
	Newest Assessment
	// scheduled is the assessment at the last scheduled sample. An extra sample is compared with it and does not
	// replace it, so a burst of samples does not count as several rises.
	scheduled Assessment
}

// updateScheduled makes the newest assessment the base of the next one. An extra sample passes on only its stored facts,
// such as ToIdle, and the expiry.
func (s *Series) updateScheduled(isScheduled bool) {
	if isScheduled || s.ScheduledAt().IsZero() {
		s.scheduled = s.Newest
	} else {
		s.scheduled.setFacts(s.Newest.StoredFacts())
		s.scheduled.Backlog.Expiry = s.Newest.Backlog.Expiry
	}
}

// Add assesses a reading. It reports whether the instance is stable: a next reading that differs only in its ages
// would have the same result, so Repeat can stand for it.
func (s *Series) Add(reading *Reading, isScheduled bool, l *Limits) (isStable bool) {
	before := s.scheduled.Latest
	s.Newest = Assess(&s.scheduled, reading, l)
	s.updateScheduled(isScheduled)
	return isScheduled && s.Newest.isStable(change{before: &before, now: reading})
}

func (a *Assessment) isStable(c change) bool {
	now := c.now
	hasMessages := now.Depth > 0 || a.Backlog.Wait > 0
	agesMatter := now.Monitored && hasMessages && a.Reason != OldWithoutReader
	mayForgetFacts := now.hasReader() && a.StoredFacts() != StoredFacts{}
	wasRecentlyAbsent := now.hasReader() && a.Pattern.WasRecentlyAbsent()
	isUnchanged := now.Readers == c.before.Readers && now.Depth == c.before.Depth
	mayHaveGot := now.SinceGet == 0 || c.got()
	switch {
	case c.isFirst(), a.Backlog.Expiry.Loss != Loss{}, agesMatter, mayForgetFacts, wasRecentlyAbsent, mayHaveGot:
		return false
	}
	return isUnchanged
}

// Repeat records a scheduled sample of a stable instance.
func (s *Series) Repeat(at time.Time) {
	s.scheduled.Latest.At = at
	if s.scheduled.Latest.hasReader() {
		s.scheduled.Pattern.connection.lastSeenAt = at
	}
}

// ScheduledAt returns the time of the last scheduled sample, or zero if the next sample has none to be compared with.
func (s *Series) ScheduledAt() time.Time { return s.scheduled.Latest.At }

// Interrupt discards the last reading. Call it after a gap, when the next reading cannot be compared with it.
func (s *Series) Interrupt() { s.scheduled.Latest = Reading{} }
