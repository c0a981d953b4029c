package triage

import (
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// maxNormalAge is the MSGAGE above which a queue that only a formula protects is not normal.
const maxNormalAge = time.Minute

// QueuesWithOldMessages returns the MSGAGE of each queue on which it is known to exceed maxNormalAge.
func QueuesWithOldMessages(sample *sample.Observation) map[string]time.Duration {
	if sample == nil {
		return nil
	}
	ages := map[string]time.Duration{}
	for i := range sample.Rows {
		row := &sample.Rows[i]
		env, _ := EnvOf(row)
		age := time.Duration(env.MSGAGE) * time.Second
		if age > maxNormalAge && env.CURDEPTH > 0 && !slices.Contains(row.Missing, "MSGAGE") {
			ages[row.Queue] = age
		}
	}
	return ages
}

// isSurvey reports whether the item's rule only measures the queue among many others.
func (it *Item) isSurvey() bool {
	return it.observes() && !it.IsCustom() && it.Rule.Alert == nil && !it.Rule.Watch.Queue.Names(it.Key.Queue)
}

// coverSurveys leaves each queue that a formula protects to that formula, because people would take the survey for the
// queue's rule. It returns the waits that the surveys have found late; they need no MSGAGE.
func (j *Judgement) coverSurveys(all []Item) map[string]time.Duration {
	hasFormula, lateWaits := map[string]bool{}, map[string]time.Duration{}
	for i := range all {
		if it := &all[i]; it.isProtectingFormula() && !it.isUnknown() && j.isOnDuty(it) {
			hasFormula[it.Key.Queue] = true
		}
	}
	for i := range all {
		it := &all[i]
		it.isCovered = hasFormula[it.Key.Queue] && it.isSurvey()
		if !it.isCovered {
			continue
		}
		if wait := j.waitOnQueue(it.ItemStatus); wait > it.Rule.MaxWait {
			lateWaits[it.Key.Queue] = wait.Round(time.Second)
		}
	}
	return lateWaits
}

func (j *Judgement) isOnDuty(it *Item) bool {
	return it.Rule.Served.Includes(j.At) && it.Rule.During.Includes(j.At)
}

// markOverlookedWaits finds the formulas that stay false beside old messages, as behind a frozen reader. It marks one
// item of a queue, and none if another rule has taken charge. ages has the result of coverSurveys.
func (j *Judgement) markOverlookedWaits(all []Item, active map[string][]*Item, ages map[string]time.Duration) {
	maps.Copy(ages, QueuesWithOldMessages(j.Sample))
	if len(ages) == 0 || j.Rules == nil {
		return
	}
	availability := situations.AvailabilityOf(j.Rules, j.QMgr)
	takesCharge := func(other *Item) bool {
		reportsLate := other.Rule != nil && !other.isCovered && j.waitOnQueue(other.ItemStatus) > other.Rule.MaxWait
		return reportsLate || other.isProtectingFormula()
	}
	for i := range all {
		it := &all[i]
		queue := it.Key.Queue
		isQuiet := it.Phase == situations.Inactive && !it.isUnknown() && it.Action.Intent == ""
		if ages[queue] == 0 || !isQuiet || !it.isProtectingFormula() {
			continue
		}
		isMeasured := availability != nil && availability(it.Row) != nil
		if j.isOnDuty(it) && !isMeasured && !slices.ContainsFunc(active[queue], takesCharge) {
			it.overlookedWait = ages[queue]
			delete(ages, queue)
		}
	}
}

func (it *Item) isProtectingFormula() bool {
	findsBadReaders := it.IsCustom() && it.aboutReaders && !it.Benign
	return findsBadReaders && !it.observes() && protects(it.Rule)
}

// longWait takes the formula's place in titles and timelines, which would otherwise report that it has opened.
// No rule can have this name.
const longWait = "Long wait"

func describeOverlookedWait(it *Item) Text {
	wait := "A message has waited " + yamlfile.FormatDuration(it.overlookedWait)
	return Text{Plain(wait + ". Only a custom rule protects the queue, and "), Name(it.Key.Situation), Plain(" has not detected a problem.")}
}

// overlookedWaitAdvice names the rule to change first, because protect refuses a queue that a formula covers.
func overlookedWaitAdvice(it *Item) Text {
	protect := []string{"protect", it.Key.Queue}
	if movesMessages(it.Rule) {
		protect = append(protect, "--move")
	}
	return Text{
		Plain("Check whether the reader on " + it.Key.QMgr + " hangs or is too slow. To have situationd handle such readers, first delete "),
		Name(it.Key.Situation), Plain(" on all members, or take the queue out of that rule. Reload the rules, and then run "), Code(cmdline.Own(protect...)), Plain(" on the site's first host."),
	}
}

const alertLongWait = "LongWait"

const (
	// longWaitGrace is how long a wait must exceed maxNormalAge before it raises an alert.
	longWaitGrace = 20 * time.Second
	// catchUpGrace is the time that a returning reader gets for the messages that have waited for it.
	catchUpGrace = time.Minute
)

// longWaitAlerts returns LongWait for each lasting wait that a formula overlooks. An alert that fires already gets no
// new grace, so that it outlasts a restart of the daemon.
func longWaitAlerts(j *Judgement, firing map[rule.Key]bool) (out []notify.Alert) {
	for _, it := range j.Items {
		if it.overlookedWait == 0 || it.Late || j.Observe {
			continue
		}
		excess := it.overlookedWait - maxNormalAge
		hasLasted := excess >= longWaitGrace && j.At.Sub(it.Since) >= catchUpGrace
		if !hasLasted && !firing[it.Key] {
			continue
		}
		summary := "Messages wait too long on " + notify.Place(it.Key)
		alert := notify.OwnAlert(alertLongWait, it.Key, j.At.Add(-max(excess, 0)), summary, j.Problem(it).String())
		out = append(out, withRuleLabels(alert, it))
	}
	return out
}
