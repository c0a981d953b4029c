package actions

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// actionHandedOver is the Action of a lowering that a drain has left to a rule.
	actionHandedOver = "lowered by a drain"
	// endedDrain holds such a lowering if its rule no longer exists.
	endedDrain = DrainName + " --undo"
)

// Lower has the drain lower some queues by priority, and returns at once. A suspension may not steer local senders. The
// queues stay lowered until End. obstacles has the reason for each queue that is on hold, or whose lowering has failed.
func (dr Drains) Lower(by, reason string, queues []string) (obstacles map[string]string, err error) {
	if len(queues) == 0 {
		return nil, nil
	}
	e := dr.engine
	obstacles = map[string]string{}
	e.mu.Lock()
	pending := map[string]*entry{}
	for _, en := range e.drainLowerings() {
		if en.live() && en.action() != nil {
			pending[en.target.Queue] = en
		}
	}
	for _, queue := range queues {
		hold := e.guards.holdOn(queue, time.Now())
		switch en := pending[queue]; {
		case hold != nil:
			obstacles[queue] = hold.SentenceFor(queue)
		case en != nil:
			obstacles[queue] = en.failure
		case e.drainHold() != nil:
			e.admitForDrain(decide.Target{QMgr: e.opt.QMgr, Queue: queue}, by, reason, drainLowering())
		}
	}
	e.mu.Unlock()
	return obstacles, e.trySave()
}

func drainLowering() rule.Action {
	return rule.Action{Verb: sample.VerbPriority, Value: "0", UseQ: "any", Claim: true, AllowLast: true}
}

// Share makes the drain a holder of the lowerings that rules have made on some queues. A rule whose reader is back
// would not repeat its lowering after a deployment.
func (dr Drains) Share(queues []string) error {
	e := dr.engine
	e.mu.Lock()
	if e.drainHold() != nil {
		for _, queue := range queues {
			t := decide.Target{QMgr: e.opt.QMgr, Queue: queue}
			e.own.claims.AddHolder(t, sample.AttrPriority, DrainName, time.Now().UTC())
			e.own.claims.AddHolder(t, decide.AttrUseQ, DrainName, time.Now().UTC())
		}
	}
	e.mu.Unlock()
	return e.trySave()
}

// drainKeeps reports whether a drain is in effect, and has lowered a queue. The lock is held.
func (st *state) drainKeeps(t decide.Target) bool {
	if st.drainHold() == nil || t.Item().Group != sample.GroupQueue {
		return false
	}
	return st.own.isDrains(t) && st.currentDrain().InEffect()
}

// lowerAgainForDrain repeats a lowering of the drain that was undone. The claims store that fact, so the
// work outlasts a hold on the queue and a restart of the daemon. The lock is held.
func (e *reconciler) lowerAgainForDrain(tg *target, obs *sample.Observation) {
	mayAct := e.ownsRecords() && !e.opt.Manual && e.undoing == 0
	if !mayAct || !tg.comparedAt.Equal(obs.At) || !e.drainKeeps(tg.Target) {
		return
	}
	lower := drainLowering()
	isReset := func(attr, lowered string) bool {
		cl := e.own.claims.Get(tg.Target, attr)
		return cl != nil && cl.Undone && !cl.Foreign && cl.Set != lowered
	}
	isDue := isReset(sample.AttrPriority, lower.Value) || isReset(decide.AttrUseQ, decide.UseQAny)
	isPending := slices.ContainsFunc(tg.entries, func(en *entry) bool { return en.intent.Key.Situation == DrainName && en.willChange() })
	if !isDue || isPending || e.guards.holdOn(tg.Queue, time.Now()) != nil {
		return
	}
	en := e.admitForDrain(tg.Target, e.drainHold().By, "the lowering was undone", lower)
	// This sample will do, however long it took.
	en.afterSample--
	en.intent.Interval = time.Since(obs.At)
}

// Lowering lists the queues whose lowering by the drain has neither succeeded nor failed yet, sorted.
func (dr Drains) Lowering() (queues []string) {
	e := dr.engine
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, en := range e.drainLowerings() {
		if en.live() && en.action() != nil && en.progress.Tries == 0 {
			queues = append(queues, en.target.Queue)
		}
	}
	slices.Sort(queues)
	return queues
}

// drainLowerings lists the drain's intents on queues. The lock is held.
func (st *state) drainLowerings() (list []*entry) {
	for _, en := range st.outbox.entries {
		isOnQueue := en.target.Item().Group == sample.GroupQueue
		if isOnQueue && en.intent.Key.Situation == DrainName && en.intent.Edge == rule.EdgeManual {
			list = append(list, en)
		}
	}
	return list
}

// drainValues lists the values of queues that belong to the drain. The lock is held.
func (st *state) drainValues() (list []decide.Standing) {
	seen := map[decide.Target]bool{}
	for t := range st.own.targets {
		if !seen[t] && t.Item().Group == sample.GroupQueue && st.own.isDrains(t) {
			seen[t] = true
			list = append(list, decide.MergeChangedValues(st.own.copyOf(t))...)
		}
	}
	return decide.SortChangedValues(slices.DeleteFunc(list, func(s decide.Standing) bool { return !slices.Contains(s.Rules, DrainName) }))
}

// isDrains reports whether the drain has changed a value of a queue. After a loss of the state it has no claim.
func (o *ownership) isDrains(t decide.Target) bool {
	out := o.lowerings.Get(t, sample.AttrPriority)
	return (out != nil && out.Situation == DrainName) || len(o.claims.ClaimedBy(t, DrainName)) > 0
}

// staysLowered reports whether a drain forbids rules to raise the priority of a target. The lock is held.
func (st *state) staysLowered(t decide.Target) bool {
	return t.Item().Group == sample.GroupQueue && (st.currentDrain().InEffect() || st.own.isDrains(t))
}

// handOver makes the drain's lowerings those of their rules, which restore them once the queues are served. ruleOf
// returns the rule of a queue, or "". The lock is held.
func (st *state) handOver(ruleOf func(queue string) string) {
	for _, s := range st.drainValues() {
		out := s.Out
		cause := st.causeOf(&out, cmp.Or(ruleOf(out.Target.Queue), endedDrain))
		out.Situation = cmp.Or(cause.Rule, endedDrain)
		out.Action = actionHandedOver
		out.Restored = false
		st.own.lowerings.Put(&out)
		st.own.claimExisting(&out, cmp.Or(cause.Claim, out.Situation))
		st.outbox.targetOf(out.Target)
	}
	for _, t := range slices.Collect(st.own.targets) {
		if t.Item().Group != sample.GroupQueue {
			continue
		}
		for _, cl := range st.own.claims.ClaimedBy(t, DrainName) { // also those that a person has overruled
			st.own.claims.Release(t, cl.Attr, DrainName)
		}
	}
}

// forgetEndedDrain releases the claims of a drain that has ended elsewhere: its hold is gone, and its values were
// replaced. A restored backup has such claims, which would count as a person's changes for ever. The lock is held.
func (st *state) forgetEndedDrain() {
	if st.drainHold() != nil {
		return
	}
	for _, t := range slices.Collect(st.own.claims.Targets) {
		for _, cl := range st.own.claims.ClaimedBy(t, DrainName) {
			if cl.Foreign || cl.Undone {
				st.own.claims.Release(t, cl.Attr, DrainName)
			}
		}
	}
}
