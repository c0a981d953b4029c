package actions

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/revise"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Reasons in the journal for the effects of an edit.
const (
	reasonEdited   = "the rule was edited"
	reasonRemoved  = "situation removed"
	reasonUnwanted = "the rule no longer sets this value"
)

// droppedAction is the journal line of an action that an edit has deleted.
type droppedAction struct {
	line journal.Entry
	verb sample.Verb
}

// stored returns the entry's intent and progress. They share their lists with the entry.
func (en *entry) stored() *statedb.StoredIntent {
	return &statedb.StoredIntent{Intent: en.intent, Progress: en.progress}
}

// revisedFor returns the entry's intent as the rules state it.
func (en *entry) revisedFor(rules *revise.Rules, replacements []int, gained ...int) revise.Result {
	old := en.stored()
	return revise.To(old, new(rules.TextFor(old)), replacements, gained...)
}

// rewrite replaces an entry's intent and progress. The entry is not running, and has no attempt in progress.
func (b *outbox) rewrite(en *entry, r *revise.Result, now time.Time) {
	for i := range r.Notes {
		n := &r.Notes[i]
		if n.Fate == revise.Dropped {
			line := (&step{entry: en, index: n.From, at: now}).journalEntry(journal.Superseded, reasonEdited)
			line.Attempt = en.nextAttempt(n.From)
			en.dropped = append(en.dropped, droppedAction{line, n.Action.Verb})
		}
		if n.Action.Verb == sample.VerbRedistribute {
			en.move = moveHistory{}
		}
	}
	en.intent, en.progress = r.Intent, r.Progress
	en.mustPutBack = false // the next sample decides that again
	for i := range en.progress.Failures {
		if f := &en.progress.Failures[i]; f.Final && f.Until.IsZero() && en.intent.Edge == rule.EdgeClear {
			f.Until = now.Add(lateFailureAlert).UTC()
		}
	}
	if !r.KeepsCurrent {
		en.resetCurrentAction()
	}
	b.unsavedIntents = append(b.unsavedIntents, en.intent)
	b.unsavedProgress[en] = true
}

// placeInRule returns the index that an action of the intent has in its rule, or decide.None.
func (en *entry) placeInRule(index int) int {
	if en.progress.Edited == nil {
		return index
	}
	return slices.IndexFunc(en.progress.Edited.Text, func(l decide.Listed) bool { return l.Index == index })
}

// restoresUnwanted reports whether the entry restores values that its rule no longer sets.
func (en *entry) restoresUnwanted() bool { return en.live() && en.intent.Reason == reasonUnwanted }

// hasGainedActions reports whether the entry has the actions that an edit has added. reviewValues passes them on to
// the item's opening intent, so that the guards treat all its actions as one list.
func (en *entry) hasGainedActions() bool {
	return en.live() && en.intent.Reason == situations.ReasonGained
}

// isReplacing reports whether the entry's next action takes the place of such a value.
func (en *entry) isReplacing() bool {
	return en.live() && en.action() != nil && en.progress.OriginOf(en.progress.Next).Replaces
}

// entryOf returns the target's first entry of an item that matches, or nil.
func (tg *target) entryOf(k rule.Key, matches func(*entry) bool) *entry {
	for _, en := range tg.entries {
		if en.intent.Key == k && matches(en) {
			return en
		}
	}
	return nil
}

// isOpening reports whether the entry has the actions of an open item.
func (en *entry) isOpening() bool {
	return en.live() && en.intent.By == "" && !en.intent.SplitOff && en.intent.Edge != rule.EdgeClear
}

// replacementIntervals is how long an old value outlasts a replacement that is blocked or fails. No guard watches
// that value, so it must not stay.
const replacementIntervals = 2

// awaitsReplacement reports whether a restore must wait, so that the instance gets no messages in between.
func (tg *target) awaitsReplacement(restore *entry, now time.Time) bool {
	en := tg.entryOf(restore.intent.Key, (*entry).isReplacing)
	if en == nil {
		return false
	}
	if decide.HasHold(en.holds, decide.HoldGrace) { // other holds are usual right after a start
		return true
	}
	stuckSince := en.unexpectedHolds.since
	hasUnknownCondition := en.action().OnlyIf != nil && decide.HasHold(en.holds, decide.HoldUnknown)
	if en.failure != "" || hasUnknownCondition {
		stuckSince = restore.intent.At
	}
	return stuckSince.IsZero() || now.Sub(stuckSince) < replacementIntervals*en.intent.Interval
}

// yieldsToRestore reports whether an entry's next action must wait for a restore. That needs a sample from after the
// last program or webhook, which quick retries would never allow.
func (tg *target) yieldsToRestore(en *entry) bool {
	restore := tg.entryOf(en.intent.Key, (*entry).restoresUnwanted)
	if restore == nil || !en.isOpening() || en.isReplacing() {
		return false
	}
	isHeld := decide.ReportKey(restore.holds) != ""
	return !isHeld && restore.failure == "" && !restore.outdated
}
