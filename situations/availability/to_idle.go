package availability

import (
	"time"

	"github.com/situationd/situationd/situations/presence"
)

// The key `to_idle` lowers an instance early: as soon as a message has waited for presence.IdleWait behind busy readers,
// while another instance has idle ones. The instance then counts as behind, and its messages move. It is restored when
// one of its readers is idle again, and a minimum time has passed.
//
// This file has the stored state of these lowerings. to_idle_steps.go decides when one begins and ends.

const (
	// LoweringBudget is the number of lowerings after which `to_idle` pauses. `max_job` has a second budget of this size.
	// Each lowering costs two ALTERs, which the whole cluster receives, and hides from the samples that a reader is slow.
	// Limits.BudgetRenewal without a lowering renews a budget.
	LoweringBudget = 6
	// failedLoweringCost is the cost of a lowering whose load the other instances could not take.
	failedLoweringCost = 3
	// slowReaderRepeats is the number of quick repeats that show a slow reader. Bursts of messages can cause fewer.
	slowReaderRepeats = 3
)

// ToIdleState describes the current lowering by `to_idle` or `max_job`, if there is one, and the budgets of both keys.
// Its times are Unix nanoseconds.
type ToIdleState struct {
	// Since is the start of the current lowering, or 0. Ended is the end of the last one.
	Since int64 `json:"since,omitempty"`
	Ended int64 `json:"ended,omitempty"`
	// MinLength is how long the lowering goes on even if a local reader is idle. It doubles when lowerings repeat,
	// because a slow reader looks idle as soon as it gets no messages.
	MinLength time.Duration `json:"rest,omitempty"`
	// BudgetUsed is the part of LoweringBudget that `to_idle` has used.
	BudgetUsed int `json:"count,omitempty"`
	// QuickRepeats counts the lowerings in a row that point to a slow reader. Such a lowering begins right after a
	// restore, and its message has waited although the reader got others. A reader that takes all waiting messages as
	// one batch causes none.
	QuickRepeats int `json:"relapses,omitempty"`
	// UncommittedAtStart is UNCOM at the start of the lowering. A lower UNCOM later shows that a reader has finished its
	// job. A failed trial sets it to 0, because UNCOM may also have counted puts.
	UncommittedAtStart int `json:"in_hand,omitempty"`
	// SawIdleReader is set once a local reader was idle. The lowering then only waits for the end of MinLength.
	SawIdleReader bool `json:"was_idle,omitempty"`
	// TargetsCannotCope is set once the other instances cannot take the load. The instance then gets messages again,
	// but this state stays on until the samples show whether its reader works or hangs.
	TargetsCannotCope bool `json:"futile,omitempty"`

	// Overran is set once a job has exceeded max_job. The rule then disconnects the reader.
	Overran bool `json:"overran,omitempty"`
	// MaxJobBudgetUsed is the part of LoweringBudget that `max_job` has used. It is separate from BudgetUsed, so that
	// bursts on a healthy queue cannot pause `max_job`.
	MaxJobBudgetUsed int `json:"overruns,omitempty"`
	// MaxJobPendingCost is the cost of the last lowering by `max_job`. It is added to MaxJobBudgetUsed once IPPROCS is
	// back at ReadersBeforeDisconnect.
	MaxJobPendingCost       int `json:"pending_overruns,omitempty"`
	ReadersBeforeDisconnect int `json:"readers_at_overrun,omitempty"`
	// MaxJobEnded is the end of that lowering.
	MaxJobEnded int64 `json:"overrun_ended,omitempty"`
}

// IsPaused reports whether `to_idle` has used up its budget.
func (st ToIdleState) IsPaused() bool { return st.BudgetUsed >= LoweringBudget }

// IsOn reports whether the state describes a lowering. With TargetsCannotCope, the instance itself is restored already.
func (st ToIdleState) IsOn() bool { return st.Since != 0 }

// staysLowered reports whether the instance is lowered without the usual comparison with the other instances.
func (st ToIdleState) staysLowered() bool { return st.IsOn() && !st.TargetsCannotCope }

func (st ToIdleState) age(at time.Time) time.Duration { return at.Sub(time.Unix(0, st.Since)).Abs() }

func (st ToIdleState) sinceEnd(at time.Time) time.Duration {
	return at.Sub(time.Unix(0, st.Ended)).Abs()
}

