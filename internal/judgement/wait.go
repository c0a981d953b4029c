package judgement

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations"
)

// LongestWait returns how long the oldest message of an item has waited for a reader. It corrects the rule's
// measure by two facts that no sample has.
func (j *Judgement) LongestWait(it *situations.ItemStatus) time.Duration {
	wait, row := it.Wait, j.Rows[it.Key.Queue]
	if row == nil {
		return wait
	}
	// Without MONQ the rule counts the time for which the queue had messages, but these may have been moved in between.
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

// LooksHung reports whether messages wait beside connected readers that get nothing. On a quiet queue, a sample looks
// the same if the readers select other messages. Only their handles show the difference; see Facts.ReadersAskedAt.
func LooksHung(it *situations.ItemStatus, row *situations.Row) bool {
	env, _ := EnvOf(row)
	return !it.Observe && it.Wait > 0 && it.Service.State == situations.StateUnserved && env.IPPROCS > 0
}
