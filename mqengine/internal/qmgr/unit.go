package qmgr

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

// unitOfWork holds one connection's uncommitted puts and gets.
type unitOfWork struct {
	entries []*message // puts and gets in order; a message's state shows which it is
	spare   []*message // the previous unit's slice, kept for reuse
	started int64      // Unix milliseconds of the first entry
	logged  int64      // likewise of the first persistent entry, or 0
	pending pending
	places  []savedPosition
}

// full reports whether MAXUMSGS is reached.
func (qs *queues) full(u *unitOfWork) bool { return len(u.entries) >= qs.catalog.limits.maxUncommitted }

func (u *unitOfWork) add(now time.Time, msg *message) {
	if len(u.entries) == 0 {
		u.started, u.logged = now.UnixMilli(), 0
	}
	if u.logged == 0 && msg.persistent() {
		u.logged = now.UnixMilli()
	}
	u.entries = append(u.entries, msg)
	msg.unit = u
}

// keptEntries is the largest capacity of an entries slice that is kept for reuse.
const keptEntries = 64

// end empties the unit and returns its entries, which stay valid until release. A waiting get may add
// an entry to the next unit before then.
func (u *unitOfWork) end() []*message {
	done := u.entries
	u.entries, u.spare = u.spare, nil
	return done
}

func (u *unitOfWork) release(done []*message) {
	clear(u.places)
	u.places = u.places[:0]
	if cap(done) <= keptEntries {
		clear(done)
		u.spare = done[:0]
	}
}

// endUnit empties a unit of work, releases its pending bytes and returns its entries.
func (qs *queues) endUnit(u *unitOfWork) []*message {
	qs.pending.take(u.pending)
	u.pending = pending{}
	return u.end()
}

// commit commits a unit of work. It writes all changes to one store unit, then announces the new messages.
func (qs *queues) commit(fx *Effects, u *unitOfWork) {
	entries := qs.endUnit(u)
	available := entries[:0] // collects the puts in place; each entry is read before it is overwritten
	for _, msg := range entries {
		switch q := msg.queue; {
		case q == nil: // its dynamic queue was deleted meanwhile
		case msg.state == msgPut:
			q.uncommitted--
			msg.unit = nil
			qs.storeMessage(fx, msg)
			msg.state = msgAvailable
			q.lanes[msg.lane].freed(msg.seq)
			qs.arrived(fx, q, msg)
			available = append(available, msg)
		default:
			if msg.md.report() != 0 {
				qs.events.delivered(fx, msg)
			}
			fx.Unit.Sync = fx.Unit.Sync || msg.stored
			q.pauses.endStreak()
			qs.removeMessage(fx, q, msg)
		}
	}
	qs.announceInOrder(fx, available)
	u.release(entries)
}

// backout undoes a connection's unit of work. It removes the puts, and makes the gets available at their old positions.
func (qs *queues) backout(fx *Effects, c *conn) {
	u := &c.unit
	entries := qs.endUnit(u)
	for _, b := range u.places {
		*b.place = b.was
	}
	available := entries[:0]
	for _, msg := range entries {
		switch q := msg.queue; {
		case q == nil:
		case msg.state == msgPut:
			qs.removeMessage(fx, q, msg)
		default:
			qs.countBackout(fx, c, msg, call.BackOut)
			qs.undoGet(msg)
			available = append(available, msg)
		}
	}
	qs.announceInOrder(fx, available)
	u.release(entries)
}

// undoGet makes a message available again at its old position. The caller announces it.
func (qs *queues) undoGet(msg *message) {
	q := msg.queue
	msg.unit = nil
	q.uncommitted--
	q.depth++
	msg.state = msgAvailable
	q.lanes[msg.lane].freed(msg.seq)
}

// announceInOrder announces messages that became available together, in delivery order.
func (qs *queues) announceInOrder(fx *Effects, messages []*message) {
	if len(messages) > 1 {
		slices.SortStableFunc(messages, func(a, b *message) int {
			return cmp.Or(int(b.lane)-int(a.lane), cmp.Compare(a.seq, b.seq))
		})
	}
	for _, msg := range messages {
		if q := msg.queue; q != nil && msg.available() {
			qs.announce(fx, q, msg)
		}
	}
}

