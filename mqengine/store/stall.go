package store

import "sync"

// stall blocks Apply while flushes cannot keep up with writes, or compaction cannot keep up with flushes.
// The database has its own write stall, but a failed flush would block a writer in it forever. This stall
// ends when the store fails.
type stall struct {
	failure *failure
	mu      sync.Mutex
	moved   sync.Cond
	// dirty is set if a table was started, flushed or compacted since the last check. A check costs a few
	// microseconds, so Apply skips it otherwise.
	dirty   bool
	waiting bool // an Apply is blocked
}

func (s *stall) init(f *failure) {
	s.failure, s.moved.L = f, &s.mu
	f.hook = s.changed
}

// changed is called by the database's events and when the store fails.
func (s *stall) changed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dirty = true
	s.moved.Broadcast()
}

// wait blocks until full returns false or the store has failed.
func (s *stall) wait(full func() bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		if err := s.failure.get(); err != nil {
			return err
		}
		if !s.dirty {
			return nil
		}
		s.dirty = false
		s.mu.Unlock() // lock order: the database's lock, then s.mu
		busy := full()
		s.mu.Lock()
		if !busy {
			continue
		}
		for !s.dirty && s.failure.get() == nil {
			s.waiting = true
			s.moved.Wait()
		}
		s.waiting, s.dirty = false, true
	}
}
