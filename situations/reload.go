package situations

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// loadRecords loads the stored records. It drops the records of situations that are no longer in the rules.
func (ev *evaluator) loadRecords(records []ItemRecord) error {
	byName := map[string]*liveSituation{}
	for _, s := range ev.live {
		byName[s.Name] = s
	}
	disabled := map[string]bool{}
	for _, s := range ev.rules.Situations {
		disabled[s.Name] = !s.Enabled
	}
	renamed := renamedSituations(ev.rules)
	for i := range records { // ignore a rename if the new name already has records
		for from, to := range renamed {
			if records[i].Key.Situation == to {
				delete(renamed, from)
			}
		}
	}
	slices.SortFunc(records, func(x, y ItemRecord) int { return compareKeys(x.Key, y.Key) })
	for _, r := range records {
		if r.Key.QMgr != ev.qmgr {
			continue
		}
		st, err := ev.loadState(r)
		if err != nil {
			return fmt.Errorf("queue %s of situation %s: %w", r.Key.Queue, r.Key.Situation, err)
		}
		ev.lastEpoch = max(ev.lastEpoch, st.Epoch)
		if to := renamed[r.Key.Situation]; to != "" {
			if err := ev.unstored.rename(&r.Key, &st, to); err != nil {
				return err
			}
		}
		switch s := byName[r.Key.Situation]; {
		case s != nil && ev.unstored.endIfModeChanged(r.Key, &st, s, ev.anchor):
		case s != nil:
			sl := ev.ensureSlot(r.Key.Item())
			it := &item{situation: s, slot: sl, state: &st, reapply: s.storedByVersion1Rule(&st)}
			ev.unstored.adaptAndStore(r.Key, &st, s)
			sl.put(it)
			if st.isOpen() {
				s.openItem = it
			}
		case disabled[r.Key.Situation]:
			ev.disabledStates[r.Key] = &st
		default:
			ev.unstored.drop(r.Key, &st, ev.anchor, "situation removed")
		}
	}
	return nil
}

// reload activates new rules. Each state moves to the situation of the same name. Reloading the
// same rules changes nothing.
func (ev *evaluator) reload(rules *rule.Set, now time.Time) {
	previous := ev.live
	ev.slotsAligned, ev.cachedStates = false, nil
	renamed := renamedSituations(rules)
	for _, s := range ev.rules.Situations { // ignore a rename if the new name already existed
		for from, successors := range renamed {
			if s.Name == successors {
				delete(renamed, from)
			}
		}
	}
	ev.rules, ev.live = rules, liveSituations(ev.qmgr, rules)
	ev.deriveFields()
	byName := map[string]*liveSituation{}
	for _, s := range ev.live {
		byName[s.Name] = s
	}
	successors := make([]*liveSituation, len(previous)) // the successor of each old situation
	for i, s := range previous {
		if n := byName[currentName(renamed, s.Name)]; n != nil {
			successors[i] = n
			n.nextDue = s.nextDue
			if !rule.SameTimes(&n.Schedule, &s.Schedule) {
				n.nextDue = n.Schedule.Next(now, ev.anchor)
			}
		}
	}
	for _, n := range ev.live {
		if n.nextDue.IsZero() {
			n.nextDue = n.Schedule.Next(now, ev.anchor)
		}
	}
	enabled := map[string]bool{}
	for _, s := range rules.Situations {
		enabled[s.Name] = s.Enabled
	}
	for _, sl := range ev.slots {
		ev.moveItems(sl, successors, renamed, enabled, now)
	}
	ev.reviewDisabledStates(byName, renamed, enabled, now)
	ev.addExpectedItems()
}

