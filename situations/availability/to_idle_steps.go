package availability

import (
	"time"

	"github.com/situationd/situationd/situations/presence"
)

// This file decides when a lowering by `to_idle` or `max_job` begins and ends.

// toIdlePast is all that nextToIdle needs from the earlier samples.
type toIdlePast struct {
	mayLower bool
	// readerGot is set if a reader has got a message since the last sample, scheduled or not. The shorter that time is,
	// the less likely a move has hidden the get.
	readerGot      bool
	showsFault     bool // the reader stalls, or its backlog is old
	hasPassedTrial bool
	hasFailedTrial bool
	checkedAt      time.Time // see Tracker.idleCheckedAt
}

// toIdleStep is the result of nextToIdle.
type toIdleStep struct {
	state       ToIdleState
	checkedAt   time.Time // see Tracker.idleCheckedAt
	readerHangs bool      // the lowering has ended with a hanging reader
}

// Interest returns what the rule needs from the idle checks, which read the handles of the local readers after each pulse.
func (t *Tracker) Interest(readersExpected bool, r *Rule) presence.Interest {
	st := t.scheduled.ToIdle
	switch {
	case !r.MovesToIdle, !r.AgesCount, !readersExpected:
		return presence.NoInterest
	case st.IsOn():
		return presence.IsLoweredToIdle
	case !st.IsPaused() && !t.scheduled.Pattern.PollsNow():
		return presence.MayLowerToIdle
	case r.MaxJob > 0:
		return presence.MayOverrun
	}
	return presence.NoInterest
}

// pastBefore summarizes the earlier samples for a sample that is not assessed yet.
func (t *Tracker) pastBefore(s *Sample, r *Rule) toIdlePast {
	last := &t.Newest
	readerGot := change{before: &last.Latest, now: &s.Reading}.got()
	hadNoMessage := last.Backlog.Count == 0 && t.Trial.age(s.At) >= r.MaxWait
	return toIdlePast{
		mayLower:       t.Interest(s.ReadersExpected, r) == presence.MayLowerToIdle,
		readerGot:      readerGot,
		showsFault:     t.scheduled.Stall.On || last.Backlog.isOld(&r.Limits),
		hasPassedTrial: t.Trial.On && (readerGot || hadNoMessage),
		hasFailedTrial: t.Trial.Failures > 0,
		checkedAt:      t.idleCheckedAt,
	}
}

// nextToIdle begins, continues or ends a lowering by `to_idle` or `max_job`.
func nextToIdle(st ToIdleState, past toIdlePast, s *Sample, r *Rule) toIdleStep {
	st = st.updateMaxJobBudget(&s.Reading, &r.Limits)
	seesWaits := s.Monitored && r.AgesCount
	mayReconnect := st.Overran && st.age(s.At) < r.UnseenConnection // max_job has just disconnected the reader
	isJobTooLong := st.actsOnOverrun(s, r)                          // its reader may have closed the queue
	hasReader := s.hasReader() || mayReconnect || isJobTooLong
	applies := seesWaits && s.ReadersExpected && hasReader
	isMessageDue := past.mayLower && s.Idle.Due && s.Depth > 0
	readerWorks := s.knowsLastGet() && s.SinceGet < presence.IdleWait(r.MaxWait)
	switch {
	case st.IsOn() && applies:
		return continueToIdle(st, past, s, r)
	case st.IsOn(): // the rest of the rule takes over, as when the reader has died
		st = st.end(s.At, &r.Limits)
	case (isMessageDue || isJobTooLong) && applies && targetsOf(s.Row, r.Lever).canTakeOver(readerWorks):
		st = st.begin(&s.Reading, &r.Limits)
		if isJobTooLong {
			st = st.withOverrun(&s.Reading)
		}
	case st.sinceEnd(s.At) >= r.BudgetRenewal: // neither key has lowered for that long, so both budgets are renewed
		st = ToIdleState{}
	}
	return toIdleStep{state: st, checkedAt: s.At}
}

