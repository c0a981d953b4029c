package simtest

import (
	"sync"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/mqengine/api"
)

// moveTracker tracks the messages that a daemon moves, to compare them with its journal.
type moveTracker struct {
	d    *simDaemon
	mu   sync.Mutex
	runs map[string]*moveRun // by queue
}

// moveRun is the state of the redistribution of one queue.
type moveRun struct {
	moved, depth, replies int
	fate                  *api.MoveFate // from the last reply about a run
	lost                  bool          // a reply was lost, so the true counts are unknown
	readers               int           // from the last reply
	since                 time.Time
	begun                 string // id of the action whose run started last
}

func newMoveTracker(d *simDaemon) *moveTracker {
	return &moveTracker{d: d, runs: map[string]*moveRun{}}
}

func (m *moveTracker) runOf(queue string) *moveRun {
	r := m.runs[queue]
	if r == nil {
		r = &moveRun{}
		m.runs[queue] = r
	}
	return r
}

// onRequest runs before each move request. Local readers take precedence: a daemon that has been notified of one
// must stop moving messages.
func (m *moveTracker) onRequest(req *api.MoveReq) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.runOf(req.To)
	if !req.DryRun && r.readers > 0 && time.Since(r.since) > time.Millisecond && m.d.alive.Load() {
		m.d.h.w.fail("%s on %s has %d readers and the daemon knows it, but still moves messages", req.To, m.d.h.name, r.readers)
	}
}

// onReply records each reply to a move request.
func (m *moveTracker) onReply(req *api.MoveReq, res *api.MoveResult, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.runOf(req.To)
	if err != nil {
		r.lost = true
		return
	}
	if res.Readers > 0 != (r.readers > 0) {
		r.since = time.Now()
	}
	if !req.DryRun {
		r.moved += len(res.Moved)
	}
	if res.Fate != nil || req.Run != 0 {
		r.fate = res.Fate
	}
	r.readers, r.depth = res.Readers, res.Depth
	r.replies++
}

// onJournalLine checks each journal line about a redistribution against the recorded replies.
func (m *moveTracker) onJournalLine(e *journal.Entry) {
	if e.Action != "redistribute" {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.runOf(e.Queue)
	if e.Result == "started" {
		r.begun, r.moved, r.lost, r.replies = e.ID, 0, false, 0
		return
	}
	w := m.d.h.w
	moved := r.moved
	// A run that fails before it starts has made no request, so r.fate belongs to an earlier run.
	if r.fate != nil && (e.Result != journal.Failed || e.ID == r.begun) {
		moved = r.fate.Arrived + r.fate.Unknown
	}
	switch {
	case e.Left == nil, e.Result == "in_doubt", e.Result == "no_change" && e.Moved == 0:
	case r.lost:
		w.unknownMoves.Add(1)
	case e.Moved != moved:
		w.fail("%s on %s: the journal reports %d moved messages (%s), want %d", e.Queue, m.d.h.name, e.Moved, e.Result, moved)
	case e.Result == "done" && r.replies > 0 && e.Remaining != r.depth:
		w.fail("%s on %s: the journal reports %d remaining messages, but the last reply showed %d", e.Queue, m.d.h.name, e.Remaining, r.depth)
	}
	r.moved, r.fate = 0, nil // the next attempt may end before its first request
}
