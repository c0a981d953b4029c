package store

import (
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// The cached result of Space expires after spaceMaxAge, or after spaceStep bytes were written.
	spaceMaxAge = 250 * time.Millisecond
	spaceStep   = 4 << 20
)

// space tracks the free disk space of a Pebble.
type space struct {
	mu  sync.Mutex
	at  time.Time
	err error
	// room is the number of bytes that may be written before the reserve is reached; 0 if unknown or none.
	room    int64
	percent int // of the disk in use; 0 if unknown
	// unseen counts the bytes written since the last check. unflushed counts the bytes that are in the log but
	// not yet in tables. Flushing them needs the same space again before the log is deleted.
	unseen, unflushed atomic.Int64
	written           atomic.Int64 // total bytes written
	reclaimState
}

// begin records the size of the tables at startup, which are assumed to hold no garbage.
func (s *space) begin(used uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.usedAfter = used
}

// wrote counts the bytes that Apply wrote.
func (s *space) wrote(bytes int) {
	s.written.Add(int64(bytes))
	s.unseen.Add(int64(bytes))
	s.unflushed.Add(int64(bytes))
}

// flushed subtracts flushed bytes. It stops at 0, because the database counts sizes slightly differently.
func (s *space) flushed(bytes uint64) {
	for {
		now := s.unflushed.Load()
		if s.unflushed.CompareAndSwap(now, max(0, now-int64(bytes))) {
			return
		}
	}
}

// Space returns ErrLowSpace if free space is below the reserve. It queries the file system only if the last
// result is old or much was written since.
func (p *Pebble) Space() error {
	p.reading.RLock()
	defer p.reading.RUnlock()
	if p.closed {
		return ErrClosed
	}
	s := &p.space
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.at) < spaceMaxAge && s.unseen.Load() < spaceStep {
		return s.err
	}
	s.unseen.Store(0)
	s.at = time.Now()
	s.err = nil
	s.room = 0
	p.reclaimGarbage()
	if p.opt.Reserve < 0 {
		return nil
	}
	usage, err := p.opt.FS.GetDiskUsage(p.dir)
	if size := usage.UsedBytes + usage.AvailBytes; size > 0 { // as df counts: without the blocks that only root may use
		s.percent = int((100*usage.UsedBytes + size - 1) / size)
	}
	unflushed := uint64(s.unflushed.Load())
	switch keep := uint64(p.opt.Reserve) + unflushed; {
	case err != nil:
		s.err = fmt.Errorf("store %s: free space: %w", p.dir, err)
	case usage.AvailBytes < keep:
		s.err = fmt.Errorf("%w: %d bytes free under %s, %d are kept", ErrLowSpace, usage.AvailBytes, p.dir, keep)
		p.reclaim(usage.AvailBytes, true)
	case usage.AvailBytes < keep+uint64(p.opt.Reserve): // reclaim early, before puts must be refused
		s.room = int64(usage.AvailBytes - keep)
		p.reclaim(usage.AvailBytes, false)
	default:
		s.room = int64(min(usage.AvailBytes-keep, math.MaxInt64))
	}
	return s.err
}

// Room returns the number of bytes that could be written, at the last check, before Space returns
// ErrLowSpace. It returns 0 if that is unknown or there is no room.
func (p *Pebble) Room() int64 {
	p.space.mu.Lock()
	defer p.space.mu.Unlock()
	return p.space.room
}

// Used returns the percentage of the disk that was in use at the last check, rounded up, or 0 if that is unknown.
func (p *Pebble) Used() int {
	p.space.mu.Lock()
	defer p.space.mu.Unlock()
	return p.space.percent
}
