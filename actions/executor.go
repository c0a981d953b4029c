package actions

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// executor carries out the steps that the workers decide. It records the start of an attempt, acts
// without the engine's lock, and records the result.
type executor struct {
	*state
	slots            *slots        // for programs, commands and webhooks
	changeSlots      chan struct{} // semaphore for changes of queues
	moveSlots        chan struct{} // semaphore for runs that move messages
	changeLine       slotLine
	moveLine         slotLine
	peerSlots        chan struct{}             // semaphore for asking the peers; only the observer has one
	journaledResults map[string]journal.Result // results of finished attempts, read from the journal at startup
}

func newExecutor(st *state) *executor {
	return &executor{state: st, slots: newSlots(), changeSlots: make(chan struct{}, maxChanges), moveSlots: make(chan struct{}, maxMoves)}
}

func (e *executor) perform(s *step) {
	switch s.kind {
	case stepRemove:
		e.removeIntent(s)
	case stepReportHold:
		e.journalHeld(s, decide.DescribeHolds(s.decision.Holds))
	case stepReportDropped:
		e.journalDropped(s.entry)
	case stepSkip:
		e.skipAction(s)
	case stepPutBack:
		e.putBack(s)
	case stepAdopt:
		e.adoptChange(s)
	case stepApplyJournaled:
		e.applyJournaledResult(s)
	case stepRefuse:
		e.refuseManualRun(s)
	case stepUnreachable:
		e.failManualRun(s)
	case stepCheckTransit:
		e.checkTransit(s)
	case stepRecordInDoubt:
		if s.entry.progress.Flight.Guard {
			s.kind = stepPutBack // so that the journal names the raising, not the action that it undoes
		}
		e.save() // the sample has settled the claims, and a crash after the line must not bring them back
		e.recordInDoubt(s, "the daemon ended before the change was made")
	case stepAct:
		if e.opt.Observe {
			if e.agreeWithPeers(s) && e.wouldMove(s) {
				e.simulateAction(s)
			}
			return
		}
		switch s.action().Verb {
		case sample.VerbRedistribute:
			e.redistribute(s)
		case sample.VerbExec:
			e.runProgram(s)
		case sample.VerbMQSC:
			e.runCommand(s)
		case sample.VerbWebhook:
			e.callWebhook(s)
		case sample.VerbEvent:
			e.writeEvent(s)
		case sample.VerbStopConnection:
			e.stopConnections(s)
		default:
			e.setAttributes(s)
		}
	}
}

// removeIntent removes a finished or superseded intent from the outbox. An intent with remaining actions
// gets a line in the journal. The removal is stored with the next transaction. The next action on the
// queue need not wait for that sync, because a restart would finish the intent again.
func (e *executor) removeIntent(s *step) {
	if s.endReason != "" && s.index < len(s.entry.intent.Actions) {
		e.journalStep(s, journal.Superseded, s.endReason)
	}
	e.mu.Lock()
	e.guards.unpublish(s.target.Target)
	if s.entry.intent.Forget {
		e.own.dropValues(s.target.Target)
		s.target.simulated = nil
	}
	e.outbox.remove(s.entry)
	e.mu.Unlock()
	e.wakeLoop()
}

// skipAction skips an action that has nothing to change.
func (e *executor) skipAction(s *step) {
	result := journal.NoChange
	if s.startsChannel() && s.entry.progress.Tries > 0 {
		result = journal.Done // an earlier attempt started the channel, and it runs now
	}
	e.finishAttempt(s, attemptResult{result: result, reason: s.decision.Reason, onFinish: func() {
		e.guards.unpublish(s.target.Target)
		e.watchLowering(s, append(e.existingLowering(s), e.loweredByOther(s)...), time.Now())
		e.own.commitClaims(s, nil)
		s.entry.advance()
	}})
}

// writeEvent carries out the action "event" (a universal message), which only writes a line to the journal.
func (e *executor) writeEvent(s *step) {
	text := formula.Expand(s.action().Value, &s.row)
	line := s.journalEntry(journal.Done, "")
	if err := e.opt.Journal.Append(line, true); err != nil {
		e.recordFailure(s, fmt.Errorf("journal: %w", err))
		return
	}
	e.log.Info("universal message", "situation", s.entry.key().Situation, "queue", s.target.Queue, "message", text)
	e.mu.Lock()
	e.stats.add(sample.VerbEvent, journal.Done)
	e.results.add(s, &line)
	s.entry.advance()
	e.mu.Unlock()
	e.save(s.entry)
}

