package revise

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Rules finds the situations of a rule set under the names that intents and claims use.
type Rules struct {
	qmgr   string
	set    *rule.Set
	byName map[string]*rule.Situation
}

// NewRules indexes the situations that run on a queue manager, and the disabled ones.
func NewRules(qmgr string, set *rule.Set) *Rules {
	r := &Rules{qmgr: qmgr, set: set, byName: make(map[string]*rule.Situation, len(set.Situations))}
	for _, s := range set.Situations {
		if s.Enabled && !s.Runs(qmgr) {
			continue
		}
		r.byName[s.Name] = s
		if s.RenamedFrom != "" {
			r.byName[s.RenamedFrom] = cmp.Or(r.byName[s.RenamedFrom], s)
		}
	}
	return r
}

// Named returns the situation with this present or former name, or nil.
func (r *Rules) Named(name string) *rule.Situation { return r.byName[name] }

// OwnerOf returns the situation that lowers under a claim's name, or nil.
func (r *Rules) OwnerOf(claim string) *rule.Situation {
	if s := r.byName[claim+".idle"]; s != nil && s.Availability == claim {
		return s
	}
	return r.byName[claim]
}

// Has reports whether any action of a rule matches.
func (r *Rules) Has(s *rule.Situation, matches func(rule.Action) bool) bool {
	return slices.ContainsFunc(s.Actions, matches) || slices.ContainsFunc(s.OnClear, matches)
}

// Setters returns the acting situations that set a value when they open.
func (r *Rules) Setters(attr, value string) (out []*rule.Situation) {
	for _, s := range r.set.Situations {
		if !s.Observe && slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return a.Sets(attr, value) }) {
			out = append(out, s)
		}
	}
	return out
}

// Applies reports whether an intent must follow the rules. The requests of people have no rule. A restore belongs to
// the value that it undoes. The actions of a disabled rule wait, so they follow its text once it is enabled.
func (r *Rules) Applies(in *rule.Intent) bool {
	isRequest := in.By != "" || in.Key.Situation == decide.DrainName
	onlyRestores := !slices.ContainsFunc(in.Actions, func(a rule.Action) bool { return !isRevert(a) })
	s := r.Named(in.Key.Situation)
	isDisabled := s != nil && !s.Enabled
	return !isRequest && !onlyRestores && !isDisabled
}

func isRevert(a rule.Action) bool { return a.Verb == sample.VerbRevert }

// TextFor returns the intent that the rules would have made at the edge of an older one.
func (r *Rules) TextFor(old *statedb.StoredIntent) rule.Intent {
	in := old.Intent
	s := r.Named(in.Key.Situation)
	if !stillActs(s, &in) {
		in.Actions = restoreInPlaceOf(old)
		return in
	}
	text := s.IntentFor(in.Key)
	text.ID = in.ID
	text.Edge = in.Edge
	text.At = in.At
	text.Row = in.Row
	text.Reason = in.Reason
	text.Observer = in.Observer
	text.SplitOff = in.SplitOff
	text.Reapplies = in.Reapplies
	text.Interval = s.ActionInterval(s.Schedule.Interval(in.At))
	switch {
	case in.Edge == rule.EdgeClear:
		text.Actions = s.OnClear
		if i := slices.IndexFunc(in.Actions, isRevert); i >= 0 && !slices.ContainsFunc(s.OnClear, isRevert) {
			text.Actions = slices.Concat(in.Actions[i:i+1], s.OnClear)
		}
	case text.MaxWait > 0:
		text.Actions = atSameStage(old, s.Actions)
	}
	text.Actions = slices.Clone(text.Actions)
	if in.Reason == situations.ReasonObserves { // the runner has left out the actions that restore nothing
		text.Actions = slices.DeleteFunc(text.Actions, func(a rule.Action) bool {
			return !decide.AltersAttributes(&a) && a.Verb != sample.VerbMQSC
		})
	}
	if in.SplitOff && old.Progress.Edited == nil {
		text.Actions = onlyUnchanged(text.Actions, in.Actions)
	}
	wasForbidden := slices.ContainsFunc(in.Actions, func(a rule.Action) bool { return a.Never })
	if wasForbidden && r.set.NeverRedistribute(r.qmgr, &in.Row) {
		for i := range text.Actions {
			text.Actions[i].Never = text.Actions[i].Verb == sample.VerbRedistribute
		}
	}
	return text
}

// stillActs reports whether a situation, which may be nil, is still responsible for an intent. If it stops watching
// an open item, the runner ends that intent at the next sample. A cleared item has no state there.
func stillActs(s *rule.Situation, in *rule.Intent) bool {
	if s == nil {
		return false
	}
	hasOtherMode := s.Observe != (in.Observer != "")
	if hasOtherMode && in.Reason != situations.ReasonObserves {
		return false
	}
	hasWholeRow := in.Row.Env != nil && !in.Row.Absent && in.Key.Item().Group != sample.GroupQMgr
	isExpected := slices.Contains(s.Expect, in.Key.Item().Name)
	return in.Edge != rule.EdgeClear || !hasWholeRow || isExpected || s.Watch.Match(&in.Row)
}

// restoreInPlaceOf returns the text for an intent whose rule is gone: a restore if the intent was about to undo a
// lowering, and otherwise nothing.
func restoreInPlaceOf(old *statedb.StoredIntent) []rule.Action {
	in := &old.Intent
	rest := in.Actions[min(old.Progress.Next, len(in.Actions)):]
	if in.Edge == rule.EdgeClear && slices.ContainsFunc(decide.List(in, rest), func(l decide.Listed) bool { return l.Steers }) {
		return []rule.Action{{Verb: sample.VerbRevert}}
	}
	return nil
}

// atSameStage returns the actions of an availability rule for the stage of the outage that an intent has reached. The
// runner adds a move and changes the lever by new edges, so the list keeps its length.
func atSameStage(old *statedb.StoredIntent, text []rule.Action) []rule.Action {
	out := slices.Clone(old.Intent.Actions)
	isLowered := old.Progress.Next > 0 || len(old.Progress.Lowered) > 0
	for i, before := range old.Intent.Actions {
		switch {
		case before.Verb != sample.VerbRedistribute:
			if before.Verb == text[0].Verb || !isLowered {
				out[i] = text[0]
			}
		case len(text) == 1:
			out[i].Never = true
		default:
			out[i] = text[1]
			out[i].BackedOutOnce = text[1].BackedOutOnce && before.BackedOutOnce
			out[i].OnceLater = text[1].BackedOutOnce && !before.BackedOutOnce
			out[i].ToIdle = text[1].ToIdle && before.ToIdle
			if before.MaxJob == 0 {
				out[i].MaxJob = 0
			}
		}
	}
	return out
}

// onlyUnchanged limits a text to the given actions. Earlier releases did not store the place of a split-off
// notification in its rule, so a match by verb could repeat a finished one.
func onlyUnchanged(text, actions []rule.Action) []rule.Action {
	return slices.DeleteFunc(text, func(a rule.Action) bool {
		return !slices.ContainsFunc(actions, func(b rule.Action) bool { return decide.EffectOf(&a) == decide.EffectOf(&b) })
	})
}