// hasFinishedJob reports whether a reader has finished the job behind which the messages waited.
func (st ToIdleState) hasFinishedJob(now *Reading) bool {
	return st.SawIdleReader || now.Uncommitted < st.UncommittedAtStart
}

func (st ToIdleState) showsSlowReader() bool { return st.QuickRepeats >= slowReaderRepeats }

// untilAlert returns the time until the alert is due. That is when the first moved message would have raised it, had the
// message stayed.
func (st ToIdleState) untilAlert(at time.Time, l *Limits) time.Duration {
	return l.Behind - presence.IdleWait(l.MaxWait) - st.age(at)
}

// isAlertDue reports whether the time for the alert has come, and the reader is slow or still in the same job.
func (st ToIdleState) isAlertDue(now *Reading, l *Limits) bool {
	wouldStillWait := st.showsSlowReader() || !st.hasFinishedJob(now)
	return st.IsOn() && st.untilAlert(now.At, l) <= 0 && wouldStillWait
}

// betweenLowerings returns the state with only the budgets and their times.
func (st ToIdleState) betweenLowerings() ToIdleState {
	return ToIdleState{
		Ended:                   st.Ended,
		BudgetUsed:              st.BudgetUsed,
		MaxJobBudgetUsed:        st.MaxJobBudgetUsed,
		MaxJobPendingCost:       st.MaxJobPendingCost,
		ReadersBeforeDisconnect: st.ReadersBeforeDisconnect,
		MaxJobEnded:             st.MaxJobEnded,
	}
}

// begin returns the state at the start of a lowering. A lowering within max_wait of the last one gets a MinLength.
func (st ToIdleState) begin(now *Reading, l *Limits) ToIdleState {
	next := st.betweenLowerings()
	next.Since = now.At.UnixNano()
	next.UncommittedAtStart = now.Uncommitted
	if st.sinceEnd(now.At) <= l.MaxWait {
		next.MinLength = min(max(2*st.MinLength, l.ShortestLowering), l.LongestLowering)
	}
	gotWhileMessageWaited := now.knowsLastGet() && now.SinceGet+ageRounding < presence.IdleWait(l.MaxWait)
	if gotWhileMessageWaited && st.sinceEnd(now.At) <= l.ShortestLowering {
		next.QuickRepeats = min(st.QuickRepeats+1, slowReaderRepeats)
	}
	return next
}

// end returns the state after a lowering, and charges its cost to the budget of the key that caused it.
func (st ToIdleState) end(at time.Time, l *Limits) ToIdleState {
	next := st.betweenLowerings()
	next.Ended = at.UnixNano()
	next.MinLength = st.MinLength
	next.QuickRepeats = st.QuickRepeats
	if st.Overran {
		next.MaxJobPendingCost = st.budgetCost(at, l)
		next.MaxJobEnded = next.Ended
	} else {
		next.BudgetUsed = min(st.BudgetUsed+st.budgetCost(at, l), LoweringBudget)
	}
	return next
}

// budgetCost returns how much of the budget a lowering uses. The budget stops short lowerings that repeat unnoticed,
// so one that lasted long enough to alert is free, even if it did not help.
func (st ToIdleState) budgetCost(at time.Time, l *Limits) int {
	// If only MinLength has kept the instance lowered, there was no alert, unless the reader counts as slow.
	outlastedMinLength := st.MinLength < l.LongestLowering
	hasAlerted := st.age(at) >= l.LongestLowering && (outlastedMinLength || st.showsSlowReader())
	switch {
	case hasAlerted:
		return 0
	case st.TargetsCannotCope:
		return failedLoweringCost
	}
	return 1
}

// firstTrialAfter returns the age of the lowering at which the first trial begins. If the reader may be healthy and
// has shown no progress yet, the trial must come before the alert. Otherwise it waits for MinLength.
func (st ToIdleState) firstTrialAfter(now *Reading, l *Limits) time.Duration {
	if st.showsSlowReader() || st.hasFinishedJob(now) {
		return max(min(st.MinLength, l.LongestLowering), l.ShortestLowering)
	}
	return l.ShortestLowering
}

// recheck returns the time until the first trial or the alert, if that comes before the next sample. Otherwise it returns 0.
func (st ToIdleState) recheck(s *Sample, l *Limits) time.Duration {
	left := l.ShortestLowering - st.age(s.At)
	if left <= 0 {
		left = st.untilAlert(s.At, l)
	}
	if !st.IsOn() || left <= 0 || left >= s.Interval {
		return 0
	}
	return max(left, s.shortestGap())
}
