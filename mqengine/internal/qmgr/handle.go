package qmgr

import (
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// handle is an open object of one connection.
type handle struct {
	conn    *conn
	number  uint32
	name    string // the object name given to MQOPEN
	options int32
	object  *queue // the opened definition; nil for a name known only in the cluster, or for the queue manager
	queue   *queue // the resolved local or transmission queue; nil if each put chooses one
	input   int32  // MQOO_INPUT_SHARED or MQOO_INPUT_EXCLUSIVE, with AS_Q_DEF resolved; 0 if not open for input
	dest    destination
	changed bool   // a definition on its path was altered with FORCE: calls get MQRC_OBJECT_CHANGED
	created *queue // the dynamic queue that this open created; a temporary one is deleted on close

	selection *selection // which messages the handle sees; nil for all
	cursor    position   // browse cursor
	resume    position   // where a browse in logical order resumes after a group
	locked    *message   // MQGMO_LOCK
	saved     *context   // MQOO_SAVE_ALL_CONTEXT
	busy      bool       // a get is waiting on the handle
	enlisted  int        // gets that an AMQP reader has added to an open transaction
	held      int        // gets that an AMQP reader has not ended, enlisted or not
	heldSince int64      // Unix milliseconds at which that reader's oldest job began; see amqp_jobs.go
	workers   int        // of that reader, once it has shown them
	lastCall  int64      // Unix milliseconds of the open, or of the last start or end of an MQGET
	// The handle's group position for each kind of call.
	putting, getting, browsing groupPosition

	wasInhibited bool         // the last get has met GET(DISABLED)
	reopens      *api.OpenReq // opens an AMQP link's queue again once the handle has changed; nil for other handles
}

func (h *handle) has(option int32) bool { return h.options&option != 0 }

// attach adds the handle to its queue and updates the open counts.
func (ss *sessions) attach(fx *Effects, h *handle) {
	q := h.queue
	if q == nil {
		return
	}
	q.handles = append(q.handles, h)
	if h.selection != nil {
		q.selections = append(q.selections, h.selection)
	}
	if h.input != 0 {
		q.inputs++
		q.exclusive = h.input == mqi.MQOO_INPUT_EXCLUSIVE
		appl := &h.conn.appl
		q.readers = append(q.readers, api.Reader{Tag: appl.Tag, Owner: appl.Owner, User: appl.UserID, Host: appl.Conn})
	}
	if h.has(mqi.MQOO_OUTPUT) {
		q.outputs++
	}
	q.listOwnOutputs(h)
	fx.touch(q)
}

// detach undoes attach.
func (ss *sessions) detach(fx *Effects, h *handle) {
	q := h.queue
	if q == nil {
		return
	}
	if i := slices.Index(q.handles, h); i >= 0 {
		q.unlistReader(i)
		q.handles = slices.Delete(q.handles, i, i+1)
	}
	if h.selection != nil {
		q.selections = without(q.selections, h.selection)
	}
	if len(q.handles) == 0 {
		q.handles, q.selections = nil, nil
	}
	if h.input != 0 {
		q.inputs--
		q.exclusive = false
	}
	if h.has(mqi.MQOO_OUTPUT) {
		q.outputs--
	}
	q.listOwnOutputs(h)
	fx.touch(q)
}

// unlistReader removes q.handles[at] from q.readers, if it is a reader. It changes no element, because samples share them.
func (q *queue) unlistReader(at int) {
	if q.handles[at].input == 0 {
		return
	}
	i := 0
	for _, h := range q.handles[:at] {
		if h.input != 0 {
			i++
		}
	}
	switch {
	case len(q.readers) == 1:
		q.readers = nil
	case i == 0:
		q.readers = q.readers[1:]
	default:
		q.readers = append(q.readers[:i:i], q.readers[i+1:]...)
	}
}

// listOwnOutputs rebuilds q.ownOut, if opening or closing h affects it.
func (q *queue) listOwnOutputs(h *handle) {
	if h.has(mqi.MQOO_OUTPUT) && h.conn.appl.Owner != "" {
		q.ownOut = nil
		for _, x := range q.handles {
			if x.has(mqi.MQOO_OUTPUT) && x.conn.appl.Owner != "" {
				q.ownOut = append(q.ownOut, api.Reader{Tag: x.conn.appl.Tag, Owner: x.conn.appl.Owner})
			}
		}
	}
}

// close implements MQCLOSE.
func (ss *sessions) close(fx *Effects, c *conn, number uint32, options int32) mqi.Reason {
	h, reason := c.handleOf(number)
	if h == nil {
		return reason
	}
	if options&^(mqi.MQCO_DELETE|mqi.MQCO_DELETE_PURGE) != 0 || options == mqi.MQCO_DELETE|mqi.MQCO_DELETE_PURGE {
		return mqi.MQRC_OPTIONS_ERROR
	}
	q := h.queue
	if options != 0 {
		if reason := h.mayDelete(options); reason != mqi.MQRC_NONE {
			return reason
		}
	}
	ss.closeHandle(fx, c, number)
	if options != 0 && !q.deleted {
		ss.definitions.deleteQueue(fx, q)
	}
	return h.incomplete()
}

// mayDelete checks MQCO_DELETE and MQCO_DELETE_PURGE. Only the handle that created a temporary dynamic
// queue may delete it, even with messages on it. Other handles on a deleted queue get MQRC_Q_DELETED.
func (h *handle) mayDelete(options int32) mqi.Reason {
	q := h.queue
	switch {
	case q == nil || h.object != q || !q.attr.dynamic:
		return mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE
	case q.attr.temporary && h.created != q:
		return mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE
	case q.attr.temporary:
		return mqi.MQRC_NONE
	case q.uncommitted > 0, options == mqi.MQCO_DELETE && q.live() > 0:
		return mqi.MQRC_Q_NOT_EMPTY
	}
	return mqi.MQRC_NONE
}

// incomplete returns the warning for an MQCLOSE in the middle of a group.
func (h *handle) incomplete() mqi.Reason {
	for _, p := range [...]*groupPosition{&h.putting, &h.getting, &h.browsing} {
		if reason := p.incomplete(); reason != mqi.MQRC_NONE {
			return reason
		}
	}
	return mqi.MQRC_NONE
}

// closeHandle closes a handle unconditionally, and fails its waiting gets.
func (ss *sessions) closeHandle(fx *Effects, c *conn, number uint32) {
	h := c.handles[number-1]
	c.handles[number-1] = nil
	c.free = append(c.free, number)
	for i := 0; h.busy && i < len(c.waiters); {
		if w := c.waiters[i]; w.handle == h {
			ss.queues.stopWaiting(fx.now, w)
			c.fail(fx, w.tag, mqi.MQRC_HOBJ_ERROR)
			continue
		}
		i++
	}
	if h.input != 0 && h.holds(h.locked) {
		ss.queues.markFailedGet(fx, h.locked)
	}
	ss.queues.unlock(fx, h)
	ss.detach(fx, h)
	if h.input != 0 && h.queue != nil && h.queue.attr.trigger != trigNone {
		ss.notices.triggerClose(fx, h.queue)
	}
	if q := h.created; q != nil && q.attr.temporary && !q.deleted {
		ss.definitions.deleteQueue(fx, q)
	}
}
