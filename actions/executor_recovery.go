package actions

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/sample"
)

// flightOf returns the stored form of a step's attempt in progress, so that the step can be finished after a
// restart.
func flightOf(s *step) *statedb.Flight {
	return &statedb.Flight{
		At: time.Now().UTC(), Kind: s.decision.Kind, Owner: s.decision.Owner, Changes: s.decision.Changes,
		Drop: s.decision.Drop, Release: s.decision.Release, Guard: s.kind == stepPutBack,
		Moving: s.action().Verb == sample.VerbRedistribute, Index: s.index,
	}
}

// decisionOf rebuilds the decision that started an attempt in progress.
func decisionOf(f *statedb.Flight) decide.Decision {
	return decide.Decision{Result: decide.Act, Kind: f.Kind, Owner: f.Owner, Changes: f.Changes, Drop: f.Drop, Release: f.Release}
}

// closeInterruptedAttempts finishes the attempts of programs and moves that were interrupted when the
// daemon last stopped. Their result is unknown, unless it is in the journal. nextFlightCheck handles
// interrupted attribute changes instead.
func (e *executor) closeInterruptedAttempts() {
	e.mu.Lock()
	var interrupted []*step
	for _, en := range e.outbox.entries {
		if e.opt.Manual && !en.isManualRun() {
			continue
		}
		if en.progress.Flight != nil && len(en.progress.Flight.Changes) == 0 {
			interrupted = append(interrupted, e.stepOfFlight(en))
		}
	}
	e.mu.Unlock()
	slices.SortFunc(interrupted, func(a, b *step) int { return cmp.Compare(a.entry.seq, b.entry.seq) })
	for _, s := range interrupted {
		if e.applyJournaledResult(s) {
			continue
		}
		flight := s.entry.progress.Flight
		reason := "the daemon ended while messages were moved"
		if !flight.Moving {
			reason = "the daemon ended while " + describeRunning(s.action().Verb)
			if s.action().Verb == sample.VerbExec && e.opt.Programs != nil {
				e.opt.Programs.End(s.attempt(), flight.Program)
			}
			e.mu.Lock()
			s.target.programEndedAt = time.Now()
			e.mu.Unlock()
		}
		e.recordInDoubt(s, reason)
	}
}

// applyJournaledResult applies the result of an attempt that is finished according to the journal, but
// not according to the state. It reports whether the journal contained a result.
func (e *executor) applyJournaledResult(s *step) bool {
	result := e.journaledResult(s)
	if result == "" {
		return false
	}
	e.mu.Lock()
	guard := s.entry.progress.Flight.Guard
	s.entry.progress.Flight = nil
	switch {
	case result == journal.Done && guard:
		s.entry.rewindTo(s.index)
	case result == journal.Done && !s.isRepeatRun:
		s.entry.advance()
	case !guard && (result == journal.Failed || result == journal.InDoubt):
		s.countFailure(e, errors.New("the attempt did not succeed; situationd actions shows the reason"), result == journal.InDoubt)
	}
	e.mu.Unlock()
	e.save(s.entry)
	return true
}

// stepOfFlight rebuilds the step of an entry's stored attempt in progress. The lock is held.
func (e *executor) stepOfFlight(en *entry) *step {
	f := en.progress.Flight
	s := &step{target: e.outbox.targets[en.target], entry: en, index: f.Index, at: f.At, decision: decisionOf(f), isRepeatRun: f.Index < en.progress.Next}
	if f.Guard {
		s.kind = stepPutBack
	}
	return s
}

// recordInDoubt ends an attempt whose result is unknown. The action is then decided again, if it has an attempt left.
func (e *executor) recordInDoubt(s *step, reason string) {
	e.journalStep(s, journal.InDoubt, reason)
	e.mu.Lock()
	s.entry.progress.Flight = nil
	s.countFailure(e, errors.New(reason), true)
	if s.entry.isManualRun() {
		s.entry.markEndJournaled()
	}
	e.mu.Unlock()
	e.save(s.entry)
}

// nextFlightCheck returns the step that resolves an attempt that was in progress at a restart. The sample shows
// whether its change was made.
func (e *workers) nextFlightCheck(tg *target, en *entry, now time.Time) *step {
	f := e.factsFor(tg, en, &en.intent.Actions[en.progress.Flight.Index], now)
	if !f.Sampled || !f.Present {
		return nil
	}
	applied := !slices.ContainsFunc(en.progress.Flight.Changes, func(c decide.Change) bool { return !decide.ShowsChange(&f.Row, c) })
	s := e.executor.stepOfFlight(en)
	s.row = f.Row
	applied = applied && (!s.startsChannel() || decide.ChannelIsUp(&f.Row))
	s.kind = stepRecordInDoubt
	switch e.executor.journaledResult(s) {
	case journal.Done:
		s.kind, s.journaled = stepAdopt, true
		if !applied { // a person or another program has replaced the value since
			s.decision.Changes, s.kind = nil, stepApplyJournaled
		}
	case journal.InDoubt, journal.Superseded: // the change was not made, so the daemon does not own this value
		s.kind, s.journaled = stepApplyJournaled, true
	case journal.Failed:
		s.kind, s.journaled = stepApplyJournaled, true
		if applied {
			s.kind = stepAdopt
		}
	default:
		if applied {
			s.kind = stepAdopt
		}
	}
	return s
}

// adoptChange records a change that was made before a restart as done.
func (e *executor) adoptChange(s *step) {
	guard := s.entry.progress.Flight.Guard
	if guard {
		s.kind = stepPutBack
	}
	if !s.journaled || e.journaledResult(s) != journal.Done {
		e.journalStep(s, journal.Done, "found after a restart")
	}
	e.mu.Lock()
	e.recordChanges(s, time.Now())
	if guard {
		s.entry.rewindTo(s.index)
	} else {
		s.entry.advance()
	}
	e.mu.Unlock()
	e.save(s.entry)
}

// journaledResult returns the result of the interrupted attempt according to the journal, or "". There
// is a result if the daemon stopped after it wrote the final line and before it updated the state.
func (e *executor) journaledResult(s *step) journal.Result {
	return e.journaledResults[s.attempt()]
}

// readJournaledResults reads the results of attempts from the journal, if any attempt was unfinished
// at startup.
func (e *executor) readJournaledResults() {
	e.mu.Lock()
	interrupted := false
	for _, en := range e.outbox.entries {
		interrupted = interrupted || en.progress.Flight != nil
	}
	e.mu.Unlock()
	if interrupted {
		e.journaledResults = e.opt.Journal.Ends()
	}
}

// applyJournaledChanges applies the changes that are done according to the journal, but still in doubt
// in the state. New calls it before the first sample. If a sample then shows the old value, a person
// has set it; it does not mean that the change failed.
func (e *executor) applyJournaledChanges() {
	for _, en := range e.outbox.entries {
		if en.progress.Flight == nil || len(en.progress.Flight.Changes) == 0 {
			continue
		}
		s := e.stepOfFlight(en)
		if e.journaledResult(s) != journal.Done {
			continue
		}
		e.own.commitClaims(s, s.decision.Changes)
		if s.decision.Kind == decide.KindRaising {
			e.own.recordStep(s, s.at)
		}
	}
}