// moveItems transfers a queue's items to the new situations.
func (ev *evaluator) moveItems(sl *slot, successors []*liveSituation, renamed map[string]string, enabled map[string]bool, now time.Time) {
	oldItems := sl.items
	sl.items = make([]*item, 0, len(oldItems))
	sl.matchedOn, sl.settled = matchFacts{}, false // match the queue again at the next sample
	for _, it := range oldItems {
		old := it.situation
		name := currentName(renamed, old.Name)
		k := ev.key(old, sl.queue)
		if it.state != nil && name != old.Name {
			ev.renameLoadedState(&k, it.state, name)
		}
		if n := successors[old.index]; n != nil {
			if it.history != nil && !sameHistoryCalls(old.Situation, n.Situation) {
				it.history.series = nil
			}
			if it.history != nil && !n.countsBlankAges {
				it.history.blank = nil
			}
			it.situation, it.settled = n, false
			sl.put(it)
			if it.state != nil && ev.unstored.endIfModeChanged(k, it.state, n, now) {
				it.state, it.reapply = nil, false
			}
			if it.state != nil {
				it.reapply = it.reapply || n.storedByVersion1Rule(it.state)
				ev.unstored.adaptAndStore(k, it.state, n)
				if it.state.isOpen() {
					n.openItem = it
				}
			}
			continue
		}
		if it.state == nil {
			continue
		}
		if isEnabled, exists := enabled[name]; exists && !isEnabled {
			ev.disabledStates[k] = it.state // keeps its state until it is enabled again
			continue
		}
		ev.unstored.drop(k, it.state, now, "situation removed")
	}
}

// reviewDisabledStates reactivates the states of situations that are enabled again, and drops the states of
// removed situations.
func (ev *evaluator) reviewDisabledStates(byName map[string]*liveSituation, renamed map[string]string, enabled map[string]bool, now time.Time) {
	keys := make([]rule.Key, 0, len(ev.disabledStates))
	for k := range ev.disabledStates {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compareKeys)
	for _, k := range keys {
		st := ev.disabledStates[k]
		if name := currentName(renamed, k.Situation); name != k.Situation {
			delete(ev.disabledStates, k)
			ev.renameLoadedState(&k, st, name)
			ev.disabledStates[k] = st
		}
		if n := byName[k.Situation]; n != nil && ev.unstored.endIfModeChanged(k, st, n, now) {
			delete(ev.disabledStates, k)
		} else if n != nil {
			ev.unstored.adaptAndStore(k, st, n)
			sl := ev.ensureSlot(k.Item())
			it := &item{situation: n, slot: sl, state: st}
			sl.put(it)
			if st.isOpen() {
				n.openItem = it
			}
			delete(ev.disabledStates, k)
		} else if isEnabled, exists := enabled[k.Situation]; !exists || isEnabled {
			delete(ev.disabledStates, k)
			ev.unstored.drop(k, st, now, "situation removed")
		}
	}
}

// renamedSituations maps the old names of situations to their new names. A rename to the same name is ignored.
func renamedSituations(rules *rule.Set) map[string]string {
	var out map[string]string
	for _, s := range rules.Situations {
		if s.RenamedFrom == "" || s.RenamedFrom == s.Name {
			continue
		}
		if out == nil {
			out = map[string]string{}
		}
		out[s.RenamedFrom] = s.Name
	}
	return out
}

// currentName returns the current name of a situation.
func currentName(renamed map[string]string, name string) string {
	if to, ok := renamed[name]; ok {
		return to
	}
	return name
}

// rename moves an item to a new situation name: its record, and the data that its actions stored
// under the old name.
func (b *batch) rename(k *rule.Key, st *State, name string) error {
	from := *k
	if st.Claim == from.Situation {
		st.Claim = name
	}
	k.Situation = name
	data, err := st.encode()
	if err != nil {
		return fmt.Errorf("situation %s, now %s: %w", from.Situation, name, err)
	}
	b.changes = append(b.changes, ItemChange{Key: from}, ItemChange{Key: *k, Data: data, Was: from.Situation})
	return nil
}

// renameLoadedState renames an item whose state is already in memory. Encoding such a state cannot fail,
// because it was already decoded or encoded.
func (ev *evaluator) renameLoadedState(k *rule.Key, st *State, name string) {
	if err := ev.unstored.rename(k, st, name); err != nil {
		k.Situation = name
	}
}
