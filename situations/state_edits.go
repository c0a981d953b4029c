package situations

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A value change or a move describes how things must be while an item is open. So it applies at once if an edit adds
// it, unless an operator has overruled the rule in that outage. All other actions wait for the next edge.

// ReasonGained is the Reason of an intent that has only the value changes and moves that an edit has added.
const ReasonGained = "an edit has added the action"

// digestOf identifies a value change or a move by its effect. It returns "" for other actions.
func digestOf(a *rule.Action) string {
	if a.Verb.Attr() == "" && (a.Verb != sample.VerbRedistribute || a.Never) {
		return ""
	}
	h := fnv.New64a()
	fmt.Fprintf(h, "%s %q %q %q", a.Verb, a.Value, a.UseQ, a.Clusters)
	if a.OnlyIf != nil {
		fmt.Fprint(h, a.OnlyIf.String())
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

// digestsOf returns State.dispatched for a list of actions. It is never blank, which would mean unknown.
func digestsOf(actions []rule.Action) string {
	list := "+"
	for i := range actions {
		if digest := digestOf(&actions[i]); digest != "" {
			list += digest + " "
		}
	}
	return list
}

func (s *State) lacks(a rule.Action) bool {
	return s.dispatched != "" && !strings.Contains(s.dispatched, digestOf(&a))
}

// gainedActions returns the actions of a rule that an open item must still run because of an edit.
func (s *State) gainedActions(actions []rule.Action) []rule.Action {
	if s.overruled || s.Phase != Open {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(actions), func(a rule.Action) bool { return !s.lacks(a) })
}

// GainedActions returns the actions that an item would run at once if its rule had these.
func (r *Runner) GainedActions(k rule.Key, actions []rule.Action) []rule.Action {
	r.mu.Lock()
	defer r.mu.Unlock()
	if it := r.evaluator.findItem(k); it != nil && it.state != nil {
		return it.state.gainedActions(actions)
	}
	return cmp.Or(r.evaluator.disabledStates[k], &State{}).gainedActions(actions)
}

// dispatchGained updates State.dispatched after the state machine has run, and adds the intent for an edit.
func (t *tickRun) dispatchGained(it *item, st *State, edge rule.Edge, row *sample.Row) {
	s := it.situation
	isStillTrue := row != nil && st.Phase == Open && (it.verdict == formula.True || it.verdict == formula.Hold)
	switch {
	case !st.Acted:
		st.dispatched, st.overruled = "", false
	case s.IsAvailability(): // nextIdleState follows its edits. It repeats only for a relapse or a deployment.
		st.overruled = st.overruled && edge == ""
	case edge != "":
		st.dispatched = s.digests
	case st.dispatched != s.digests && isStillTrue && !s.inMaintenance && !it.reapply && !it.onlyMeasures:
		if gained := st.gainedActions(s.Actions); len(gained) > 0 {
			st.Sequence++
			in, _ := t.buildIntent(t.key(s, it.slot.queue), s, st, rule.EdgeRepeat, row)
			in.Actions, in.Reason, in.SplitOff = t.applyNeverRedistribute(gained, row), ReasonGained, true
			t.out.intents = append(t.out.intents, in)
		}
		st.dispatched = s.digests
	}
}

// Overrule records that an operator has restored the values of some items, or cancelled their moves. A key without a
// situation stands for all rules. The next sample stores the mark.
func (r *Runner) Overrule(keys []rule.Key) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range keys {
		i, found := r.evaluator.search(k.Item())
		if !found {
			continue
		}
		for _, it := range r.evaluator.slots[i].items {
			if it.state != nil && (k.Situation == "" || k.Situation == it.situation.Name) {
				it.ensureHistory().overruledEdge = it.state.LastActed
			}
		}
	}
	for k, st := range r.evaluator.disabledStates {
		r.evaluator.unstored.overrule(k, st, keys)
	}
	r.SampleSoon()
}

// isOverruled reports whether Overrule was called since the item's last edge.
func (it *item) isOverruled(st *State) bool {
	return st.Acted && it.history != nil && !st.LastActed.IsZero() && it.history.overruledEdge.Equal(st.LastActed)
}

// OverruleStored is Overrule for a store that no runner uses.
func OverruleStored(ctx context.Context, store StateStore, keys []rule.Key) error {
	records, err := store.Load()
	if err != nil {
		return err
	}
	var b batch
	for _, r := range records {
		if st, err := decodeState(r.Data); err == nil {
			b.overrule(r.Key, &st, keys)
		}
	}
	return store.Commit(ctx, b.changes, nil)
}

// overrule marks and stores a state that no sample updates, if keys has its item.
func (b *batch) overrule(k rule.Key, st *State, keys []rule.Key) {
	if st.Acted && (slices.Contains(keys, k) || slices.Contains(keys, rule.Key{QMgr: k.QMgr, Queue: k.Queue})) {
		st.overruled = true
		data, _ := st.encode() // plain fields only: cannot fail
		b.changes = append(b.changes, ItemChange{Key: k, Data: data})
	}
}
