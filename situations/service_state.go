package situations

// ServiceState grades how well the readers of a queue instance take its messages. T is the rule's max_wait.
type ServiceState string

// The states, from worst to best. The zero value means that the samples are inconclusive.
const (
	// StateUnserved is an instance without a reader, or whose reader has got nothing while messages waited T/2.
	StateUnserved ServiceState = "unserved"
	// StateBehind is an instance whose oldest message has waited T/2.
	StateBehind ServiceState = "behind"
	// StateBusy is an instance whose oldest message has waited T/4, whose reader polls, or that has messages
	// of unknown age.
	StateBusy ServiceState = "busy"
	// StateKeepsUp is any other instance.
	StateKeepsUp ServiceState = "keeps_up"
)

// ServiceState returns the state of another instance. An instance without a report counts as busy: better
// than an unserved one, and no reason to lower a slow one.
func (x *Instance) ServiceState() ServiceState {
	switch report := &x.Peer; {
	case report.State != "":
		return report.State
	case report.Service == ServiceServed && report.Growing: // earlier releases report no state
		return StateBusy
	case report.Service == ServiceServed:
		return StateKeepsUp
	case report.Service == ServiceBehind && x.Readers > 0:
		return StateBehind
	case report.Service != ServiceUnknown, x.ReadersKnown && x.Readers == 0 && !report.Known:
		return StateUnserved
	}
	return StateBusy
}

// isServed reports whether the readers take the messages in time.
func (s ServiceState) isServed() bool { return s == StateBusy || s == StateKeepsUp }

// hasBetterInstance reports whether another instance is clearly better than a local one in this state. An unserved
// instance needs one that is not unserved, and any other instance one that keeps up. A stall that has only just shown
// may be shared, as when a database hangs. Another instance that reports old messages is then no better.
func hasBetterInstance(row *Row, local ServiceState, newStall bool) bool {
	alone := true
	for i := range row.Instances {
		x := &row.Instances[i]
		if x.Local || !x.Put || x.Suspended || x.Peer.Withdrawn || !x.Reachable && !x.Peer.Known {
			continue
		}
		if other := x.ServiceState(); other == StateKeepsUp || local == StateUnserved && other != StateUnserved && !(newStall && x.Peer.Known) {
			return true
		}
		alone = false
	}
	return alone && local == StateUnserved // the guards decide about the last instance
}

// Reasons why an open availability rule leaves its instance in the balancing.
const (
	sparedOnTrial     = "the instance is on trial: it gets messages again, to show whether a reader takes them"
	sparedNoneServed  = "no other instance is served, so lowering this one would not help"
	sparedNoneKeepsUp = "no other instance is known to keep up, so lowering this one would not help"
)

// whySpared returns the reason why an instance must not be lowered, or "".
func (s *Situation) whySpared(state ServiceState, onTrial, hasBetter bool) string {
	lower := &s.Actions[0]
	switch {
	case onTrial:
		return sparedOnTrial
	case hasBetter:
		return ""
	case state != StateUnserved:
		return sparedNoneKeepsUp
	case lower.Verb != VerbPriority, s.Guard.AllowsLast(lower): // the guards of put and rank are stricter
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
