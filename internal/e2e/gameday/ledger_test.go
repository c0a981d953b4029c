package gameday

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// request is one message that the sender put, or tried to.
type request struct {
	queue     int
	put, read time.Time
	to        string // the queue manager that the sender's put chose; empty if the put failed
	reads     int
	gone      bool // a lost host took it along
}

// waiting reports whether a reader has yet to get the request.
func (r *request) waiting() bool { return r.to != "" && r.reads == 0 && !r.gone }

// lowering is one command that took an instance out of the balancing.
type lowering struct {
	qmgr  string
	queue int
	at    time.Time
}

// ledger records the requests of a play and the work of its watchdog.
type ledger struct {
	logger hclog.Logger

	mu        sync.Mutex
	requests  []request // by number
	lowerings []lowering
	alters    int
	moves     int
}

// add records a request before its put, since a reader may get it before the put returns.
func (l *ledger) add(queue int) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests = append(l.requests, request{queue: queue, put: time.Now()})
	return len(l.requests) - 1
}

func (l *ledger) update(n int, change func(*request)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change(&l.requests[n])
}

func (l *ledger) read(n int, qmgr string) {
	l.update(n, func(r *request) {
		r.read, r.reads = time.Now(), r.reads+1
		if wait := r.read.Sub(r.put); wait > maxWait {
			l.logger.Info("a request is late", "wait", wait, "sent_to", r.to, "read_at", qmgr)
		}
	})
}

// loseAt marks the requests that wait at a queue manager as lost with its host.
func (l *ledger) loseAt(qmgr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; r.waiting() && r.to == qmgr {
			r.gone = true
		}
	}
}

func (l *ledger) moved(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.moves += n
}

func (l *ledger) altered(qmgr string, queue int, lowered bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.alters++
	if lowered {
		l.lowerings = append(l.lowerings, lowering{qmgr, queue, time.Now()})
	}
}

// changes is the number of ALTERs and moved messages so far.
func (l *ledger) changes() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.alters + l.moves
}

// waiting is the number of requests that are neither read nor gone.
func (l *ledger) waiting() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if l.requests[i].waiting() {
			n++
		}
	}
	return n
}

// oldestWait returns the time for which the oldest unread request has waited, or 0.
func (l *ledger) oldestWait() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.requests, func(r request) bool { return r.waiting() }); i >= 0 {
		return time.Since(l.requests[i].put)
	}
	return 0
}

// loweredSoonAfter reports whether the request's instance was lowered within d of the put.
func (l *ledger) loweredSoonAfter(r *request, d time.Duration) bool {
	return slices.ContainsFunc(l.lowerings, func(low lowering) bool {
		after := low.at.Sub(r.put)
		return low.qmgr == r.to && low.queue == r.queue && after >= 0 && after <= d
	})
}
