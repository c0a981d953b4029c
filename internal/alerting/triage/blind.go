package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// labelCause is the label of a Blind that stands for several items.
const labelCause = "cause"

// The values of labelCause.
const (
	causeSlow   = "slow samples"
	causeUnread = "not readable"
	causeAges   = "ages not measured"
	causeValue  = "unknown value"
)

// Burden is sampler.Burden.
type Burden struct {
	Group   sample.Group
	Name    string
	Timeout time.Duration
}

// slowRules returns the rules that decide nothing because the samples take too long, and the time that they all exceed.
func slowRules(f *Facts) (rules []*rule.Situation, limit time.Duration) {
	hasFailed := f.Runner.SampleErr != ""
	if (hasFailed && f.Burden.Timeout == 0) || f.Rules == nil {
		return nil, 0
	}
	for _, s := range f.Rules.Situations {
		allowed, isSlow := f.SlowSamples[s.Name]
		if (isSlow || hasFailed) && !s.Observe && s.Runs(f.QMgr) {
			rules = append(rules, s)
			limit = max(limit, allowed)
		}
	}
	return rules, cmp.Or(f.Burden.Timeout, limit)
}

// isTooSlowFor reports whether the finding about slow samples covers a rule.
func (j *Judgement) isTooSlowFor(rule string) bool {
	_, isSlow := j.SlowSamples[rule]
	return isSlow && j.RuleNamed[rule] != nil && !j.RuleNamed[rule].Observe
}

func describeSlowSamples(j *Judgement, rules []*rule.Situation, limit time.Duration) string {
	names := ruleNames(rules)
	effect := wording.List(names, maxNamedQueues) + wording.Agree(len(names), " makes", " make") + " no decisions"
	if !j.Observe && slices.ContainsFunc(rules, protects) {
		effect += ", and a dead reader would go unnoticed"
	}
	return "Each sample takes longer than " + wording.Duration(limit) + ", so " + effect + "." + describeBurden(j)
}

func protects(s *rule.Situation) bool {
	return s.Availability != "" || slices.ContainsFunc(s.Actions, func(a rule.Action) bool {
		return a.Verb.Attr() != "" || a.Verb == sample.VerbRedistribute
	})
}

func ruleNames(rules []*rule.Situation) (names []string) {
	for _, s := range rules {
		names = append(names, cmp.Or(s.Availability, s.Name))
	}
	return slices.Compact(names)
}

// describeBurden names the costliest inquiry, and the rules that ask for it.
func describeBurden(j *Judgement) string {
	b := j.Burden
	if b.Name == "" {
		return ""
	}
	var askers, covered []*rule.Situation
	for _, s := range j.Rules.Acting().Situations {
		names := s.Watch.Queue.Included()
		if b.Group == sample.GroupChannel {
			names = s.Watch.Channel.Included()
		}
		isCovered := func(name string) bool { return strings.HasPrefix(name, strings.TrimSuffix(b.Name, "*")) }
		switch {
		case !s.Runs(j.QMgr):
		case slices.Contains(names, b.Name):
			askers = append(askers, s)
		case slices.ContainsFunc(names, isCovered):
			covered = append(covered, s)
		}
	}
	if len(askers) == 0 {
		askers = covered
	}
	slices.SortStableFunc(askers, func(x, y *rule.Situation) int { return len(y.Actions) - len(x.Actions) })
	text := " The inquiry of " + strings.ToUpper(string(b.Group)) + "(" + b.Name + ") takes the most time"
	if names := ruleNames(askers); len(names) > 0 {
		text += "; " + wording.List(names, maxNamedQueues) + wording.Agree(len(names), " needs", " need") + " it"
	}
	return text + "."
}

// unknownSince returns when the last of the unknown items became so.
func unknownSince(f *Facts) (since time.Time) {
	for i := range f.Runner.Items {
		if it := &f.Runner.Items[i]; it.Verdict == formula.Unknown && it.Since.After(since) {
			since = it.Since
		}
	}
	return cmp.Or(since, f.Started, f.At)
}

func earliest(items []situations.BlindItem) time.Time {
	return slices.MinFunc(items, func(a, b situations.BlindItem) int { return a.Since.Compare(b.Since) }).Since
}

// blindCause is the reason why some items are unknown. rule is blank if that is the same for all rules.
type blindCause struct{ label, rule string }

func causeOf(j *Judgement, key rule.Key, it *Item) blindCause {
	if _, isSlow := j.SlowSamples[key.Situation]; isSlow {
		return blindCause{causeSlow, key.Situation}
	}
	lacks := func(name string) bool { return slices.Contains(it.Row.Missing, name) }
	if it == nil || it.Row == nil || lacks("PUT") || lacks("STATUS") {
		return blindCause{label: causeUnread}
	}
	for _, age := range []string{"MSGAGE", "LGETAGE", "LPUTAGE", "QTIME"} {
		if value, isUsed := it.Values[age]; isUsed && value == nil {
			return blindCause{label: causeAges}
		}
	}
	return blindCause{causeValue, key.Situation}
}

// blindAlerts returns the alerts for the items that cannot be judged. firing has those of the last call.
func blindAlerts(j *Judgement, firing []notify.Alert) (out []notify.Alert) {
	if len(j.Blind)+len(firing) == 0 {
		return nil
	}
	scopes := map[blindScope]bool{}
	for i := range firing {
		scopes[scopeOf(&firing[i])] = true
	}
	items := j.itemsByKey()
	groups := groupBlindItems(j, scopes, items)
	for _, scope := range groups.scopes {
		list := groups.items[scope]
		alert := blindAlert(list[0])
		if scope.cause != "" {
			j.addSteps(&alert, items[list[0].Key])
			widen(&alert, list, scope.key, scope.cause)
		}
		out = append(out, alert)
	}
	return out
}

func blindAlert(b situations.BlindItem) notify.Alert {
	return notify.OwnAlert(notify.AlertBlind, b.Key, b.Since, b.Key.Situation+" of "+notify.Place(b.Key)+" cannot be evaluated", "")
}

// widen makes the alert of one item stand for all.
func widen(alert *notify.Alert, list []situations.BlindItem, shared rule.Key, cause string) {
	rules, objects := map[string]bool{}, map[string]bool{}
	for _, b := range list {
		rules[b.Key.Situation], objects[b.Key.Queue] = true, true
	}
	alert.Labels = notify.OwnAlert(notify.AlertBlind, shared, time.Time{}, "", "").Labels
	alert.Labels[labelCause] = cause
	alert.StartsAt = earliest(list)
	named := func(set map[string]bool) string { return wording.List(slices.Sorted(maps.Keys(set)), maxNamedQueues) }
	alert.Annotations["summary"] = named(rules) + " cannot be evaluated for " + named(objects) + " on " + shared.QMgr + ": " + cause
}
