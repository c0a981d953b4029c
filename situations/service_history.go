package situations

import "time"

// ServiceHistory decides for each recorded sample of one instance whether it was served. It uses the
// assessment of availability rules of version 2, but needs no rule in force and no state.
type ServiceHistory struct {
	maxWait, interval time.Duration
	scheduled         assessment // as in serviceTracker
	// settled is set if a next sample that differs only in its ages would have the same result.
	settled bool
}

// NewServiceHistory takes its times from a rule. If the rule is nil or is not an availability rule of version 2, the
// times are the defaults of such a rule.
func NewServiceHistory(rule *Situation) *ServiceHistory {
	h := &ServiceHistory{maxWait: defaultMaxWait}
	if rule != nil && rule.checksService() {
		h.maxWait, h.interval = rule.agedAfter(), rule.Schedule.Every
	}
	return h
}

// Assessor advances ServiceHistory values, sample by sample.
type Assessor struct {
	eval evaluation
	at   time.Time
	// step is the time since the last scheduled sample of the runner; 0 for an extra sample.
	step          time.Duration
	lastScheduled time.Time
}

// Begin starts the next good sample. It reports whether that sample follows the previous one without a
// break. After a break, every row must be passed to Assess.
func (a *Assessor) Begin(s *Sampled) (continues bool) {
	at := s.Observation.At
	gap := at.Sub(a.at)
	continues = !a.at.IsZero() && gap >= 0 && gap <= (maxGapIntervals+1)*max(s.Every, MinSample)
	a.at, a.step = at, 0
	if !continues {
		a.lastScheduled = time.Time{}
	}
	if s.Kind == DueSample || !continues {
		a.step, a.lastScheduled = at.Sub(a.lastScheduled), at
	}
	return continues
}

// isDue reports whether the sample is a scheduled one for the rule of h, which may sample less often than
// the runner.
func (a *Assessor) isDue(h *ServiceHistory) bool {
	interval := h.interval - h.interval/10
	return a.step > 0 && (a.step >= interval || a.at.Sub(h.scheduled.latest.at) >= interval)
}

// Skip reports whether the last result still applies to a row in which only the ages have grown. That is so
// for most rows, and much cheaper than Assess.
func (a *Assessor) Skip(h *ServiceHistory) bool {
	if h.settled && a.isDue(h) {
		if h.scheduled.latest.at = a.at; h.scheduled.latest.readers > 0 {
			h.scheduled.seenAt = a.at
		}
	}
	return h.settled
}

// Assess returns the service and the depth of a row.
func (a *Assessor) Assess(h *ServiceHistory, row *Row) (service Service, depth int) {
	a.eval.load(row, 0)
	current, ok := readQueueValues(&a.eval, a.at)
	if !ok {
		h.Interrupt()
		return ServiceUnknown, 0
	}
	previous := h.scheduled.latest
	newest := assess(&h.scheduled, &current, h.maxWait)
	due := previous.at.IsZero() || a.isDue(h)
	if due {
		h.scheduled = newest
	}
	h.scheduled.storedFindings = newest.storedFindings
	agesMatter := current.monitored && current.depth > 0 && newest.reason != reasonAbandoned
	h.settled = due && !previous.at.IsZero() && !agesMatter && (current.readers == 0 || newest.storedFindings == storedFindings{}) &&
		current.readers == previous.readers && current.depth == previous.depth && current.sinceGet != 0 && !current.showsGet(&previous)
	return newest.service(), current.depth
}

// Interrupt forgets the last sample, because too much may have happened since.
func (h *ServiceHistory) Interrupt() {
	h.scheduled.latest, h.settled = queueReading{}, false
}
