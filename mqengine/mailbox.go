package mqengine

import (
	"sync"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/store"
)

// Bounds of the mailbox and of a turn.
const (
	// mailboxMax is the maximum number of queued events. Beyond it, post blocks.
	mailboxMax = 8192
	// mailboxBytes limits the queued bytes from clients and partners. Once it is reached, post blocks for items
	// of any size.
	mailboxBytes = 64 << 20
	// turnEvents and turnBytes end a turn, so that one unit does not grow without limit.
	turnEvents = 1024
	turnBytes  = 4 << 20
)

// item is an event for the actor, together with its message bodies.
type item struct {
	event  qmgr.Event
	body   numberedBody   // of a put
	bodies []numberedBody // of a batch
	// weight is how many bytes the event keeps in memory while it waits.
	weight int
	// inspect reads the machine, in the actor's goroutine.
	inspect func(*qmgr.Machine)
	// after runs when all effects of the event are durable and released.
	after func()
}

func (it *item) size() int {
	n := len(it.body.data)
	for i := range it.bodies {
		n += len(it.bodies[i].data)
	}
	return n
}

// numberedBody is a message body with its ID.
type numberedBody struct {
	id   store.BodyID
	data []byte
}

// mailbox is the actor's bounded queue of events.
type mailbox struct {
	wake chan struct{} // holds a token when items are queued or the mailbox has closed

	mu     sync.Mutex
	room   sync.Cond
	items  []item
	weight int // of all items
	closed bool
}

func newMailbox() *mailbox {
	m := &mailbox{wake: make(chan struct{}, 1)}
	m.room.L = &m.mu
	return m
}

// post adds an event, blocking while the mailbox is full. It returns false if the mailbox is closed.
func (m *mailbox) post(it item) bool {
	m.mu.Lock()
	for (len(m.items) >= mailboxMax || m.weight >= mailboxBytes) && !m.closed {
		m.room.Wait()
	}
	if m.closed {
		m.mu.Unlock()
		return false
	}
	m.items = append(m.items, it)
	m.weight += it.weight
	first := len(m.items) == 1
	m.mu.Unlock()
	if first {
		m.signal()
	}
	return true
}

func (m *mailbox) signal() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// take removes and returns as many items as fit in one turn. It reuses the empty slice into as a buffer. If
// items remain, it signals wake again.
func (m *mailbox) take(into []item) []item {
	m.mu.Lock()
	defer m.mu.Unlock()
	n, size := 0, 0
	for n < len(m.items) && n < turnEvents && size < turnBytes {
		size += m.items[n].size()
		m.weight -= m.items[n].weight
		n++
	}
	if n == len(m.items) {
		into, m.items = m.items, into[:0]
	} else {
		into = append(into[:0], m.items[:n]...)
		rest := copy(m.items, m.items[n:])
		clear(m.items[rest:])
		m.items = m.items[:rest]
		m.signal()
	}
	if m.closed {
		m.signal() // the actor may have just consumed the token that close sent
	}
	m.room.Broadcast()
	return into
}

// finished reports whether the mailbox is closed and empty.
func (m *mailbox) finished() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.closed && len(m.items) == 0
}

// close rejects further events. Queued events can still be taken.
func (m *mailbox) close() {
	m.mu.Lock()
	m.closed = true
	m.room.Broadcast()
	m.mu.Unlock()
	m.signal()
}
