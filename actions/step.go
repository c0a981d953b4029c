package actions

import (
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// stepKind is what a worker does next.
type stepKind int

const (
	stepRemove stepKind = iota // the intent is over
	stepReport                 // newly held: tell the journal
	stepPass                   // nothing to do for this action
	stepAct
	stepPutBack // the last-instance guard takes a lowering of ours back
	stepAdopt   // a change begun before a restart was made
	stepDoubt   // a change begun before a restart was not made
	stepClosed  // an attempt whose end the journal tells, and the state did not
	stepRefuse  // a person's run must not begin
	stepLost    // a person's run finds no queue manager
	stepLanded  // messages were on their way when a run ended
)

// step is one piece of work of a worker, decided under the lock.
type step struct {
	kind   stepKind
	tg     *target
	en     *entry
	index  int
	again  bool // a redistribute that was done once watches on
	d      decision
	row    situations.Row
	told   bool      // the journal knows how it ended
	over   string    // why the intent is superseded
	reason string    // of the line that says that it begins
	place  string    // the action whose place it took; a rename does not change it
	budget time.Time // when the budget was taken for it, zero if it was not
	at     time.Time
}

// attempt names the attempt, as the journal does with two of its keys. Its worker alone counts attempts.
func (s *step) attempt() string { return journal.AttemptKey(s.en.id(s.index), max(s.en.p.Attempt, 1)) }

func (s *step) action() *situations.Action { return &s.en.in.Actions[s.index] }

// advance goes on to the next action. The lock is held.
func (en *entry) advance() {
	en.p.Next++
	en.p.Attempt, en.p.Tries, en.p.Flight = 0, 0, nil
	en.hold(nil, time.Time{})
	en.reported, en.failure = "", ""
	en.retryAt = time.Time{}
}

// retry sets the time of the next attempt. The lock is held.
func (s *step) retry(err error) {
	now := time.Now()
	s.en.p.Flight = nil
	s.en.p.Tries++
	s.en.failure = err.Error()
	s.en.hold(nil, now)
	s.en.retryAt = now.Add(backoff(s.action(), s.en.p.Tries))
	if unavailable(err) {
		s.en.freshAfter = now
	}
}
