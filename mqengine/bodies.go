package mqengine

import (
	"fmt"
	"sync/atomic"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/store"
)

// bodyReader reads back bodies that are not in memory.
type bodyReader interface {
	Body(id store.BodyID) ([]byte, error)
	Bodies(id store.BodyID, next, size int) ([]store.Body, error)
}

// bodyNumbers allocates body IDs. It is safe for concurrent use.
type bodyNumbers struct{ last atomic.Uint64 }

func (n *bodyNumbers) next() store.BodyID { return store.BodyID(n.last.Add(1)) }

// storedBodiesMax limits the stored bodies in memory by number, as the budget does by
// bytes. A small body costs several times its length, and the readers of a deeper
// queue need the oldest bodies, which come from the store anyway.
const storedBodiesMax = 4096

// bodyTable holds message bodies in memory. Bodies that are not in the store are pinned. Stored bodies are
// cached up to a budget, since they are likely to be read soon. The oldest are evicted first, because a
// message that has waited long probably has no reader. Only the actor uses the table.
type bodyTable struct {
	reader bodyReader
	budget int
	// applied is the last turn that was written to the store. Bodies up to that turn can be read back.
	applied *atomic.Uint64

	entries map[store.BodyID]bodyEntry
	ahead   bodyPrefetcher
	stored  int       // bytes of the cached bodies, which are also in the store
	count   int       // number of cached bodies
	age     []agedRef // cached bodies, oldest first; may still list dropped ones
	ageHead int
}

type bodyEntry struct {
	data   []byte
	turn   uint64 // the turn that wrote it; 0: not in the store
	pinned bool
}

type agedRef struct {
	id   store.BodyID
	turn uint64
}

func newBodyTable(reader bodyReader, budget int, applied *atomic.Uint64) *bodyTable {
	return &bodyTable{reader: reader, budget: budget, applied: applied, entries: make(map[store.BodyID]bodyEntry)}
}

// add inserts a new body. It stays until it is dropped, or written and then evicted.
func (t *bodyTable) add(b numberedBody) { t.entries[b.id] = bodyEntry{data: b.data, pinned: true} }

// copyPart creates a new body from a byte range of an existing body.
func (t *bodyTable) copyPart(c qmgr.BodyCopy) error {
	data, err := t.bytes(c.From)
	if err != nil {
		return fmt.Errorf("copy: %w", err)
	}
	if c.Offset < 0 || c.Len < 0 || c.Offset+c.Len > len(data) {
		return fmt.Errorf("copy %d bytes from %d of body %d, which has %d", c.Len, c.Offset, c.From, len(data))
	}
	t.add(numberedBody{id: c.To, data: append([]byte(nil), data[c.Offset:c.Offset+c.Len]...)})
	return nil
}

// write marks a body as stored by the given turn, and returns the bytes to store.
func (t *bodyTable) write(id store.BodyID, turn uint64) ([]byte, error) {
	e, ok := t.entries[id]
	if !ok {
		return nil, fmt.Errorf("body %d is to be written but is not in memory", id)
	}
	if e.pinned {
		t.stored += len(e.data)
		t.count++
		t.entries[id] = bodyEntry{data: e.data, turn: turn}
		t.age = append(t.age, agedRef{id, turn})
	}
	return e.data, nil
}

// bytes returns a body, reading it from the store if it is not in memory.
func (t *bodyTable) bytes(id store.BodyID) ([]byte, error) {
	if id == 0 {
		return nil, nil
	}
	if e, ok := t.entries[id]; ok {
		return e.data, nil
	}
	data, err := t.ahead.read(t.reader, id)
	if err != nil {
		return nil, fmt.Errorf("body %d: %w", id, err)
	}
	return data, nil
}

// drop removes a body that is no longer referenced.
func (t *bodyTable) drop(id store.BodyID) {
	e, ok := t.entries[id]
	if !ok {
		return
	}
	if !e.pinned {
		t.stored -= len(e.data)
		t.count--
	}
	delete(t.entries, id)
}

// trim evicts the oldest cached bodies until the table is within its limits. It stops at a body whose turn
// is not applied yet, because that body could not be read back.
func (t *bodyTable) trim() {
	applied := t.applied.Load()
	for (t.stored > t.budget || t.count > storedBodiesMax) && t.ageHead < len(t.age) {
		ref := t.age[t.ageHead]
		if e, ok := t.entries[ref.id]; ok && e.turn == ref.turn && !e.pinned {
			if ref.turn > applied {
				return
			}
			t.drop(ref.id)
		}
		t.ageHead++
	}
	t.compact()
}

// compact removes dropped bodies from t.age, so that its size stays proportional to the table's.
func (t *bodyTable) compact() {
	for t.ageHead < len(t.age) {
		ref := t.age[t.ageHead]
		if e, ok := t.entries[ref.id]; ok && e.turn == ref.turn {
			break
		}
		t.ageHead++
	}
	switch {
	case t.ageHead == len(t.age):
		t.age, t.ageHead = t.age[:0], 0
	case t.ageHead > 1024 && t.ageHead > len(t.age)/2:
		n := copy(t.age, t.age[t.ageHead:])
		t.age, t.ageHead = t.age[:n], 0
	case len(t.age) > 1024 && len(t.age) > 4*len(t.entries):
		live := t.age[:0]
		for _, ref := range t.age[t.ageHead:] {
			if e, ok := t.entries[ref.id]; ok && e.turn == ref.turn {
				live = append(live, ref)
			}
		}
		t.age, t.ageHead = live, 0
	}
}
