package store

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// reclaimMargin is the free space that a reclaim needs in addition to the tables that it writes.
	reclaimMargin = 4 << 20
	// reclaimStep is the amount of table data rewritten at a time. It is small because the old tables are
	// deleted only after the new ones are written.
	reclaimStep = 2 << 20
	// Garbage is compacted once the tables have grown by garbageTables memory tables and by garbageShare of
	// their size after the last compaction.
	garbageTables = 4
	garbageShare  = 0.5
	// reclaimRest is the pause after a compaction, as a multiple of the compaction's duration.
	reclaimRest = 10
)

// reclaimState tracks reclaims, which free the disk space of deleted data. The database frees it only where
// newer keys overlap older ones. A queue's keys never do, so the data at the low end of a queue that is
// filled and drained would stay forever. Also, while puts are refused, too little is written to trigger a
// compaction. space.mu guards the fields.
type reclaimState struct {
	flushedAt   int64     // space.written at the last flush
	compactedAt int64     // space.written at the last compaction
	rest        time.Time // no compaction starts before this time
	checkedAt   int64     // space.written at the last garbage check
	usedAfter   uint64    // size of the tables after the last compaction
	busy        bool
	running     sync.WaitGroup
	stop        context.CancelFunc // cancels the running reclaim

	added, deleted atomic.Int64 // headers and bodies since the last compaction
}

// count adds the unit's writes and deletions to the counters.
func (r *reclaimState) count(u *Unit) {
	added, deleted := 0, 0
	for i := range u.Ops {
		switch u.Ops[i].Kind {
		case OpSetMessage, OpSetBody:
			added++
		case OpDeleteMessage, OpDeleteBody:
			deleted++
		case OpSetRecord, OpDeleteRecord: // few, and overwritten in place
		}
	}
	r.added.Add(int64(added))
	r.deleted.Add(int64(deleted))
}

// reclaim starts a reclaim if there is space to gain. It flushes the memory table and, if space is low,
// also compacts the tables to drop deleted data. The caller holds space.mu.
func (p *Pebble) reclaim(avail uint64, low bool) {
	s := &p.space
	written := s.written.Load()
	flush := written != s.flushedAt
	compact := low && written != s.compactedAt && !time.Now().Before(s.rest)
	hasWork := flush || compact
	if s.busy || !hasWork || p.failure.get() != nil || avail < uint64(s.unflushed.Load())+reclaimMargin {
		return
	}
	s.flushedAt = written
	p.beginReclaim(func(ctx context.Context) (bool, error) { return compact, p.runReclaim(ctx, compact) })
}

// reclaimGarbage compacts the tables if they have grown by half since the last compaction and the growth is
// not just live data. This keeps the work proportional to the amount written. The caller holds space.mu.
func (p *Pebble) reclaimGarbage() {
	s := &p.space
	written, least := s.written.Load(), int64(garbageTables*p.opt.memTable)
	if s.busy || written-s.checkedAt < least/4 || p.failure.get() != nil {
		return
	}
	if 4*s.deleted.Load() < s.added.Load() {
		return // most of the data is live
	}
	s.checkedAt = written
	limit := s.usedAfter + max(uint64(least), uint64(garbageShare*float64(s.usedAfter)))
	p.beginReclaim(func(ctx context.Context) (bool, error) {
		if p.used() < limit {
			return false, nil
		}
		return true, p.runReclaim(ctx, true)
	})
}

// beginReclaim runs work in a separate goroutine, because a database that has panicked may block forever.
// work reports whether it compacted. Only one reclaim runs at a time. The caller holds space.mu.
func (p *Pebble) beginReclaim(work func(context.Context) (bool, error)) {
	s := &p.space
	s.busy = true
	written := s.written.Load()
	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	s.running.Go(func() {
		began := time.Now()
		added, deleted := s.added.Load(), s.deleted.Load()
		compacted, used, err := p.runRecovering(ctx, work)
		if err != nil && ctx.Err() == nil {
			_ = p.failure.set(markDamage(err))
		}
		now := time.Now()
		s.mu.Lock()
		defer s.mu.Unlock()
		s.busy, s.at = false, time.Time{} // invalidate the cached result of Space
		if compacted {
			s.compactedAt = written
			s.usedAfter = used
			s.rest = now.Add(reclaimRest * now.Sub(began))
			s.added.Add(-added)
			s.deleted.Add(-deleted)
		}
	})
}

// runRecovering runs work and turns a panic into an error. After a compaction it returns the tables' size.
func (p *Pebble) runRecovering(ctx context.Context, work func(context.Context) (bool, error)) (compacted bool, used uint64, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("database panicked: %v", r)
		}
	}()
	if compacted, err = work(ctx); compacted && err == nil {
		used = p.used()
	}
	return compacted, used, err
}

// used returns the size of the live tables and blob files.
func (p *Pebble) used() uint64 {
	m := p.db.Metrics()
	return m.Table.Local.LiveSize + m.BlobFiles.Local.LiveSize
}

// endReclaim stops a reclaim and waits for it.
func (p *Pebble) endReclaim() {
	p.space.mu.Lock()
	if p.space.stop != nil {
		p.space.stop()
	}
	p.space.mu.Unlock()
	p.space.running.Wait()
}

func (p *Pebble) runReclaim(ctx context.Context, compact bool) error {
	flushed, err := p.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
	case <-ctx.Done():
		return ctx.Err()
	case <-p.failure.done:
		return p.failure.get()
	}
	if !compact {
		return nil
	}
	tables, err := p.db.SSTables()
	if err != nil {
		return err
	}
	steps := reclaimSteps(tables)
	for i := range len(steps) - 1 {
		if err := p.db.Compact(ctx, steps[i], steps[i+1], false); err != nil {
			return err
		}
	}
	return nil
}

// reclaimSteps cuts all keys into ranges that hold about reclaimStep of the lowest level's tables.
func reclaimSteps(levels [][]pebble.SSTableInfo) [][]byte {
	first, _ := spaceMeta.bounds()
	steps := [][]byte{first}
	var size uint64
	for _, t := range levels[len(levels)-1] {
		size += t.Size
		if size < reclaimStep {
			continue
		}
		size = 0
		if start := t.Smallest.UserKey; len(start) > 0 && string(start) > string(steps[len(steps)-1]) {
			steps = append(steps, append([]byte(nil), start...))
		}
	}
	return append(steps, []byte{0xff})
}
