package judgement

import (
	"slices"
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

// measureSuspects sets the wait of the late backed-out messages that a formula rule has left, unless another alert pages for the
// queue. active lists the items of that queue.
func (j *Judgement) measureSuspects(it *Item, active []*Item) {
	job := j.Jobs[it.Key.Queue]
	if !it.IsCustom() || job == nil || !movesMessages(it.Rule) || it.Rule.Alert.IsUrgent() {
		return
	}
	pages := func(other *Item) bool {
		return other.mayAlert(j.Observe) && (!other.IsCustom() || other.Rule.Alert.IsUrgent())
	}
	pagesNow := func(other *Item) bool { return pages(other) && (!other.IsCustom() || other.Alerting) }
	env, _ := EnvOf(it.Row)
	since, seenAt := job.LoopingSuspect()
	// The message may be in the reader's hand now. Each return of the reader would otherwise end the page.
	mayBeThere := j.At.Sub(seenAt) < maxNormalAge && env.CURDEPTH+env.UNCOM > 0
	isLeftUnread := it.hasOpened() && it.isClosed() && it.Messages > 0 && j.lastRun(it) != nil && job.Left.BackedOut+job.Left.Poison > 0
	switch {
	case isLeftUnread && j.At.Sub(it.Opened) > maxNormalAge:
		if !slices.ContainsFunc(active, pages) {
			it.suspectsWait = j.At.Sub(it.Opened)
		}
	case mayBeThere && seenAt.Sub(since) > maxNormalAge && !slices.ContainsFunc(active, pagesNow):
		it.suspectsWait, it.suspectLoops = j.At.Sub(since), true
	}
}
