package qmgr

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// lock hides a browsed message from all other handles. The message still counts in CURDEPTH.
func (h *handle) lock(msg *message) {
	msg.state = msgLocked
	h.locked = msg
}

// holds reports whether the handle has locked the message.
func (h *handle) holds(msg *message) bool {
	return msg != nil && h.locked == msg && msg.state == msgLocked
}

// unlock makes the handle's locked message available again. It returns false if there is none.
func (qs *queues) unlock(fx *Effects, h *handle) bool {
	msg := h.locked
	h.locked = nil
	if msg == nil || msg.state != msgLocked {
		return false
	}
	msg.state = msgAvailable
	msg.queue.lanes[msg.lane].freed(msg.seq)
	qs.announce(fx, msg.queue, msg)
	return true
}

// unlockCall implements MQGET with MQGMO_UNLOCK, which returns no message.
func (qs *queues) unlockCall(fx *Effects, c *conn, tag uint64, h *handle, gmo *mqi.GMO) {
	switch {
	case gmo.Options&^(mqi.MQGMO_UNLOCK|mqi.MQGMO_NO_SYNCPOINT|mqi.MQGMO_FAIL_IF_QUIESCING) != 0:
		c.fail(fx, tag, mqi.MQRC_OPTIONS_ERROR)
	case !h.has(mqi.MQOO_BROWSE):
		c.fail(fx, tag, mqi.MQRC_NOT_OPEN_FOR_BROWSE)
	case !qs.unlock(fx, h):
		c.fail(fx, tag, mqi.MQRC_NO_MSG_LOCKED)
	default:
		c.ok(fx, tag, &api.GetResult{MD: mqi.NewMD(), ResolvedQName: h.queue.name})
	}
}

// withLockedVisible calls look while the handle's own locked message is temporarily available.
func (h *handle) withLockedVisible(look func()) {
	msg := h.locked
	if !h.holds(msg) {
		look()
		return
	}
	msg.state = msgAvailable
	msg.queue.lanes[msg.lane].freed(msg.seq)
	look()
	if msg.queue != nil {
		msg.state = msgLocked
	}
}
