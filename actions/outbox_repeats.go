package actions

import (
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
)

// Under act_again: {after: ...}, the attempts of a program count all its runs in one opening. The engine counts them,
// because only it knows whether a repeat has run. The last entry of an open item stays in the outbox, and passes its
// counts on to the next repeat. So they are stored, and follow edits, like any other progress.

// countsRuns reports whether an action has one limit for all repeats.
func (en *entry) countsRuns(index int) bool {
	return en.intent.CountsRuns && en.intent.Edge != rule.EdgeClear && en.intent.Actions[index].LimitsRuns()
}

// hasUsedAllRuns reports whether an action has reached that limit.
func (en *entry) hasUsedAllRuns(index int) bool {
	return en.countsRuns(index) && en.progress.BegunAttempts(index) >= en.intent.Actions[index].Attempts
}

// countedProgram returns the index of the first action whose runs the entry keeps for the next repeat, or decide.None.
func (en *entry) countedProgram() int {
	if !en.live() || en.progress.RanAt.IsZero() {
		return decide.None
	}
	for i := range en.intent.Actions {
		if en.countsRuns(i) && en.progress.BegunAttempts(i) > 0 {
			return i
		}
	}
	return decide.None
}

// inheritRuns continues the counts of the previous intent. After a restart, the entry's own counts may be newer.
func (b *outbox) inheritRuns(en, old *entry) {
	if old.countedProgram() == decide.None || !en.progress.RanAt.IsZero() {
		return
	}
	en.progress.RanAt = old.progress.RanAt
	en.progress.Begun = make([]int, len(en.intent.Actions))
	for i := range old.intent.Actions {
		if old.countsRuns(i) && en.sharesAction(old, i) {
			en.progress.Begun[old.placeInRule(i)] = old.progress.BegunAttempts(i)
		}
	}
	b.unsavedProgress[en] = true
}

// ranInVain reports whether the entry's program has used all its runs, and the formula is still true a period later.
// Simulated runs cannot help, so they prove nothing. The lock is held.
func (st *state) ranInVain(en *entry, now time.Time) bool {
	index := en.countedProgram()
	if index == decide.None || !en.hasUsedAllRuns(index) || st.opt.Observe {
		return false
	}
	return st.opt.Items.Outlasts(en.intent.Key, en.progress.RanAt, now)
}
