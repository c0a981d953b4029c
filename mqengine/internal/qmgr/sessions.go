package qmgr

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// maxQueuedCalls limits the calls that may queue up behind a connection's parked call.
const maxQueuedCalls = 1024

// conn is one local application's connection.
type conn struct {
	id      ConnID
	appl    api.Appl
	unit    unitOfWork
	handles []*handle // handle n is at index n-1; nil if that number is free
	free    []uint32  // numbers of closed handles
	waiters []*waiter // gets that wait
	parked  *parked   // a call that waits for the repository, or for its turn to scan
	queued  []Call    // calls queued behind the parked one
	ended   bool
	lastPut shared[commonFields] // from the last put; the next put probably has the same
	isAMQP  bool                 // it serves a session of an AMQP client
	labels  []label              // with isAMQP, one for each entry of unit
	// backedOut lists the messages that the application has backed out since it last went on.
	backedOut []*message
	// outlived lists the recent backouts after which it went on, the oldest first.
	outlived []outlivedBackout
}

// sessions holds the connections of local applications, and implements their calls.
type sessions struct {
	catalog     *catalog
	queues      *queues
	member      *member
	resolver    *resolver
	notices     *notices
	channels    *channels
	definitions *definitions
	timers      *timers
	// perform runs a request that was parked or queued.
	perform func(fx *Effects, c *conn, tag uint64, req api.Request, last bool)

	conns     map[ConnID]*conn
	refused   map[ConnID]mqi.Reason // refused connections, with the reason that their calls get
	waiting   []*parked             // calls that wait for the repository, in order
	scans     []*parked             // gets whose scan is unfinished, in the order of their turns
	scanTimer timer
	quiescing bool       // a controlled shutdown has started
	parts     []*message // reusable buffer for answerGet
}

func (ss *sessions) connect(ev Connect) {
	if ss.quiescing {
		ss.refused[ev.Conn] = mqi.MQRC_Q_MGR_QUIESCING
		return
	}
	if len(ss.conns) >= ss.catalog.cfg.MaxConns {
		ss.refused[ev.Conn] = mqi.MQRC_MAX_CONNS_LIMIT_REACHED
		return
	}
	if p := ev.Appl.Principal; p != "" {
		if !ss.catalog.authorityOf(p).allows(authQMgr, "", "CONNECT") {
			ss.refused[ev.Conn] = mqi.MQRC_NOT_AUTHORIZED
			return
		}
		ev.Appl.UserID = p
	}
	ss.conns[ev.Conn] = &conn{id: ev.Conn, appl: ev.Appl}
}

// disconnect ends a connection. MQDISC commits its unit of work; an abrupt end backs it out.
func (ss *sessions) disconnect(fx *Effects, ev Disconnect) {
	delete(ss.refused, ev.Conn)
	c := ss.conns[ev.Conn]
	if c == nil {
		return
	}
	delete(ss.conns, ev.Conn)
	c.ended = true
	if p := c.parked; p != nil {
		ss.unpark(p)
		discard(fx, p.req)
	}
	for _, call := range c.queued {
		discard(fx, call.Request)
	}
	for len(c.waiters) > 0 {
		ss.queues.stopWaiting(fx.now, c.waiters[0])
	}
	if ev.Abrupt {
		c.suspectLastBackouts(fx.now)
	}
	switch {
	case c.isAMQP:
		ss.loseParts(fx, c)
	case ev.Abrupt:
		ss.queues.backout(fx, c)
	default:
		ss.queues.commit(fx, &c.unit)
	}
	for i, h := range c.handles {
		if h != nil {
			ss.closeHandle(fx, c, uint32(i)+1)
		}
	}
}

// cancel ends a waiting MQGET or MQOPEN.
func (ss *sessions) cancel(fx *Effects, c *conn, tag uint64) {
	for _, w := range c.waiters {
		if w.tag == tag {
			ss.queues.stopWaiting(fx.now, w)
			c.fail(fx, tag, mqi.MQRC_NO_MSG_AVAILABLE)
			return
		}
	}
	if p := c.parked; p != nil && p.tag == tag {
		ss.unpark(p)
		discard(fx, p.req)
		c.fail(fx, tag, cancelledReason(p.req))
		ss.runQueued(fx, c)
		return
	}
	for i, call := range c.queued {
		if call.Tag == tag {
			discard(fx, call.Request)
			c.queued = slices.Delete(c.queued, i, i+1)
			c.fail(fx, tag, cancelledReason(call.Request))
			return
		}
	}
}

