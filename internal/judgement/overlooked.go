package judgement

import (
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/yamlfile"
)

// maxNormalAge is the MSGAGE above which a queue that only a formula protects is not normal.
const maxNormalAge = time.Minute

// QueuesWithOldMessages returns the MSGAGE of each queue on which it is known to exceed maxNormalAge.
func QueuesWithOldMessages(sample *situations.Observation) map[string]time.Duration {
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

// markOverlookedWaits finds the formulas that stay false beside old messages, as behind a frozen reader. It marks one
// item of a queue, and none if another rule has taken charge.
func (j *Judgement) markOverlookedWaits(all []Item, active map[string][]*Item) {
	ages := QueuesWithOldMessages(j.Sample)
	if len(ages) == 0 || j.Rules == nil {
		return
	}
	availability := situations.AvailabilityOf(j.Rules, j.QMgr)
	takesCharge := func(other *Item) bool {
		reportsLate := other.Rule != nil && j.waitOnQueue(other.ItemStatus) > other.Rule.MaxWait // as the survey does
		return reportsLate || other.isProtectingFormula()
	}
	for i := range all {
		it := &all[i]
		queue := it.Key.Queue
		isQuiet := it.Phase == situations.Inactive && it.Verdict != situations.Unknown && it.Action.Intent == ""
		if ages[queue] == 0 || !isQuiet || !it.isProtectingFormula() {
			continue
		}
		isOnDuty := it.Rule.Served.Expects(j.At) && it.Rule.During.Expects(j.At)
		isMeasured := availability != nil && availability(it.Row) != nil
		if isOnDuty && !isMeasured && !slices.ContainsFunc(active[queue], takesCharge) {
			it.overlookedWait = ages[queue]
			delete(ages, queue)
		}
	}
}

func (it *Item) isProtectingFormula() bool {
	findsBadReaders := it.IsCustom() && it.aboutReaders && !it.Benign
	return findsBadReaders && !it.observes() && protects(it.Rule)
}

func describeOverlookedWait(it *Item) Text {
	wait := "A message has waited " + yamlfile.FormatDuration(it.overlookedWait)
	return Text{Plain(wait + ". Only a formula protects the queue, and "), Name(it.Key.Situation), Plain(" is not open.")}
}

func overlookedWaitAdvice(it *Item) Text {
	return Text{
		Plain("Check whether the reader hangs or is too slow. To handle such readers, replace the formula with the rule of "),
		Code(cmdline.Own("protect", it.Key.Queue)), Plain("."),
	}
}
