package situations

import "time"

// standing describes the local instance for a comparison with the other instances.
type standing struct {
	state ServiceState
	// wait is the age of the oldest message, or the length of the outage if that is longer.
	wait time.Duration
	// newStall is set if a connected reader stopped so recently that the peers' reports may not show the same stall yet.
	newStall bool
	loops    bool // see assessment
}

// isOutdoneBy reports whether another instance is clearly better than the local one. If x does not keep up, its
// messages must have waited at most half as long. Otherwise its backlog would outlast the local one.
func (local standing) isOutdoneBy(x *Instance) bool {
	switch other := x.ServiceState(); {
	case other == StateKeepsUp, other == StateBusy && local.loops && !x.Peer.Known: // a reader in a crash loop consumes nothing
		return true
	case other == StateUnserved, local.state != StateUnserved, local.newStall && x.Peer.CurDepth > 0:
		return false
	}
	return 2*x.Peer.Wait <= local.wait
}

// hasBetterInstance reports whether another instance that could get the messages is clearly better.
func (local standing) hasBetterInstance(row *Row, lever Lever) bool {
	if local.state != StateUnserved {
		return ReadyAmong(row, lever, local.isOutdoneBy) > 0
	}
	alone := true
	for i := range row.Instances { // a lowered instance counts too: its daemon restores it once it sees this outage
		x := &row.Instances[i]
		if x.Local || !x.Put || x.Suspended || x.Peer.Withdrawn || !x.Reachable && !x.Peer.Known {
			continue
		}
		if local.isOutdoneBy(x) {
			return true
		}
		alone = false
	}
	return alone // the guards decide about the last instance
}

// Reasons why an open availability rule leaves its instance in the balancing.
const (
	sparedOnTrial     = "the instance is on trial: it gets messages again, to show whether a reader takes them"
	sparedNoneServed  = "no other instance is served in time, so lowering this one would not help"
	sparedNoneKeepsUp = "no other instance is known to keep up, so lowering this one would not help"
)

// whySpared returns the reason why an instance must not be lowered, or "".
func (s *liveSituation) whySpared(local standing, onTrial, hasBetter bool) string {
	lower := &s.Actions[0]
	switch {
	case onTrial:
		return sparedOnTrial
	case hasBetter:
		return ""
	case local.state != StateUnserved:
		return sparedNoneKeepsUp
	case lower.Verb != VerbPriority && !local.newStall, s.Guard.AllowsLast(lower): // the guards of put and rank already require a served instance
		return ""
	}
	return sparedNoneServed
}

// Spared returns the reason why an open availability rule must leave its instance in the balancing, or "".
func (r *Runner) Spared(k Key) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.spared(k)
}

func (ev *evaluator) spared(k Key) string {
	if it := ev.findItem(k); it != nil && it.existingTracker() != nil {
		return it.existingTracker().spared
	}
	return ""
}
