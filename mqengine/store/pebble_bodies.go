package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Body returns the bytes of a body. A disk read error fails the store.
func (p *Pebble) Body(id BodyID) ([]byte, error) {
	return readBodies(p, func() ([]byte, error) { return p.body(id) })
}

// Bodies returns a body and the bodies that follow it. It needs one lookup for all of them, where Body needs
// one for each.
func (p *Pebble) Bodies(id BodyID, next, size int) ([]Body, error) {
	return readBodies(p, func() ([]Body, error) { return p.bodies(id, next, size) })
}

// readBodies runs read while holding the lock that Close waits for.
func readBodies[T any](p *Pebble, read func() (T, error)) (zero T, err error) {
	p.reading.RLock()
	defer p.reading.RUnlock()
	if p.closed {
		return zero, ErrClosed
	}
	return startRead(p, "bodies", read)()
}

func (p *Pebble) body(id BodyID) ([]byte, error) {
	var key [bodyKeyLen]byte
	value, closer, err := p.db.Get(appendBodyKey(key[:0], id))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, fmt.Errorf("body %d: %w", id, ErrNoBody)
	}
	if err != nil {
		return nil, p.failIfDamaged(fmt.Errorf("store %s: body %d: %w", p.dir, id, err))
	}
	body := append(make([]byte, 0, len(value)), value...)
	// An unreadable value is returned as empty; Close reports the error.
	if err := closer.Close(); err != nil {
		return nil, p.failIfDamaged(fmt.Errorf("store %s: body %d: %w", p.dir, id, err))
	}
	return body, nil
}

func (p *Pebble) bodies(id BodyID, next, size int) (list []Body, err error) {
	it, err := p.db.NewIter(&pebble.IterOptions{
		LowerBound: appendBodyKey(nil, id), UpperBound: appendBodyKey(nil, id+BodyID(next)+1),
	})
	if err != nil {
		return nil, p.failIfDamaged(fmt.Errorf("store %s: body %d: %w", p.dir, id, err))
	}
	for ok := it.First(); ok; ok = it.Next() {
		b := Body{ID: BodyID(binary.BigEndian.Uint64(it.Key()[1:]))}
		if len(list) == 0 && b.ID != id {
			break
		}
		value := it.LazyValue()
		size -= value.Len()
		if size < 0 && len(list) > 0 {
			break
		}
		var data []byte
		if data, _, err = value.Value(nil); err != nil {
			break
		}
		b.Data = append(make([]byte, 0, len(data)), data...)
		list = append(list, b)
	}
	err = errors.Join(err, it.Error(), it.Close())
	if len(list) > 0 {
		return list, nil // an error in a later body is reported when that body is requested
	}
	if err != nil {
		return nil, p.failIfDamaged(fmt.Errorf("store %s: body %d: %w", p.dir, id, err))
	}
	return nil, fmt.Errorf("body %d: %w", id, ErrNoBody)
}
