package triage

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// LongestWait returns how long the oldest message of an item has waited for a reader.
func (j *Judgement) LongestWait(it *situations.ItemStatus) time.Duration {
	return max(j.waitOnQueue(it), j.waitInLostMoves(j.Rows[it.Key.Queue]))
}

// waitOnQueue is LongestWait without the messages of lost moves, which have their own alert. It corrects the rule's
// measurement with two facts that are not in a sample: when a move last emptied the queue, and the state of
// the readers' handles.
func (j *Judgement) waitOnQueue(it *situations.ItemStatus) time.Duration {
	wait, row := it.Wait, j.Rows[it.Key.Queue]
	if row == nil || it.Service.Held.AreLate() { // the handles were read for that verdict
		return wait
	}
	// Without MONQ the rule measures how long the queue has been non-empty, but a move may have emptied it
	// between samples.
	if job := j.Jobs[it.Key.Queue]; job != nil && slices.Contains(row.Missing, "MSGAGE") {
		wait = min(wait, j.Sample.At.Sub(job.EmptiedAt))
	}
	if askedAt, asked := j.ReadersAskedAt[it.Key.Queue]; asked {
		wait = min(wait, j.Sample.At.Sub(askedAt))
	} else if rule := j.RuleNamed[it.Key.Situation]; rule != nil && LooksHung(it, row) {
		wait = min(wait, rule.MaxWait) // not late before the handles have been read
	}
	return max(wait, 0)
}

// losesMessages reports whether messages have lately expired on the item's queue before a reader got them.
func (it *Item) losesMessages() bool { return !it.Service.ExpiringSince.IsZero() }

// LooksHung reports whether messages wait while connected readers get none. On a quiet queue, a sample looks
// the same if the readers select other messages. Only their handles show the difference; see
// Facts.ReadersAskedAt.
func LooksHung(it *situations.ItemStatus, row *sample.Row) bool {
	env, _ := EnvOf(row)
	isUnserved := it.Service.State == sample.StateUnserved && !it.Service.WorksOff
	return !it.Observe && it.Wait > 0 && isUnserved && env.IPPROCS > 0
}

// knownWait returns the wait of an item's oldest message in seconds, or nil. Without MONQ, a rule measures it only
// while the instance is not served.
func knownWait(j *Judgement, it *Item) *float64 {
	if it.Row == nil || mayHaveBecomeLate(j, it) {
		return nil
	}
	wait, age := j.LongestWait(it.ItemStatus), oldestAge(it.Row)
	isMeasured := it.Service.State != "" && age != nil
	if wait > 0 || isMeasured {
		return seconds(wait)
	}
	return age
}

// mayHaveBecomeLate reports whether the last sample is too old to show that no message is late.
func mayHaveBecomeLate(j *Judgement, it *Item) bool {
	if it.Late || it.Rule == nil || it.Rule.MaxWait == 0 {
		return false
	}
	age := j.At.Sub(j.Sample.At)
	isOld := age > 2*it.Rule.Schedule.Interval(j.At)
	return j.SampleIsLate() || (isOld && age+j.LongestWait(it.ItemStatus) > it.Rule.MaxWait)
}
