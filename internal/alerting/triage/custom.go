package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// IsCustom reports whether the item's rule has a formula of its own, unlike an availability rule.
func (it *Item) IsCustom() bool { return it.Rule != nil && it.Rule.Availability == "" }

// isUnknown reports whether the item has no verdict. A closed item that only waits for earlier samples does not count.
func (it *Item) isUnknown() bool {
	return it.Verdict == formula.Unknown && (!it.WarmsUp || it.Phase != situations.Inactive)
}

// onlyInforms reports whether a custom rule needs nobody while it is open: its severity is below warning, it is a planned window,
// or it only serves another rule.
func (it *Item) onlyInforms() bool {
	if !it.IsCustom() || it.Rule.Alert.AsksForAction() {
		return false
	}
	return it.Rule.Alert != nil || it.Rule.IsPlanned() || it.servesOthers
}

// asksForAction reports whether the item has an open alert of severity warning or worse.
func (it *Item) asksForAction() bool {
	return it.Alerting && it.Rule != nil && it.Rule.Alert.AsksForAction()
}

// isUrgent reports whether the item has an open alert of severity major or worse.
func (it *Item) isUrgent() bool { return it.asksForAction() && it.Rule.Alert.IsUrgent() }

// callsForPerson reports whether the item's alert needs a person, whatever the daemon has done. Only a warning about
// readers can wait, if the daemon sees whether the rule's actions keep messages from waiting.
func (it *Item) callsForPerson() bool {
	switch {
	case !it.asksForAction():
		return false
	case it.isUrgent(), !it.aboutReaders, !it.Rule.HasRemedy():
		return true
	}
	waitsBehindReader := it.Phase == situations.Open && it.Messages > 0 && !it.isUnserved()
	return it.IsCustom() && waitsBehindReader
}

// customProblem names a custom rule and its state, followed by its summary.
func customProblem(j *Judgement, it *Item) Text {
	name := Name(it.Key.Situation)
	switch {
	case it.Phase == situations.Inactive && it.isUnknown():
		return slices.Concat(Text{name, Plain(" has no result: ")}, j.describeUnknown(it))
	case it.fault == incident.FaultOverlooked:
		return describeOverlookedWait(it)
	case it.fault == incident.FaultReturning, it.suspectLoops:
		return j.describeCondition(it)
	case it.Phase == situations.Inactive:
		return Text{name, Plain(" has cleared, but an action has not finished.")}
	}
	out := describeRuleState(it)
	switch {
	case it.Verdict == formula.Unknown:
		return slices.Concat(out, Text{Plain(" ")}, j.describeUnknown(it))
	case it.cannotBeRead() && !it.onlyInforms():
		return slices.Concat(out, Text{Plain(" ")}, j.describeCondition(it))
	}
	return out
}

func describeRuleState(it *Item) Text {
	return Text{Name(it.Key.Situation), Plain(" is " + it.Phase.String() + ": "), Name(it.summary()), Plain(".")}
}

// summary returns the words of a custom rule about the item, without a full stop.
func (it *Item) summary() string {
	return strings.TrimRight(cmp.Or(it.Summary, FormulaOf(it.Rule)), ".!")
}

func movesMessages(s *rule.Situation) bool {
	return slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never })
}

// actionPhrases lists the rule's actions in words, with the item's values.
func (it *Item) actionPhrases() string {
	row := cmp.Or(it.Row, &sample.Row{Queue: it.Key.Queue})
	return formula.Expand(strings.Join(ActionPhrases(it.Rule), ", "), row)
}

// customRemedy returns the advice for an item that shows no missing reader, or nil if its runbook knows more.
func customRemedy(j *Judgement, it *Item) Text {
	explain := Text{Code(cmdline.For(it.Key.QMgr, "explain", "situation", it.Key.Situation)), Plain(cmdline.OnHostOf(j.QMgr) + " shows the rule's values.")}
	switch {
	case it.Runbook() != "" && !strings.HasPrefix(it.Runbook(), alertsPage): // the manual is less specific than the advice below
		return nil
	case j.Runner.SampleErr != "" && it.Key.Item().Group == sample.GroupQMgr:
		return j.diagnosisAdvice(it)
	case it.stoppedChannel() != nil:
		return channelAdvice(it.stoppedChannel(), it.Key.QMgr)
	case it.aboutReaders:
		return slices.Concat(Text{Plain(adviceOnReaders(it.Key.QMgr) + " ")}, explain)
	case it.Runbook() != "":
		return nil
	}
	return slices.Concat(Text{Plain(adviceOnAnyRule + " ")}, explain)
}

// stoppedChannel returns the item's channel if the rule looks at its status, and the channel does not run. Else it returns nil.
func (it *Item) stoppedChannel() *sample.ChannelAttributes {
	if _, inFormula := it.Values["STATUS"]; !inFormula || it.Row == nil {
		return nil
	}
	env, ok := it.Row.ChannelAttrs()
	if !ok || env.STATUS == "RUNNING" {
		return nil
	}
	return &env
}

// Runbook returns the address of the rule's runbook for the item, or "".
func (it *Item) Runbook() string {
	var key rule.Key
	if it.ItemStatus != nil { // the item of a stalled channel has only a rule and a row
		key = it.Key
	}
	return situations.RunbookOf(it.Rule, key, it.Row)
}

// RunbookURL returns the address of the item's runbook if it may be a link, or "".
func RunbookURL(it *Item) string {
	if text := it.Runbook(); incident.IsLink(text) {
		return text
	}
	return ""
}

// concernOf describes an item as plain text.
func concernOf(j *Judgement, it *Item) apitype.Concern {
	return apitype.Concern{
		Code: codeOf(j, it), QMgr: it.Key.QMgr, Item: it.Key.Queue, Situation: it.Key.Situation, Custom: it.IsCustom(), Note: it.Note(),
		Problem: j.Problem(it).String(), Did: j.Response(it).String(), Helps: j.Advice(it).String(),
	}
}

// openCustomRules describes the open items of custom rules that need no person.
func openCustomRules(j *Judgement) (out []apitype.Concern) {
	for _, it := range j.Items[j.Counts[GroupNeedsYou]:] {
		isOpen := it.Phase == situations.Open && !it.excused && it.State != StateUnknown
		if it.IsCustom() && isOpen && len(out) < MaxConcerns {
			out = append(out, concernOf(j, it))
		}
	}
	return out
}

// ruleReminders names the alerts about items that ask for work, although that work can wait.
func ruleReminders(j *Judgement) (names []string) {
	for _, it := range j.Find(func(it *Item) bool { return it.Group != GroupNeedsYou && !it.excused }) {
		if it.asksForAction() && len(names) < MaxConcerns {
			names = append(names, it.Key.Situation)
		}
		if isSilent := it.servesOthers || (it.observes() && it.Rule.Alert == nil); it.Flapping && !isSilent {
			names = append(names, notify.AlertFlapping)
		}
	}
	return names
}

const adviceOnAnyRule = "Find the cause."

func adviceOnReaders(qmgr string) string { return "Check the readers on " + qmgr + "." }