// runQueued runs the calls that were queued behind a parked one.
func (ss *sessions) runQueued(fx *Effects, c *conn) {
	for len(c.queued) > 0 && c.parked == nil {
		call := c.queued[0]
		c.queued = slices.Delete(c.queued, 0, 1)
		ss.perform(fx, c, call.Tag, call.Request, false)
	}
	if len(c.queued) == 0 {
		c.queued = nil
	}
}

func (c *conn) reply(fx *Effects, tag uint64, reason mqi.Reason, result any) {
	c.replyWithDetail(fx, tag, reason, result, "")
}

func (c *conn) replyWithDetail(fx *Effects, tag uint64, reason mqi.Reason, result any, detail string) {
	r := Reply{Conn: c.id, Tag: tag, Reason: reason, Result: result, Detail: detail}
	switch reason {
	case mqi.MQRC_NONE:
	case mqi.MQRC_TRUNCATED_MSG_ACCEPTED, mqi.MQRC_TRUNCATED_MSG_FAILED, mqi.MQRC_PRIORITY_EXCEEDS_MAXIMUM:
		r.CompCode = mqi.MQCC_WARNING
	case mqi.MQRC_INCOMPLETE_GROUP, mqi.MQRC_INCOMPLETE_MSG: // only a warning if there is a result
		r.CompCode = mqi.MQCC_WARNING
		if result == nil {
			r.CompCode = mqi.MQCC_FAILED
		}
	default:
		r.CompCode, r.Result = mqi.MQCC_FAILED, nil
	}
	fx.Replies = append(fx.Replies, r)
}

func (c *conn) ok(fx *Effects, tag uint64, result any) {
	fx.Replies = append(fx.Replies, Reply{Conn: c.id, Tag: tag, Result: result})
}

// closed replies to an MQCLOSE. An incomplete group is only a warning.
func (c *conn) closed(fx *Effects, tag uint64, reason mqi.Reason) {
	if reason == mqi.MQRC_INCOMPLETE_GROUP || reason == mqi.MQRC_INCOMPLETE_MSG {
		fx.Replies = append(fx.Replies, Reply{Conn: c.id, Tag: tag, CompCode: mqi.MQCC_WARNING, Reason: reason})
		return
	}
	c.fail(fx, tag, reason)
}

func (c *conn) fail(fx *Effects, tag uint64, reason mqi.Reason) {
	c.reply(fx, tag, reason, nil)
}

// handleOf finds an open handle.
func (c *conn) handleOf(n uint32) (*handle, mqi.Reason) {
	if n == 0 || int(n) > len(c.handles) || c.handles[n-1] == nil {
		return nil, mqi.MQRC_HOBJ_ERROR
	}
	h := c.handles[n-1]
	switch {
	case h.queue != nil && h.queue.deleted:
		return h, mqi.MQRC_Q_DELETED
	case h.changed:
		return h, mqi.MQRC_OBJECT_CHANGED
	}
	return h, mqi.MQRC_NONE
}

// newHandle registers h and returns its number.
func (c *conn) newHandle(h *handle) uint32 {
	if n := len(c.free); n > 0 {
		number := c.free[n-1]
		c.free = c.free[:n-1]
		c.handles[number-1] = h
		return number
	}
	c.handles = append(c.handles, h)
	return uint32(len(c.handles))
}

// openHandles returns the number of open handles.
func (c *conn) openHandles() int { return len(c.handles) - len(c.free) }

// sortedConns returns the connections in the order in which they connected.
func (ss *sessions) sortedConns() []*conn {
	out := make([]*conn, 0, len(ss.conns))
	for _, c := range ss.conns {
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b *conn) int { return cmp.Compare(a.id, b.id) })
	return out
}

// extConn returns EXTCONN, the first half of every connection identifier: AMQC and the queue manager's
// name, in hexadecimal.
func (ss *sessions) extConn() string {
	b := []byte("AMQC            ")
	copy(b[4:], ss.catalog.name)
	return strings.ToUpper(hex.EncodeToString(b))
}
