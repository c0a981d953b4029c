package transport

import "sync"

// Budget limits the total size of the long frames that several links receive at the same time. Frames get
// their shares in the order of their requests. A waiting frame is not read further, which blocks its sender
// too. A nil or zero Budget has no limit.
type Budget struct {
	mu    sync.Mutex
	size  int
	taken int
	queue []*share
}

// share is one frame's request for a part of the budget.
type share struct {
	bytes int
	ready chan struct{} // closed when it is granted
}

// NewBudget returns a budget of size bytes. A larger frame is admitted when no other frame holds a share.
func NewBudget(size int) *Budget { return &Budget{size: size} }

// take waits for a share. It returns false if done is closed first.
func (b *Budget) take(bytes int, done <-chan struct{}) bool {
	if b == nil || b.size == 0 {
		return true
	}
	s := b.request(bytes)
	select {
	case <-s.ready:
		return true
	default:
	}
	select {
	case <-s.ready:
		return true
	case <-done:
		b.cancel(s)
		return false
	}
}

// request queues a request for a share, which may be granted at once.
func (b *Budget) request(bytes int) *share {
	s := &share{bytes, make(chan struct{})}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.queue = append(b.queue, s)
	b.grant()
	return s
}

// fits reports whether a share can be granted now. An oversized share fits if the budget is unused.
func (b *Budget) fits(bytes int) bool { return b.taken == 0 || b.taken+bytes <= b.size }

// release returns a share to the budget.
func (b *Budget) release(bytes int) {
	if b == nil || b.size == 0 || bytes == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.taken -= bytes
	b.grant()
}

// grant grants waiting requests in order, as long as they fit.
func (b *Budget) grant() {
	for len(b.queue) > 0 && b.fits(b.queue[0].bytes) {
		b.taken += b.queue[0].bytes
		close(b.queue[0].ready)
		b.queue = b.queue[1:]
	}
}

// cancel withdraws a request, or releases its share if it was already granted.
func (b *Budget) cancel(s *share) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range b.queue {
		if b.queue[i] == s {
			b.queue = append(b.queue[:i], b.queue[i+1:]...)
			b.grant()
			return
		}
	}
	b.taken -= s.bytes // granted concurrently with the cancellation
	b.grant()
}
