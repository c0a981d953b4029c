package situations

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
)

// ServiceHistory decides for each recorded sample of one instance whether it was served. It assesses samples as
// a version 2 availability rule does, but needs no active rule and no stored state.
type ServiceHistory struct {
	maxWait, interval time.Duration
	scheduled         assessment // as in serviceTracker
	// settled is set if a next sample that differs only in its ages would have the same result.
	settled bool

	// aged is a second history that measures the waits if the rule ignores ages.
	aged   *ServiceHistory
	served Served
	// These fields have the time, wait, MONQ setting and reader of the last assessed sample.
	at                   time.Time
	wait                 time.Duration
	monitored, hasReader bool
}

// NewServiceHistory takes its times from a rule. If the rule is nil or is not an availability rule of version 2, the
// times are the defaults of such a rule.
func NewServiceHistory(s *Situation) *ServiceHistory {
	h := &ServiceHistory{maxWait: rule.DefaultMaxWait}
	if s != nil && rule.ChecksService(s) {
		h.maxWait, h.interval, h.served = agedAfter(s), s.Schedule.Every, s.Served
		if s.IgnoreBehind {
			h.aged = &ServiceHistory{maxWait: s.MaxWait, interval: h.interval}
		}
	}
	return h
}

// Assessor advances ServiceHistory values, sample by sample.
type Assessor struct {
	eval formula.Evaluation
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
	continues = !a.at.IsZero() && gap >= 0 && gap <= (formula.MaxGapIntervals+1)*max(s.Every, MinSample)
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
	if !h.settled || h.aged != nil && !a.Skip(h.aged) {
		return false
	}
	if a.isDue(h) {
		if h.scheduled.latest.at = a.at; h.scheduled.latest.readers > 0 {
			h.scheduled.seenAt = a.at
		}
	}
	return true
}

// Assess returns the service and the depth of a row.
func (a *Assessor) Assess(h *ServiceHistory, row *Row) (service Service, depth int) {
	a.eval.Load(row, 0)
	current, ok := readQueueValues(&a.eval, a.at)
	if !ok {
		h.Interrupt()
		return ServiceUnknown, 0
	}
	if h.aged != nil {
		a.advance(h.aged, &current)
	}
	return a.advance(h, &current), current.depth
}

// advance adds a reading to a history.
func (a *Assessor) advance(h *ServiceHistory, current *queueReading) Service {
	previous := h.scheduled.latest
	newest := assess(&h.scheduled, current, h.maxWait)
	h.at, h.wait, h.monitored, h.hasReader = a.at, newest.wait, current.monitored, current.readers > 0
	due := previous.at.IsZero() || a.isDue(h)
	if due {
		h.scheduled = newest
	}
	h.scheduled.storedFindings = newest.storedFindings
	agesMatter := current.monitored && (current.depth > 0 || newest.wait > 0) && newest.reason != reasonAbandoned
	h.settled = due && !previous.at.IsZero() && !agesMatter && (current.readers == 0 || newest.storedFindings == storedFindings{}) &&
		current.readers == previous.readers && current.depth == previous.depth && current.sinceGet != 0 && !current.showsGet(&previous)
	return newest.service()
}

// Waiting describes the oldest message that waits for a reader. Old messages that readers skip (leftovers) and
// uncommitted puts do not count.
type Waiting struct {
	Measured bool // false without MONQ
	Age      time.Duration
	// Late is set if Age is above max_wait. It is not set outside the rule's served hours, nor behind a connected reader
	// if the rule has behind: ignore.
	Late bool
}

// Waiting returns the wait at the current sample. Call it after Assess or Skip.
func (a *Assessor) Waiting(h *ServiceHistory) Waiting {
	aged := cmp.Or(h.aged, h)
	w := Waiting{Measured: h.monitored}
	if w.Measured && aged.wait > 0 {
		w.Age = aged.wait + a.at.Sub(aged.at)
		w.Late = w.Age > aged.maxWait && (h.aged == nil || !h.hasReader) && h.served.Expects(a.at)
	}
	return w
}

// Interrupt discards the last sample. Call it after a gap, when the next sample cannot be compared with it.
func (h *ServiceHistory) Interrupt() {
	h.scheduled.latest, h.settled, h.monitored = queueReading{}, false, false
	if h.aged != nil {
		h.aged.Interrupt()
	}
}
