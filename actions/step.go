package actions

import (
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// stepKind is the kind of work that a step does.
type stepKind int

const (
	stepRemove     stepKind = iota // the intent is finished or superseded
	stepReportHold                 // the action is newly held; write that to the journal
	stepSkip                       // the action has nothing to change
	stepAct
	stepPutBack        // the last-instance guard undoes a lowering
	stepAdopt          // a change begun before a restart was made
	stepRecordInDoubt  // a change begun before a restart was not made
	stepApplyJournaled // the journal has the result of an attempt that the state still shows as unfinished
	stepRefuse         // a manual run is not allowed to begin
	stepUnreachable    // a manual run cannot reach the queue manager
	stepCheckTransit   // check on messages that were in transit when a run ended
)

// step is one piece of work of a worker, decided under the lock.
type step struct {
	kind        stepKind
	target      *target
	entry       *entry
	index       int  // of the action in the intent
	isRepeatRun bool // a finished redistribute runs again for new messages
	decision    decide.Decision
	row         situations.Row
	journaled   bool      // the journal already has the result
	endReason   string    // the reason why the intent is superseded
	reason      string    // for the "started" line
	slotKey     string    // the key of the step's slot; renaming the situation does not change it
	chargedAt   time.Time // when the step was charged to the budget; zero if it was not
	at          time.Time
}

// attempt returns the journal's key of the current attempt. It needs no lock, because only the step's
// worker counts attempts.
func (s *step) attempt() string {
	return journal.AttemptKey(s.entry.id(s.index), max(s.entry.progress.Attempt, 1))
}

func (s *step) action() *situations.Action { return &s.entry.intent.Actions[s.index] }

// lever returns the lever that the step lowers.
func (s *step) lever(v6 bool) Lever {
	return decide.LeverOn(s.target.Target, s.action(), s.decision.Changes, v6)
}

// advance moves on to the intent's next action. The lock is held.
func (en *entry) advance() {
	en.progress.Next++
	en.progress.Attempt, en.progress.Tries, en.progress.Flight = 0, 0, nil
	en.setHolds(nil, time.Time{})
	en.reportedHolds, en.failure, en.unconfirmed = "", "", nil
	en.retryAt = time.Time{}
}

// scheduleRetry sets the time of the next attempt. The lock is held.
func (s *step) scheduleRetry(err error) {
	now := time.Now()
	s.entry.progress.Flight = nil
	s.entry.progress.Tries++
	s.entry.failure = err.Error()
	s.entry.setHolds(nil, now)
	s.entry.retryAt = now.Add(backoff(s.action(), s.entry.progress.Tries))
	if isUnavailable(err) {
		s.entry.freshAfter = now
	}
}
