package situations

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// batch is the result of a tick or reload. It is stored first and applied afterwards.
type batch struct {
	changes []ItemChange
	intents []rule.Intent
	updates []stateUpdate
	// suppressed lists the edges that a maintenance window began to suppress at this tick.
	suppressed     []rule.Intent
	decisions      []Decision
	revertedClaims map[rule.Key]bool // claims that this batch already reverts
	at             time.Time         // time of the sample
}

// stateUpdate is a new state that takes effect once it is stored.
type stateUpdate struct {
	item    *item
	state   *State // nil if after is discardable
	after   State
	removed bool
}

// adaptAndStore adapts a state to an edited situation and stores the result. Otherwise the old count would
// come back if the edit were undone before a restart.
func (b *batch) adaptAndStore(k rule.Key, st *State, s *liveSituation) {
	before := *st
	if st.Acted && st.Claim == "" { // the rule may have gained on_clear: revert
		st.Claim = s.claimName
	}
	if st.Acted && !s.IsAvailability() { // forget the deleted actions, so that they run if they return
		st.dispatched = digestsOf(slices.DeleteFunc(slices.Clone(s.Actions), st.lacks))
	}
	st.adaptToFormula(s.fingerprint)
	if *st == before {
		return
	}
	if data, err := st.encode(); err == nil { // plain fields only: cannot fail
		b.changes = append(b.changes, ItemChange{Key: k, Data: data})
	}
}

// drop removes an item that its situation no longer watches. Values that its actions claimed are
// restored. Its waiting, retried and running actions end, even if they claimed nothing.
func (b *batch) drop(k rule.Key, st *State, now time.Time, reason string) {
	b.changes = append(b.changes, ItemChange{Key: k})
	if st.isOpen() {
		b.decisions = append(b.decisions, Decision{Key: k, Edge: rule.EdgeClear, Observe: st.observer != ""})
	}
	intent := rule.Intent{
		ID: intentID(k, st.Epoch, st.Sequence+1), Key: k, Edge: rule.EdgeClear, At: now,
		Row: sample.Row{Queue: k.Queue}, Reason: reason,
	}
	claim := rule.Key{Situation: st.Claim, QMgr: k.QMgr, Queue: k.Queue}
	switch {
	case st.observer != "":
		intent.Observer, intent.Forget = st.observer, true
	case st.Claim != "" && !b.revertedClaims[claim]:
		if b.revertedClaims == nil {
			b.revertedClaims = map[rule.Key]bool{}
		}
		b.revertedClaims[claim] = true
		intent.Actions = []rule.Action{{Verb: sample.VerbRevert, ClaimName: st.Claim}}
	case !st.Acted:
		return
	}
	b.intents = append(b.intents, intent)
}

// intentID returns an id that never repeats: an epoch is never used twice, and the names of queue
// managers and queues contain no colon.
func intentID(k rule.Key, epoch int64, sequence int) string {
	return fmt.Sprintf("%s:%s:%s:%d.%d", k.QMgr, k.Queue, k.Situation, epoch, sequence)
}

// addToBatch adds an item's new state, its decision and its intent to the batch.
func (t *tickRun) addToBatch(it *item, before, after State, result stepResult, row *sample.Row) {
	stored := it.state != nil
	if before == after && stored && !result.removed {
		return
	}
	k := t.key(it.situation, it.slot.queue)
	update := stateUpdate{item: it, after: after, removed: result.removed}
	if !after.isDiscardable() {
		st := after
		update.state = &st
	}
	t.out.updates = append(t.out.updates, update)
	if after.isOpen() && !before.isOpen() && row != nil {
		it.ensureHistory().openingRow = new(*row)
	} else if !after.isOpen() && it.history != nil {
		it.history.openingRow = nil
	}
	switch {
	case update.state == nil && stored:
		t.out.changes = append(t.out.changes, ItemChange{Key: k})
	case update.state != nil && (!stored || worthStoring(&before, &after)):
		data, err := after.encode()
		if err != nil { // plain fields only: cannot fail
			return
		}
		t.out.changes = append(t.out.changes, ItemChange{Key: k, Data: data})
	}
	intent, ok := t.buildIntent(k, it.situation, &after, result.edge, row)
	switch {
	case result.edge != "":
		t.out.decisions = append(t.out.decisions, it.situation.newDecision(k, result.edge, intent.Actions, false))
	case result.suppressed != "" || before.isOpen() == after.isOpen(): // recordSuppressed handles a suppressed edge
	case after.isOpen():
		t.out.decisions = append(t.out.decisions, it.situation.newDecision(k, rule.EdgeOpen, nil, false))
	default: // an item that opened in a maintenance window has nothing to undo
		t.out.decisions = append(t.out.decisions, it.situation.newDecision(k, rule.EdgeClear, nil, false))
	}
	if ok {
		intent.Reapplies = result.edge == rule.EdgeRepeat && it.reapply
		intent.Reason = it.outageReason()
		if result.endedByUntil {
			intent.Reason = untilReason(&it.situation.Until, result.endedByOther)
		}
		if it.onlyMeasures {
			intent.Actions, intent.Forget = nil, true
		}
		t.out.intents = append(t.out.intents, intent)
	}
}

