package triage

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// AlertFacts holds the additional facts that only alerts need.
type AlertFacts struct {
	Open    []situations.OpenAlert
	Failing []actions.Failure
	// StandbyAt is when the daemon was last on standby, or zero.
	StandbyAt time.Time
	// FiringBlinds are the alerts named Blind that were last sent.
	FiringBlinds []notify.Alert
	// FiringLongWaits has the items whose alert LongWait was last sent.
	FiringLongWaits map[rule.Key]bool
}

// FactsOfFiring returns the facts that the alerts which were last sent add to the next ones.
func FactsOfFiring(firing []notify.Alert) *AlertFacts {
	f := &AlertFacts{FiringLongWaits: map[rule.Key]bool{}}
	for _, alert := range firing {
		switch alert.Name() {
		case notify.AlertBlind:
			alert.Annotations = maps.Clone(alert.Annotations)
			f.FiringBlinds = append(f.FiringBlinds, alert)
		case alertLongWait:
			f.FiringLongWaits[itemOfAlert(&alert)] = true
		}
	}
	return f
}

// outdates reports whether the queue manager has run on another host since a sample, which may be nil. The
// states of the items are then history.
func (f *AlertFacts) outdates(sample *sample.Observation) bool {
	return !f.StandbyAt.IsZero() && (sample == nil || sample.At.Before(f.StandbyAt))
}

// RuleAlerts returns the alerts that rules define. link returns the URL of an item's page.
func (j *Judgement) RuleAlerts(f *AlertFacts, link func(rule.Key) string) []notify.Alert {
	items := j.itemsByKey()
	current := slices.DeleteFunc(slices.Clone(f.Open), func(a situations.OpenAlert) bool {
		isOutdated := f.outdates(j.Sample) && !goesOnWhileDown(j, a.Key)
		return isOutdated || j.isUnusedReserve(items[a.Key])
	})
	out := notify.SituationAlerts(current, link)
	for i := range out {
		open := &current[i]
		if job := j.Jobs[open.Key.Queue]; job != nil && job.At.After(open.StartsAt) {
			addBackedOut(j, &out[i], job)
		}
		j.addSteps(&out[i], items[open.Key])
		if rule := j.RuleNamed[open.Key.Situation]; rule != nil && rule.Availability != "" {
			linkManual(&out[i], UnservedHeading)
		}
	}
	return j.withoutExcused(out, func(i int) rule.Key { return current[i].Key })
}

// OwnAlerts returns the alerts that the daemon adds to those of the rules. On standby there are none.
func (j *Judgement) OwnAlerts(f *AlertFacts, link func(rule.Key) string) []notify.Alert {
	if j.Standby {
		return nil
	}
	out := slices.Concat(
		j.lateAlerts(), longWaitAlerts(j, f.FiringLongWaits), unevenAlerts(j), readerAlerts(j), findingAlerts(j),
		j.failedAlerts(f.Failing), j.blockedAlerts(), blindAlerts(j, f.FiringBlinds),
	)
	stalls := stallAlerts(j, link)
	isExpected := j.EndedEmpty || f.outdates(j.Sample)
	if !isExpected && hasOpenPage(slices.Concat(out, stalls), f) {
		escalateNoAnswer(out)
	}
	out = append(out, lastingBlinds(j, f.FiringBlinds, out)...)
	if f.outdates(j.Sample) {
		out = slices.DeleteFunc(out, func(a notify.Alert) bool {
			key := itemOfAlert(&a)
			return key.Queue != "" && !goesOnWhileDown(j, key)
		})
	}
	items := j.itemsByKey()
	for i := range out {
		key := itemOfAlert(&out[i])
		out[i].GeneratorURL = link(key)
		if out[i].Annotations[notify.AnnotationNextStep] == "" {
			j.addSteps(&out[i], items[key])
		}
		linkManual(&out[i], out[i].Name())
	}
	out = j.withoutExcused(out, func(i int) rule.Key { return itemOfAlert(&out[i]) })
	return append(out, stalls...)
}

// linkManual points an alert to a section of the manual, unless its rule has a runbook.
func linkManual(alert *notify.Alert, heading string) {
	if alert.Annotations[notify.AnnotationRunbook] == "" {
		alert.Annotations[notify.AnnotationRunbook] = AlertSectionURL(heading)
	}
}

// lateAlerts returns MessagesLate for each instance with late messages.
func (j *Judgement) lateAlerts() (out []notify.Alert) {
	for _, it := range j.Items {
		mayAlert := it.mayAlert(j.Observe) || it.isUndone // the daemon cannot act, so the rule needs no alert of its own
		if !it.Late || !mayAlert {
			continue
		}
		since := j.Sample.At.Add(it.Rule.MaxWait - j.LongestWait(it.ItemStatus))
		if it.IsCustom() {
			since = j.At.Add(maxNormalAge - max(it.suspectsWait, j.undoneWait(it)))
		}
		if it.losesMessages() {
			since = it.Service.ExpiringSince
		}
		summary := "Messages are late in " + notify.Place(it.Key) + ". " + j.describeWait(it)
		alert := notify.OwnAlert(notify.AlertLate, it.Key, since, summary, j.Problem(it).String())
		if job := j.lastRun(it); job != nil && !it.Opened.IsZero() {
			addBackedOut(j, &alert, job)
		}
		out = append(out, withRuleLabels(alert, it))
	}
	return out
}

