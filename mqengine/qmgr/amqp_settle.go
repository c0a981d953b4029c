package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

// label describes one entry in the unit of work of an AMQP session.
type label struct {
	part       call.Part
	added      int64   // Unix milliseconds
	reader     *handle // nil for a put
	isEnlisted bool
}

// labelNewEntries labels the entries that a call has just added to an AMQP session's unit of work.
func (c *conn) labelNewEntries(now time.Time, part call.Part, reader *handle) {
	for c.isAMQP && len(c.labels) < len(c.unit.entries) {
		c.labels = append(c.labels, label{part: part, added: now.UnixMilli(), reader: reader})
	}
}

// isAtWork reports whether an AMQP reader has a message in an open transaction.
func (h *handle) isAtWork() bool { return h.enlisted > 0 }

func (c *conn) enlist(part call.Part) {
	for i := len(c.labels) - 1; i >= 0; i-- { // it is among the newest
		if l := &c.labels[i]; l.part == part {
			l.isEnlisted = true
			l.reader.enlisted++
			return
		}
	}
}

// settle implements call.Settle.
func (ss *sessions) settle(fx *Effects, c *conn, req *call.Settle) {
	for _, part := range req.Enlisted {
		c.enlist(part)
	}
	if len(req.Fates) > 0 {
		ss.endParts(fx, c, func(part call.Part) call.Fate { return req.Fates[part] })
	}
}

// loseParts undoes the open work of an AMQP session that ends. Only the client's own word commits anything.
func (ss *sessions) loseParts(fx *Effects, c *conn) {
	ss.endParts(fx, c, func(call.Part) call.Fate { return call.Lost })
}

// endedEntry is an entry that has left its unit of work.
type endedEntry struct {
	label
	msg  *message
	fate call.Fate
}

// takeParts removes the entries that have a fate from the unit of work. The rest is as old as its oldest entry.
func (c *conn) takeParts(fateOf func(call.Part) call.Fate) (ended []endedEntry) {
	u, kept := &c.unit, 0
	for i, l := range c.labels {
		fate := fateOf(l.part)
		if fate == 0 {
			u.entries[kept], c.labels[kept] = u.entries[i], l
			kept++
			continue
		}
		onlyWaited := l.reader != nil && l.reader.isAtWork() && !l.isEnlisted
		if fate == call.Lost && onlyWaited {
			fate = call.Release
		}
		ended = append(ended, endedEntry{l, u.entries[i], fate})
	}
	u.entries = slices.Delete(u.entries, kept, len(u.entries))
	c.labels = slices.Delete(c.labels, kept, len(c.labels))
	if kept > 0 {
		u.started = c.labels[0].added
	}
	for _, e := range ended {
		if e.isEnlisted {
			e.reader.enlisted--
		}
	}
	return ended
}

// endParts ends the parts for which fateOf is not 0.
func (ss *sessions) endParts(fx *Effects, c *conn, fateOf func(call.Part) call.Fate) {
	var committed unitOfWork
	var returned []*message
	for _, e := range c.takeParts(fateOf) {
		isPut := e.reader == nil
		if isPut {
			c.unit.pending.take(e.msg.pendingBytes())
			ss.queues.pending.take(e.msg.pendingBytes())
		}
		switch {
		case e.msg.queue == nil: // its dynamic queue was deleted meanwhile
		case e.fate == call.Commit:
			committed.entries = append(committed.entries, e.msg)
		case isPut:
			ss.queues.removeMessage(fx, e.msg.queue, e.msg)
		default:
			ss.returnMessage(fx, e.msg, e.fate)
			returned = append(returned, e.msg)
		}
	}
	ss.queues.announceInOrder(fx, returned)
	ss.queues.commit(fx, &committed)
}

// returnMessage undoes a get. It sets the message aside or pauses it, if that is due.
func (ss *sessions) returnMessage(fx *Effects, msg *message, fate call.Fate) {
	ss.queues.undoGet(msg)
	if fate == call.Release {
		ss.pauseReleased(fx.now, msg)
		return
	}
	ss.queues.countBackout(fx, msg)
	isHopeless := fate == call.Reject || msg.isPoison()
	if !isHopeless || !ss.setAside(fx, msg) {
		ss.pause(fx.now, msg, int(msg.md.BackoutCount)-freeBackouts)
	}
}
