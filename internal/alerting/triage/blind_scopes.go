package triage

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The labels of an alert are its identity: with other labels, it would resolve. So a firing Blind keeps its labels for as
// long as one of its items is unknown, and only the items that none covers get a new alert.

// blindScope has the labels of a Blind. A blank one covers every value.
type blindScope struct {
	key   rule.Key
	cause string
}

func scopeOf(alert *notify.Alert) blindScope {
	scope := blindScope{itemOfAlert(alert), alert.Labels[labelCause]}
	if scope.cause != "" && scope.key.Item().Group == sample.GroupQMgr { // that item has no label
		scope.key.Queue = ""
	}
	return scope
}

func (s blindScope) isNoAnswer() bool  { return s.key.Situation == "" && s.cause == "" }
func (s blindScope) isSlowSpell() bool { return s.key.Situation == "" && s.cause == causeSlow }

// blindGroups assigns unknown items to alerts.
type blindGroups struct {
	scopes []blindScope // in the order of their first items
	items  map[blindScope][]situations.BlindItem
}

func (g *blindGroups) add(scope blindScope, items ...situations.BlindItem) {
	if g.items[scope] == nil {
		g.scopes = append(g.scopes, scope)
	}
	g.items[scope] = append(g.items[scope], items...)
}

// groupBlindItems returns the items of the firing alerts, and one new group for each cause of the other blind items.
func groupBlindItems(j *Judgement, firing map[blindScope]bool, items map[rule.Key]*Item) blindGroups {
	groups := blindGroups{items: map[blindScope][]situations.BlindItem{}}
	fresh := blindGroups{items: map[blindScope][]situations.BlindItem{}}
	hasAlert := map[blindScope]bool{}
	for i, b := range slices.Concat(j.Blind, nearlyBlindItems(j)) {
		it := items[b.Key]
		isExcused := it != nil && it.excused
		if b.Key.Situation == "" || j.isTooSlowFor(b.Key.Situation) || isExcused {
			continue
		}
		cause := causeOf(j, b.Key, it)
		widest := blindScope{rule.Key{Situation: cause.rule, QMgr: b.Key.QMgr}, cause.label}
		if scope, isCovered := narrowestOf(firing, b.Key, cause.label); isCovered {
			groups.add(scope, b)
			hasAlert[widest] = true
		} else if i < len(j.Blind) {
			fresh.add(widest, b)
		}
	}
	for _, scope := range fresh.scopes {
		list := fresh.items[scope]
		if !hasAlert[scope] { // a second alert covers all later items, so that there is no third
			scope = sharedScope(list, scope.cause)
		}
		groups.add(scope, list...)
	}
	return groups
}

// nearlyBlindItems returns the items that have not been unknown for long. After a restart, all unknown items are.
func nearlyBlindItems(j *Judgement) (list []situations.BlindItem) {
	for i := range j.Runner.Items {
		it := &j.Runner.Items[i]
		rule := j.RuleNamed[it.Key.Situation]
		isSilent := rule == nil || (rule.Observe && rule.Alert == nil)
		if it.Verdict == formula.Unknown && !it.Blind && !it.WarmsUp && !isSilent {
			list = append(list, situations.BlindItem{Key: it.Key, Since: it.Since})
		}
	}
	return list
}

// narrowestOf returns the firing alert that covers an item.
func narrowestOf(firing map[blindScope]bool, key rule.Key, cause string) (blindScope, bool) {
	for _, scope := range []blindScope{
		{key: key},
		{rule.Key{QMgr: key.QMgr, Queue: key.Queue}, cause},
		{rule.Key{QMgr: key.QMgr, Situation: key.Situation}, cause},
		{rule.Key{QMgr: key.QMgr}, cause},
	} {
		if firing[scope] && !scope.isSlowSpell() {
			return scope, true
		}
	}
	return blindScope{}, false
}

// sharedScope returns the labels that some items share.
func sharedScope(list []situations.BlindItem, cause string) blindScope {
	shared := list[0].Key
	if len(list) == 1 {
		return blindScope{key: shared}
	}
	for _, b := range list {
		if b.Key.Situation != shared.Situation {
			shared.Situation = ""
		}
		if b.Key.Queue != shared.Queue {
			shared.Queue = ""
		}
	}
	return blindScope{shared, cause}
}

// lastingBlinds returns the firing alerts that the current ones lack, although no sample has shown the end of their cause.
func lastingBlinds(j *Judgement, firing, current []notify.Alert) (out []notify.Alert) {
	severities := map[blindScope]string{}
	for i := range current {
		if alert := &current[i]; alert.Name() == notify.AlertBlind {
			severities[scopeOf(alert)] = alert.Labels["severity"]
		}
	}
	hasNoSample := j.Sample == nil || j.Runner.SampledAt.IsZero() || j.Runner.SampleErr != ""
	for _, alert := range firing {
		scope := scopeOf(&alert)
		severity, isCurrent := severities[scope]
		var lasts bool
		switch {
		case isCurrent:
			lasts = !alert.Critical() && severity != alert.Labels["severity"] // it has got worse
		case scope.isSlowSpell():
		case scope.isNoAnswer():
			lasts = hasNoSample
		default:
			lasts = hasNoSample || j.Sample.StillReading || j.hasSlowRuleIn(scope)
		}
		if lasts {
			annotations := map[string]string{}
			maps.Copy(annotations, alert.Annotations)
			alert.Annotations = annotations
			out = append(out, alert)
		}
	}
	return out
}

func (j *Judgement) hasSlowRuleIn(scope blindScope) bool {
	if scope.key.Situation == "" {
		return len(j.SlowSamples) > 0
	}
	_, isSlow := j.SlowSamples[scope.key.Situation]
	return isSlow
}
