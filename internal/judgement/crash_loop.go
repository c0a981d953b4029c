package judgement

import "github.com/situationd/situationd/situations"

// isInCrashLoop reports whether a reader comes and goes without finishing a message. A reader that polls also comes and
// goes, and a slow one also lets messages wait, but both finish the messages that they get.
func isInCrashLoop(j *Judgement, it *Item) bool {
	if it.Phase != situations.Open || !it.IsBehind() || !it.Service.Polls {
		return false
	}
	if job := j.lastRun(it); job != nil && job.Left.BackedOut+job.Left.Poison > 0 {
		return true
	}
	outlastsVisits := it.Service.Period > 0 && it.Wait > 2*it.Service.Period
	return it.Messages <= 1 && outlastsVisits
}

// crashLoopHint returns the reason why a reader that seems slow may be failing instead, or "".
func crashLoopHint(it *Item, backedOut int) string {
	switch {
	case it.Service.Polls:
		return "The reader comes and goes. Unless it polls, it may be in a crash loop."
	case backedOut > 0:
		return "A reader has backed out messages, so it may be failing."
	}
	return ""
}

// mayMoveBackedOut reports whether to advise a move of backed-out messages. In a crash loop, such a message would
// probably end the next reader too.
func mayMoveBackedOut(j *Judgement, it *Item) bool {
	return !it.keepsLeaving && j.allowsManualMove(it.Row)
}
