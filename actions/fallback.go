package actions

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations"
)

// Lowered is a lowering of an intent that is still in force. The last-instance guard undoes the
// lowering if the other instances cannot take the messages.
type Lowered struct {
	Action  int       `json:"action"`  // index in the intent
	Changes []change  `json:"changes"` // the lever first
	At      time.Time `json:"at"`
	// Back is the time of a failed attempt to undo the lowering. That attempt may still have worked.
	// So a raised value counts as its result, even after a restart, until a sample shows that the
	// attempt had no effect.
	Back time.Time `json:"back,omitzero"`
}

func (l *Lowered) leverChange() change { return l.Changes[0] }

// loweringOf returns the lowering that an action made, or nil.
func (p *Progress) loweringOf(action int) *Lowered {
	if i := slices.IndexFunc(p.Lowered, func(l Lowered) bool { return l.Action == action }); i >= 0 {
		return &p.Lowered[i]
	}
	return nil
}

// watchLowering registers a lowering with the last-instance guard, unless that guard could never undo
// it. The lock is held.
func (e *executor) watchLowering(s *step, changes []change, now time.Time) {
	a, lever := s.action(), s.lever(e.opt.V6)
	if len(changes) == 0 || baseAttr(changes[0].Attr) != attrOf(a.Verb) || s.entry.progress.loweringOf(s.index) != nil {
		return
	}
	checksPeers := lever.isQueuePriority() && e.opt.Peers != nil && !s.entry.intent.Guard.AllowsLast(a)
	if checksPeers || s.entry.intent.MaxWait > 0 || len(e.guards.guardedInstances(s, lever)) > 0 {
		s.entry.progress.Lowered = append(s.entry.progress.Lowered, Lowered{Action: s.index, Changes: changes, At: now.UTC()})
		s.entry.outage = outageTimer{}
	}
}

// existingLowering lists the changes of a lowering that the step's rule has already made. Either the
// reply to an earlier attempt was lost, or another daemon made the change. The lock is held.
func (e *executor) existingLowering(s *step) []change {
	inForce := func(c change) bool { return showsChange(&s.row, c) }
	if l := s.entry.unconfirmed; l != nil && inForce(l.leverChange()) {
		return slices.DeleteFunc(slices.Clone(l.Changes), func(c change) bool { return !inForce(c) })
	}
	var changes []change
	for _, cl := range e.own.claims.claimedBy(s.target.Target, s.decision.Owner) {
		c := change{Attr: cl.Attr, Before: cl.Baseline, After: cl.Set, Base: altersBaseQueue(&s.row, cl.Attr)}
		lever := slices.Contains(s.decision.Join, c.Attr) && directionOf(c.Attr, c.Before, c.After) == lowering
		if !cl.Foreign && (lever || c.Attr == attrUseQ && len(changes) > 0) {
			changes = append(changes, c)
		}
	}
	return changes
}

// putBackOnShortage schedules the undoing of an intent's lowerings when the other instances cannot
// take the messages. The lock is held.
func (e *Engine) putBackOnShortage(tg *target, en *entry, obs *situations.Observation) {
	en.clearUnconfirmed(obs)
	if len(en.progress.Lowered) == 0 || en.progress.Flight != nil && !en.progress.Flight.Moving || !en.live() || tg.isBeingChanged() || !obs.At.After(tg.changedAt) {
		return
	}
	row, ok := rowOf(obs, tg.Queue)
	if !ok {
		return
	}
	if en.pruneLowered(&row, obs.At) {
		e.outbox.unsavedProgress[en] = true
	}
	if en.outage.observe(obs.At, e.shortageOf(en, &row, obs), en.intent.Interval) && !e.opt.Observe {
		if !en.mustPutBack {
			en.mustPutBack, en.retryAt = true, time.Time{}
		}
		en.interrupt()
	}
}

// clearUnconfirmed forgets a failed attempt once a later sample shows that it had no effect. Any
// later lowering of the value is then a person's.
func (en *entry) clearUnconfirmed(obs *situations.Observation) {
	if l := en.unconfirmed; l != nil && obs.At.After(l.At) {
		row, _ := rowOf(obs, en.target.Queue)
		if value, ok := sampledValue(&row, l.leverChange().Attr); ok && value != l.leverChange().After {
			en.unconfirmed = nil
		}
	}
}

// pruneLowered drops the lowerings that a sample no longer shows, and reports whether any changed.
func (en *entry) pruneLowered(row *situations.Row, at time.Time) (changed bool) {
	for _, l := range slices.Clone(en.progress.Lowered) {
		value, ok := sampledValue(row, l.leverChange().Attr)
		switch {
		case !ok, en.running() && (en.mustPutBack || !l.Back.IsZero()): // no value, or the lowering is being undone right now; a running move does not matter
			continue
		case value == l.leverChange().After:
			if l.Back.IsZero() || !at.After(l.Back) {
				continue
			}
			en.progress.loweringOf(l.Action).Back = time.Time{} // the attempt to put it back had no effect
		case !l.Back.IsZero() && value == l.leverChange().Before:
			en.rewindTo(l.Action) // the attempt worked, and only its reply was lost
		default: // a person or another program changed the value
			en.progress.Lowered = slices.DeleteFunc(en.progress.Lowered, func(x Lowered) bool { return x.Action == l.Action })
		}
		changed = true
	}
	return changed
}

