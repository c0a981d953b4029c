package store

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// errLoadedTwice reports a caller's mistake. Only the first Load guarantees unused body numbers.
var errLoadedTwice = errors.New("store: loaded before")

// Load visits records and headers and starts a new epoch of body numbers. It does not read any bodies.
func (p *Pebble) Load(v Visitor) (maxBody BodyID, err error) {
	p.applying.Lock()
	defer p.applying.Unlock()
	switch {
	case p.closed:
		return 0, ErrClosed
	case p.loaded:
		return 0, errLoadedTwice
	case p.failure.get() != nil:
		return 0, p.failure.get()
	}
	p.loaded = true
	if maxBody, err = startRead(p, "load", p.nextEpoch)(); err != nil {
		return 0, p.failIfDamaged(fmt.Errorf("store %s: load: %w", p.dir, err))
	}
	if err = p.eachRecord(v); err == nil {
		err = p.eachMessage(v, maxBody)
	}
	if err != nil {
		return 0, p.failIfDamaged(fmt.Errorf("store %s: load: %w", p.dir, err))
	}
	p.space.begin(p.used())
	return maxBody, nil
}

func (p *Pebble) eachRecord(v Visitor) error {
	return p.scan(SpaceRecord, func(key, value []byte) error { return v.Record(string(key[1:]), value) })
}

func (p *Pebble) eachMessage(v Visitor, maxBody BodyID) error {
	return p.scan(SpaceMessage, func(key, value []byte) error {
		if len(key) != messageKeyLen {
			return fmt.Errorf("message key of %d bytes", len(key))
		}
		queue, seq := binary.BigEndian.Uint32(key[1:]), binary.BigEndian.Uint64(key[5:])
		id, err := v.Message(queue, seq, value)
		if err == nil && id > maxBody {
			err = &damageError{fmt.Errorf("message %d of queue %d names body %d, which was never given", seq, queue, id)}
		}
		return err
	})
}

// nextEpoch increments the stored epoch and returns the base of its body numbers. This keeps body numbers
// unique across loads without writing a counter for each message.
func (p *Pebble) nextEpoch() (BodyID, error) {
	var epoch uint64
	value, closer, err := p.db.Get(epochKey)
	switch {
	case err == nil:
		var n int
		epoch, n = binary.Uvarint(value)
		if n <= 0 {
			err = errors.New("epoch is not a number")
		}
		err = errors.Join(err, closer.Close())
	case errors.Is(err, pebble.ErrNotFound):
		err = nil
	}
	if err != nil {
		return 0, err
	}
	epoch++
	if epoch >= 1<<(64-epochShift) {
		return 0, errors.New("body numbers are used up")
	}
	if err := p.db.Set(epochKey, binary.AppendUvarint(nil, epoch), pebble.Sync); err != nil {
		return 0, p.failure.set(err)
	}
	return BodyID(epoch << epochShift), p.failure.get()
}
