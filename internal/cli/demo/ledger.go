package demo

import (
	"sync"
	"time"
)

// request is the history of one request.
type request struct {
	putAt  time.Time
	readAt time.Time // of the first read
	readOn string    // the queue manager of the first read
	reads  int
}

// ledger records when each request of an outage was put and read. It is safe for concurrent use.
type ledger struct {
	mu       sync.Mutex
	requests map[string]*request // by body
}

func newLedger() *ledger { return &ledger{requests: map[string]*request{}} }

func (l *ledger) recordPut(body string, at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests[body] = &request{putAt: at}
}

// recordRead ignores an unknown body. It belongs to the other outage, or to the playground.
func (l *ledger) recordRead(body, qmgr string, at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.requests[body]
	if r == nil {
		return
	}
	if r.reads == 0 {
		r.readAt, r.readOn = at, qmgr
	}
	r.reads++
}

// count returns the number of requests that match.
func (l *ledger) count(match func(*request) bool) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := 0
	for _, r := range l.requests {
		if match(r) {
			n++
		}
	}
	return n
}

func (l *ledger) unread() int { return l.count(func(r *request) bool { return r.reads == 0 }) }

func (l *ledger) doubled() int { return l.count(func(r *request) bool { return r.reads > 1 }) }

func (l *ledger) readOn(qmgr string) int {
	return l.count(func(r *request) bool { return r.readOn == qmgr })
}

// waitingAt returns the number of requests that had been put at that time, but not read.
func (l *ledger) waitingAt(at time.Time) int {
	return l.count(func(r *request) bool {
		wasRead := r.reads > 0 && !r.readAt.After(at)
		return !r.putAt.After(at) && !wasRead
	})
}

// late returns the number of requests that were read after more than maxWait.
func (l *ledger) late(maxWait time.Duration) int {
	return l.count(func(r *request) bool { return r.wait() > maxWait })
}

func (l *ledger) longestWait() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	var longest time.Duration
	for _, r := range l.requests {
		longest = max(longest, r.wait())
	}
	return longest
}

// wait returns the time from the put to the first read, or 0 for an unread request.
func (r *request) wait() time.Duration {
	if r.reads == 0 {
		return 0
	}
	return r.readAt.Sub(r.putAt)
}
