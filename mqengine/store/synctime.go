package store

import (
	"slices"
	"sync"
	"time"
)

const (
	// syncMemory is how long the last syncs describe the disk.
	syncMemory = time.Minute
	// timedBytes excludes large writes, which take long on a sound disk too.
	timedBytes = 1 << 20
)

// syncTimes has the durations of the last synced writes.
type syncTimes struct {
	mu    sync.Mutex
	took  [3]time.Duration
	count int
	ended time.Time
}

func (s *syncTimes) add(began, ended time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.took[s.count%len(s.took)], s.ended = ended.Sub(began), ended
	s.count++
}

// SyncTime returns the shortest of the last three synced writes, so that one stall does not count. It is 0 after a
// minute without any.
func (c *Committer) SyncTime() time.Duration {
	s := &c.syncs
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.ended) > syncMemory {
		return 0
	}
	return slices.Min(s.took[:])
}

// WriteTime returns how long the current write has lasted, or 0 if there is none.
func (c *Committer) WriteTime() time.Duration {
	if began := c.writeBegan.Load(); began != nil {
		return time.Since(*began)
	}
	return 0
}