// announce passes a message that became available to channels and waiting gets.
func (qs *queues) announce(fx *Effects, q *queue, msg *message) {
	fx.touch(q)
	for _, s := range q.selections {
		s.reconsider(msg)
	}
	if q.attr.xmit {
		qs.events.messageAvailable(fx, q, msg)
	}
	if len(q.waiters) > 0 && msg.available() {
		qs.events.offer(fx, q, msg)
	}
}

// storeMessage writes a persistent message to the store. A stored body needs a header too, or nothing would delete it.
func (qs *queues) storeMessage(fx *Effects, msg *message) {
	if msg.persistent() || msg.bodyStored {
		qs.writeMessage(fx, msg)
	}
}

func (qs *queues) writeMessage(fx *Effects, msg *message) {
	fx.Unit.SetMessage(msg.queue.number, msg.seq, qs.headers.header(msg))
	if msg.body.ID != 0 && !msg.bodyStored {
		fx.Unit.SetBody(msg.body.ID)
		msg.bodyStored = true
	}
	msg.stored = true
	fx.Unit.Sync = true
}

// admits checks whether a queue can accept msg.
func (qs *queues) admits(q *queue, msg *message) mqi.Reason {
	a := q.attr
	switch {
	case q.deleted:
		return mqi.MQRC_Q_DELETED
	case msg.enteredByAMQP() && qs.catalog.forbidsAMQP(q, msg):
		return mqi.MQRC_NOT_AUTHORIZED
	case !a.put:
		return mqi.MQRC_PUT_INHIBITED
	case q.depth >= a.maxDepth:
		return mqi.MQRC_Q_FULL
	case msg.length() > a.maxMsgL:
		return mqi.MQRC_MSG_TOO_BIG_FOR_Q
	case q.bytes+int64(msg.length()) > a.maxBytes:
		return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	case qs.spaceLow && !msg.passesLowDisk():
		return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	case a.temporary && msg.persistent() && !msg.mayLosePersistence():
		return mqi.MQRC_PERSISTENT_NOT_ALLOWED
	}
	return mqi.MQRC_NONE
}

// passesLowDisk reports whether a message is accepted although the disk's reserve is reached. Repository commands may
// use the reserve. A stored body needs no new space, nor does a nonpersistent message, which its channel would discard.
func (msg *message) passesLowDisk() bool {
	isNonpersistentArrival := msg.hops > 0 && !msg.persistent()
	return msg.payload() != nil || msg.bodyStored || isNonpersistentArrival
}

// putMessage puts a message on a local queue, in unit or, if unit is nil, outside syncpoint. It checks
// the queue's limits, and changes nothing on failure. The message's descriptor must be complete, with
// its persistence and priority resolved.
func (qs *queues) putMessage(fx *Effects, unit *unitOfWork, q *queue, msg *message) mqi.Reason {
	if reason := qs.admits(q, msg); reason != mqi.MQRC_NONE {
		if reason == mqi.MQRC_Q_FULL {
			qs.events.queueFull(fx.now, q)
		}
		return reason
	}
	if unit != nil && qs.full(unit) {
		return mqi.MQRC_SYNCPOINT_LIMIT_REACHED
	}
	if q.attr.temporary {
		msg.md.Persistence = mqi.MQPER_NOT_PERSISTENT
	}
	added := msg.pendingBytes()
	if unit != nil && added.all > 0 {
		if reason := qs.checkPending(added); reason != mqi.MQRC_NONE {
			return reason
		}
	}
	msg.capExpiry(fx.now, q.attr.capExpiry)
	qs.assignPosition(fx.now, q, msg)
	if unit != nil {
		msg.state = msgPut
		unit.add(fx.now, msg)
		unit.pending.add(added)
		qs.pending.add(added)
		q.uncommitted++
		qs.insert(q, msg)
		fx.touch(q)
		return mqi.MQRC_NONE
	}
	qs.makeAvailable(fx, q, msg)
	return mqi.MQRC_NONE
}

// capExpiry limits a message's remaining expiry to a queue's CAPEXPRY. A limit of 0 has no effect.
func (msg *message) capExpiry(now time.Time, limit int64) {
	if limit == 0 {
		return
	}
	if at := now.UnixMilli() + limit; msg.expiresAt == 0 || msg.expiresAt > at {
		msg.expiresAt = at
	}
}

