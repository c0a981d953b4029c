package situations

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Service reports whether the local instance of a queue was served at the last sample. Only availability
// rules look at gets and message ages. Without such a rule, a queue is served while
// an application can get from it. Observing rules do not count, because the peers act on the report.
func (r *Runner) Service(queue string) sample.ServiceReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.service(queue)
}

func (ev *evaluator) service(queue string) sample.ServiceReport {
	i, found := ev.search(sample.QueueItem(queue))
	if !found || ev.samples.failures > 0 {
		return sample.ServiceReport{}
	}
	for _, it := range ev.slots[i].items {
		s, tracker := it.situation, it.existingTracker()
		if tracker == nil || !s.IsAvailability() || s.Observe {
			continue
		}
		if it.conclusiveTracker() == nil {
			return sample.ServiceReport{Growing: tracker.Newest.Backlog.IsGrowing()}
		}
		report := tracker.Newest.Report(&s.serviceRule.Limits)
		report.Interest = tracker.Interest(s.readersExpected, &s.serviceRule)
		return report
	}
	return availability.AssessRow(ev.lastRow(ev.slots[i]))
}

// conclusiveTracker returns the tracker of an availability rule if the last sample gave a verdict, and otherwise nil.
func (it *item) conclusiveTracker() *serviceTracker {
	isConclusive := it.verdict != formula.Unknown && it.verdict != formula.Gone
	if !isConclusive || !it.situation.IsAvailability() {
		return nil
	}
	return it.existingTracker()
}

// ServiceStatus describes an instance as an availability rule found it at the last sample. It is the
// zero value for other rules, and if the samples are inconclusive.
type ServiceStatus struct {
	State sample.ServiceState
	// Polls is set if the reader opens the queue only from time to time. Period is how long it stays away; 0 if
	// that is unknown.
	Polls  bool
	Period time.Duration
	// PollsTooSeldom is set if the period is too long for max_wait.
	PollsTooSeldom bool
	// Leftovers counts the old messages that no reader asks for.
	Leftovers int
	// CatchingUp is set while an instance that was behind stays lowered, because it does not keep up yet.
	CatchingUp bool
	// BacklogShrinks is set while a reader that has returned makes the backlog shrink.
	WorksOff bool
	// OnTrial is set while the instance is restored temporarily, so that a reader can show that it works.
	OnTrial bool
	// Spared is the reason why the instance is not lowered although its item is open, or "".
	Spared string
	// UnevenSince is the time since which the queue has stayed deep beside an empty instance. It is zero until that has
	// lasted max_wait.
	UnevenSince time.Time
	// ExpiryLimit describes the shorter limit for messages that expire before max_wait, or is "".
	ExpiryLimit string
	// ExpiringSince is set while messages expire unread, after a wait of about ExpiringAfter.
	ExpiringSince time.Time
	ExpiringAfter time.Duration
	// Failure is set once the backout queue has kept growing for half of max_wait, while that of another instance has not.
	Failure availability.Failure
	Held    availability.HeldGets
	// ToIdlePaused is set while `to_idle` has no effect, because it has lowered the instance too often.
	ToIdlePaused bool
	// MaxJobPausedUntil is set while `max_job` disconnects no reader, for the same reason.
	MaxJobPausedUntil time.Time
	// Overran is set until the restore, once a job has exceeded `max_job`.
	Overran bool
}

// IsUneven reports whether the queue has stayed deep beside an empty instance for max_wait.
func (s ServiceStatus) IsUneven() bool { return !s.UnevenSince.IsZero() }

// ServiceStatus returns the status of the local instance of a queue. An acting rule takes precedence over an
// observing one.
func (r *Runner) ServiceStatus(queue string) ServiceStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.serviceStatus(queue)
}

func (ev *evaluator) serviceStatus(queue string) (status ServiceStatus) {
	i, found := ev.search(sample.QueueItem(queue))
	if !found || ev.samples.failures > 0 {
		return status
	}
	for _, it := range ev.slots[i].items {
		if it == nil || !it.situation.IsAvailability() {
			continue
		}
		status = it.serviceStatus()
		if !it.situation.Observe {
			break
		}
	}
	return status
}

