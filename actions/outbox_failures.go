package actions

import (
	"errors"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/util/walltime"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// lateFailureAlert is how long a failure is reported if its situation has cleared already. No edge would end it.
const lateFailureAlert = time.Hour

// failureOf returns the stored failure of an action, or nil.
func (en *entry) failureOf(index int) *statedb.Failure {
	for i := range en.progress.Failures {
		if f := &en.progress.Failures[i]; f.Index == index {
			return f
		}
	}
	return nil
}

// countFailure stores a failed or interrupted attempt, and moves on to the next action if it was the last one. It
// ignores the actions that may be repeated at will. The lock is held.
func (s *step) countFailure(e *executor, err error, interrupted bool) {
	en, a := s.entry, s.action()
	limit, once := a.AttemptLimit(en.intent.Origin), a.OncePerEdge(en.intent.Origin)
	wasAttempted := s.kind != stepPutBack && !errors.As(err, new(notAttemptedError))
	if !wasAttempted || (limit == 0 && !once) {
		return
	}
	if en.failureOf(s.index) == nil {
		en.progress.Failures = append(en.progress.Failures, statedb.Failure{Index: s.index})
	}
	f := en.failureOf(s.index)
	f.Action = decide.DescribeAction(a, &en.intent.Row)
	f.Reason = err.Error()
	f.At = time.Now().UTC()
	f.Attempts++
	isUsedUp := (limit > 0 && f.Attempts >= limit) || en.hasUsedAllRuns(s.index)
	mayBeHalfDone := interrupted && a.Verb == sample.VerbExec
	f.Final = isUsedUp || mayBeHalfDone || !en.live()
	if !f.Final {
		return
	}
	if en.intent.Edge == rule.EdgeClear || !en.live() {
		f.Until = f.At.Add(lateFailureAlert)
	}
	if en.unconfirmed != nil { // the last-instance guard watches it until a sample shows that it had no effect
		e.watchLowering(s, en.unconfirmed.Changes, en.unconfirmed.At)
	}
	en.advance()
}

// resumeRetry restores the wait after a stored failure, so that a restart does not bring the next attempt forward.
func (en *entry) resumeRetry() {
	f := en.failureOf(en.progress.Next)
	if f != nil && !f.Final && f.Attempts > 0 && en.action() != nil {
		en.retryAt = walltime.Anchor(f.At, time.Now()).Add(backoff(en.action(), f.Attempts))
	}
}

// forgetMendedFailures removes the failures of the actions that the intent has completed.
func (en *entry) forgetMendedFailures() {
	en.progress.Failures = slices.DeleteFunc(en.progress.Failures, func(f statedb.Failure) bool {
		return !f.Final && (f.Index < en.progress.Next || en.action() == nil)
	})
}

// inheritFailures continues the alert of a repeated intent until the action succeeds. A repeat by act_again has
// new attempts, unless the program has used all runs of the opening.
func (b *outbox) inheritFailures(en, old *entry) {
	if !en.notStarted() || len(en.progress.Failures) > 0 {
		return // the stored progress is newer
	}
	for _, f := range old.progress.Failures {
		isUsedUp := en.sharesAction(old, f.Index) && en.hasUsedAllRuns(old.placeInRule(f.Index))
		f.Index = old.placeInRule(f.Index)
		if !en.intent.Reapplies && !isUsedUp {
			f.Final, f.Attempts = false, 0
		}
		en.progress.Failures = append(en.progress.Failures, f)
		b.unsavedProgress[en] = true
	}
}

// reportedFailure returns the first stored failure that still needs a person, or nil. The entry stays in the outbox
// until there is none.
func (en *entry) reportedFailure(now time.Time) *statedb.Failure {
	for i := range en.progress.Failures {
		f := &en.progress.Failures[i]
		if (f.Until.IsZero() && en.live()) || now.Before(f.Until) {
			return f
		}
	}
	return nil
}

// endFailuresIfClosed ends the report of an item that has closed without a clear edge, for example because its probe
// has stopped listing it. It also ends the item's count of runs. The lock is held.
func (st *state) endFailuresIfClosed(en *entry, now time.Time) {
	if k := en.intent.Key; !en.progress.RanAt.IsZero() && !st.opt.Items.IsOpen(k) && !st.opt.Items.IsDisabled(k.Situation) {
		en.progress.RanAt = time.Time{}
	}
	for i := range en.progress.Failures {
		f := &en.progress.Failures[i]
		awaitsClearEdge := f.Until.IsZero() && en.intent.Edge != rule.EdgeClear
		if awaitsClearEdge && !st.opt.Items.IsOpen(en.intent.Key) {
			f.Until = now
		}
	}
}

// gaveUpBefore reports whether an earlier action of the list has failed for good.
func (en *entry) gaveUpBefore(index int) bool {
	return slices.ContainsFunc(en.progress.Failures, func(f statedb.Failure) bool { return f.Final && f.Index < index })
}

const reasonNoRunLeft = "the program has used all its attempts since the rule opened"

// reasonToSkip returns why the intent's own history rules an action out, or "". d is the decision without that history.
//
// The actions after a failed one may rely on its work, as clearing a queue relies on saving its messages. So only
// notifications and raisings follow a failure. No program or command follows a program that has used all its runs.
func (en *entry) reasonToSkip(index int, d *decide.Decision) string {
	a, failure := &en.intent.Actions[index], en.failureOf(index)
	isSecondPass := en.intent.Reapplies || index < en.progress.Reached
	mayRaise := decide.AltersAttributes(a) && !a.Lowest() && d.Kind != decide.KindLowering
	switch {
	case en.hasUsedAllRuns(index) && !isSecondPass:
		return reasonNoRunLeft
	case en.progress.LacksRun && (a.Verb == sample.VerbExec || a.Verb == sample.VerbMQSC) && !isSecondPass:
		return "skipped, because an earlier program has used all its attempts"
	case isSecondPass && a.OncePerEdge(en.intent.Origin), failure != nil && failure.Final:
		return "this action is not repeated until the rule opens or clears again"
	case en.progress.Notified && a.Notifies():
		return "handled while the queue manager was down"
	case en.gaveUpBefore(index) && !a.Notifies() && !mayRaise && !en.progress.OriginOf(index).Replaces:
		return "skipped, because an earlier action has failed"
	}
	return ""
}
