package triage

import (
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/situations"
)

// isInCrashLoop reports whether a reader comes and goes without finishing a message. A reader that polls also comes and
// goes, and a slow one also lets messages wait, but both finish the messages that they get.
func isInCrashLoop(j *Judgement, it *Item) bool {
	if it.Phase != situations.Open || !it.IsBehind() || !it.Service.Polls {
		return false
	}
	if job := j.lastRun(it); job != nil && job.Left.BackedOut+job.Left.Deferred+job.Left.Poison > 0 {
		return true
	}
	outlastsVisits := it.Service.Period > 0 && it.Wait > 2*it.Service.Period
	return it.Messages <= 1 && outlastsVisits
}

// failsOnEachVisit reports whether a reader comes and goes, and only late, backed-out messages wait for it. The rule
// may find that reader served during a visit, but it is not recovering.
func failsOnEachVisit(j *Judgement, it *Item) bool {
	seemsServed := it.Phase == situations.Recovering || it.Service.CatchingUp || it.Service.WorksOff
	if !seemsServed || !it.Late || !it.Service.Polls {
		return false
	}
	job := j.lastRun(it)
	return job != nil && job.Left.BackedOut+job.Left.Deferred+job.Left.Poison >= max(it.Messages, 1)
}

// mayMoveBackedOut reports whether to advise a move of backed-out messages. In a crash loop, such a message would
// probably end the next reader too.
func mayMoveBackedOut(j *Judgement, it *Item) bool {
	return it.fault != incident.FaultCrashLoop && j.allowsManualMove(it.Row)
}
