package availability

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Trial is the state of a temporary restore. A lowered instance gets no messages, so samples cannot always show
// that its reader works again. During a trial the instance is back in the balancing, but it counts as unserved
// until a reader gets a message, or a connected reader has had no message for max_wait.
type Trial struct {
	// Since is the start of the trial if On is set, and otherwise the start of the wait for it, in Unix nanoseconds.
	Since    int64 `json:"since,omitempty"`
	On       bool  `json:"on,omitempty"`
	Failures int   `json:"failures,omitempty"`
	// Waiting is the number of waiting messages at the start of the trial. Connected is set if a reader had the
	// queue open then.
	Waiting   int  `json:"waiting,omitempty"`
	Connected bool `json:"connected,omitempty"`
	// AwaitsPoll is set if the trial began because the reader probably polls. Its messages then wait for Limits.LatePoll at most.
	AwaitsPoll bool `json:"awaits_poll,omitempty"`
}

func (tr *Trial) age(at time.Time) time.Duration { return at.Sub(time.Unix(0, tr.Since)) }

// advanceTrial begins or ends a trial after a sample.
func (t *Tracker) advanceTrial(s *Sample, r *Rule) {
	switch {
	case !s.Suspected:
		t.Trial = Trial{}
	case t.Trial.On:
		t.judgeTrial(s, r)
	default:
		t.awaitTrial(s, r)
	}
}

// awaitTrial begins a trial when it is due.
func (t *Tracker) awaitTrial(s *Sample, r *Rule) {
	trial, waiting := &t.Trial, t.Newest.Backlog.Count
	delay, isNeeded := t.trialDelay(s, r)
	if !isNeeded {
		trial.Since = 0
		return
	}
	trial.Since = cmp.Or(trial.Since, s.At.UnixNano())
	isDue := trial.age(s.At) >= doubled(delay, trial.Failures)-s.slack()
	isMoving := waiting > 0 && waiting < t.scheduled.Backlog.Count // a trial would stop the move
	hasRoom := !t.Newest.isFull()                                  // on a full queue, the depth cannot show that a trial fails
	if isDue && !isMoving && hasRoom {
		*trial = Trial{Since: s.At.UnixNano(), On: true, Failures: trial.Failures, Waiting: waiting, Connected: s.hasReader()}
		trial.AwaitsPoll = !trial.Connected
		t.noNewMessageAt = s.At
	}
}

// trialDelay returns the time until the first trial. No trial is needed if samples can show the end of the outage.
func (t *Tracker) trialDelay(s *Sample, r *Rule) (delay time.Duration, isNeeded bool) {
	a := &t.Newest
	if a.ToIdle.IsOn() {
		return a.toIdleTrialDelay(t.Trial.Failures, s, r)
	}
	isFirst := t.Trial.Failures == 0
	isEmpty := a.Backlog.Count == 0
	if a.Reason == HungReader {
		// The reader has ended the unit of work in which it hung, but the mover's gets hide the reader's.
		hasRecovered := a.Stall.InUnit && s.Uncommitted == 0 && isEmpty
		if hasRecovered && isFirst {
			return 0, true
		}
		return r.TrialDelay, true
	}
	isFirstChance := isFirst && t.isReaderUnknown() && a.Reason != MissedPoll
	if isFirstChance { // the others' backlog grows with each sample
		mayBegin := isEmpty || othersPoll(s.Row)
		return 0, mayBegin && t.likelyPolls(s, r)
	}
	// A polling reader would show up by getting the messages that wait.
	return r.TrialDelay, isEmpty && t.likelyPolls(s, r)
}

// doubled doubles a delay n times, up to rule.DefaultFlapMemory.
func doubled(delay time.Duration, n int) time.Duration {
	if delay >= rule.DefaultFlapMemory {
		return delay
	}
	return min(delay<<n, rule.DefaultFlapMemory)
}

// mayHaveUnseenPoller reports whether an instance without a visible reader may have a polling one, and a trial is safe.
// A polling reader only shows up when there are messages to get. A trial is safe if the rule detects and moves
// the messages that no reader takes.
func (t *Tracker) mayHaveUnseenPoller(r *Rule) bool {
	a := &t.Newest
	hasNoReader := a.State == unserved && !a.expectsReader() && !a.Latest.GetDisabled
	seesWaits := a.Latest.Monitored && r.AgesCount
	return hasNoReader && !a.Pattern.SteadyReaderLeft && seesWaits && r.Moves
}

