package store

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"
)

// Memory is a Store in memory for the simulator and tests. It behaves in a crash like the
// durable one: units that were applied without a sync are lost, the newest first.
type Memory struct {
	mu      sync.Mutex
	live    contents
	durable contents
	pending []Unit // applied to live, not yet to durable
	loaded  bool
	closed  bool
	low     bool
	failed  error
}

var _ Store = (*Memory)(nil)

type messageKey struct {
	queue uint32
	seq   uint64
}

type contents struct {
	records  map[string][]byte
	messages map[messageKey][]byte
	bodies   map[BodyID][]byte
	epoch    uint64
}

// NewMemory makes an empty store.
func NewMemory() *Memory {
	return &Memory{live: newContents(), durable: newContents()}
}

func newContents() contents {
	return contents{records: map[string][]byte{}, messages: map[messageKey][]byte{}, bodies: map[BodyID][]byte{}}
}

// clone copies the maps. It shares the values, which are immutable.
func (c contents) clone() contents {
	return contents{maps.Clone(c.records), maps.Clone(c.messages), maps.Clone(c.bodies), c.epoch}
}

func (c contents) apply(u *Unit) error {
	for i := range u.Ops {
		op := &u.Ops[i]
		key := messageKey{op.Queue, op.Seq}
		switch op.Kind {
		case OpSetRecord:
			c.records[op.Key] = op.Value
		case OpDeleteRecord:
			delete(c.records, op.Key)
		case OpSetMessage:
			c.messages[key] = op.Value
		case OpDeleteMessage:
			delete(c.messages, key)
		case OpSetBody:
			c.bodies[op.Body] = op.Value
		case OpDeleteBody:
			delete(c.bodies, op.Body)
		default:
			return fmt.Errorf("%w: unknown operation %d", ErrFailed, op.Kind)
		}
	}
	return nil
}

// Load visits all stored entries.
func (m *Memory) Load(v Visitor) (maxBody BodyID, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.closed:
		return 0, ErrClosed
	case m.loaded:
		return 0, errLoadedTwice
	case m.failed != nil:
		return 0, m.failed
	}
	m.loaded = true
	for _, key := range slices.Sorted(maps.Keys(m.live.records)) {
		if err := v.Record(key, bytes.Clone(m.live.records[key])); err != nil {
			return 0, fmt.Errorf("store: load: %w", err)
		}
	}
	maxBody = BodyID((m.live.epoch + 1) << epochShift)
	for _, key := range slices.SortedFunc(maps.Keys(m.live.messages), messageKey.compare) {
		id, err := v.Message(key.queue, key.seq, bytes.Clone(m.live.messages[key]))
		if err == nil && id > maxBody {
			err = fmt.Errorf("message %d of queue %d names body %d, which was never given", key.seq, key.queue, id)
		}
		if err != nil {
			return 0, fmt.Errorf("store: load: %w", err)
		}
	}
	m.live.epoch++
	// Load acts as a sync.
	m.durable, m.pending = m.live.clone(), nil
	return maxBody, nil
}

func (k messageKey) compare(o messageKey) int {
	return cmp.Or(cmp.Compare(k.queue, o.queue), cmp.Compare(k.seq, o.seq))
}

// Apply makes the unit visible; with Sync it and all before it are durable.
func (m *Memory) Apply(u *Unit) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return ErrClosed
	}
	if m.failed != nil {
		return m.failed
	}
	own := Unit{Ops: slices.Clone(u.Ops), Sync: u.Sync}
	for i := range own.Ops {
		own.Ops[i].Value = bytes.Clone(own.Ops[i].Value)
	}
	if err := m.live.apply(&own); err != nil {
		m.failed = err
		return err
	}
	m.pending = append(m.pending, own)
	if u.Sync {
		m.sync(len(m.pending))
	}
	return nil
}

func (m *Memory) sync(n int) {
	for i := range m.pending[:n] {
		// This cannot fail: the unit was already applied to live.
		_ = m.durable.apply(&m.pending[i])
	}
	m.pending = slices.Delete(m.pending, 0, n)
}

// Body returns the bytes of a body.
func (m *Memory) Body(id BodyID) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil, ErrClosed
	}
	body, ok := m.live.bodies[id]
	if !ok {
		return nil, fmt.Errorf("body %d: %w", id, ErrNoBody)
	}
	return bytes.Clone(body), nil
}

// Bodies returns a body and the bodies that follow it.
func (m *Memory) Bodies(id BodyID, next, size int) ([]Body, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil, ErrClosed
	}
	var list []Body
	for n := id; n <= id+BodyID(next); n++ {
		data, ok := m.live.bodies[n]
		switch {
		case !ok && n == id:
			return nil, fmt.Errorf("body %d: %w", id, ErrNoBody)
		case !ok:
			continue
		}
		size -= len(data)
		if size < 0 && n > id {
			break
		}
		list = append(list, Body{n, bytes.Clone(data)})
	}
	return list, nil
}

// Room returns 0, because there is no disk.
func (*Memory) Room() int64 { return 0 }

// Used returns 0, because there is no disk.
func (*Memory) Used() int { return 0 }

// Failed returns nil, because no work runs in the background.
func (*Memory) Failed() <-chan struct{} { return nil }

// Err returns nil. See Failed.
func (*Memory) Err() error { return nil }

// Space returns ErrLowSpace after SetLow(true).
func (m *Memory) Space() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.low {
		return ErrLowSpace
	}
	return nil
}

// SetLow sets the result of Space.
func (m *Memory) SetLow(low bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.low = low
}

// Fail makes every later Apply fail, as a broken disk does. The store that Crash returns works again.
func (m *Memory) Fail(reason error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failed = fmt.Errorf("%w: %w", ErrFailed, reason)
}

// Close syncs all units and closes the store. Use Reopen to open it again.
func (m *Memory) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sync(len(m.pending))
	m.closed = true
	return nil
}

// Reopen returns the store as a new process finds it after Close.
func (m *Memory) Reopen() *Memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &Memory{live: m.durable.clone(), durable: m.durable.clone()}
}

// Unsynced is the number of units that a crash may lose.
func (m *Memory) Unsynced() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.pending)
}

// SyncFirst makes the n oldest unsynced units durable, as a disk does after some time.
func (m *Memory) SyncFirst(n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sync(min(n, len(m.pending)))
}

// Crash loses all unsynced units except the keep oldest, and returns the store as a new
// process finds it. This store is closed.
func (m *Memory) Crash(keep int) *Memory {
	m.mu.Lock()
	m.sync(min(keep, len(m.pending)))
	m.pending, m.closed = nil, true
	m.mu.Unlock()
	return m.Reopen()
}

// Numbers returns the IDs of the visible bodies in ascending order, for checks.
func (m *Memory) Numbers() []BodyID {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Sorted(maps.Keys(m.live.bodies))
}

// Clone returns an independent copy of the visible data, for checks.
func (m *Memory) Clone() *Memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	return &Memory{live: m.live.clone(), durable: m.live.clone()}
}
