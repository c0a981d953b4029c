package store

import (
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// Apply writes the unit as one batch.
func (p *Pebble) Apply(u *Unit) error {
	p.applying.Lock()
	defer p.applying.Unlock()
	if p.closed {
		return ErrClosed
	}
	if err := p.stall.wait(p.full); err != nil {
		return err
	}
	if u.Empty() && !u.Sync {
		return nil
	}
	return p.commit(u)
}

// full reports whether writes must wait for the disk. It checks the size of the memory tables and not their
// number, because the database leaves small tables unflushed until there are enough of them.
func (p *Pebble) full() bool {
	m := p.db.Metrics()
	return m.MemTable.Size >= unflushed*p.opt.memTable || m.Levels[0].Sublevels >= sublevels
}

// commit writes u as one batch. The caller holds p.applying. If the database panics, its own locks stay
// held, so it must not be called again, not even to close it.
func (p *Pebble) commit(u *Unit) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = p.failure.set(fmt.Errorf("database panicked: %v", r))
		}
	}()
	size := u.size()
	b := p.db.NewBatchWithSize(size)
	if err := addOps(b, u.Ops); err != nil {
		return p.failure.set(err)
	}
	if u.Empty() {
		// A sync needs a record to wait for.
		if err := b.LogData(nil, nil); err != nil {
			return p.failure.set(err)
		}
	}
	how := pebble.NoSync
	if u.Sync {
		how = pebble.Sync
	}
	if err := p.db.Apply(b, how); err != nil {
		return p.failure.set(err)
	}
	p.space.wrote(size)
	p.space.count(u)
	// The database reports a failed sync only to its logger; Apply above returns nil.
	if err := p.failure.get(); err != nil {
		return err
	}
	if err := b.Close(); err != nil {
		return p.failure.set(err)
	}
	return nil
}

// addOps adds ops to the batch, with header writes last and grouped by queue. Their keys are then adjacent,
// which saves the memory table a search per key. Writes to the same key keep their order.
func addOps(b *pebble.Batch, ops []Op) error {
	headers := make([]uint64, 0, 256) // the queue in the upper half, the index in the lower
	for i := range ops {
		if op := &ops[i]; op.Kind == OpSetMessage || op.Kind == OpDeleteMessage {
			headers = append(headers, uint64(op.Queue)<<32|uint64(i))
		} else if err := addOp(b, op); err != nil {
			return err
		}
	}
	slices.Sort(headers)
	for _, h := range headers {
		if err := addOp(b, &ops[uint32(h)]); err != nil {
			return err
		}
	}
	return nil
}

// addOp adds one write to the batch. A body is written once and deleted once, so it can use a single delete,
// which cancels the write as soon as a flush or compaction sees both.
func addOp(b *pebble.Batch, op *Op) error {
	switch op.Kind {
	case OpSetRecord:
		d := b.SetDeferred(1+len(op.Key), len(op.Value))
		appendRecordKey(d.Key[:0], op.Key)
		copy(d.Value, op.Value)
		return d.Finish()
	case OpDeleteRecord:
		d := b.DeleteDeferred(1 + len(op.Key))
		appendRecordKey(d.Key[:0], op.Key)
		return d.Finish()
	case OpSetMessage:
		d := b.SetDeferred(messageKeyLen, len(op.Value))
		appendMessageKey(d.Key[:0], op.Queue, op.Seq)
		copy(d.Value, op.Value)
		return d.Finish()
	case OpDeleteMessage:
		d := b.DeleteDeferred(messageKeyLen)
		appendMessageKey(d.Key[:0], op.Queue, op.Seq)
		return d.Finish()
	case OpSetBody:
		d := b.SetDeferred(bodyKeyLen, len(op.Value))
		appendBodyKey(d.Key[:0], op.Body)
		copy(d.Value, op.Value)
		return d.Finish()
	case OpDeleteBody:
		d := b.SingleDeleteDeferred(bodyKeyLen)
		appendBodyKey(d.Key[:0], op.Body)
		return d.Finish()
	}
	return fmt.Errorf("unknown operation %d", op.Kind)
}
