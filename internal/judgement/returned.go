package judgement

import (
	"slices"
	"time"
)

// waitsForReturning reports whether the item's problem is the wait of messages that a connected reader keeps returning.
func (it *Item) waitsForReturning() bool {
	env, _ := EnvOf(it.Row)
	if env.IPPROCS == 0 || it.Service.Polls {
		return false
	}
	back := it.Row.Returning
	areOldest := back.IsOn && back.Age >= back.OtherAge
	return areOldest && (it.Late || it.IsBehind() || it.overlookedWait > 0)
}

// waitOfSuspects returns how long a formula rule has left backed-out messages on a queue without a reader. It
// returns 0 if another alert pages for the queue. active lists the items of that queue.
func (j *Judgement) waitOfSuspects(it *Item, active []*Item) time.Duration {
	if !it.IsCustom() || !it.hasOpened() || !movesMessages(it.Rule) || !it.isClosed() || it.Messages == 0 {
		return 0
	}
	job := j.lastRun(it)
	if job == nil || job.Left.BackedOut+job.Left.Poison == 0 {
		return 0
	}
	pages := func(other *Item) bool {
		return other.mayAlert(j.Observe) && (!other.IsCustom() || other.Rule.Alert.IsUrgent())
	}
	if slices.ContainsFunc(active, pages) {
		return 0
	}
	return j.At.Sub(it.Opened)
}
