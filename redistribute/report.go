package redistribute

import "time"

// Report is the result of a run. When the run has ended, the counts add up:
//
//	Start + Arrived = Moved + InTransit + DeadLetter + Expired + Taken + Remaining
//
// Skipped and Refused messages are part of Remaining, unless an application took them later.
type Report struct {
	End
	Start       int // depth at the start of the run
	Arrived     int // arrived during the run, including messages that came back
	Moved       int // arrived in another instance's queue; accepted by the cluster if arrivals are not tracked
	InTransit   int // left this queue but have not arrived yet
	DeadLetter  int // became dead letters on their way
	Refused     int // refused by the other instances, or not sent for lack of room
	Back        int // the part of Refused that was sent and came back
	Expired     int // expired on this queue or in transit
	Taken       int // consumed by applications; negative if they backed out more than they consumed
	Remaining   int // depth in the latest state
	Uncommitted int // in the latest state
	Skipped     Skipped
	To          map[string]int // messages by queue manager
	Took        time.Duration
	// Doubt is set if the outcome of one unit is unknown. If that unit did move, its messages count as
	// Taken.
	Doubt bool
	Err   error // the cause of Failed; with any other outcome, a failure to store the ledger

	rateLimited bool // the run had a rate limit
	expiredHere int  // expired on this queue
}

// Rate is the number of messages a second. For a run with a rate limit the first second counts
// as a whole, because its first messages move at once.
func (r *Report) Rate() float64 {
	took := r.Took
	if r.rateLimited {
		took = max(took, time.Second)
	}
	if took <= 0 {
		return 0
	}
	return float64(r.Moved) / took.Seconds()
}

// updateDepths updates the depths and counters from the queue's first and latest state.
func (r *Report) updateDepths(first, latest *State) {
	r.Start = first.Depth
	r.Remaining = latest.Depth
	r.Uncommitted = latest.Uncommitted
	if latest.Arrived >= first.Arrived && latest.Expired >= first.Expired { // otherwise the counters were reset: the queue or its queue manager is new
		r.Arrived, r.expiredHere = int(latest.Arrived-first.Arrived), int(latest.Expired-first.Expired)
	}
}

// copyOutcomes copies the outcomes of the moved messages from the plan.
func (r *Report) copyOutcomes(p *Plan) {
	fate := &p.tracker.fate
	r.Moved, r.Skipped = p.tracker.arrived(), p.skipped
	r.Back = fate.Refused
	r.InTransit = p.tracker.inTransit()
	r.DeadLetter = fate.Dead
	r.Refused = p.Refused()
	r.Expired = r.expiredHere + fate.Expired
	if p.tracker.tracksArrivals && fate.Unknown == 0 && p.tracker.sent > 0 {
		r.To = fate.To
	}
}

// computeTaken calculates Taken from the other counts.
func (r *Report) computeTaken() {
	r.Taken = r.Start + r.Arrived - r.Moved - r.InTransit - r.DeadLetter - r.Expired - r.Remaining
}
