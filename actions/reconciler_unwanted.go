package actions

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/revise"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// unwanted has the values of one item that its rule has set, and no longer sets.
type unwanted struct {
	rule   *rule.Situation
	key    rule.Key
	owner  string // the name under which the values are claimed
	values []decide.Out
}

// followsEdits reports whether the engine restores the unwanted values of a situation, which may be nil. A disabled
// rule keeps its values. The runner restores those of a removed rule, of a rule whose mode has changed, and of an
// availability rule with a new lever.
func followsEdits(s *rule.Situation, tg *target) bool {
	if s == nil || !s.Enabled {
		return false
	}
	return !s.IsAvailability() && s.Observe == (tg.Observer != "")
}

func (tg *target) keyOf(situation string) rule.Key {
	return rule.Key{Situation: situation, QMgr: tg.QMgr, Queue: tg.Queue}
}

// isOpen reports whether an item is open. During a rename, the runner may know it by either name.
func (st *state) isOpen(s *rule.Situation, k rule.Key) bool {
	renamed := k
	renamed.Situation = s.Name
	return st.opt.Items.IsOpen(k) || st.opt.Items.IsOpen(renamed)
}

// unwantedValues lists the values of a target that their rules no longer set. It changes nothing.
func (e *reconciler) unwantedValues(tg *target, rules *revise.Rules) (list []unwanted) {
	add := func(s *rule.Situation, owner string, value decide.Out) {
		i := slices.IndexFunc(list, func(u unwanted) bool { return u.owner == owner })
		if i < 0 {
			i = len(list)
			list = append(list, unwanted{rule: s, key: tg.keyOf(owner), owner: owner})
		}
		if s.Availability != "" {
			list[i].key.Situation = s.Name
		}
		list[i].values = append(list[i].values, value)
	}
	for _, cl := range e.own.claims.On(tg.Target) {
		if out := e.own.lowerings.Get(tg.Target, cl.Attr); out != nil && out.Action == actionHandedOver {
			continue
		}
		for _, h := range cl.Holders {
			sets := func(a rule.Action) bool { return a.Sets(cl.Attr, h.Value) || a.Sets(cl.Attr, cl.Set) }
			if s := rules.OwnerOf(h.Owner); followsEdits(s, tg) && !rules.Has(s, sets) {
				add(s, h.Owner, decide.Out{Target: tg.Target, Attr: cl.Attr, Before: cl.Baseline, After: cl.Set})
			}
		}
	}
	for _, out := range e.unclaimedValues(tg) {
		if e.isUnwanted(tg, out, rules) {
			add(rules.Named(out.Situation), out.Situation, *out)
		}
	}
	return list
}

// unclaimedValues lists the values that rules without `on_clear: revert` have lowered by their own actions.
func (e *reconciler) unclaimedValues(tg *target) (list []*decide.Out) {
	for _, attr := range decide.AttributesOf(tg.Target, nil, nil, e.own.lowerings) {
		out := e.own.lowerings.Get(tg.Target, attr)
		if out == nil || e.own.claims.Get(tg.Target, attr) != nil {
			continue
		}
		isByRule := !out.Program && out.Action != string(sample.VerbRevert) && out.Action != actionHandedOver
		if isByRule && out.Record != decide.RecordMissing {
			list = append(list, out)
		}
	}
	return list
}

// isUnwanted reports whether an unclaimed value must be restored.
func (e *reconciler) isUnwanted(tg *target, out *decide.Out, rules *revise.Rules) bool {
	s := rules.Named(out.Situation)
	if !followsEdits(s, tg) || s.Availability != "" {
		return false
	}
	// Another rule may have raised the value part of the way. A record does not name the action.
	madeIt := func(a rule.Action) bool {
		mayBeRaised := out.Restored && a.Verb.Attr() == out.Attr
		return a.Sets(out.Attr, out.After) || a.String() == out.Action || mayBeRaised
	}
	if rules.Has(s, madeIt) {
		return false
	}
	// The low rank of a closed item may be its normal one, to which on_clear has returned.
	if _, err := strconv.Atoi(out.After); err == nil && !e.isOfOutage(tg, s, out) {
		return false
	}
	return e.heirOf(tg, out, rules) == nil
}

// heirOf returns another open rule that sets a value too, or nil.
func (e *reconciler) heirOf(tg *target, out *decide.Out, rules *revise.Rules) *rule.Situation {
	for _, other := range rules.Setters(out.Attr, out.After) {
		if other.Name != out.Situation && e.isOpen(other, tg.keyOf(other.Name)) {
			return other
		}
	}
	return nil
}

