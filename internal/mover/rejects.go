package mover

import (
	"maps"
	"sync"
	"time"
)

// A reject is a message that a reader has put to its backout queue. A reader that rejects everything keeps its queue
// empty, so only its backout queue shows that it must get no more messages.
const (
	// leastRejects is more than a bad message or two, which must not make a whole backlog late.
	leastRejects = 3
	// rejectWindow is the time after a move in which rejects count. The counts are halved at this interval.
	rejectWindow = 30 * time.Second
	// cleanTime is how long a reader must go on getting messages after its last reject, to count as repaired.
	cleanTime = 20 * time.Second
	// rejectMemory ends a verdict without such gets. The target then gets a few messages again.
	rejectMemory = 10 * time.Minute

	// An unpaced run first sends probeSize messages to a target with a backout queue. The rest follows once the
	// reader has taken those, or after probeTime.
	probeSize = 2 * leastRejects
	probeTime = 3 * time.Second
)

// rejectCount compares the messages that were moved to one instance with the growth of its backout queue.
type rejectCount struct {
	sent, rejects int
	fails         bool
	backoutDepth  *int
	// probed counts the messages of the probe, and probedAt is the time of the last. isProven is set once it has passed.
	probed   int
	probedAt time.Time
	isProven bool

	sentAt, grewAt, halvedAt, usedAt time.Time
}

// afterSending returns the count with one more moved message.
func (c rejectCount) afterSending(now time.Time) rejectCount { //nolint:gocritic // it returns a copy
	if c.sent == 0 {
		c.halvedAt = now
	}
	c.sent++
	c.sentAt, c.usedAt = now, now
	if c.probed < probeSize {
		c.probed++
		c.probedAt = now
	}
	return c
}

// afterReport returns the count after a report that was requested at the given time.
func (c rejectCount) afterReport(r *Room, asked time.Time) rejectCount { //nolint:gocritic // it returns a copy
	growth := 0
	if c.backoutDepth != nil {
		growth = max(*r.BackoutDepth-*c.backoutDepth, 0)
	}
	c.backoutDepth, c.usedAt = r.BackoutDepth, asked
	if growth > 0 {
		c.grewAt = asked
	}
	if c.fails {
		isRepaired := r.LastGet.Sub(c.grewAt) >= cleanTime
		if isRepaired || asked.Sub(c.grewAt) >= rejectMemory {
			return rejectCount{backoutDepth: c.backoutDepth, usedAt: asked}
		}
		return c
	}
	if asked.Sub(c.sentAt) >= rejectWindow {
		return rejectCount{backoutDepth: c.backoutDepth, usedAt: asked}
	}
	if asked.Sub(c.halvedAt) >= rejectWindow {
		c.sent, c.rejects = (c.sent+1)/2, c.rejects/2
		c.halvedAt = asked
	}
	c.rejects += growth
	counted := c.rejects
	if !r.Fails { // every reader may reject some of its new messages; only its daemon compares that with the others
		counted = min(counted, c.sent)
	}
	c.fails = counted >= max(leastRejects, (c.sent+1)/2)
	isTaken := r.Free >= r.MaxDepth && c.rejects == 0 && asked.Sub(c.probedAt) >= probeSettleTime
	c.isProven = c.isProven || (c.probed == probeSize && (isTaken || asked.Sub(c.probedAt) >= probeTime))
	return c
}

// probeSettleTime lets the probe arrive, and outlasts a reading of the backout queue that the peer reuses.
const probeSettleTime = 300 * time.Millisecond

// probeRoom returns how many messages an unpaced run may send now.
func (c *rejectCount) probeRoom() int {
	if c.isProven || c.backoutDepth == nil {
		return unlimited
	}
	return probeSize - c.probed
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
		r.counts[key] = count.afterSending(time.Now())
	}
}

func (r *rejectCounts) recordReports(queue string, reports []Room, asked time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.counts == nil {
		r.counts = map[instanceKey]rejectCount{}
	}
	if asked.Sub(r.prunedAt) >= rejectMemory {
		maps.DeleteFunc(r.counts, func(_ instanceKey, c rejectCount) bool { return asked.Sub(c.usedAt) >= rejectMemory })
		r.prunedAt = asked
	}
	for i := range reports {
		if key := (instanceKey{queue, reports[i].QMgr}); reports[i].BackoutDepth != nil {
			r.counts[key] = r.counts[key].afterReport(&reports[i], asked)
		}
	}
}
