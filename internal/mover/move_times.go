package mover

import (
	"maps"
	"sync"
	"time"
)

// moveRetention is how long sampled rows keep the time of a finished run. It is long enough for a rule
// that samples only a few times an hour.
const moveRetention = time.Hour

// moveTimes records when runs took messages off queues. The queue manager counts these as gets,
// and rules must not mistake them for the work of a reader.
type moveTimes struct {
	mu      sync.Mutex
	running map[string]int
	ended   map[string]time.Time
}

// beginUnit records that a unit of work is about to get messages from a queue. The caller calls end after the unit,
// with false if it is sure that the unit got none.
func (m *moveTimes) beginUnit(queue string) (end func(got bool)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.running == nil {
		m.running, m.ended = map[string]int{}, map[string]time.Time{}
	}
	m.running[queue]++
	return func(got bool) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.running[queue]--
		if m.running[queue] == 0 {
			delete(m.running, queue)
		}
		if got {
			m.ended[queue] = time.Now()
		}
	}
}

// LastMoveTimes returns the last time at which messages were moved, for each local queue with a recent run.
func (m *Mover) LastMoveTimes() map[string]time.Time {
	t, now := &m.times, time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.ended, func(_ string, at time.Time) bool { return now.Sub(at) > moveRetention })
	last := maps.Clone(t.ended)
	for queue := range t.running {
		last[queue] = now
	}
	return last
}
