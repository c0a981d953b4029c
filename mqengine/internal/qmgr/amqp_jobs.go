package qmgr

import "time"

// The clock of an AMQP reader shows how long its job has run. A reader with one worker answers between two jobs, so
// each answer restarts its clock. In a pool, each job has its own, and the oldest counts.

// hold counts a delivery. A prefetched message is no sign of life, so only the first one starts the clock.
func (h *handle) hold(now time.Time) {
	if h.held == 0 {
		h.heldSince = now.UnixMilli()
	}
	h.held++
	h.startJobs(now)
}

// endJob counts the end of a delivery. Its time does not count for the session's other queues, because their messages
// may have waited for the same thread.
func (h *handle) endJob(now time.Time) {
	for _, other := range h.conn.handles {
		if other != nil && other.held > 0 && other.queue != h.queue {
			bothHeldSince := max(other.heldSince, h.heldSince)
			other.delayJobs(now, now.UnixMilli()-bothHeldSince)
		}
	}
	h.held--
	h.heldSince = now.UnixMilli()
	h.startJobs(now)
}

// startJobs starts the clock of each message for which a pool has a worker.
func (h *handle) startJobs(now time.Time) {
	if h.workers < 2 {
		return
	}
	labels, free := h.conn.labels, h.workers
	for i := 0; i < len(labels) && free > 0; i++ {
		l := &labels[i]
		if l.reader != h {
			continue
		}
		if l.begun == 0 {
			l.begun = now.UnixMilli()
		}
		h.heldSince = min(h.heldSince, l.begun)
		free--
	}
}

func (h *handle) delayJobs(now time.Time, by int64) {
	h.heldSince += by
	for i := range h.conn.labels {
		if l := &h.conn.labels[i]; l.reader == h && l.begun != 0 {
			l.begun = min(l.begun+by, now.UnixMilli())
		}
	}
}
