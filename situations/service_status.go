package situations

import (
	"strings"
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
)

// Service reports whether the local instance of a queue was served at the last sample. Only availability
// rules in version 2 rule files look at gets and message ages. Without such a rule, a queue is served while
// an application can get from it. Observing rules do not count, because the peers act on the report.
func (r *Runner) Service(queue string) ServiceReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.service(queue)
}

func (ev *evaluator) service(queue string) ServiceReport {
	i, found := ev.search(QueueItem(queue))
	if !found || ev.samples.failures > 0 {
		return ServiceReport{}
	}
	var report ServiceReport
	for _, it := range ev.slots[i].items {
		if f := it.existingTracker(); f != nil && it.situation.isIdleSituation() && !it.situation.Observe {
			report.Growing = f.newest.depthRises >= backlogRises
			if it.situation.checksService() {
				if it.verdict != Unknown && it.verdict != Gone {
					a := &f.newest
					report.Service, report.State, report.Polls, report.Leftovers = a.service(), a.state, a.emptiesByPolling(), a.Leftovers
					report.Unsteady = report.Growing || a.samplesUntilSteady > 0
					report.AgeMisleads = a.latest.oldestAge-a.wait >= it.situation.MaxWait/4
					if a.state == StateBehind {
						report.Wait = a.wait.Truncate(time.Second)
					}
				}
				return report
			}
		}
	}
	if row := ev.lastRow(ev.slots[i]); row != nil {
		var e formula.Evaluation
		e.Load(row, 0)
		if current, ok := readQueueValues(&e, ev.samples.at); ok {
			a := assess(&assessment{}, &current, 0)
			report.Service, report.State = a.service(), a.state
		}
	}
	return report
}

// ServiceStatus describes an instance as an availability rule of version 2 found it at the last sample. It is the
// zero value for other rules, and if the samples are inconclusive.
type ServiceStatus struct {
	State ServiceState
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
	// OnTrial is set while the instance is restored temporarily, so that a reader can show that it works.
	OnTrial bool
	// Spared is the reason why the instance is not lowered although its item is open, or "".
	Spared string
}

// ServiceStatus returns the status of the local instance of a queue. An acting rule takes precedence over an
// observing one.
func (r *Runner) ServiceStatus(queue string) ServiceStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.serviceStatus(queue)
}

func (ev *evaluator) serviceStatus(queue string) (status ServiceStatus) {
	i, found := ev.search(QueueItem(queue))
	if !found || ev.samples.failures > 0 {
		return status
	}
	for _, it := range ev.slots[i].items {
		if it == nil || !it.situation.checksService() {
			continue
		}
		if status = it.serviceStatus(); !it.situation.Observe {
			break
		}
	}
	return status
}

func (it *item) serviceStatus() ServiceStatus {
	s, tracker := it.situation, it.existingTracker()
	if tracker == nil || !s.checksService() || it.verdict == Unknown || it.verdict == Gone {
		return ServiceStatus{}
	}
	a := &tracker.newest
	status := ServiceStatus{State: a.state, Polls: a.polls, PollsTooSeldom: a.pollsTooSeldom(agedAfter(s.Situation)), Leftovers: a.Leftovers}
	if a.polls {
		status.Period = a.Period
	}
	if it.state != nil && it.state.isOpen() && it.verdict != False {
		status.CatchingUp, status.OnTrial, status.Spared = formula.IsServed(a.state), tracker.trial.On, tracker.spared
	}
	return status
}

// correctAlertTexts adapts the default texts of an alert, which describe an unserved instance, to the other states.
func (it *item) correctAlertTexts(annotations map[string]string) {
	var summary, description string
	switch status := it.serviceStatus(); {
	case status.State == StateBehind:
		summary, description = "is behind", "the instance is behind: its readers do not take the messages in time"
	case status.CatchingUp:
		summary, description = "is catching up", "the instance is catching up: it stays lowered until its readers keep up"
	case formula.IsServed(status.State):
		summary, description = "is served again", "the instance is served again: the alert ends when further samples confirm that"
	default:
		return
	}
	if it.situation.Alert.Summary == rule.OutageSummary {
		annotations["summary"] = strings.Replace(annotations["summary"], "is not served", summary, 1)
	}
	if it.situation.Alert.Description == rule.OutageDescription {
		annotations["description"] = description
	}
}
