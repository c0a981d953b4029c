package samples

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// tombstonesMax is how many deleted queues the table remembers. A request for an older revision gets a full
// sample.
const tombstonesMax = 4096

// Row is the published state of one queue. Immutable once it is published.
type Row struct {
	qmgr.QueueStatus      // only Number is set if the queue is gone
	Gone             bool // the queue was deleted
	rev              uint64
	attrRev          uint64 // the revision in which the attributes last changed
}

// AppendTouched appends a row for each queue whose status changed in a turn.
func AppendTouched(rows []*Row, m *qmgr.Machine, touched []uint32) []*Row {
	for i, number := range touched {
		if repeated(touched[:i], number) {
			continue
		}
		status, there := m.Status(number)
		status.Number = number
		rows = append(rows, &Row{QueueStatus: status, Gone: !there})
	}
	return rows
}

// repeated reports whether number is among the last few of seen. That is enough, because a turn usually
// touches a few queues many times, and a duplicate row costs little.
func repeated(seen []uint32, number uint32) bool {
	for i := len(seen) - 1; i >= 0 && i >= len(seen)-8; i-- {
		if seen[i] == number {
			return true
		}
	}
	return false
}

// Sample holds the changes after a revision.
type Sample struct {
	Revision uint64
	Started  int64 // when the queue manager started, Unix milliseconds
	Full     bool  // Rows contains every queue
	Rows     []*Row
	Deleted  []string
	since    uint64
}

// Known reports whether the attributes of r are unchanged since the requested revision.
func (s *Sample) Known(r *Row) bool { return r.attrRev <= s.since }

// Table holds the durable state of every queue, and can be read without the actor. One goroutine publishes,
// and any may sample. Rows are read without a lock, because a sample of 50,000 queues must not delay a put.
type Table struct {
	started  int64
	revision atomic.Uint64
	slots    atomic.Pointer[[]*atomic.Pointer[Row]]

	// Only the publisher uses these.
	index map[uint32]int // queue number to slot
	free  []int

	mu         sync.Mutex
	tombstones []tombstone
	forgotten  uint64 // highest revision of a discarded tombstone
}

type tombstone struct {
	rev  uint64
	name string
}

// NewTable returns an empty table. Its first revision is derived from the start time, so that revisions from
// before a restart are older than all of its own.
func NewTable(started time.Time) *Table {
	t := &Table{started: started.UnixMilli(), index: make(map[uint32]int)}
	base := uint64(t.started) << 20
	t.revision.Store(base)
	t.forgotten = base
	t.slots.Store(new([]*atomic.Pointer[Row]))
	return t
}

// Publish makes rows visible as one revision. It sets old[i] to the row that rows[i] replaced, or nil. old
// must be as long as rows.
func (t *Table) Publish(rows []*Row, old []*Row) {
	if len(rows) == 0 {
		return
	}
	rev := t.revision.Load() + 1
	for i, r := range rows {
		old[i] = t.publishOne(r, rev)
	}
	t.revision.Store(rev)
}

func (t *Table) publishOne(r *Row, rev uint64) (old *Row) {
	slots := *t.slots.Load()
	at, ok := t.index[r.Number]
	if ok {
		old = slots[at].Load()
	}
	if r.Gone {
		if ok {
			delete(t.index, r.Number)
			t.free = append(t.free, at)
			t.addTombstone(old.Name, rev)
			slots[at].Store(nil)
		}
		return old
	}
	r.rev, r.attrRev = rev, rev
	if old != nil && old.Attributes == r.Attributes && old.Name == r.Name {
		r.attrRev = old.attrRev
	}
	if !ok {
		at = t.newSlot(slots)
		t.index[r.Number] = at
		slots = *t.slots.Load()
	}
	slots[at].Store(r)
	return old
}

// newSlot returns a free slot, or appends one. Readers can keep using the slice that they loaded earlier.
func (t *Table) newSlot(slots []*atomic.Pointer[Row]) int {
	if n := len(t.free); n > 0 {
		at := t.free[n-1]
		t.free = t.free[:n-1]
		return at
	}
	grown := append(slots, new(atomic.Pointer[Row]))
	t.slots.Store(&grown)
	return len(grown) - 1
}

func (t *Table) addTombstone(name string, rev uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.tombstones) >= tombstonesMax {
		half := tombstonesMax / 2
		t.forgotten = t.tombstones[half-1].rev
		t.tombstones = append(t.tombstones[:0], t.tombstones[half:]...)
	}
	t.tombstones = append(t.tombstones, tombstone{rev, name})
}

// deletedSince returns the queues deleted after a revision. It returns false if those tombstones were
// discarded.
func (t *Table) deletedSince(since uint64) ([]string, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if since < t.forgotten {
		return nil, false
	}
	var names []string
	for _, d := range t.tombstones {
		if d.rev > since {
			names = append(names, d.name)
		}
	}
	return names, true
}

// Since returns the rows that changed after a revision, or all rows if since is 0.
func (t *Table) Since(since uint64) *Sample {
	s := new(Sample)
	// Load the revision first, so that rows published during the scan are returned again next time.
	s.Revision, s.Started = t.revision.Load(), t.started
	deleted, ok := t.deletedSince(since)
	s.Full = !ok || since > s.Revision
	if s.Full {
		since = 0
	} else {
		s.Deleted = deleted
	}
	s.since = since
	slots := *t.slots.Load()
	if s.Full {
		s.Rows = make([]*Row, 0, len(slots))
	}
	for _, slot := range slots {
		if r := slot.Load(); r != nil && r.rev > since {
			s.Rows = append(s.Rows, r)
		}
	}
	return s
}
