package mqengine

import (
	"errors"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/transport"
)

// localsMax is how many local applications may be connected.
const localsMax = 4096

// locals serves the socket for local applications, with one goroutine per connection.
type locals struct {
	listener     transport.Listener // nil: no socket
	helloTimeout time.Duration      // how long to wait for a connection's hello
	wg           sync.WaitGroup
	pending      pendingLinks

	mu     sync.Mutex
	open   map[transport.Link]struct{}
	closed bool
}

func newLocals(listener transport.Listener) *locals {
	return &locals{listener: listener, open: make(map[transport.Link]struct{})}
}

func (l *locals) start(q *QueueManager) {
	if l.listener != nil {
		l.wg.Go(func() { l.accept(q) })
	}
}

func (l *locals) accept(q *QueueManager) {
	for {
		link, err := l.listener.Accept()
		if err != nil {
			if !errors.Is(err, transport.ErrClosed) {
				q.logf("AMQ9208E", "The socket of local applications has ended: %v", err)
			}
			return
		}
		if !l.add(link) {
			l.drop(link)
			continue
		}
		if old := l.pending.enter(link); old != nil {
			q.logf("AMQ9513E", "Too many new local connections without a request; one was closed.")
			l.drop(old)
		}
		l.wg.Go(func() {
			defer l.remove(link)
			q.serve(link)
		})
	}
}

// drop closes a link that has not sent a hello. It carries no work, so the error is ignored.
func (l *locals) drop(link transport.Link) { l.wg.Go(func() { _ = link.Close() }) }

// overLimit reports whether more than localsMax applications are connected, not counting pending links.
func (l *locals) overLimit() bool {
	pending := l.pending.count()
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.open)-pending > localsMax
}

func (l *locals) add(link transport.Link) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	l.open[link] = struct{}{}
	return true
}

func (l *locals) remove(link transport.Link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.open, link)
}

// close ends the listener and all connections, and waits for their goroutines.
func (l *locals) close() error {
	l.mu.Lock()
	l.closed = true
	all := make([]transport.Link, 0, len(l.open))
	for link := range l.open {
		all = append(all, link)
	}
	l.mu.Unlock()
	var err error
	if l.listener != nil {
		err = l.listener.Close()
	}
	for _, link := range all {
		l.wg.Go(func() { _ = link.Close() }) // the session's goroutine logs the error
	}
	l.wg.Wait()
	return err
}
