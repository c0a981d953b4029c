package actions

import (
	"context"
	"slices"
	"sort"
	"sync"
	"time"
)

// moveLine orders the runs that wait for a slot by the age of their oldest message. When hundreds of queues
// move at once, the last run begins long after the first, and must not be the one with the oldest messages.
type moveLine struct {
	mu      sync.Mutex
	waiting []*waitingRun // oldest first
}

type waitingRun struct {
	oldest  time.Time     // when its oldest message was put
	changed chan struct{} // signals that it has become, or is no longer, the first in line
}

// acquire waits for a free slot, and returns false if ctx ends first. Only the first in line may take one.
func (l *moveLine) acquire(ctx context.Context, slots chan<- struct{}, oldest time.Time) bool {
	run := &waitingRun{oldest: oldest, changed: make(chan struct{}, 1)}
	l.join(run)
	defer l.leave(run)
	for {
		var free chan<- struct{}
		if l.isFirst(run) {
			free = slots
		}
		select {
		case free <- struct{}{}:
			return true
		case <-run.changed:
		case <-ctx.Done():
			return false
		}
	}
}

func (l *moveLine) join(run *waitingRun) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := sort.Search(len(l.waiting), func(i int) bool { return l.waiting[i].oldest.After(run.oldest) })
	if i == 0 {
		l.signalFirst()
	}
	l.waiting = slices.Insert(l.waiting, i, run)
}

func (l *moveLine) leave(run *waitingRun) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = slices.DeleteFunc(l.waiting, func(r *waitingRun) bool { return r == run })
	l.signalFirst()
}

func (l *moveLine) isFirst(run *waitingRun) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting[0] == run
}

// signalFirst makes the first run check its place again. The lock is held.
func (l *moveLine) signalFirst() {
	if len(l.waiting) > 0 {
		select {
		case l.waiting[0].changed <- struct{}{}:
		default:
		}
	}
}
