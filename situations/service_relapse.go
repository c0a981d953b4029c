package situations

import "time"

// maxDoublings is enough to reach rule.DefaultFlapMemory from the shortest interval.
const maxDoublings = 16

// relapses counts how often an instance was lowered again soon after it was restored. Each relapse doubles
// the time for which the instance must be served before the next restore, so a reader that crashes in a loop
// stays out of the balancing.
type relapses struct {
	count      int
	restoredAt time.Time // zero while the instance is lowered, and once FlapMemory has passed
}

// afterEdge returns the updated count, given the edge and phase that the latest sample produced.
func (r relapses) afterEdge(edge Edge, phase Phase, at time.Time, memory time.Duration) relapses {
	recent := !r.restoredAt.IsZero() && at.Sub(r.restoredAt) < memory
	switch {
	case edge == EdgeClear:
		return relapses{count: r.count, restoredAt: at}
	case edge == EdgeOpen && recent:
		return relapses{count: min(r.count+1, maxDoublings)}
	case edge == EdgeOpen, !recent && (phase == Inactive || phase == Pending):
		return relapses{}
	}
	return r
}

// extendClearFor doubles clear_for for each relapse, up to limit. A longer clear_for stays as it is.
func (r relapses) extendClearFor(clearFor Persistence, interval, limit time.Duration) Persistence {
	if clearFor.Duration >= limit {
		return clearFor
	}
	if clearFor.Duration > 0 {
		return Persistence{Samples: 1, Duration: min(clearFor.Duration<<r.count, limit)}
	}
	sampleLimit := max(int(limit/max(interval, 1)), clearFor.Samples)
	return Persistence{Samples: min(clearFor.Samples<<r.count, sampleLimit)}
}

// noOtherKeepsUp reports whether every other instance is out of the balancing, or is known not to keep up. An
// unreliable local reader is then the best choice.
func noOtherKeepsUp(row *Row, lever Lever) bool {
	mayKeepUp := func(x *Instance) bool {
		state := x.ServiceState()
		return state == StateKeepsUp || state == StateBusy && x.Peer.Service == ServiceUnknown
	}
	return row != nil && row.InstancesKnown && ReadyAmong(row, lever, mayKeepUp) == 0
}

// Reverted notifies the runner that an operator has restored a queue. The queue's availability rules
// forget their relapses, and skip clear_for at the next sample.
func (r *Runner) Reverted(queue string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.evaluator.markReverted(queue)
}

func (ev *evaluator) markReverted(queue string) {
	i, found := ev.search(QueueItem(queue))
	if !found {
		return
	}
	for _, it := range ev.slots[i].items {
		if it.situation.isIdleSituation() && it.state != nil {
			it.ensureTracker().reverted = true
		}
	}
}

// linkIdlePartners gives each situation NAME.read its partner NAME.idle.
func linkIdlePartners(live []*liveSituation) {
	for i, s := range live {
		if s.Availability != "" && !s.isIdleSituation() && i > 0 && live[i-1].Availability == s.Availability {
			s.idlePartner = live[i-1]
		}
	}
}
