package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/mqi"
)

// An AMQP link outlasts a passing fault, because Spring keeps using a cached producer or consumer that has ended.

// checkInhibited checks that a handle may get, and generates the inhibit event if not. The listener repeats the get
// of an AMQP reader, so only the first failure has an event.
func (ss *sessions) checkInhibited(fx *Effects, h *handle) mqi.Reason {
	reason := h.mayGet()
	isRetry := h.conn.isAMQP && h.wasInhibited
	h.wasInhibited = reason != mqi.MQRC_NONE
	if h.wasInhibited && !isRetry {
		ss.notices.inhibitEvent(fx.now, h.conn, reason, h.queue.name)
	}
	return reason
}

// invalidate marks a handle whose definition was altered with FORCE. An AMQP reader stops waiting on the former queue.
func (ss *sessions) invalidate(fx *Effects, h *handle) {
	h.changed = true
	i := slices.IndexFunc(h.conn.waiters, func(w *waiter) bool { return w.handle == h })
	if h.reopens != nil && i >= 0 {
		w := h.conn.waiters[i]
		ss.queues.stopWaiting(fx.now, w)
		h.conn.fail(fx, w.tag, mqi.MQRC_OBJECT_CHANGED)
	}
}

// currentHandle is like handleOf, but replaces an AMQP link's changed handle with a new one under the same number. If
// that open fails, the changed handle stays for the next attempt. With reasonWait, the result has the awaited destination.
func (ss *sessions) currentHandle(fx *Effects, c *conn, number uint32, last bool) (*handle, mqi.Reason) {
	old, reason := c.handleOf(number)
	if reason != mqi.MQRC_OBJECT_CHANGED || old.reopens == nil {
		return old, reason
	}
	if reason := ss.catalog.checkAMQPOpen(c, old.reopens); reason != mqi.MQRC_NONE {
		return old, reason
	}
	h, reason := ss.openHandle(fx, c, old.reopens, nil, last)
	if reason != mqi.MQRC_NONE {
		return h, reason
	}
	h.reopens, h.workers = old.reopens, old.workers
	h.number, old.number = old.number, h.number
	c.handles[h.number-1], c.handles[old.number-1] = h, old
	ss.closeHandle(fx, c, old.number)
	return h, mqi.MQRC_NONE
}