// beginAttempt stores flight as the attempt in progress and writes its "started" line. Both are on disk before
// the attempt acts. updateClaims, if set, runs under the lock. If either write fails, a lowering, a program or
// a move does not start, but a raising does.
func (e *executor) beginAttempt(s *step, flight *statedb.Flight, updateClaims func()) error {
	recordRequired := s.needsStartLine()
	if recordRequired {
		flight.Journal = e.opt.Journal.FileID()
	}
	e.mu.Lock()
	s.entry.countAttempt(s.index, s.at)
	s.entry.progress.Flight = flight
	e.outbox.unsavedProgress[s.entry] = true // no transaction may store the claims without their attempt
	if updateClaims != nil {
		updateClaims()
	}
	e.mu.Unlock()
	err := e.trySave(s.entry)
	if err == nil || !recordRequired {
		err = errors.Join(err, e.opt.Journal.Append(s.journalEntry(journal.Started, s.reason), true))
	}
	if err == nil {
		e.mu.Lock()
		s.entry.setHolds(nil, s.at)
		e.mu.Unlock()
		return nil
	}
	e.log.Error("an attempt could not be recorded", "id", s.entry.id(s.index), "error", err)
	if !recordRequired {
		return nil
	}
	e.mu.Lock()
	s.entry.uncountAttempt(s.index)
	e.dropAttempt(s)
	s.entry.setHolds([]decide.Hold{{Code: decide.HoldJournal, Text: err.Error()}}, time.Now())
	s.entry.retryAt = time.Now().Add(backoffFirst)
	e.guards.refund(s)
	e.mu.Unlock()
	return err
}

// attemptResult describes how an attempt ended. The zero value means success.
type attemptResult struct {
	result journal.Result // "" means journal.Done
	reason string
	err    error // the attempt failed, and is retried after a wait
	doubt  bool  // it is unknown whether the action took effect; reason explains why
	// seenBy lists the queue managers that know of a lowering. unseenBy lists those that do not know
	// of it yet.
	seenBy, unseenBy []string
	// onFinish, if set, runs under the lock instead of advancing to the intent's next action.
	onFinish func()
}

// finishAttempt writes the result of an attempt to the journal and stores the intent's progress.
func (e *executor) finishAttempt(s *step, out attemptResult) {
	switch {
	case out.doubt:
		e.recordInDoubt(s, out.reason)
		return
	case out.err != nil:
		e.recordFailure(s, out.err)
		return
	}
	line := s.journalEntry(cmp.Or(out.result, journal.Done), out.reason)
	line.SeenBy, line.UnseenBy = out.seenBy, out.unseenBy
	if len(out.unseenBy) > 0 && line.Reason == "" {
		line.Reason = "not yet seen by " + strings.Join(out.unseenBy, ", ")
	}
	e.writeJournal(line, s.action().Verb)
	e.mu.Lock()
	e.results.add(s, &line)
	if out.onFinish != nil {
		out.onFinish()
	} else {
		s.entry.advance()
	}
	e.mu.Unlock()
	e.save(s.entry)
}

// recordFailure records a failed attempt. It is retried after a wait, until the edge reverses or no attempt is left.
func (e *executor) recordFailure(s *step, err error) {
	e.journalStep(s, journal.Failed, err.Error())
	e.mu.Lock()
	s.scheduleRetry(err)
	s.countFailure(e, err, false)
	e.mu.Unlock()
	e.save(s.entry)
}

// withdrawIfOverruled ends an attempt that was overruled while its start was being recorded, and
// reports whether it did. On a slow disk, the recording can last for several samples.
func (e *executor) withdrawIfOverruled(s *step) bool {
	e.mu.Lock()
	canReadLease := !e.usesFailedSample(s.entry)
	e.mu.Unlock()
	inactive := ""
	if canReadLease {
		inactive = e.recheckInactive(e.workCtx)
	}
	e.mu.Lock()
	reason, superseded := cmp.Or(e.overruleReason(s), inactive), !s.entry.live()
	e.mu.Unlock()
	if reason == "" {
		return false
	}
	e.journalStep(s, journal.Superseded, reason)
	e.mu.Lock()
	e.dropAttempt(s)
	if superseded {
		s.entry.markEndJournaled()
	}
	if inactive != "" {
		s.entry.freshAfter = time.Now() // the next sample shows which daemon acts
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
	case !s.entry.live() && s.repeatOfLowering() == nil:
		return s.entry.endReason
	case s.entry.outdated:
		return reasonEdited
	case s.entry.progress.Parting && s.action().Verb == sample.VerbStopConnection:
		return situationCleared
	case f.Down != "":
		return f.Down
	case f.Inactive != "":
		return f.Inactive
	case s.entry.intent.By == "":
		return decide.DescribeHolds(decide.OperatorHolds(f))
	}
	return ""
}

// repeatOfLowering returns the live repeat that has replaced the step's intent and wants the same lowering, or nil.
// The step then goes on, because the repeat would have to wait behind all other queues again. The lock is held.
func (s *step) repeatOfLowering() *entry {
	if s.entry.endReason != edgeRepeated || s.decision.Kind != decide.KindLowering {
		return nil
	}
	for _, en := range s.target.entries {
		if en.live() && en.intent.Key == s.entry.intent.Key && en.sharesAction(s.entry, s.index) {
			return en
		}
	}
	return nil
}
