package service

import "time"

// This file has the budget of `max_job`. It keeps the rule from disconnecting the same readers again and again, so a
// lowering counts only once its reader is back. Threads that block one after another, and stay away, use none of it.

// actsOnOverrun reports whether a job has exceeded max_job, and the rule may lower the instance for it.
func (o Outpacing) actsOnOverrun(now *Reading, r *Rule) bool {
	return r.MaxJob > 0 && now.Idle.Overran && o.Overruns < MaxOutpacings
}

// withOverrun makes this a lowering for max_job. If the reader of the last one is still away, that one stays free.
func (o Outpacing) withOverrun(now *Reading) Outpacing {
	if !o.Overran {
		o.PendingOverruns = 0
		o.ReadersAtOverrun = 0
	}
	o.Overran = true
	o.ReadersAtOverrun = max(o.ReadersAtOverrun, now.Readers) // a later sample may follow the disconnect
	return o
}

// updateOverruns counts the last lowering if its reader is back, and renews the budget after OutpacingMemory.
func (o Outpacing) updateOverruns(now *Reading, l *Limits) Outpacing {
	if o.Overruns > 0 && o.OverrunEnded == 0 { // release 0.10.0 did not store it
		o.OverrunEnded = o.Ended
	}
	isRenewed := !now.At.Before(o.overrunsRenewAt(l))
	switch {
	case isRenewed:
		o.Overruns = 0
		o.PendingOverruns = 0
	case now.Readers >= o.ReadersAtOverrun:
		o.Overruns = min(o.Overruns+o.PendingOverruns, MaxOutpacings)
		o.PendingOverruns = 0
	}
	return o
}

func (o Outpacing) overrunsRenewAt(l *Limits) time.Time {
	return time.Unix(0, o.OverrunEnded).Add(l.OutpacingMemory)
}

// MaxJobPausedUntil returns the time at which `max_job` acts again, or zero if its lowerings are not used up.
func (o Outpacing) MaxJobPausedUntil(r *Rule) time.Time {
	if r.MaxJob == 0 || o.Overruns < MaxOutpacings {
		return time.Time{}
	}
	return o.overrunsRenewAt(&r.Limits)
}
