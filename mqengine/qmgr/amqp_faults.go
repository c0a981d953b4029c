package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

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
