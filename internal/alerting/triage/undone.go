package triage

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// showsUndone reports whether a formula has lowered the instance, and something other than revert has raised it again. The
// formula does not act twice, so nothing is handled. Under a hold, an operator may do that.
func (j *Judgement) showsUndone(it *Item) bool {
	hasActed := it.Phase == situations.Open && it.Acted && !j.Observe
	isActive := it.isProtectingFormula() && hasActed && !it.Overruled
	isSettled := !it.Reapplies && (it.Action.Intent == "" || verbOf(it.Action.Intent) == sample.VerbRedistribute)
	if !isActive || !isSettled || decide.StrictestHold(j.Holds, it.Key.Queue, it.Row, j.At) != nil {
		return false
	}
	return slices.ContainsFunc(it.Rule.Actions, func(a rule.Action) bool {
		ranEarlier := it.Opened.Before(j.Started) && a.OnlyIf == nil
		hasRun := ranEarlier || slices.Contains(j.Actions.Finished[it.Key], actions.Finished{Action: a.String()})
		value := presentValue(j, it.Row, a.Verb.Attr())
		return hasRun && value != "" && decide.DirectionOf(a.Verb.Attr(), a.Value, value) == decide.Up
	})
}

// undoneWait returns how long messages have waited beside an undone lowering, once that makes them late, or else 0.
func (j *Judgement) undoneWait(it *Item) time.Duration {
	if !it.isUndone {
		return 0
	}
	wait := j.Sample.At.Sub(cmp.Or(it.UnreadSince, j.Sample.At))
	if job := j.lastRun(it); job != nil && !job.EmptiedAt.IsZero() { // the samples may show other messages each time
		wait = min(wait, j.Sample.At.Sub(job.EmptiedAt))
	}
	if age := oldestAge(it.Row); age != nil {
		wait = time.Duration(*age) * time.Second
	}
	if wait <= maxNormalAge {
		return 0
	}
	return wait
}

// needsActAgain reports whether an undone lowering needs a person. Under act_again, it does only once messages are late.
func (it *Item) needsActAgain() bool {
	return it.isUndone && (it.Late || it.Rule.ActAgain == rule.ActAgain{})
}
