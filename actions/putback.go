package actions

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
)

// putBack undoes a lowering because the other instances cannot take the messages. The intent returns
// to that action, which is decided again on every sample.
func (e *executor) putBack(s *step) {
	e.mu.Lock()
	l, why := s.entry.progress.Lowered[0], cmp.Or(s.entry.outage.Reason, decide.NoOtherInstance)
	s.decision = decide.Decision{Kind: decide.KindRaising, Owner: s.action().ClaimKey(s.entry.intent.Key).Situation}
	for _, c := range l.Changes {
		s.decision.Changes = append(s.decision.Changes, decide.Change{Attr: c.Attr, Before: c.After, After: c.Before, Base: c.Base})
		s.decision.Release = append(s.decision.Release, c.Attr)
	}
	e.mu.Unlock()
	if err := e.beginAttempt(s, flightOf(s), func() { e.own.beginClaims(s) }); err != nil {
		return // unreachable: beginAttempt does not fail for a raising
	}
	_, err := e.apply(s) // a raising is never withdrawn
	if err != nil {
		e.mu.Lock()
		s.entry.loweringOf(s.index).Back = time.Now().UTC()
		e.mu.Unlock()
	}
	e.finishAttempt(s, attemptResult{err: err, reason: why, onFinish: func() { s.entry.rewindTo(s.index) }})
}

// rewindTo rewinds an intent to a lowering that was undone. The lowering is held, and decided again
// on every sample. The lock is held.
func (en *entry) rewindTo(index int) {
	en.progress.Lowered = slices.DeleteFunc(en.progress.Lowered, func(l Lowered) bool { return l.Action == index })
	en.mustPutBack = len(en.progress.Lowered) > 0
	en.outage = decide.ShortageTimer{}
	en.progress.Next = min(en.progress.Next, index)
	en.progress.Attempt, en.progress.Tries, en.progress.Flight, en.reportedHolds, en.failure = 0, 0, nil, "", ""
	en.retryAt, en.move = time.Time{}, moveHistory{}
}
