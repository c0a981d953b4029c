package qmgr

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// readers lists the connections that have a queue open for input. With req.Stop it ends those that match
// the request, and backs out their units of work so that the messages can move; see reservation.
func (ss *sessions) readers(fx *Effects, c *conn, tag uint64, req *api.ReadersReq) {
	q := ss.catalog.localQueue(req.Queue)
	if q == nil {
		c.fail(fx, tag, mqi.MQRC_UNKNOWN_OBJECT_NAME)
		return
	}
	res := &api.ReadersResult{}
	var conns []*conn
	for _, other := range ss.sortedConns() {
		if r, ok := other.reads(q); ok {
			res.Readers, conns = append(res.Readers, r), append(conns, other)
		}
	}
	// Describe all readers before stopping any, because a backout can hand messages to waiting readers.
	for i, other := range conns {
		if r := &res.Readers[i]; req.Stop && other != c && shouldStop(req, r, fx.now) {
			ss.reserve(fx.now, other, q)
			ss.disconnect(fx, Disconnect{Conn: other.id, Abrupt: true})
			fx.Stopped = append(fx.Stopped, other.id)
			r.Stopped = true
		}
	}
	c.ok(fx, tag, res)
}

// reads describes the connection as a reader of q. It returns false if it does not have q open for input.
func (c *conn) reads(q *queue) (r api.ConnectedReader, ok bool) {
	for _, h := range c.handlesWithJobs() {
		if h == nil || h.queue != q || h.input == 0 {
			continue
		}
		ok = true
		r.Asked = max(r.Asked, h.lastCall)
		// While an AMQP reader works on a message, its listener already waits for the next one.
		isIdle := h.busy && !h.isAtWork()
		r.Waiting = r.Waiting || isIdle
		if since, isBound := c.jobSince(h); since != 0 {
			r.JobSince = min(since, cmp.Or(r.JobSince, since))
			r.JobIsBound = r.JobIsBound || isBound
		}
	}
	r.Conn, r.Appl = c.identifier(), c.appl
	r.Appl.Tag = c.applName()
	r.Unit = len(c.unit.entries)
	if r.Unit > 0 {
		r.Since = c.unit.started
	}
	return r, ok
}

// handlesWithJobs also returns the closed handles of AMQP readers that still finish their jobs.
func (c *conn) handlesWithJobs() []*handle {
	handles := slices.Clip(c.handles)
	for _, l := range c.labels {
		if l.reader != nil && !l.isEnlisted && !slices.Contains(handles, l.reader) {
			handles = append(handles, l.reader)
		}
	}
	return handles
}

// jobSince returns JobSince and JobIsBound of ConnectedReader for one handle. An AMQP session may have just one thread.
// Unless a transaction shows its job, that can be any of its messages.
func (c *conn) jobSince(h *handle) (since int64, isBound bool) {
	hasJob := false
	showsJob := c.showsJob()
	for i, msg := range c.unit.entries {
		isOwn := msg.queue == h.queue
		isBegun := msg.state == msgGot
		if c.isAMQP {
			l := &c.labels[i]
			isOwn = l.reader == h
			onlyWaits := showsJob || (isOwn && hasJob && l.isOneByOne)
			isBegun = isBegun && (l.isEnlisted || !onlyWaits)
		}
		isOfOtherQueue := msg.queue != h.queue
		if isBegun && (isOfOtherQueue || (isOwn && !msg.mayMoveFromJob())) {
			return 0, false
		}
		if isBegun && isOwn {
			hasJob = true
			isBound = isBound || msg.bind == bindOnOpen
		}
	}
	switch {
	case !hasJob:
		return 0, false
	case c.isAMQP:
		return h.heldSince, isBound
	}
	return c.lastGetOf(h.queue), isBound
}

// mayMoveFromJob reports whether a move could take the message once its reader is disconnected; see move.eligible. A
// second try may not, or one bad message would block one reader after another. A group may be partly read.
func (msg *message) mayMoveFromJob() bool {
	becomesPoison := msg.queue.attr.boThresh == 1
	isInGroup := msg.grouped() || msg.segment() || msg.hasAMQPGroup()
	return msg.md.BackoutCount == 0 && !becomesPoison && !msg.addressed && !isInGroup
}

// lastGetOf returns the time of a local reader's last MQGET of a queue, or 0 while one waits.
func (c *conn) lastGetOf(q *queue) (at int64) {
	for _, h := range c.handles {
		if h == nil || h.queue != q {
			continue
		}
		if h.busy {
			return 0
		}
		at = max(at, h.lastCall)
	}
	return at
}

// shouldStop reports whether the request selects a reader to be disconnected.
func shouldStop(req *api.ReadersReq, r *api.ConnectedReader, now time.Time) bool {
	named := len(req.Conns) == 0 || slices.ContainsFunc(req.Conns, func(id string) bool { return strings.EqualFold(id, r.Conn) })
	ours := req.Owner != "" && r.Appl.Owner == req.Owner
	hangs := !r.Waiting && now.UnixMilli()-r.Asked >= req.Idle
	if req.ByJob {
		hangs = r.JobSince != 0 && now.UnixMilli()-r.JobSince >= req.Idle
	}
	return named && !ours && (hangs || req.Idle == 0)
}
