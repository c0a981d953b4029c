package filework

import (
	"sync"
	"sync/atomic"
	"time"
)

// patience is long enough for a sound disk, and short enough for an alert or a request.
const patience = time.Second

// Task runs one kind of work, one call at a time. Only the newest of the calls that wait for their turn runs.
// The zero value is ready for use.
type Task struct {
	worker sync.WaitGroup

	mu        sync.Mutex
	busySince time.Time // when the running call began; zero if none runs
	next      func()
	nextEnded chan struct{}
}

// Run is RunWithin with a limit of one second.
func (t *Task) Run(work func()) bool { return t.RunWithin(patience, work) }

// RunWithin reports whether work, or newer work in its place, has ended in time. The limit counts from the start of
// the call that is running, so only the first callers wait for a hung disk.
func (t *Task) RunWithin(limit time.Duration, work func()) bool {
	t.mu.Lock()
	if t.next == nil {
		t.nextEnded = make(chan struct{})
	}
	t.next = work
	if t.busySince.IsZero() {
		t.busySince = time.Now()
		t.worker.Go(t.drain)
	}
	ended, wait := t.nextEnded, limit-time.Since(t.busySince)
	t.mu.Unlock()
	select {
	case <-ended:
		return true
	case <-time.After(wait):
		return false
	}
}

func (t *Task) drain() {
	t.mu.Lock()
	for t.next != nil {
		work, ended := t.next, t.nextEnded
		t.next = nil
		t.busySince = time.Now()
		t.mu.Unlock()
		work()
		t.mu.Lock()
		close(ended)
	}
	t.busySince = time.Time{}
	t.mu.Unlock()
}

// Wait returns when all work has ended. No call of Run may begin meanwhile.
func (t *Task) Wait() { t.worker.Wait() }

// Value is a result that is read from files. The zero value is ready for use.
type Value[T any] struct {
	task Task
	last atomic.Pointer[T]
}

// Read returns the result of read, or the last one if the disk does not answer in time.
func (v *Value[T]) Read(read func() T) T {
	v.task.Run(func() { v.last.Store(new(read())) })
	return v.Last()
}

// Last returns the newest result, or the zero value before the first.
func (v *Value[T]) Last() (result T) {
	if last := v.last.Load(); last != nil {
		return *last
	}
	return result
}
