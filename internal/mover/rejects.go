package mover

import (
	"maps"
	"math"
	"sync"
	"time"
)

// A reject is a message that a reader has put to its backout queue. A reader that rejects everything keeps its queue
// empty, so only its backout queue shows that it must get no more messages. A sound reader also rejects some of its new
// messages. So before a verdict, the run pauses, and measures how fast that queue grows without it.
const (
	// leastRejects is more than a bad message or two, which must not make a whole backlog late.
	leastRejects = 3
	// rejectWindow is the longest time after a move in which rejects count. The counts are halved at this interval.
	rejectWindow = 30 * time.Second
	// settleTime lets moved messages arrive, and outlasts a reading of the backout queue that the peer reuses.
	settleTime = 300 * time.Millisecond
	// quietTime is the length of the measurement. The reader gets as long again to take the moved messages first.
	quietTime = 4 * time.Second
	// cleanTime is how long a reader must go on getting messages after its last reject, to count as repaired.
	cleanTime = 20 * time.Second
	// rejectMemory ends a verdict in any case. The target then gets a few messages again.
	rejectMemory = 10 * time.Minute

	// An unpaced run first sends probeSize messages to a target with a backout queue. More follow once the reader has
	// taken those, or after probeTime.
	probeSize = 2 * leastRejects
	probeTime = 3 * time.Second
)

// rejectCount compares the messages that were moved to one instance with the growth of its backout queue.
type rejectCount struct {
	backoutDepth *int
	readAt       time.Time // of backoutDepth
	grewAt       time.Time

	// sent and rejects are the counts of countedFor. Rejects count only while moved messages may wait on the target.
	sent, rejects int
	countedFor    time.Duration
	isCounting    bool
	sentAt        time.Time

	// pausedAt is set during a pause. quietAt and quietRejects describe its measurement, and usualRate is the result.
	pausedAt, quietAt time.Time
	quietRejects      int
	usualRate         float64 // rejects a second

	// probed counts the messages of the present probe, and passed the probes before it.
	probed, passed int
	failedAt       time.Time // the time of the verdict, or zero
}

func (c *rejectCount) fails() bool    { return !c.failedAt.IsZero() }
func (c *rejectCount) isPaused() bool { return !c.pausedAt.IsZero() }

// addSent counts one moved message.
func (c *rejectCount) addSent(now time.Time) {
	c.sent++
	c.probed++
	c.sentAt = now
	c.isCounting = true
}

// addReport adds a report that was requested at the given time.
func (c *rejectCount) addReport(r *Room, asked time.Time) {
	growth, elapsed := 0, max(asked.Sub(c.readAt), 0)
	if c.backoutDepth != nil {
		growth = max(*r.BackoutDepth-*c.backoutDepth, 0)
	}
	c.backoutDepth, c.readAt = r.BackoutDepth, asked
	if growth > 0 {
		c.grewAt = asked
	}
	sinceSent := asked.Sub(c.sentAt)
	isTaken := r.Free >= r.MaxDepth && sinceSent >= settleTime
	isOver := sinceSent >= rejectWindow
	if c.fails() {
		isOver = r.LastGet.Sub(c.grewAt) >= cleanTime || asked.Sub(c.failedAt) >= rejectMemory
	}
	switch {
	case isOver:
		*c = rejectCount{backoutDepth: c.backoutDepth, readAt: asked}
	case c.fails():
	case !c.quietAt.IsZero():
		c.measure(growth, asked)
	case c.isCounting:
		c.count(growth, elapsed)
		c.isCounting = !isTaken
		c.judge(r, asked)
	}
	if c.probeRoom() <= 0 && !c.isPaused() && (isTaken || sinceSent >= probeTime) {
		c.probed = 0
		c.passed++
	}
}

func (c *rejectCount) count(growth int, elapsed time.Duration) {
	if c.countedFor >= rejectWindow {
		c.sent = (c.sent + 1) / 2
		c.rejects /= 2
		c.countedFor /= 2
	}
	c.rejects += growth
	c.countedFor += elapsed
}

// judge begins a pause, or its measurement. The target's daemon may have compared its reader with the others already.
func (c *rejectCount) judge(r *Room, asked time.Time) {
	if !c.isPaused() && c.rejectsHalf() {
		c.pausedAt = asked
	}
	switch {
	case !c.isPaused():
	case r.Fails:
		c.failedAt = asked
	case !c.isCounting, asked.Sub(c.pausedAt) >= quietTime:
		c.quietAt = asked
	}
}

// measure adds to the measurement of a pause, and ends it when that is due.
func (c *rejectCount) measure(growth int, asked time.Time) {
	c.quietRejects += growth
	length := asked.Sub(c.quietAt)
	if length < quietTime {
		return
	}
	c.usualRate = float64(c.quietRejects) / length.Seconds()
	c.pausedAt, c.quietAt = time.Time{}, time.Time{}
	c.quietRejects = 0
	if c.rejectsHalf() {
		c.failedAt = asked
	}
}

// rejectsHalf reports whether the rejects beyond the usual ones, and beyond chance, are half of the moved messages.
func (c *rejectCount) rejectsHalf() bool {
	const deviations = 3
	usual := c.usualRate * c.countedFor.Seconds()
	excess := c.rejects - int(math.Ceil(usual+deviations*math.Sqrt(usual)))
	return min(excess, c.sent) >= max(leastRejects, (c.sent+1)/2)
}

// probeRoom returns how many messages an unpaced run may send now. Beside usual rejects, a small probe proves nothing,
// so the probes go on, and double.
func (c *rejectCount) probeRoom() int {
	const maxProbes = 10
	isProven := c.passed >= maxProbes || (c.passed > 0 && c.usualRate == 0)
	if isProven || c.backoutDepth == nil {
		return unlimited
	}
	return probeSize<<c.passed - c.probed
}

// instanceKey names the instance of a queue on another queue manager.
type instanceKey struct{ queue, qmgr string }

// rejectCounts has the counts of all targets. They outlast a run, because each run would otherwise feed a failing reader.
type rejectCounts struct {
	mu       sync.Mutex
	counts   map[instanceKey]rejectCount
	prunedAt time.Time
}

func (r *rejectCounts) of(queue, qmgr string) rejectCount {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts[instanceKey{queue, qmgr}]
}

func (r *rejectCounts) recordSent(queue, qmgr string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	key := instanceKey{queue, qmgr}
	if count, hasBackoutQueue := r.counts[key]; hasBackoutQueue {
		count.addSent(time.Now())
		r.counts[key] = count
	}
}

func (r *rejectCounts) recordReports(queue string, reports []Room, asked time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.counts == nil {
		r.counts = map[instanceKey]rejectCount{}
	}
	if asked.Sub(r.prunedAt) >= rejectMemory {
		maps.DeleteFunc(r.counts, func(_ instanceKey, c rejectCount) bool { return asked.Sub(c.readAt) >= rejectMemory })
		r.prunedAt = asked
	}
	for i := range reports {
		if key := (instanceKey{queue, reports[i].QMgr}); reports[i].BackoutDepth != nil {
			count := r.counts[key]
			count.addReport(&reports[i], asked)
			r.counts[key] = count
		}
	}
}