// putBack appends a message to the queue that it was just taken from. It ignores the queue's limits,
// because the message must not be lost.
func (qs *queues) putBack(fx *Effects, q *queue, msg *message) {
	qs.assignPosition(fx.now, q, msg)
	qs.makeAvailable(fx, q, msg)
}

// assignPosition assigns a message its position at the end of a queue, and counts the put.
func (qs *queues) assignPosition(now time.Time, q *queue, msg *message) {
	qs.seq++
	msg.seq = qs.seq
	msg.lane = q.laneFor(msg.md.priority())
	msg.arrived = now.UnixMilli()
	q.lastPut = msg.arrived
	q.depth++
	q.arrived++
	q.stats.put++
	q.stats.high = max(q.stats.high, q.depth)
	if q.events.high && qs.catalog.limits.perfmEvents {
		qs.events.depthRose(now, q)
	}
}

// makeAvailable inserts, stores and announces a message after assignPosition.
func (qs *queues) makeAvailable(fx *Effects, q *queue, msg *message) {
	msg.state = msgAvailable
	qs.insert(q, msg)
	qs.storeMessage(fx, msg)
	qs.arrived(fx, q, msg)
	qs.announce(fx, q, msg)
}

// arrived reports the first arrival of a message, if it may cause a report or a trigger.
func (qs *queues) arrived(fx *Effects, q *queue, msg *message) {
	if msg.md.report() != 0 || q.attr.trigger != trigNone {
		qs.events.arrive(fx, q, msg)
	}
}

// lockMessage reserves an available message for a channel. While in doubt, the message counts as an
// uncommitted get. It returns false if the message is not available on q.
func (qs *queues) lockMessage(fx *Effects, q *queue, msg *message) bool {
	if msg.queue != q || msg.state != msgAvailable {
		return false
	}
	qs.hold(fx, q, msg)
	return true
}

// hold marks an available message as got but not committed.
func (qs *queues) hold(fx *Effects, q *queue, msg *message) {
	msg.state = msgGot
	q.depth--
	q.uncommitted++
	fx.touch(q)
}

// unlockMessage undoes lockMessage. The message keeps its position.
func (qs *queues) unlockMessage(fx *Effects, q *queue, msg *message) {
	if msg.queue != q || msg.state != msgGot || msg.unit != nil {
		return
	}
	msg.state = msgAvailable
	q.depth++
	q.uncommitted--
	q.lanes[msg.lane].freed(msg.seq)
	qs.announce(fx, q, msg)
}

// removeMessage deletes the header and body of a message in any state. It does not request a sync:
// the caller decides whether the message may reappear after a crash.
func (qs *queues) removeMessage(fx *Effects, q *queue, msg *message) {
	if msg.queue != q {
		return
	}
	qs.countMovedRemoved(msg)
	qs.takeMessage(fx, q, msg)
	if msg.body.ID == 0 {
		return
	}
	if msg.bodyStored {
		fx.Unit.DeleteBody(msg.body.ID)
		msg.bodyStored = false
	}
	fx.Drop = append(fx.Drop, msg.body.ID)
}

// takeMessage takes a message off its queue and keeps its body, so that it can
// be put elsewhere in the same unit.
func (qs *queues) takeMessage(fx *Effects, q *queue, msg *message) {
	if msg.queue != q {
		return
	}
	switch msg.state {
	case msgAvailable, msgLocked:
		q.depth--
	case msgPut:
		q.depth--
		q.uncommitted--
	case msgGot:
		q.uncommitted--
	case msgFree: // not reached: a free message is on no queue
	}
	if msg.stored {
		fx.Unit.DeleteMessage(q.number, msg.seq)
		fx.Unit.Sync = fx.Unit.Sync || !msg.persistent() // a channel would not notice that it came twice
		msg.stored = false
	}
	q.pauses.forget(msg)
	qs.extract(q, msg)
	msg.state, msg.unit = msgFree, nil
	fx.touch(q)
}

// rewriteMessage stores a message's header again after a change to its fields.
func (qs *queues) rewriteMessage(fx *Effects, q *queue, msg *message) {
	if msg.stored {
		fx.Unit.SetMessage(q.number, msg.seq, qs.headers.header(msg))
	}
}
