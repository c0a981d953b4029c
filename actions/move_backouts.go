package actions

import (
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

// backoutHistory is the part of a moveHistory that decides when backed-out messages move once.
type backoutHistory struct {
	plan decide.Backouts // of the last run
	// mayMove counts the backed-out messages of that run that the action could move once.
	mayMove int
}

// planBackouts chooses the plan of the run that starts now.
func (e *executor) planBackouts(s *step) decide.Backouts {
	e.mu.Lock()
	defer e.mu.Unlock()
	history, a := &s.entry.move.backouts, s.action()
	history.plan = decide.PlanBackouts(&s.entry.intent, a, &s.row, time.Now())
	// Most runs meet no failed message, and the search for them would slow each unit of work.
	if history.plan == decide.BackoutsMove && !a.BackedOutOnce && history.mayMove == 0 {
		history.plan = decide.BackoutsWait
	}
	return history.plan
}

// needsRun reports whether a run could move backed-out messages now, and whether their plan has changed.
func (h *backoutHistory) needsRun(plan decide.Backouts) (mayMove, isNew bool) {
	if h.mayMove == 0 {
		return false, false
	}
	return plan == decide.BackoutsMove, plan != h.plan
}

// sortBackouts corrects the counts of a Mover, which reports each failed message as deferred, and each suspect as
// backed out. It returns the number of messages that the action could move once.
func sortBackouts(left *journal.Left, a *rule.Action, plan decide.Backouts) (mayMove int) {
	all := left.BackedOut + left.Deferred
	mayMove = left.Deferred
	if a.BackedOutOnce || a.OnceLater {
		mayMove = all
	}
	left.Deferred = 0
	if plan == decide.BackoutsWait {
		left.Deferred = mayMove
	}
	left.BackedOut = all - left.Deferred
	return mayMove
}