// continueToIdle adds a sample to the current lowering. The lowering ends once a local reader was idle and MinLength has
// passed, or a trial has succeeded. It is given up if it does not help, or if the idle checks have stopped.
func continueToIdle(st ToIdleState, past toIdlePast, s *Sample, r *Rule) toIdleStep {
	others := targetsOf(s.Row, r.Lever)
	areAllChecked := s.Idle.Looked && others.areKnown()
	checkedAt := past.checkedAt
	if areAllChecked || checkedAt.IsZero() { // a restarted daemon has had no time for a check
		checkedAt = s.At
	}
	if past.hasFailedTrial {
		st.UncommittedAtStart = 0 // UNCOM may have counted puts, so its fall does not show a finished job
	}
	if s.Idle.ReaderIdle {
		st.SawIdleReader = true
	}
	mustDisconnect := st.actsOnOverrun(s, r) && others.canTakeOver(false)
	if mustDisconnect {
		st = st.withOverrun(&s.Reading)
	}
	isNeededBack := s.Idle.ReaderIdle && others.noneKeepsPace()
	if isNeededBack || others.areOverloaded(s.Row) || others.anyRejects() {
		st.TargetsCannotCope = true
	}
	hasRecovered := st.SawIdleReader && st.age(s.At) >= min(st.MinLength, r.LongestLowering)
	checksHaveStopped := s.At.Sub(checkedAt) >= r.IdleCheckTimeout
	var ends, hangs bool
	switch {
	case mustDisconnect && !st.TargetsCannotCope: // other threads may be idle, but a restore would delay the disconnect
	case hasRecovered, past.hasPassedTrial:
		ends = true
	case st.TargetsCannotCope, !r.MovesToIdle, checksHaveStopped:
		// The move has emptied the queue, so a hanging reader would look healthy. The lowering stays until that is known.
		hangs = st.showsHangingReader(past, s, r)
		ends = hangs || st.showsWorkingReader(past, s) || past.showsFault
	}
	if ends {
		st = st.end(s.At, &r.Limits)
	}
	return toIdleStep{state: st, checkedAt: checkedAt, readerHangs: hangs}
}

func (st ToIdleState) showsWorkingReader(past toIdlePast, s *Sample) bool {
	return st.hasFinishedJob(&s.Reading) || past.readerGot
}

// showsHangingReader reports whether the reader hangs, although the earlier samples showed no fault.
func (st ToIdleState) showsHangingReader(past toIdlePast, s *Sample, r *Rule) bool {
	if st.showsWorkingReader(past, s) || past.showsFault {
		return false
	}
	gotRecently := s.knowsLastGet() && s.SinceGet < r.Busy // the mover's gets may hide those of a reader
	return st.isAlertDue(&s.Reading, &r.Limits) && !gotRecently
}

// toIdleTrialDelay reports whether the wait for a trial runs at this sample, and how long that wait is.
//
// A reader that does not wait in MQGET never looks idle, so only a trial can show that it is free. If it may be free,
// it gets one early trial. For any other trial, the wait begins with the alert.
func (a *Assessment) toIdleTrialDelay(failures int, s *Sample, r *Rule) (delay time.Duration, isWaiting bool) {
	st := a.ToIdle
	mayHaveNoJob := s.Uncommitted == 0 || st.hasFinishedJob(&s.Reading)
	mayBeIdle := mayHaveNoJob && a.Backlog.Count == 0
	switch {
	case st.SawIdleReader, st.TargetsCannotCope: // the lowering ends without a trial
		return 0, false
	case mayBeIdle && failures == 0: // the early trial
		return 0, st.age(s.At) >= st.firstTrialAfter(&s.Reading, &r.Limits)
	case st.untilAlert(s.At, &r.Limits) > 0:
		return 0, false
	case s.Uncommitted >= s.Readers: // each reader seems to be in a job, whose commit will show without a trial
		return r.UncommittedTrialDelay, true
	}
	return r.TrialDelay, true
}

// hangsAfterMove reports whether the reader is still in the same job, long after the move has emptied its queue.
func (a *Assessment) hangsAfterMove(l *Limits) bool {
	isInSameJob := a.Latest.Idle.Looked && !a.ToIdle.hasFinishedJob(&a.Latest)
	hadNoNewWork := a.Backlog.Count == 0 && a.sinceActive() >= l.Busy
	return a.ToIdle.isAlertDue(&a.Latest, l) && isInSameJob && hadNoNewWork
}

// HasJustEndedToIdle reports whether this sample has ended a lowering by `to_idle` while a reader is connected. A served
// instance is then restored at once, and its next outage is no relapse.
func (t *Tracker) HasJustEndedToIdle() bool {
	a := &t.Newest
	return a.ToIdle.Ended == a.Latest.At.UnixNano() && a.Latest.hasReader()
}
