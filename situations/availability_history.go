package situations

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// ServiceHistory decides for each recorded sample of one instance whether it was served. It assesses samples as
// an availability rule does, but needs no active rule and no stored state.
type ServiceHistory struct {
	limits   availability.Limits
	interval time.Duration
	series   availability.Series
	// settled is set if a next sample that differs only in its ages would have the same result.
	settled bool

	// aged is a second history that measures the waits if the rule ignores ages.
	aged   *ServiceHistory
	served rule.Calendar
	// monitored is set if the last assessed sample had ages, and no gap has followed it.
	monitored bool
}

// NewServiceHistory takes its times from a rule. If the rule is nil or is not an availability rule, the
// times are the defaults of such a rule.
func NewServiceHistory(s *rule.Situation) *ServiceHistory {
	if s == nil || !s.IsAvailability() {
		return &ServiceHistory{limits: availability.LimitsOf(rule.DefaultMaxWait, false)}
	}
	h := &ServiceHistory{limits: availability.LimitsOf(s.MaxWait, s.IgnoreBehind), interval: s.Schedule.Every, served: s.Served}
	if s.IgnoreBehind {
		h.aged = &ServiceHistory{limits: availability.LimitsOf(s.MaxWait, false), interval: h.interval}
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
	continues = !a.at.IsZero() && gap >= 0 && gap <= (formula.MaxGapIntervals+1)*max(s.Every, rule.MinSample)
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
	return a.step > 0 && (a.step >= interval || a.at.Sub(h.series.ScheduledAt()) >= interval)
}

// Skip reports whether the last result still applies to a row in which only the ages have grown. That is so
// for most rows, and much cheaper than Assess.
func (a *Assessor) Skip(h *ServiceHistory) bool {
	if !h.settled || (h.aged != nil && !a.Skip(h.aged)) {
		return false
	}
	if a.isDue(h) {
		h.series.Repeat(a.at)
	}
	return true
}

// Assess returns the service and the depth of a row.
func (a *Assessor) Assess(h *ServiceHistory, row *sample.Row) (result sample.Service, depth int) {
	a.eval.Load(row, 0)
	reading, ok := availability.Read(&a.eval, a.at)
	if !ok {
		h.Interrupt()
		return sample.ServiceUnknown, 0
	}
	if h.aged != nil {
		a.advance(h.aged, &reading)
	}
	a.advance(h, &reading)
	return h.series.Newest.Service(&h.limits), reading.Depth
}

// advance adds a reading to a history.
func (a *Assessor) advance(h *ServiceHistory, reading *availability.Reading) {
	h.settled = h.series.Add(reading, a.isDue(h), &h.limits)
	h.monitored = reading.Monitored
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
	last := &aged.series.Newest
	w := Waiting{Measured: h.monitored}
	if !w.Measured || last.Backlog.Wait <= 0 {
		return w
	}
	w.Age = last.Backlog.Wait + a.at.Sub(last.Latest.At)
	isIgnored := !h.limits.AgesCount && last.Latest.Readers > 0
	isExcused := isIgnored || !h.served.Includes(a.at)
	w.Late = w.Age > h.limits.MaxWait && !isExcused
	return w
}

// Interrupt discards the last sample. Call it after a gap, when the next sample cannot be compared with it.
func (h *ServiceHistory) Interrupt() {
	h.series.Interrupt()
	h.settled = false
	h.monitored = false
	if h.aged != nil {
		h.aged.Interrupt()
	}
}