// failedAlerts returns the alerts about failed actions. The page after a program's last run goes to the rule's team.
func (j *Judgement) failedAlerts(failing []actions.Failure) (out []notify.Alert) {
	for _, f := range failing {
		for _, alert := range actions.ActionAlerts([]actions.Failure{f}) {
			if s := j.RuleNamed[f.Key.Situation]; s != nil && f.RanInVain {
				row := cmp.Or(j.Rows[f.Key.Queue], &sample.Row{Queue: f.Key.Queue})
				alert = withRuleLabels(alert, &Item{ItemStatus: &situations.ItemStatus{Key: f.Key}, Rule: s, Row: row})
			}
			out = append(out, alert)
		}
	}
	return out
}

// blockedAlerts returns an alert for each blocked action. That of a put pages once messages have waited beside it for a
// minute, unless MessagesLate pages for the item.
func (j *Judgement) blockedAlerts() []notify.Alert {
	out := actions.BlockedAlerts(j.Blocked)
	if len(out) == 0 {
		return nil
	}
	items := j.itemsByKey()
	for i, b := range j.Blocked {
		it := items[b.Key]
		if it == nil || it.Rule == nil || b.PutWait < maxNormalAge {
			continue
		}
		if pagesAlready := it.Late && it.mayAlert(j.Observe); !pagesAlready {
			out[i].Labels["severity"] = "critical"
			out[i] = withRuleLabels(out[i], it)
		}
	}
	return out
}

// mayAlert reports whether an item is under a rule that acts and alerts.
func (it *Item) mayAlert(daemonObserves bool) bool {
	if it.Rule == nil || it.Row == nil {
		return false
	}
	acts := !daemonObserves && !it.observes()
	return acts && it.Rule.Alert != nil
}

// withRuleLabels adds the labels and the runbook of the item's rule, so that the alert reaches the same team.
func withRuleLabels(alert notify.Alert, it *Item) notify.Alert {
	if env, _ := EnvOf(it.Row); env.CLUSTER != "" {
		alert.Labels["cluster"] = env.CLUSTER
	}
	for _, label := range cmp.Or(it.Rule.Alert, &rule.Alert{}).Labels {
		if alert.Labels[label.Name] == "" {
			alert.Labels[label.Name] = formula.Expand(label.Value, it.Row)
		}
	}
	if address := RunbookURL(it); address != "" {
		alert.Annotations[notify.AnnotationRunbook] = address
	}
	return alert
}

// findingAlerts returns copies of the findings' alerts.
func findingAlerts(j *Judgement) (out []notify.Alert) {
	for _, found := range j.findings {
		for _, alert := range found.alerts {
			alert.Labels, alert.Annotations = maps.Clone(alert.Labels), maps.Clone(alert.Annotations)
			out = append(out, alert)
		}
	}
	return out
}

// addSteps annotates an alert with the daemon's actions and the next step. The item is nil if it has just
// become normal.
func (j *Judgement) addSteps(alert *notify.Alert, it *Item) {
	done, next := "situationd is running no action.", "Run "+cmdline.For(j.QMgr, "status")+" on its host."
	if it != nil {
		done, next = j.Response(it).String(), j.Remedy(it).String()
	}
	*alert = withSteps(*alert, done, next)
}

func (j *Judgement) itemsByKey() map[rule.Key]*Item {
	items := make(map[rule.Key]*Item, len(j.Items)+len(j.BenignItems))
	for _, it := range slices.Concat(j.Items, j.BenignItems) {
		items[it.Key] = it
	}
	return items
}

// itemOfAlert returns the item that the labels of an alert name.
func itemOfAlert(alert *notify.Alert) rule.Key {
	k := rule.Key{Situation: alert.Labels["situation"], QMgr: alert.Labels["qmgr"], Queue: alert.Labels["queue"]}
	for _, group := range []sample.Group{
		sample.GroupChannel, sample.GroupListener, sample.GroupProcess, sample.GroupProbe, sample.GroupHost,
	} {
		if name := alert.Labels[string(group)]; name != "" && k.Queue == "" {
			k.Queue = sample.Item{Group: group, Name: name}.String()
		}
	}
	if k.Queue == "" && k.Situation != "" {
		k.Queue = sample.QMgrItem(k.QMgr).String()
	}
	return k
}

// withSteps sets both annotations.
func withSteps(alert notify.Alert, done, next string) notify.Alert {
	alert.Annotations[notify.AnnotationDone] = done
	alert.Annotations[notify.AnnotationNextStep] = next
	return alert
}

const annotationBackedOut = "backed_out"

// addBackedOut annotates an alert with the backed-out messages that a run has left.
func addBackedOut(j *Judgement, alert *notify.Alert, job *actions.Job) {
	if note := job.Left.BackedOutAdvice(job.Target.Queue, j.MoveCommand(job.Target.Queue)); note != "" {
		alert.Annotations[annotationBackedOut] = "on the host of " + j.QMgr + ": " + note
	}
}
