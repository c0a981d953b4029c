package local

import (
	"context"
	"sync"
)

// watchBatch is the maximum number of events in one frame.
const watchBatch = 1024

// WatchHub distributes changes to watchers.
type WatchHub struct {
	mu       sync.Mutex
	watchers map[*Watcher]struct{}
	closed   bool
}

// Watcher is one subscription. It merges undelivered changes by queue, so it never holds more entries than
// there are queues.
type Watcher struct {
	hub  *WatchHub
	Wake chan struct{} // holds a token when changes are pending or the watcher has ended

	mu      sync.Mutex
	pending map[string]ChangeKind
	order   []string
	closed  bool
}

// NewWatchHub returns an empty hub.
func NewWatchHub() *WatchHub { return &WatchHub{watchers: make(map[*Watcher]struct{})} }

// Subscribe adds a watcher. It returns nil if the hub is closed.
func (h *WatchHub) Subscribe() *Watcher {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return nil
	}
	w := &Watcher{hub: h, Wake: make(chan struct{}, 1), pending: make(map[string]ChangeKind)}
	h.watchers[w] = struct{}{}
	return w
}

// Watched reports whether the hub has any watchers.
func (h *WatchHub) Watched() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.watchers) > 0
}

// Tell merges changes into the pending changes of every watcher. It never blocks.
func (h *WatchHub) Tell(list []Change) {
	if len(list) == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for w := range h.watchers {
		w.merge(list)
	}
}

// Close ends every watcher.
func (h *WatchHub) Close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for w := range h.watchers {
		w.end()
	}
	clear(h.watchers)
}

func (w *Watcher) merge(list []Change) {
	w.mu.Lock()
	for _, c := range list {
		if _, ok := w.pending[c.Queue]; !ok {
			w.order = append(w.order, c.Queue)
		}
		w.pending[c.Queue] |= c.Kind
	}
	w.mu.Unlock()
	w.signal()
}

func (w *Watcher) signal() {
	select {
	case w.Wake <- struct{}{}:
	default:
	}
}

func (w *Watcher) end() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.signal()
}

// Cancel ends the subscription from the reader's side.
func (w *Watcher) Cancel() {
	w.hub.mu.Lock()
	delete(w.hub.watchers, w)
	w.hub.mu.Unlock()
	w.end()
}

// Take appends up to watchBatch pending changes to into. It returns false once the watcher has ended.
func (w *Watcher) Take(into []Change) ([]Change, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := min(len(w.order), watchBatch)
	for _, queue := range w.order[:n] {
		into = append(into, Change{Queue: queue, Kind: w.pending[queue]})
		delete(w.pending, queue)
	}
	rest := copy(w.order, w.order[n:])
	clear(w.order[rest:])
	w.order = w.order[:rest]
	if rest > 0 {
		w.signal()
	}
	return into, !w.closed
}

// Stream sends the watcher's changes to out until the watcher or ctx ends. It closes out.
func (w *Watcher) Stream(ctx context.Context, out chan<- Change) {
	defer close(out)
	defer w.Cancel()
	var list []Change
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.Wake:
		}
		var open bool
		list, open = w.Take(list[:0])
		for _, c := range list {
			select {
			case out <- c:
			case <-ctx.Done():
				return
			}
		}
		if !open {
			return
		}
	}
}
