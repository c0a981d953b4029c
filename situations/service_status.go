package situations

import (
	"strings"
	"time"
)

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
	// OnTrial is set while the instance has its value back, so that a reader can show that it works.
	OnTrial bool
	// Spared is the reason why the instance is not lowered although its item is open, or "".
	Spared string
}

// ServiceStatus returns the status of the local instance of a queue. A rule that acts counts before one that observes.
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
	status := ServiceStatus{State: a.state, Polls: a.polls, PollsTooSeldom: a.pollsTooSeldom(s.agedAfter()), Leftovers: a.Leftovers}
	if a.polls {
		status.Period = a.Period
	}
	if it.state != nil && it.state.isOpen() && it.verdict != False {
		status.CatchingUp, status.OnTrial, status.Spared = a.state.isServed(), tracker.trial.On, tracker.spared
	}
	return status
}

// IsServed reports whether the daemon of another instance has confirmed that its readers take the messages in time.
func (x *Instance) IsServed() bool {
	return x.ServiceState().isServed() && (x.Peer.State != "" || x.Peer.Service != ServiceUnknown || x.Readers > 0)
}

// correctAlertTexts adapts the default texts of an alert, which describe an unserved instance, to the other states.
func (it *item) correctAlertTexts(annotations map[string]string) {
	var summary, description string
	switch status := it.serviceStatus(); {
	case status.State == StateBehind:
		summary, description = "is behind", "the instance is behind: its readers do not take the messages in time"
	case status.CatchingUp:
		summary, description = "is catching up", "the instance is catching up: it stays lowered until its readers keep up"
	case status.State.isServed():
		summary, description = "is served again", "the instance is served again: the alert ends when further samples confirm that"
	default:
		return
	}
	if it.situation.Alert.Summary == outageSummary {
		annotations["summary"] = strings.Replace(annotations["summary"], "is not served", summary, 1)
	}
	if it.situation.Alert.Description == outageDescription {
		annotations["description"] = description
	}
}
