package service

import (
	"time"

	"github.com/situationd/situationd/internal/presence"
)

// This file decides when a lowering by `to_idle` or `max_job` begins and ends. That happens before the Tracker assesses a
// sample. So t.Newest is still the assessment of the previous sample, and t.scheduled that of the last scheduled one,
// from which the new assessment starts.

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

// nextToIdle begins, continues or ends a lowering by `to_idle` or `max_job`. It returns the state for this sample.
func (t *Tracker) nextToIdle(s *Sample, r *Rule) ToIdleState {
	st := t.scheduled.ToIdle.updateMaxJobBudget(&s.Reading, &r.Limits)
	seesWaits := s.Monitored && r.AgesCount
	mayReconnect := st.Overran && st.age(s.At) < r.UnseenConnection // max_job has just disconnected the reader
	applies := seesWaits && s.ReadersExpected && (s.hasReader() || mayReconnect)
	mayLower := t.Interest(s.ReadersExpected, r) == presence.MayLowerToIdle
	isMessageDue := mayLower && s.Idle.Due && s.Depth > 0
	isJobTooLong := st.actsOnOverrun(s, r)
	readerWorks := s.knowsLastGet() && s.SinceGet < presence.IdleWait(r.MaxWait)
	switch {
	case st.IsOn() && applies:
		return t.continueToIdle(st, s, r)
	case st.IsOn(): // the rest of the rule takes over, as when the reader has died
		return st.end(s.At, &r.Limits)
	case (isMessageDue || isJobTooLong) && applies && targetsOf(s.Row, r.Lever).canTakeOver(readerWorks):
		t.idleCheckedAt = s.At
		st = st.begin(&s.Reading, &r.Limits)
		if isJobTooLong {
			st = st.withOverrun(&s.Reading)
		}
	case st.sinceEnd(s.At) >= r.BudgetRenewal: // neither key has lowered for that long, so both budgets are renewed
		return ToIdleState{}
	}
	return st
}

// continueToIdle adds a sample to the current lowering. The lowering ends once a local reader was idle and MinLength has
// passed, or a trial has succeeded. It is given up if it does not help, or if the idle checks have stopped.
func (t *Tracker) continueToIdle(st ToIdleState, s *Sample, r *Rule) ToIdleState {
	others := targetsOf(s.Row, r.Lever)
	areAllChecked := s.Idle.Looked && others.areKnown()
	if areAllChecked || t.idleCheckedAt.IsZero() { // a restarted daemon has had no time for a check
		t.idleCheckedAt = s.At
	}
	if t.Trial.Failures > 0 {
		st.UncommittedAtStart = 0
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
	checksHaveStopped := s.At.Sub(t.idleCheckedAt) >= r.IdleCheckTimeout
	switch {
	case mustDisconnect && !st.TargetsCannotCope: // other threads may be idle, but a restore would delay the disconnect
		return st
	case hasRecovered, t.hasPassedTrial(s, r):
		return st.end(s.At, &r.Limits)
	case st.TargetsCannotCope, !r.MovesToIdle, checksHaveStopped:
		return t.endOnceReaderIsJudged(st, s, r)
	}
	return st
}

// gotSinceLastSample reports whether a reader has got a message since the last sample, scheduled or not. The shorter
// that time is, the less likely a move has hidden the get.
func (t *Tracker) gotSinceLastSample(s *Sample) bool {
	return change{before: &t.Newest.Latest, now: &s.Reading}.got()
}

func (t *Tracker) hasPassedTrial(s *Sample, r *Rule) bool {
	hadNoMessage := t.Newest.Backlog.Count == 0 && t.Trial.age(s.At) >= r.MaxWait
	return t.Trial.On && (t.gotSinceLastSample(s) || hadNoMessage)
}

// endOnceReaderIsJudged gives up a lowering, but only once it is known whether the reader works or hangs. The move has
// emptied the queue, so the rest of the rule would otherwise take a hanging reader for a healthy one.
func (t *Tracker) endOnceReaderIsJudged(st ToIdleState, s *Sample, r *Rule) ToIdleState {
	works := st.hasFinishedJob(&s.Reading) || t.gotSinceLastSample(s)
	samplesShowFault := t.scheduled.Stall.On || t.Newest.Backlog.isOld(&r.Limits)
	gotRecently := s.knowsLastGet() && s.SinceGet < r.Busy // the mover's gets may hide those of a reader
	switch {
	case works, samplesShowFault:
		return st.end(s.At, &r.Limits)
	case st.isAlertDue(&s.Reading, &r.Limits) && !gotRecently:
		t.recordHang(st, s, r)
		return st.end(s.At, &r.Limits)
	}
	return st
}

// recordHang passes a hanging reader on to the rest of the rule, as a stall since the first moved message arrived.
func (t *Tracker) recordHang(st ToIdleState, s *Sample, r *Rule) {
	t.scheduled.Stall.On = true
	t.scheduled.Stall.InUnit = s.Uncommitted > 0
	t.LastServedAt = time.Unix(0, st.Since).Add(-presence.IdleWait(r.MaxWait))
}

// toIdleTrialDelay reports whether the wait for a trial runs at this sample, and how long that wait is.
//
// A reader that does not wait in MQGET never looks idle, so only a trial can show that it is free. If it may be free,
// it gets one early trial. For any other trial, the wait begins with the alert.
func (t *Tracker) toIdleTrialDelay(s *Sample, r *Rule) (delay time.Duration, isWaiting bool) {
	st := t.Newest.ToIdle
	mayHaveNoJob := s.Uncommitted == 0 || st.hasFinishedJob(&s.Reading)
	mayBeIdle := mayHaveNoJob && t.Newest.Backlog.Count == 0
	switch {
	case st.SawIdleReader, st.TargetsCannotCope: // the lowering ends without a trial
		return 0, false
	case mayBeIdle && t.Trial.Failures == 0: // the early trial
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
