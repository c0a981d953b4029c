package situations

import (
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
)

// ageRounding is the error of a difference between ages, which have whole seconds.
const ageRounding = time.Second

// queueReading has the values of one sample that show whether an instance is served.
type queueReading struct {
	at                          time.Time
	readers, depth, uncommitted int
	getDisabled                 bool
	// triggered is set if the queue has a trigger that can fire.
	triggered, belowTriggerDepth bool
	// The next four values exist only with MONQ.
	monitored bool
	oldestAge time.Duration // MSGAGE
	sinceGet  time.Duration // LGETAGE; negative if unknown
	queueTime time.Duration // QTIME; negative if unknown
	lastGet   int           // Attributes.LastGet
	// movedAt is the last time at which the daemon took messages off the queue.
	movedAt time.Time
}

var (
	readingBits  = formula.QueueTable.Bits("IPPROCS", "CURDEPTH")
	getBit       = formula.QueueTable.Bits("GET")
	ageBit       = formula.QueueTable.Bits("MSGAGE")
	getAgeBit    = formula.QueueTable.Bits("LGETAGE")
	queueTimeBit = formula.QueueTable.Bits("QTIME")
)

// readQueueValues takes a reading from the loaded row. It fails if the readers or the depth are unknown.
// Each attribute that it reads must be in rule.AssessedAttrs, or it may not be sampled.
func readQueueValues(e *formula.Evaluation, at time.Time) (queueReading, bool) {
	if e.Lacks(readingBits) {
		return queueReading{}, false
	}
	a, row := e.Attrs, e.Row
	r := queueReading{
		at: at, readers: a.IPPROCS, depth: a.CURDEPTH, uncommitted: a.UNCOM, sinceGet: -1, queueTime: -1,
		triggered: row.CanTrigger(), belowTriggerDepth: row.BelowTriggerDepth,
		getDisabled: !e.Lacks(getBit) && a.GET == Disabled,
		monitored:   !e.Lacks(ageBit), oldestAge: time.Duration(a.MSGAGE) * time.Second,
	}
	if row.Type == "QALIAS" { // an alias for senders may forbid gets while readers open the base queue
		r.getDisabled = row.BaseGetDisabled
	}
	if r.monitored && !e.Lacks(getAgeBit) {
		r.sinceGet, r.lastGet = time.Duration(a.LGETAGE)*time.Second, a.LastGet
	}
	if !e.Lacks(queueTimeBit) {
		r.queueTime = time.Duration(a.QTIME) * time.Microsecond
	}
	if row.Moved != 0 {
		r.movedAt = time.UnixMilli(row.Moved + 1) // rounded up
	}
	return r, true
}

// movedSince reports whether the daemon took messages off the queue since an earlier reading. Its gets
// hide those of the readers.
func (r *queueReading) movedSince(previous *queueReading) bool { return !r.movedAt.Before(previous.at) }

// showsGet reports whether an application got a message since an earlier reading.
func (r *queueReading) showsGet(previous *queueReading) bool {
	switch {
	case previous.at.IsZero(), r.movedSince(previous):
		return false
	case r.sinceGet < 0:
		return r.depth < previous.depth
	case r.lastGet != 0 && previous.lastGet != 0:
		return r.lastGet != previous.lastGet // exact, whatever the clocks of the two hosts show
	}
	return r.sinceGet < r.at.Sub(previous.at).Round(time.Second)
}

// hasSameOldest reports whether the oldest message of an earlier reading is still there, and the depth has not fallen.
func (r *queueReading) hasSameOldest(previous *queueReading) bool {
	return previous.oldestAge > 0 && r.depth >= previous.depth && r.oldestAge+ageRounding >= previous.oldestAge+r.at.Sub(previous.at)
}

// lastGetAt returns the time of the last get by an application, or zero if that is unknown.
func (r *queueReading) lastGetAt() time.Time {
	if at := r.at.Add(-r.sinceGet); r.sinceGet >= 0 && at.Add(-2*ageRounding).After(r.movedAt) {
		return at
	}
	return time.Time{}
}

// getTimeSince returns the time of the get that showsGet has found. LGETAGE depends on the queue manager's clock.
// If it dates the get before the earlier reading, that clock is behind, and the time of this reading counts instead.
func (r *queueReading) getTimeSince(previous *queueReading) time.Time {
	at := r.at.Add(-max(r.sinceGet, 0))
	if at.Add(2 * ageRounding).Before(previous.at) {
		return r.at
	}
	return at
}

// committed returns the depth without uncommitted puts. UNCOM also counts uncommitted gets, which are not part of
// the depth.
func (r *queueReading) committed() int {
	switch {
	case r.uncommitted > r.depth, r.at.Sub(r.movedAt) < 2*ageRounding: // UNCOM is a batch of gets by a reader or the mover
		return r.depth
	case r.sinceGet >= 0 && r.oldestAge+ageRounding >= r.sinceGet: // each reader may have one uncommitted get
		return r.depth - max(r.uncommitted-r.readers, 0)
	}
	return r.depth - r.uncommitted
}

// leastWeight bounds the smoothing of QTIME: the latest message is assumed to weigh at least 1/leastWeight in
// that average.
const leastWeight = 8

// showsOvertaking reports whether the last get skipped the oldest message, and QTIME is below limit. A reader
// that takes messages in order would have got an even older message, and QTIME would be higher.
func (r *queueReading) showsOvertaking(limit time.Duration) bool {
	ageAtGet := r.oldestAge - r.sinceGet
	return r.queueTime >= 0 && !r.lastGetAt().IsZero() && r.queueTime < min(limit, (ageAtGet-ageRounding)/leastWeight)
}

// hasOldMessageInHand reports whether the queue is empty only because a reader has an uncommitted get of an old
// message. If the reader keeps backing out, the message returns, so the empty queue does not show progress.
func (r *queueReading) hasOldMessageInHand(maxWait time.Duration) bool {
	return r.depth == 0 && r.oldestAge >= maxWait/2 && r.sinceGet < maxWait/4
}