// isReaderUnknown reports whether no sample has shown a reader that stayed.
func (t *Tracker) isReaderUnknown() bool {
	return t.LastReader == sample.Reader{} || t.Newest.Pattern.LeftQuickly
}

// likelyPolls reports whether an absent reader probably polls, and is needed. The instances of a queue usually run the
// same application. Polling readers that are overloaded never leave, so they look like slow ones.
func (t *Tracker) likelyPolls(s *Sample, r *Rule) bool {
	if anyOther(s.Row, reportsKeepingUp) {
		return false
	}
	mayShareOverload := t.isReaderUnknown() && othersNeedHelp(s.Row, r)
	othersSuggestIt := othersPoll(s.Row) || mayShareOverload
	return t.Newest.Reason == MissedPoll || (t.mayHaveUnseenPoller(r) && othersSuggestIt)
}

// judgeTrial ends a trial that has failed, or that is no longer needed.
func (t *Tracker) judgeTrial(s *Sample, r *Rule) {
	trial, a := &t.Trial, &t.Newest
	hasNewMessages := a.Backlog.Count > trial.Waiting
	if !hasNewMessages || t.noNewMessageAt.IsZero() {
		t.noNewMessageAt = s.At
	}
	if trial.AwaitsPoll && s.hasReader() {
		a.Pattern.assumePeriod(&r.Limits)
	}
	readerLeft := trial.Connected && !s.hasReader()
	oldMessagesLeft := a.Backlog.Count < trial.Waiting
	gotNoMessage := a.Backlog.Count == 0 && trial.age(s.At) >= r.MaxWait
	isNeedless := !s.hasReader() && anyOther(s.Row, keepsUpSteadily)
	switch {
	case t.hasTrialFailed(s, r):
		*trial = Trial{Since: s.At.UnixNano(), Failures: min(trial.Failures+1, MaxDoublings)}
	case oldMessagesLeft, readerLeft, isNeedless, s.GetDisabled, !s.Monitored:
		*trial = Trial{Failures: trial.Failures}
	case trial.Connected && gotNoMessage: // the next sample finds it served, or a standby instance would stay unserved forever
		a.Stall.On = false
	}
}

// recheckOnTrial requests a sample for the moment at which a trial may fail. The next scheduled sample could leave
// no time for the move.
func (t *Tracker) recheckOnTrial(s *Sample, r *Rule) time.Duration {
	left := t.trialTimeLeft(s, r)
	isTimed := t.Trial.AwaitsPoll || t.Newest.ToIdle.IsOn()
	hasJustBegun := t.Trial.age(s.At) < s.Interval
	switch {
	case t.Trial.Connected && r.Quick && hasJustBegun: // under load, a hanging reader fails within seconds
		return s.shortestGap()
	case isTimed && left < s.Interval:
		return max(left, s.shortestGap())
	}
	return 0
}

// hasTrialFailed reports whether the messages of a trial have waited too long.
func (t *Tracker) hasTrialFailed(s *Sample, r *Rule) bool {
	a := &t.Newest
	hasNewMessages := a.Backlog.Count > t.Trial.Waiting
	stillHangs := r.Quick && t.Trial.Connected && a.Reason == HungReader // a get would have ended the stall
	failsAtOnce := hasNewMessages && (stillHangs || a.Backlog.IsHalfFull)
	return failsAtOnce || t.trialTimeLeft(s, r) <= 0
}

// trialTimeLeft returns how much longer the messages of a trial may wait.
func (t *Tracker) trialTimeLeft(s *Sample, r *Rule) time.Duration {
	a := &t.Newest
	if t.Trial.Connected { // the old messages may be leftovers
		allowed := a.Backlog.behind(&r.Limits)
		if a.ToIdle.IsOn() {
			allowed = presence.IdleWait(r.MaxWait)
		}
		return allowed - min(a.Backlog.Wait, s.At.Sub(t.noNewMessageAt))
	}
	// A known period shortens the trial, because moved messages must wait for another reader's poll too.
	period := cmp.Or(a.Pattern.Period, r.LatePoll)
	return min(max(period, r.Behind), r.LatePoll, a.Backlog.longest(&r.Limits)) - a.Backlog.Wait
}
