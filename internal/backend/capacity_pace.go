package backend

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/redistribute"
)

// A paced run sends each target a limited number of messages (a portion). It sends the next portion only when
// a later snapshot of the target's queue (a Look) shows that the reader has consumed the last one. A
// redistribute.Pace tracks this for one target.

// paceRetention is how long the paces of a queue are kept after its last run, as a multiple of max_wait. After
// that, the targets may have different readers.
const paceRetention = 5

// paceMemory keeps the paces of each queue from one run to the next. A new run therefore waits for the last
// portion of the run before it, and need not begin with one message again.
type paceMemory struct {
	mu     sync.Mutex
	queues map[string]keptPaces
}

type keptPaces struct {
	maxWait time.Duration
	until   time.Time
	paces   map[string]*redistribute.Pace // by queue manager
}

// lend hands the paces of a queue to the capacity of a run, until giveBack is called.
func (m *paceMemory) lend(c *capacity) (giveBack func()) {
	if c.maxWait == 0 {
		return func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.queues, func(_ string, k keptPaces) bool { return time.Now().After(k.until) })
	if kept := m.queues[c.queue]; kept.maxWait == c.maxWait {
		c.paces = kept.paces
	}
	delete(m.queues, c.queue)
	return func() {
		// The next run cannot see when these messages arrive, so it could not tell from a snapshot whether they were
		// read.
		maps.DeleteFunc(c.paces, func(_ string, p *redistribute.Pace) bool { return p.InTransit() })
		m.mu.Lock()
		defer m.mu.Unlock()
		m.queues[c.queue] = keptPaces{maxWait: c.maxWait, until: time.Now().Add(paceRetention * c.maxWait), paces: c.paces}
	}
}

// applyPace limits a target to its portion. A target whose reports never had a Look is not limited. The caller
// holds c.mu.
func (c *capacity) applyPace(t *target, report *Room) {
	pace := c.paces[t.qmgr]
	if t.paced = pace != nil; !t.paced {
		return
	}
	switch {
	case !pace.Helps(c.source):
		t.free, t.behind = 0, "the messages on "+t.qmgr+" have waited too long, compared with those here"
	case c.besideReader && pace.MakesLate(c.source):
		t.free, t.behind = 0, "the next message would be late on "+t.qmgr+", and the reader here may still get it in time"
	case pace.Stuck() && c.hasWorkingTarget():
		t.free, t.behind = 0, "the reader on "+t.qmgr+" has not taken its own oldest message yet"
	case report.Polls: // a polling reader gets nothing until its next poll, and then everything
	case pace.Slow():
		t.free, t.behind = 0, "the instance on "+t.qmgr+" has not taken the last messages yet"
	default:
		t.free = min(t.free, pace.Allowance())
	}
}

// hasWorkingTarget reports whether a target with room has a connected reader that is seen to work. The caller holds
// c.mu.
func (c *capacity) hasWorkingTarget() bool {
	return slices.ContainsFunc(c.ready, func(qmgr string) bool {
		pace, report := c.paces[qmgr], c.reports[qmgr]
		reads := pace != nil && report.Look != nil && report.Look.Readers > 0 && !pace.Stuck()
		return reads && pace.Helps(c.source) && !c.refusing[qmgr] && c.runShare(&report) > 0
	})
}

// readsBacklogOutside reports whether an instance that is not among the targets has a reader and waiting messages.
func (c *capacity) readsBacklogOutside(targets []string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for qmgr, r := range c.reports {
		if r.Look != nil && r.Look.Readers > 0 && r.Look.Depth > 0 && !slices.Contains(targets, qmgr) {
			return true
		}
	}
	return false
}

// lookIsDue reports whether the peers should be asked again. While messages are in transit, a snapshot cannot
// show that they were read, so the request is delayed by one interval. The caller holds c.mu.
func (c *capacity) lookIsDue(now time.Time) bool {
	if slices.ContainsFunc(slices.Collect(maps.Values(c.paces)), (*redistribute.Pace).InTransit) {
		return !now.Before(c.nextLook.Add(redistribute.LookInterval))
	}
	return !now.Before(c.nextLook)
}

// recordLooks passes the snapshots in new reports to the paces, and sets the time of the next request. The
// request for these reports began at asked. The caller holds c.mu.
func (c *capacity) recordLooks(reports []Room, asked time.Time) {
	var newest time.Time
	for i := range reports {
		r := &reports[i]
		switch {
		case r.Unserved:
			delete(c.paces, r.QMgr) // its next reader may be slower
		case r.Look != nil:
			if c.paces[r.QMgr] == nil {
				c.paces[r.QMgr] = redistribute.NewPace(c.maxWait)
			}
			c.paces[r.QMgr].Observe(*r.Look)
			if r.Look.At.After(newest) {
				newest = r.Look.At
			}
		}
		if pace := c.paces[r.QMgr]; pace != nil {
			c.unreported[r.QMgr] = max(c.unreported[r.QMgr], pace.Unseen())
		}
	}
	if newest.IsZero() {
		newest = asked
	}
	// The peer may have taken its snapshot as late as just before it answered, and caches it for one interval.
	c.nextLook = newest.Add(time.Since(asked) + redistribute.LookInterval)
}

// readSource reads the age of the oldest message on the source queue, if a target has reported an age to
// compare it with.
func (c *capacity) readSource(ctx context.Context) {
	c.mu.Lock()
	needed := slices.ContainsFunc(slices.Collect(maps.Values(c.paces)), func(p *redistribute.Pace) bool { return p.Oldest() > 0 })
	c.mu.Unlock()
	if !needed {
		return
	}
	source := c.lookAtSource(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.source = source
}

// setPause pauses the run until the next request to the peers, if a target is paced and no target can take a
// message now.
func (c *capacity) setPause(s *redistribute.State, targets []target) {
	i := slices.IndexFunc(targets, func(t target) bool { return t.paced })
	if i < 0 || len(usableTargets(targets)) > 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	s.PausedUntil, s.PauseReason = c.nextLook, targets[i].obstacle(true)
}

// setReaders records whether the run moves a backlog while an application reads the source queue. Such a run
// needs a report from the target, whose reader may otherwise be no faster.
func (c *capacity) setReaders(readers int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.besideReader = c.backlog && readers > 0
}

// isBesideReader returns the result of setReaders.
func (c *capacity) isBesideReader() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.besideReader
}
