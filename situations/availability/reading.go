package availability

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// Reading has the values of one row that show whether an instance is served.
type Reading struct {
	At                          time.Time
	Readers, Depth, Uncommitted int
	MaxDepth                    int // 0 if unknown
	GetDisabled                 bool
	// Triggered is set if the queue has a trigger that can fire.
	Triggered, BelowTriggerDepth bool
	// Monitored is set with MONQ. The next four values exist only then.
	Monitored bool
	OldestAge time.Duration // MSGAGE
	SinceGet  time.Duration // LGETAGE; negative if unknown
	QueueTime time.Duration // QTIME; negative if unknown
	LastGet   int           // Attributes.LastGet
	// NeverGot is set while LGETTIME is blank, as it is from the start of a queue manager until the first get.
	NeverGot bool
	// MovedAt is the last time at which the daemon took messages off the queue.
	MovedAt time.Time
	Backout sample.Backout
	Idle    presence.IdleMarks
	// Returning is part of Depth and OldestAge, unless excludesReturning is set.
	Returning         sample.Returning
	excludesReturning bool
	sample.PulseMarks
	sample.Evidence
}

var (
	requiredBits = sample.QueueTable.Bits("IPPROCS", "CURDEPTH")
	maxDepthBit  = sample.QueueTable.Bits("MAXDEPTH")
	ageBit       = sample.QueueTable.Bits("MSGAGE")
	getAgeBit    = sample.QueueTable.Bits("LGETAGE")
	queueTimeBit = sample.QueueTable.Bits("QTIME")
)

// Read takes a reading from the loaded row. It fails if the readers or the depth are unknown.
// Each attribute that it reads must be in rule.AssessedAttrs, or it may not be sampled.
func Read(e *formula.Evaluation, at time.Time) (Reading, bool) {
	if e.Lacks(requiredBits) {
		return Reading{}, false
	}
	a, row := e.Attrs, e.Row
	r := Reading{
		At:                at,
		Readers:           a.IPPROCS,
		Depth:             a.CURDEPTH,
		Uncommitted:       a.UNCOM,
		GetDisabled:       row.GetDisabled(),
		Triggered:         row.CanTrigger(),
		BelowTriggerDepth: row.BelowTriggerDepth,
		Monitored:         !e.Lacks(ageBit),
		OldestAge:         time.Duration(a.MSGAGE) * time.Second,
		SinceGet:          -1,
		QueueTime:         -1,
		Backout:           row.Backout,
		Idle:              row.Idle,
		PulseMarks:        row.Pulse,
		Evidence:          row.Evidence,
	}
	if r.Monitored {
		r.Returning = row.Returning
	}
	if !e.Lacks(maxDepthBit) {
		r.MaxDepth = a.MAXDEPTH
	}
	if r.Monitored && !e.Lacks(getAgeBit) {
		r.SinceGet = time.Duration(a.LGETAGE) * time.Second
		r.LastGet = a.LastGet
	} else if r.Monitored {
		r.NeverGot = slices.Contains(sample.BlankAges(row), "LGETAGE")
	}
	if !e.Lacks(queueTimeBit) {
		r.QueueTime = time.Duration(a.QTIME) * time.Microsecond
	}
	if row.Moved != 0 {
		r.MovedAt = time.UnixMilli(row.Moved + 1) // rounded up
	}
	return r, true
}

func (r *Reading) hasReader() bool { return r.Readers > 0 }

func (r *Reading) knowsLastGet() bool { return r.SinceGet >= 0 }

func (r *Reading) hasExactLastGet() bool { return r.LastGet != 0 || r.NeverGot }

func (r *Reading) isMoving() bool { return r.At.Sub(r.MovedAt) < 2*ageRounding }

// showsUncommittedGet reports whether a reader has got a message under syncpoint. Uncommitted puts are part of the depth.
func (r *Reading) showsUncommittedGet() bool { return r.Uncommitted > r.Depth && !r.isMoving() }

// availableAge returns the age of the oldest message that a reader could get. MSGAGE may be that of an
// uncommitted get, which only a browse leaves out.
func (r *Reading) availableAge() time.Duration {
	if r.Browsed {
		return min(r.OldestAvailable, r.OldestAge)
	}
	return r.OldestAge
}

// lastGetAt returns the time of the last get by an application, or zero if that is unknown.
func (r *Reading) lastGetAt() time.Time {
	at := r.At.Add(-r.SinceGet)
	mayBeTheMovers := !at.Add(-2 * ageRounding).After(r.MovedAt)
	if !r.knowsLastGet() || mayBeTheMovers {
		return time.Time{}
	}
	return at
}

