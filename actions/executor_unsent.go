package actions

import (
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
)

// dropUnsentAttempts ends the stored attempts that never acted, according to the journal. New calls it before the
// first sample, which would take a person's change to the same value for the daemon's own.
func (e *executor) dropUnsentAttempts() {
	steps, fileIDs := map[string]*step{}, map[string]string{}
	for _, en := range e.outbox.entries {
		flight := en.progress.Flight
		if flight == nil {
			continue
		}
		s := e.stepOfFlight(en)
		wasWithdrawn := len(flight.Changes) > 0 && s.needsStartLine() && e.journaledResult(s) == journal.Superseded
		if wasWithdrawn {
			e.dropAttempt(s)
		} else if flight.Journal != "" {
			steps[s.attempt()] = s
			fileIDs[s.attempt()] = flight.Journal
		}
	}
	if len(steps) == 0 {
		return
	}
	for _, attempt := range e.opt.Journal.Unstarted(fileIDs) {
		s := steps[attempt]
		s.entry.uncountAttempt(s.index)
		e.dropAttempt(s)
	}
}

// needsStartLine reports whether the step acts only once its start is on disk. A raising goes ahead even on a full disk.
func (s *step) needsStartLine() bool {
	return s.kind != stepPutBack && s.decision.Kind != decide.KindRaising
}

// dropAttempt removes an attempt that did not act, and its claims. The lock is held, unless the caller is New.
func (e *executor) dropAttempt(s *step) {
	s.entry.progress.Flight = nil
	e.outbox.unsavedProgress[s.entry] = true
	if s.entry.progress.Tries == 0 { // an earlier, failed try may have made the change
		e.own.undoClaims(s)
	}
}