// shortage is a reason to undo a lowering. The zero value means no shortage.
type shortage struct {
	reason string
	turn   int  // number of daemons that undo their lowerings before this daemon
	urgent bool // one sample is enough
}

// shortageOf finds the first reason to undo a lowering of the intent.
func (e *Engine) shortageOf(en *entry, row *situations.Row, obs *situations.Observation) shortage {
	if reason := e.spared(&en.intent); reason != "" && len(en.progress.Lowered) > 0 {
		return shortage{reason: reason, urgent: true}
	}
	for _, l := range en.progress.Lowered {
		a := &en.intent.Actions[l.Action]
		if en.intent.Guard.AllowsLast(a) {
			continue
		}
		lever := leverOf(a, e.opt.V6).forTarget(en.target)
		for _, r := range affectedInstances(en.target, a, row, obs.Rows, clustersIn(l.Changes)) {
			switch {
			case tooFewInstances(r, lever, requiredInstances(a, &en.intent.Guard, r, lever)):
				return shortage{reason: noOtherInstance, turn: putBackTurn(r, obs.QMID)}
			case lever.isQueuePriority() && onlyLocalHasRoom(r, obs.Rows):
				return shortage{reason: othersHalfFullReason(r.Queue), urgent: true}
			case !lever.isQueuePriority() && en.intent.Version >= 2 && noneServed(r):
				return shortage{reason: "no other instance of the queue is served"}
			}
		}
	}
	return shortage{}
}

const noOtherInstance = "no other instance of the queue could be chosen"

// tooFewInstances reports whether fewer instances could be chosen than a lowering requires. Other
// instances may have failed since, or daemons without peers may have lowered at the same moment.
func tooFewInstances(row *situations.Row, lever Lever, need int) bool {
	return len(row.Clusters) > 0 && row.InstancesKnown && ReadyElsewhere(*row, lever) < need
}

// allPeersReport reports whether at least one other instance takes puts, and the peer report of every
// such instance matches. An instance without a report makes the result false, because its state is
// unknown.
func allPeersReport(row *situations.Row, matches func(*situations.PeerReport) bool) bool {
	found := false
	for i := range row.Instances {
		if in := &row.Instances[i]; takesPuts(in) {
			if !in.Peer.Known || !matches(&in.Peer) {
				return false
			}
			found = true
		}
	}
	return found
}

// noneServed reports whether the peers report every other instance as unserved.
func noneServed(row *situations.Row) bool {
	return allPeersReport(row, func(p *situations.PeerReport) bool {
		return p.Service == situations.ServiceUnserved || p.Service == situations.ServiceBehind
	})
}

// onlyLocalHasRoom reports whether this instance is under half full while the peers report all others as
// half full or more. A lower priority would then fill the other instances and cause dead letters.
func onlyLocalHasRoom(row *situations.Row, queues []situations.Row) bool {
	if !allPeersReport(row, (*situations.PeerReport).HalfFull) {
		return false
	}
	local := *row
	if row.Type == "QALIAS" {
		local, _ = rowOf(&situations.Observation{Rows: queues}, row.Base)
	}
	env, ok := local.Env.(situations.Attributes)
	return ok && !slices.Contains(local.Missing, "CURDEPTH") && 2*env.CURDEPTH < env.MAXDEPTH
}

func othersHalfFullReason(queue string) string {
	return "all other instances of " + queue + " are half full or more, and this one has room"
}

// putBackTurn counts the instances on queue managers with a lower QMID. All daemons compute the same
// order, so they undo their lowerings one after the other.
func putBackTurn(row *situations.Row, qmid string) int {
	var lower []string
	for i := range row.Instances {
		if id := row.Instances[i].QMID; id < qmid && !slices.Contains(lower, id) {
			lower = append(lower, id)
		}
	}
	return len(lower)
}

// outageTimer measures how long a shortage has lasted. A single sample does not count: another
// daemon may be putting its instance back, or a channel may be starting.
type outageTimer struct {
	since  time.Time // time of the first sample with the shortage; zero if there is no shortage
	reason string
}

// observe records one sample, and reports whether this daemon must now undo its lowering.
func (t *outageTimer) observe(at time.Time, s shortage, interval time.Duration) bool {
	if s.reason == "" {
		*t = outageTimer{}
		return false
	}
	if t.reason = s.reason; t.since.IsZero() {
		t.since = at
	}
	return s.urgent || at.After(t.since) && at.Sub(t.since) >= time.Duration(s.turn)*2*interval
}