// recordSuppressed records an edge that a maintenance window suppresses, once.
func (t *tickRun) recordSuppressed(it *item, st *State, edge rule.Edge, row *sample.Row) {
	if edge == it.suppressedEdge() {
		return
	}
	it.ensureHistory().suppressed = edge
	if edge == "" || edge == rule.EdgeRepeat {
		return
	}
	next := *st
	next.Sequence++
	k := t.key(it.situation, it.slot.queue)
	intent, ok := t.buildIntent(k, it.situation, &next, edge, row)
	t.out.decisions = append(t.out.decisions, it.situation.newDecision(k, edge, intent.Actions, true))
	if ok && len(intent.Actions) > 0 && !it.onlyMeasures {
		t.out.suppressed = append(t.out.suppressed, intent)
	}
}

// buildIntent builds the intent for an edge. It returns false if there is none.
func (t *tickRun) buildIntent(k rule.Key, s *liveSituation, st *State, edge rule.Edge, row *sample.Row) (rule.Intent, bool) {
	actions := s.actionsAt(st.outage.Stage)
	switch edge {
	case "":
		return rule.Intent{}, false
	case rule.EdgeClear:
		actions = s.OnClear
	case rule.EdgeOpen, rule.EdgeRepeat, rule.EdgeRetry, rule.EdgeManual, rule.EdgeGuard:
	}
	if len(s.Actions) == 0 && len(s.OnClear) == 0 {
		return rule.Intent{}, false // an alert only
	}
	intent := s.IntentFor(k)
	intent.ID = intentID(k, st.Epoch, st.Sequence)
	intent.Edge = edge
	intent.At = t.at
	intent.Actions = actions
	intent.Interval = s.ActionInterval(s.tickInterval)
	intent.Observer = s.observerName
	intent.ServedAt = st.outage.LastServedAt.Round(0).UTC()
	if row != nil {
		intent.Row = *row
		intent.Actions = t.applyNeverRedistribute(actions, row)
	}
	return intent, true
}

// applyNeverRedistribute disables the redistribute actions if any rule sets redistribute: never for the queue.
func (ev *evaluator) applyNeverRedistribute(actions []rule.Action, row *sample.Row) []rule.Action {
	moves := func(a rule.Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never }
	if !slices.ContainsFunc(actions, moves) || !ev.rules.NeverRedistribute(ev.qmgr, row) {
		return actions
	}
	out := slices.Clone(actions)
	for i := range out {
		out[i].Never = out[i].Never || out[i].Verb == sample.VerbRedistribute
	}
	return out
}

// apply makes a stored batch take effect.
func (ev *evaluator) apply(out *batch) {
	removed := false
	for _, a := range out.updates {
		if a.state != nil && a.state.Flapping && (a.item.state == nil || !a.item.state.Flapping) {
			a.item.ensureHistory().flappingSince = out.at
		}
		if a.state == nil || a.item.state == nil || a.state.Sequence != a.item.state.Sequence {
			a.item.reapply = false
		}
		if a.item.situation.IsAvailability() {
			ev.cachedStates = nil
		}
		a.item.state = a.state
		if a.removed {
			a.item.absentSamples, removed = absentSamplesToDrop, true
		}
	}
	for _, s := range ev.live {
		s.openItem = s.pendingOpenItem
	}
	ev.unstored = batch{}
	if removed {
		ev.dropRemovedItems()
	}
}

// applyWithoutEdges advances the formulas of a batch that could not be stored, so that they open and alert. Their edges
// stay due, as in a maintenance window. An availability rule needs no state to report late messages.
func (ev *evaluator) applyWithoutEdges(out *batch) {
	for _, u := range out.updates {
		s := u.item.situation
		if s.Availability != "" || u.removed {
			continue
		}
		before, after := cmp.Or(u.item.state, &State{}), u.after
		after.Acted = before.Acted
		after.LastActed = before.LastActed
		after.Sequence = before.Sequence
		after.Claim = before.Claim
		after.dispatched = before.dispatched
		after.overruled = before.overruled
		if after.Acted { // the item may open again without an edge
			after.Cluster = before.Cluster
			after.Summary = before.Summary
			after.Description = before.Description
		}
		u.item.state = &after
		if after.isDiscardable() {
			u.item.state = nil
		}
		s.openItem = s.pendingOpenItem
	}
}

// dropRemovedItems takes removed items out of their slots.
func (ev *evaluator) dropRemovedItems() {
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.absentSamples >= absentSamplesToDrop {
				sl.endItem(it)
			}
		}
		sl.removeEnded()
	}
	ev.slots = slices.DeleteFunc(ev.slots, func(s *slot) bool { return !s.present && s.isEmpty() })
}

// untilReason returns the journal's text for a clear edge that Until caused.
func untilReason(u *rule.Until, endedByOther bool) string {
	if endedByOther {
		return "until " + u.Situation + " is open"
	}
	return "until it was open for " + yamlfile.FormatDuration(u.After)
}
