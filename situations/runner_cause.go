package situations

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Cause describes whether the active rules still need a value that a rule once set.
type Cause struct {
	// Rule is the present name of that rule, blank if the rules do not have it.
	Rule string
	// Claim is the name under which that rule restores values, blank if it restores none.
	Claim string
	// Gone is set if the value should be restored: no rule needs it, and its rule has cleared or no
	// longer watches the item.
	Gone bool
	// Holders are the claim names of the open situations that need the value.
	Holders []string
	// Observes is set if that rule only observes now.
	Observes bool
}

// truncatedNameLength is the length to which older daemons cut the name of a rule in their records.
const truncatedNameLength = 64

// Cause checks, against the last sample, whether a value that a rule has set is still needed. It uses the
// current state and not edges, so every daemon gets the same answer. ruleName may be a former name, a claim name
// or a name that an older daemon truncated.
func (r *Runner) Cause(ruleName, item, attr, value string) Cause {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.cause(ruleName, item, attr, value)
}

func (ev *evaluator) cause(ruleName, name, attr, value string) Cause {
	var items []*item
	i, sampled := ev.search(sample.ParseItem(name))
	sampled = sampled && ev.slots[i].present
	if sampled {
		items = ev.slots[i].items
	}
	var c Cause
	situation := ev.findRecordedRule(ruleName, items)
	if situation != nil {
		c.Rule = situation.Name
		c.Claim = situation.Claims()
		c.Observes = situation.Observe && situation.Enabled
	}
	needed, watched, cleared := false, false, false
	for _, it := range items {
		s, isOpen := it.situation, it.state != nil && it.state.isOpen()
		if s.Observe {
			continue
		}
		if !it.isSettledFalse() && slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return a.Sets(attr, value) }) {
			needed = true
			if isOpen && s.claimName != "" {
				c.Holders = append(c.Holders, s.claimName)
			}
		}
		watched = watched || s.Situation == situation
		switch {
		case s.inMaintenance:
		case s.restoresClaim(s.Actions, c.Claim):
			cleared = cleared || (isOpen && it.verdict == formula.True)
		case s.restoresClaim(s.OnClear, c.Claim):
			cleared = cleared || it.isSettledFalse()
		}
	}
	isDisabled := situation != nil && !situation.Enabled
	isUnwatched := !watched && !isDisabled
	c.Gone = sampled && !needed && (cleared || isUnwatched)
	return c
}

// findRecordedRule finds the situation that a record names. It searches the given items first, because
// there may be thousands of rules.
func (ev *evaluator) findRecordedRule(name string, items []*item) *rule.Situation {
	for _, it := range items {
		if it.situation.Name == name {
			return it.situation.Situation
		}
	}
	hasOtherName := func(s *rule.Situation) bool {
		isFormerName := name != "" && (s.RenamedFrom == name || s.Claims() == name)
		isTruncatedName := len(name) == truncatedNameLength && strings.HasPrefix(s.Name, name)
		return isFormerName || isTruncatedName
	}
	for _, matches := range []func(*rule.Situation) bool{func(s *rule.Situation) bool { return s.Name == name }, hasOtherName} {
		if i := slices.IndexFunc(items, func(it *item) bool { return matches(it.situation.Situation) }); i >= 0 {
			return items[i].situation.Situation
		}
		if i := slices.IndexFunc(ev.rules.Situations, matches); i >= 0 {
			return ev.rules.Situations[i]
		}
	}
	return nil
}

// isSettledFalse reports whether a sample has shown that the item is closed and not about to open.
func (it *item) isSettledFalse() bool {
	if st := it.state; st != nil && (st.Phase != Inactive || st.Acted) {
		return false
	}
	isFalse := !it.verdictSince.IsZero() && it.verdict == formula.False
	isDisarmed := it.state != nil && it.state.Disarmed
	return isFalse || isDisarmed
}

// restoresClaim reports whether one of the situation's actions restores the values of a claim.
func (s *liveSituation) restoresClaim(actions []rule.Action, claim string) bool {
	return claim != "" && slices.ContainsFunc(actions, func(a rule.Action) bool {
		return a.Verb == sample.VerbRevert && a.ClaimKey(rule.Key{Situation: s.Name}).Situation == claim
	})
}
