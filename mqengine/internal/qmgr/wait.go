package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// maxWaiters is how many gets of one connection may wait at a time.
const maxWaiters = 1024

// waiter is an MQGET that waits for a message.
type waiter struct {
	getCall
	queues *queues
	conn   *conn
	timer  timer
}

// wait suspends a get until a message arrives or the interval, in milliseconds, has passed.
func (qs *queues) wait(now time.Time, c *conn, g *getCall, interval int32) {
	w := &waiter{getCall: *g, queues: qs, conn: c}
	c.waiters = append(c.waiters, w)
	g.handle.busy = true
	q := g.handle.queue
	at := len(q.waiters)
	for !w.want.any() && at > 0 && q.waiters[at-1].want.any() {
		at-- // as in MQ, a get with match conditions is served before gets without any
	}
	q.waiters = slices.Insert(q.waiters, at, w)
	if interval != mqi.MQWI_UNLIMITED {
		w.timer.handler = w
		qs.timers.set(&w.timer, now.UnixNano()+int64(interval)*int64(time.Millisecond))
	}
}

// timeout fails the get with MQRC_NO_MSG_AVAILABLE.
func (w *waiter) timeout(fx *Effects) {
	w.queues.stopWaiting(fx.now, w)
	w.conn.fail(fx, w.tag, mqi.MQRC_NO_MSG_AVAILABLE)
}

// stopWaiting removes a waiting get. The caller sends the reply.
func (qs *queues) stopWaiting(now time.Time, w *waiter) {
	w.handle.lastCall = now.UnixMilli()
	qs.timers.stop(&w.timer)
	q := w.handle.queue
	q.waiters = without(q.waiters, w)
	w.conn.waiters = without(w.conn.waiters, w)
	w.handle.busy = slices.ContainsFunc(w.conn.waiters, func(x *waiter) bool { return x.handle == w.handle })
}

// without removes x from list and preserves the order.
func without[T comparable](list []T, x T) []T {
	if i := slices.Index(list, x); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// offer passes a newly available message to the first waiting get that matches it. Waiting browses
// ahead of that get receive it too.
func (ss *sessions) offer(fx *Effects, q *queue, msg *message) {
	// An AMQP reader waits for its next message while it still works. An idle reader goes first.
	if skippedSome := ss.offerTo(fx, q, msg, false); skippedSome {
		ss.offerTo(fx, q, msg, true)
	}
}

// offerTo offers a message to the readers that are at work, or to the others.
func (ss *sessions) offerTo(fx *Effects, q *queue, msg *message, atWork bool) (skippedSome bool) {
	ms := fx.now.UnixMilli()
	for i := 0; i < len(q.waiters) && msg.available() && !msg.expired(ms); {
		w := q.waiters[i]
		if w.handle.isAtWork() != atWork {
			skippedSome = true
			i++
			continue
		}
		chosen := msg
		if w.has(groupOptions) {
			chosen, _ = ss.choose(fx, &w.getCall)
		} else if !w.want.matches(msg) || !w.reaches(msg) || ss.withholds(fx, &w.getCall, msg) {
			chosen = nil
		}
		if chosen == nil {
			i++
			continue
		}
		ss.queues.stopWaiting(fx.now, w)
		c, reason := w.conn, w.handle.mayGet()
		if w.options&browseOptions == 0 && w.underSyncpoint(chosen) && ss.queues.full(&c.unit) {
			reason = mqi.MQRC_SYNCPOINT_LIMIT_REACHED
		}
		if reason != mqi.MQRC_NONE {
			c.fail(fx, w.tag, reason)
			continue
		}
		ss.answerGet(fx, c, &w.getCall, chosen)
	}
	return skippedSome
}

// reaches reports whether the message is after the cursor of a waiting BROWSE_NEXT. It is true for other gets.
func (w *waiter) reaches(msg *message) bool {
	at := w.handle.cursor
	isBehindCursor := int(msg.lane) < at.lane || (int(msg.lane) == at.lane && msg.seq > at.seq)
	return !w.has(mqi.MQGMO_BROWSE_NEXT) || at.seq == 0 || isBehindCursor
}

// refuseWaiters fails every waiting get on a queue, for example when GET(DISABLED) is set.
func (qs *queues) refuseWaiters(fx *Effects, q *queue, reason mqi.Reason) {
	for len(q.waiters) > 0 {
		w := q.waiters[0]
		qs.stopWaiting(fx.now, w)
		w.conn.fail(fx, w.tag, reason)
	}
}