func (it *item) serviceStatus() ServiceStatus {
	tracker := it.conclusiveTracker()
	if tracker == nil {
		return ServiceStatus{}
	}
	a := &tracker.Newest
	status := ServiceStatus{
		State:          a.State,
		Polls:          a.Pattern.PollsNow(),
		PollsTooSeldom: a.Pattern.PollsTooSeldom(&it.situation.serviceRule.Limits),
		Leftovers:      a.Backlog.Leftovers,
		UnevenSince:    tracker.UnevenSince(&it.situation.serviceRule.Limits),
		Failure:        tracker.LastingFailure(&it.situation.serviceRule.Limits),
		Held:           a.HeldGets,
		ExpiryLimit:    a.Backlog.Expiry.String(),
		ExpiringSince:  a.Backlog.Expiry.Loss.Start(),
		ExpiringAfter:  a.Backlog.Expiry.Loss.After,
		ToIdlePaused:   a.ToIdle.IsPaused(),
	}
	status.MaxJobPausedUntil = a.ToIdle.MaxJobPausedUntil(&it.situation.serviceRule)
	if status.Polls {
		status.Period = a.Pattern.Period
	}
	if it.isOpen() && it.verdict != formula.False {
		status.CatchingUp = a.IsServed()
		status.WorksOff = tracker.BacklogShrinks()
		status.OnTrial = tracker.Trial.On
		status.Spared = tracker.Spared
		status.Overran = it.state.outage.Overran
	}
	return status
}

// hasUnjudgedReader reports whether a sample for another rule shows that the missing reader of an open item is back.
// Until the item's own next sample, that reader would look as if it hung.
func (it *item) hasUnjudgedReader(row *sample.Row) bool {
	tracker := it.conclusiveTracker()
	if tracker == nil || !it.isOpen() || !tracker.AwaitsReader() {
		return false
	}
	env, _ := row.QueueAttrs()
	return env.IPPROCS > 0
}

// Spared returns the reason why an open availability rule must leave its instance in the balancing, or "".
func (r *Runner) Spared(k rule.Key) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.spared(k)
}

func (ev *evaluator) spared(k rule.Key) string {
	if it := ev.findItem(k); it != nil && it.existingTracker() != nil {
		return it.existingTracker().Spared
	}
	return ""
}

// isDoubtful implements ItemStatus.Doubtful.
func (it *item) isDoubtful() bool {
	s, tracker := it.situation, it.conclusiveTracker()
	if tracker == nil || it.verdict != formula.False {
		return false
	}
	return s.readersExpected && tracker.WaitsForUnsteadyReader(s.tickInterval)
}

// hasBacklogProblem reports whether an item's messages need attention, even if its situation is not open.
func (it *item) hasBacklogProblem() bool {
	status := it.serviceStatus()
	isLate := it.longestWait() > it.situation.MaxWait || !status.ExpiringSince.IsZero()
	hasReaderFault := status.Failure.Proven || status.Held.IsOn()
	return isLate || it.isDoubtful() || status.IsUneven() || hasReaderFault
}

// longestWait implements ItemStatus.Wait.
func (it *item) longestWait() time.Duration {
	if tracker := it.existingTracker(); tracker != nil && it.verdict != formula.Gone {
		return tracker.LongestWait()
	}
	return 0
}

// explainOutage returns the assessment of an item in the same form as a formula's comparisons.
func (it *item) explainOutage() []formula.Part {
	var a availability.Assessment
	if tracker := it.existingTracker(); tracker != nil && it.verdict != formula.Unknown {
		a = tracker.Newest
	}
	result := it.verdict
	if result == formula.Hold {
		result = formula.True
	}
	values := string(cmp.Or(a.State, "unknown")) + ": " + a.String()
	if spared := it.serviceStatus().Spared; spared != "" {
		values += "; " + spared
	}
	return []formula.Part{{Text: it.situation.Formula.String(), Values: values, Result: result}}
}
