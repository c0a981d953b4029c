package actions

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// withdrawIfOverruled ends an attempt that was overruled while its start was being recorded, and
// reports whether it did. On a slow disk, the recording can last for several samples.
func (e *executor) withdrawIfOverruled(s *step) bool {
	inactive := e.recheckInactive(e.workCtx)
	e.mu.Lock()
	reason, superseded := cmp.Or(e.overruleReason(s), inactive), !s.entry.live()
	e.mu.Unlock()
	if reason == "" {
		return false
	}
	e.journalStep(s, journal.Superseded, reason)
	e.mu.Lock()
	s.entry.progress.Flight = nil
	if superseded {
		s.entry.markEndJournaled()
	}
	if inactive != "" {
		s.entry.freshAfter = time.Now() // the next sample shows which daemon acts
	}
	if s.entry.progress.Tries == 0 { // first try only: an earlier, failed try may have made the change
		e.own.undoClaims(s)
	}
	if len(s.decision.Changes) > 0 {
		e.own.cache.markStale(s.target.Target) // writeRecordBefore has already recorded the lowering
	}
	e.guards.refund(s)
	e.guards.unpublish(s.target.Target)
	e.mu.Unlock()
	e.save(s.entry)
	return true
}

// overruleReason returns why a step must not act any more, or "". The lock is held.
func (e *executor) overruleReason(s *step) string {
	f := e.factsFor(s.target, s.entry, s.action(), time.Now())
	if !decide.HoldBlocks(f.Person, s.decision.Kind) {
		f.Person = nil
	}
	switch {
	case !s.entry.live():
		return s.entry.endReason
	case s.entry.progress.Parting && s.action().Verb == situations.VerbStopConnection:
		return situationCleared
	case f.Inactive != "":
		return f.Inactive
	case s.entry.intent.By == "":
		return decide.DescribeHolds(decide.OperatorHolds(f))
	}
	return ""
}
