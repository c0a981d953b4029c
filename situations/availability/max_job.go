package availability

import "time"

// The key `max_job` lowers an instance like `to_idle`, and also disconnects the reader whose job has taken too long.
// This file has its budget, which keeps the rule from disconnecting the same readers again and again. A lowering
// therefore counts only once its reader is back. Threads that block one after another, and stay away, use none of it.

// actsOnOverrun reports whether a job has exceeded max_job, its message could move, and the budget allows a lowering.
func (st ToIdleState) actsOnOverrun(s *Sample, r *Rule) bool {
	return r.MaxJob > 0 && s.Idle.Overran && s.Row.OthersAllowHop() && st.MaxJobBudgetUsed < LoweringBudget
}

// withOverrun marks the current lowering as one by `max_job`. If the reader of the last one is still away, the pending
// cost of that lowering is dropped.
func (st ToIdleState) withOverrun(now *Reading) ToIdleState {
	if !st.Overran {
		st.MaxJobPendingCost = 0
		st.ReadersBeforeDisconnect = 0
	}
	st.Overran = true
	st.ReadersBeforeDisconnect = max(st.ReadersBeforeDisconnect, now.Readers) // a later sample may follow the disconnect
	return st
}

// updateMaxJobBudget charges the last lowering once its reader is back, and renews the budget after BudgetRenewal.
func (st ToIdleState) updateMaxJobBudget(now *Reading, l *Limits) ToIdleState {
	if st.MaxJobBudgetUsed > 0 && st.MaxJobEnded == 0 { // release 0.10.0 did not store it
		st.MaxJobEnded = st.Ended
	}
	isRenewed := !now.At.Before(st.maxJobRenewsAt(l))
	switch {
	case isRenewed:
		st.MaxJobBudgetUsed = 0
		st.MaxJobPendingCost = 0
	case now.Readers >= st.ReadersBeforeDisconnect:
		st.MaxJobBudgetUsed = min(st.MaxJobBudgetUsed+st.MaxJobPendingCost, LoweringBudget)
		st.MaxJobPendingCost = 0
	}
	return st
}

func (st ToIdleState) maxJobRenewsAt(l *Limits) time.Time {
	return time.Unix(0, st.MaxJobEnded).Add(l.BudgetRenewal)
}

// MaxJobPausedUntil returns the time at which `max_job` acts again, or zero if its budget is not used up.
func (st ToIdleState) MaxJobPausedUntil(r *Rule) time.Time {
	if r.MaxJob == 0 || st.MaxJobBudgetUsed < LoweringBudget {
		return time.Time{}
	}
	return st.maxJobRenewsAt(&r.Limits)
}
