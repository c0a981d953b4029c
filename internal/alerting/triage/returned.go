package triage

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations/sample"
)

// suspectMemory is how long a queue without ages is presumed to keep the suspect that a run has met.
const suspectMemory = time.Hour

// waitsForReturning reports whether the item's problem is the wait of messages that a connected reader keeps returning.
func (it *Item) waitsForReturning() bool {
	env, _ := EnvOf(it.Row)
	if env.IPPROCS == 0 || it.Service.Polls || it.Flapping {
		return false
	}
	back := it.Row.Returning
	areOldest := back.IsOn && back.Age >= back.OtherAge
	return areOldest && (it.Late || it.IsBehind() || it.overlookedWait > 0)
}

// QueuesWithLoops returns the queues on which a message may keep coming back. Their items look normal, but can be late.
func QueuesWithLoops(sample *sample.Observation, jobs []actions.Job) map[string]bool {
	queues := map[string]bool{}
	for i := range sample.Rows {
		if row := &sample.Rows[i]; row.Returning.IsOn {
			queues[row.Queue] = true
		}
	}
	for i := range jobs {
		if since, _ := jobs[i].LoopingSuspect(); !since.IsZero() {
			queues[jobs[i].Target.Queue] = true
		}
	}
	return queues
}

// markSuspects measures the suspects of all acting formulas, and returns the queues on which a message keeps coming back.
func (j *Judgement) markSuspects(all []Item, active map[string][]*Item) map[string]bool {
	loopsOn := map[string]bool{}
	for i := range all {
		it := &all[i]
		acts := it.IsCustom() && !it.observes() && !it.Benign && !j.Standby
		if !acts || it.Row == nil || !movesMessages(it.Rule) || loopsOn[it.Key.Queue] {
			continue
		}
		j.measureSuspects(it, active[it.Key.Queue])
		if it.suspectLoops {
			loopsOn[it.Key.Queue] = true
		}
	}
	return loopsOn
}

// measureSuspects sets the wait of the late messages that a formula rule has left as backed out, or that keep coming back,
// unless another alert pages for the queue. active lists the items of that queue.
func (j *Judgement) measureSuspects(it *Item, active []*Item) {
	pages := func(other *Item) bool {
		return other.mayAlert(j.Observe) && (!other.IsCustom() || other.Rule.Alert.IsUrgent())
	}
	pagesNow := func(other *Item) bool { return pages(other) && (!other.IsCustom() || other.Alerting) }
	job := j.lastRun(it)
	hasLeftSuspect := job != nil && job.Left.BackedOut+job.Left.Poison > 0
	lacksReader := it.hasOpened() && it.isClosed()
	isLeftUnread := hasLeftSuspect && lacksReader && it.Messages > 0
	switch loop := j.loopTime(it); {
	case isLeftUnread && j.At.Sub(it.Opened) > maxNormalAge:
		if !it.Rule.Alert.IsUrgent() && !slices.ContainsFunc(active, pages) {
			it.suspectsWait = j.At.Sub(it.Opened)
		}
	case loop > maxNormalAge && !slices.ContainsFunc(active, pagesNow) && !j.hasActingAvailability(it.Row):
		it.suspectsWait, it.suspectLoops = loop, true
	}
}

// loopTime returns for how long one message has kept coming back from the item's readers, or 0.
func (j *Judgement) loopTime(it *Item) time.Duration {
	loop := it.Row.Returning.For // only for AMQP readers
	if job := j.Jobs[it.Key.Queue]; job != nil {
		since, seenAt := job.LoopingSuspect()
		loop = max(loop, suspectLoopTime(it, since, seenAt, j.Sample.At))
	}
	return loop
}

// suspectLoopTime returns that time for a suspect that the rule's runs have met from since to seenAt.
func suspectLoopTime(it *Item, since, seenAt, now time.Time) time.Duration {
	env, _ := EnvOf(it.Row)
	if since.IsZero() || env.CURDEPTH+env.UNCOM == 0 { // the message may be in the reader's hand
		return 0
	}
	// A rule that flaps starts no runs, so only the age can show that the message has gone.
	isOldEnough := time.Duration(env.MSGAGE+1)*time.Second >= now.Sub(since) // MSGAGE is rounded down
	isPresumed := slices.Contains(it.Row.Missing, "MSGAGE") && now.Sub(seenAt) < suspectMemory
	mayHaveStayed := isOldEnough || isPresumed
	switch {
	case it.Flapping && mayHaveStayed:
		return now.Sub(since)
	case now.Sub(seenAt) < maxNormalAge:
		return seenAt.Sub(since)
	}
	return 0
}