// estimateCommitted returns the depth without uncommitted puts. It is an estimate, because UNCOM also counts
// uncommitted gets, which are not part of the depth.
func (r *Reading) estimateCommitted() int {
	isBatchOfGets := r.Uncommitted > r.Depth || r.isMoving()
	if isBatchOfGets {
		return r.Depth
	}
	gotSinceOldestCame := r.knowsLastGet() && r.OldestAge+ageRounding >= r.SinceGet
	if gotSinceOldestCame { // each reader may have one uncommitted get
		return r.Depth - max(r.Uncommitted-r.Readers, 0)
	}
	return r.Depth - r.Uncommitted
}

// leastWeight bounds the smoothing of QTIME: the latest message is assumed to weigh at least 1/leastWeight in
// that average. situationd accept checks this.
const leastWeight = 8

// showsOvertaking reports whether the last get skipped the oldest message. A reader that takes messages in order
// would have got an even older message, and QTIME would be higher.
func (r *Reading) showsOvertaking(l *Limits) bool {
	if r.QueueTime < 0 || r.lastGetAt().IsZero() {
		return false
	}
	ageAtGet := r.availableAge() - r.SinceGet
	leastInOrder := (ageAtGet - ageRounding) / leastWeight
	return r.QueueTime < min(l.SlowQueueTime, leastInOrder)
}

// mayBeStarved reports whether the skipped messages may be wanted, but have a low priority. A reader that skips them by
// choice waits in MQGET from time to time. If the handles were not read, QTIME is all the evidence there is.
func (r *Reading) mayBeStarved() bool { return r.HandlesRead && !r.ReaderWaited }

// change is a reading together with the one before it, which is zero if there is none to compare with.
type change struct {
	before, now *Reading
}

func (c change) isFirst() bool { return c.before.At.IsZero() }

func (c change) elapsed() time.Duration { return c.now.At.Sub(c.before.At) }

func (c change) deepened() bool { return !c.isFirst() && c.now.Depth > c.before.Depth }

// connected reports whether a reader has opened a queue that had none.
func (c change) connected() bool {
	return !c.isFirst() && !c.before.hasReader() && c.now.hasReader()
}

// mayBeStarved uses the earlier reading if the reader has just left, and its handles cannot be read.
func (c change) mayBeStarved() bool {
	if c.now.hasReader() {
		return c.now.mayBeStarved()
	}
	return c.before.mayBeStarved()
}

// moved reports whether the daemon took messages off the queue. Its gets hide those of the readers.
func (c change) moved() bool { return !c.now.MovedAt.Before(c.before.At) }

// got reports whether an application got a message.
func (c change) got() bool {
	switch {
	case c.isFirst(), c.moved():
		return false
	case !c.now.knowsLastGet():
		return c.now.Depth < c.before.Depth
	case c.now.LastGet != 0 && c.before.hasExactLastGet():
		return c.now.LastGet != c.before.LastGet // exact, whatever the clocks of the two hosts show
	}
	return c.now.SinceGet < c.elapsed().Round(time.Second)
}

// gotAt returns the time of the get that got has found. LGETAGE depends on the queue manager's clock. If it dates
// the get before the earlier reading, that clock is behind, and the time of the later reading counts instead.
func (c change) gotAt() time.Time {
	at := c.now.At.Add(-max(c.now.SinceGet, 0))
	if at.Add(2 * ageRounding).Before(c.before.At) {
		return c.now.At
	}
	return at
}

// hasOldUncommittedGet reports whether the queue is empty only because a reader has just got an old message. If the
// reader keeps backing out, the message returns, so the empty queue does not show progress.
func (c change) hasOldUncommittedGet(l *Limits) bool {
	r := c.now
	isOnlyOne := r.Depth == 0 && r.Uncommitted <= 1 // among several, the old one may be a long job
	isOldAndUncommitted := isOnlyOne && r.OldestAge >= l.Behind
	return isOldAndUncommitted && c.hasJustGot(l)
}

// hasJustGot reports whether an application got a message recently. After a move, only the earlier reading can show it.
func (c change) hasJustGot(l *Limits) bool {
	gotAt := cmp.Or(c.now.lastGetAt(), c.before.lastGetAt())
	return !gotAt.IsZero() && c.now.At.Sub(gotAt) < l.RecentGet
}

// keptOldest reports whether the oldest message is still there, and the depth has not fallen.
func (c change) keptOldest() bool { return c.hasSameOldest() && c.now.Depth >= c.before.Depth }

func (c change) hasSameOldest() bool {
	return c.before.OldestAge > 0 && c.now.OldestAge+ageRounding >= c.before.OldestAge+c.elapsed()
}

// gotBackedOut reports whether a reader got a message that a reader had got before. No message that has arrived
// since could raise QTIME that far.
func (c change) gotBackedOut() bool {
	gotOldMessage := c.got() && c.now.QueueTime > max(c.before.QueueTime, c.elapsed())
	return gotOldMessage && c.before.Depth == 0
}