// passToHeirs makes other rules responsible for those unclaimed values of a removed rule that they set too.
func (e *reconciler) passToHeirs(tg *target, removed string) {
	for _, out := range e.unclaimedValues(tg) {
		heir := e.heirOf(tg, out, e.rules)
		if out.Situation != removed || heir == nil {
			continue
		}
		out.Situation = heir.Name
		e.own.lowerings.Put(out)
		if heir.Claims() != "" {
			e.own.claimExisting(out, heir.Claims())
		}
	}
}

// valuesLeftBy lists the values that a rule has set, claimed or not.
func (e *reconciler) valuesLeftBy(tg *target, situation string, rules *revise.Rules) (values []decide.Out) {
	for _, out := range e.unclaimedValues(tg) {
		if out.Situation == situation && e.heirOf(tg, out, rules) == nil {
			values = append(values, *out)
		}
	}
	for _, cl := range e.own.claims.ClaimedBy(tg.Target, situation) {
		values = append(values, decide.Out{Target: tg.Target, Attr: cl.Attr, Before: cl.Baseline, After: cl.Set})
	}
	return values
}

// isOfOutage reports whether a value was set at an opening. If that is not stored, the item must still be open, or
// still have to change a value back.
func (e *reconciler) isOfOutage(tg *target, s *rule.Situation, out *decide.Out) bool {
	k := tg.keyOf(out.Situation)
	return out.AtOpening || e.isOpen(s, k) || tg.entryOf(k, (*entry).willChange) != nil
}

// claimForEdit claims the values that new rules must restore: the unwanted ones, and those of a rule that has gained
// `on_clear: revert`. That cannot wait for the next sample, which may clear the item.
func (e *reconciler) claimForEdit(tg *target) {
	for _, out := range e.unclaimedValues(tg) {
		s := e.rules.Named(out.Situation)
		if out.Restored || !followsEdits(s, tg) || s.Availability != "" {
			continue
		}
		if (s.Claims() != "" && e.isOfOutage(tg, s, out)) || e.isUnwanted(tg, out, e.rules) {
			e.own.claimExisting(out, out.Situation)
		}
	}
}

// claimForRestore claims the values of a revised entry that will be undone by a restore instead of an on_clear list.
func (e *reconciler) claimForRestore(tg *target, en *entry) {
	claims := slices.ContainsFunc(en.intent.Actions, func(a rule.Action) bool { return a.Claim && a.ClaimName == "" })
	for _, out := range e.unclaimedValues(tg) {
		isByEntry := strings.HasPrefix(out.ID, en.intent.ID+".")
		restoresOther := en.willRestore() && !isByEntry
		claimsOwn := claims && isByEntry
		isDue := restoresOther || claimsOwn
		if isDue && out.Situation == en.intent.Key.Situation {
			e.own.claimExisting(out, out.Situation)
		}
	}
}

// replacementsOf returns the indexes of the rule's actions that take the place of unwanted values, one for each at
// most. That is the action with another value for the attribute, or else a lowering that is not in force.
func (e *reconciler) replacementsOf(tg *target, u *unwanted, row *sample.Row) (places []int) {
	take := func(matches func(*rule.Action) bool) bool {
		for i := range u.rule.Actions {
			if !slices.Contains(places, i) && matches(&u.rule.Actions[i]) {
				places = append(places, i)
				return true
			}
		}
		return false
	}
	unreplaced := 0
	for _, v := range u.values {
		if cl := e.own.claims.Get(tg.Target, v.Attr); cl != nil && cl.Foreign {
			continue // a person has overruled the rule
		}
		isReplaced := take(func(a *rule.Action) bool { return a.Verb.Attr() == decide.BaseAttr(v.Attr) })
		if !isReplaced && decide.DirectionOf(v.Attr, v.Before, v.After) == decide.Down {
			unreplaced++
		}
	}
	for range unreplaced {
		take(func(a *rule.Action) bool { return decide.Lowers(a, row) && !e.hasSet(tg, u.owner, a) })
	}
	return places
}

// hasSet reports whether a rule has set the value of an action already.
func (e *reconciler) hasSet(tg *target, owner string, a *rule.Action) bool {
	isClaimed := slices.ContainsFunc(e.own.claims.ClaimedBy(tg.Target, owner), func(cl *decide.Claim) bool {
		return cl.Attr != decide.AttrUseQ && a.Sets(cl.Attr, cl.Set)
	})
	return isClaimed || slices.ContainsFunc(e.unclaimedValues(tg), func(out *decide.Out) bool { return a.Sets(out.Attr, out.After) })
}
