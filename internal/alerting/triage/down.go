package triage

import (
	"slices"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// goesOnWhileDown reports whether an item's state is current although the queue manager does not answer.
func goesOnWhileDown(j *Judgement, k rule.Key) bool {
	rule := j.RuleNamed[k.Situation]
	return rule != nil && rule.RunsWhileDown() && !j.Standby
}

func anyRuleGoesOn(j *Judgement) bool {
	goesOn := func(s *rule.Situation) bool { return s.RunsWhileDown() && s.Runs(j.QMgr) }
	return j.Rules != nil && slices.ContainsFunc(j.Rules.Situations, goesOn)
}

// effectOfNoAnswer describes which rules rest while the queue manager does not answer.
func effectOfNoAnswer(j *Judgement) string {
	if anyRuleGoesOn(j) {
		return "only rules about its status, processes, probes and the host are evaluated"
	}
	return "no rule is evaluated"
}

// describeStaleData names the data that is out of date while the queue manager does not answer.
func describeStaleData(j *Judgement) string {
	if anyRuleGoesOn(j) && !j.SampleIsLate() {
		return "The data on its objects is from the last successful sample."
	}
	return "The data below is from the last successful sample."
}

func connectionOf(j *Judgement) incident.Subject {
	return incident.Subject{Kind: incident.KindConnection, QMgr: j.QMgr}
}

// isOutdated reports whether an item's state is from before the queue manager stopped answering.
func isOutdated(j *Judgement, k rule.Key) bool {
	return j.Runner.SampleErr != "" && k.Queue != "" && !goesOnWhileDown(j, k)
}

// describeLastLate names the queues that had late messages in the last successful sample, or returns "".
func describeLastLate(j *Judgement) string {
	var queues []string
	for _, it := range j.Items {
		if it.Late && !slices.Contains(queues, it.Key.Queue) {
			queues = append(queues, it.Key.Queue)
		}
	}
	if len(queues) == 0 {
		return ""
	}
	slices.Sort(queues)
	return "Before that, messages were late on " + wording.Series(queues) + "."
}

// replaceOutdatedAdvice removes the steps that need the queue manager from an alert, for templates that quote them.
func replaceOutdatedAdvice(j *Judgement, alert *notify.Alert) {
	delete(alert.Annotations, annotationBackedOut)
	*alert = withSteps(*alert, "situationd cannot reach "+j.QMgr+", and keeps trying.", nextStep(j, catalog.NoAnswer).String())
}

// hasOpenPage reports whether an alert of the daemon or of a rule pages for a queue. A restarted daemon without a sample
// knows that only from the page that escalateNoAnswer has made.
func hasOpenPage(own []notify.Alert, f *AlertFacts) bool {
	pages := func(a notify.Alert) bool { return a.Critical() && a.Labels["queue"] != "" }
	rulePages := func(a situations.OpenAlert) bool { return pages(notify.Alert{Labels: a.Labels}) }
	isEscalated := func(a notify.Alert) bool { return a.Critical() && scopeOf(&a).isNoAnswer() }
	return slices.ContainsFunc(own, pages) || slices.ContainsFunc(f.Open, rulePages) || slices.ContainsFunc(f.FiringBlinds, isEscalated)
}

// escalateNoAnswer makes the alert for a stopped queue manager a page. An open page would not report the new cause,
// because Alertmanager sends nothing when only the text of an alert changes.
func escalateNoAnswer(own []notify.Alert) {
	for i := range own {
		if alert := &own[i]; alert.Name() == notify.AlertBlind && scopeOf(alert).isNoAnswer() {
			alert.Labels["severity"] = "critical"
		}
	}
}

// waitsForUnplannedStop reports whether an item's action waits for a queue manager that is down without a drain.
func waitsForUnplannedStop(j *Judgement, it *Item) bool {
	return j.Drain == nil && slices.Contains(it.Action.Held, string(decide.HoldDown))
}
