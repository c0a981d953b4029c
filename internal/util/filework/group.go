package filework

import (
	"context"
	"sync"
	"time"
)

// Group runs reads of many files, and at most one for each key. A file that hangs therefore keeps one goroutine, and
// delays no other file. The zero value is ready for use.
type Group[T any] struct {
	mu      sync.Mutex
	running map[string]*groupRead[T]
}

type groupRead[T any] struct {
	began  time.Time
	ended  chan struct{}
	result T
}

// Read returns the result of read, or that of a running read with the same key. It reports false if ctx ends first, or
// if that read has taken longer than limit. So only the first callers wait for a file that hangs.
func (g *Group[T]) Read(ctx context.Context, key string, limit time.Duration, read func() T) (result T, hasEnded bool) {
	r := g.start(key, read)
	select {
	case <-r.ended:
		return r.result, true
	case <-ctx.Done():
	case <-time.After(limit - time.Since(r.began)):
	}
	return result, false
}

func (g *Group[T]) start(key string, read func() T) *groupRead[T] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if r := g.running[key]; r != nil {
		return r
	}
	if g.running == nil {
		g.running = map[string]*groupRead[T]{}
	}
	r := &groupRead[T]{began: time.Now(), ended: make(chan struct{})}
	g.running[key] = r
	go func() {
		r.result = read()
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.running, key)
		close(r.ended)
	}()
	return r
}
