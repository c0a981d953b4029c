package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// reservationTime is how long the messages of a stopped reader wait for a move.
const reservationTime = 4 * time.Second

// reservation hides the messages of a stopped reader from the queue's other readers. Those are often threads of the
// same program, and would block too. A move still sees the messages, and so does a handle that can only browse.
type reservation struct {
	queues   *queues
	queue    *queue
	messages map[position]bool
	timer    timer
}

// reserve reserves the messages that a connection has got from q. The caller then backs them out.
func (ss *sessions) reserve(now time.Time, c *conn, q *queue) {
	r := &reservation{queues: ss.queues, queue: q, messages: map[position]bool{}}
	for _, msg := range c.unit.entries {
		if msg.queue == q && msg.state == msgGot {
			r.messages[msg.position()] = true
		}
	}
	if len(r.messages) == 0 {
		return
	}
	q.reservations = append(q.reservations, r)
	r.timer.handler = r
	ss.timers.set(&r.timer, now.Add(reservationTime).UnixNano())
}

// timeout offers the messages that have not moved to the readers.
func (r *reservation) timeout(fx *Effects) {
	q := r.queue
	q.reservations = without(q.reservations, r)
	var left []*message
	for p := range r.messages {
		if msg := q.at(p); msg != nil {
			left = append(left, msg)
		}
	}
	r.queues.announceInOrder(fx, left)
}

// mustSkip reports whether a message is reserved, and the handle could take it, now or after a browse. An exclusive
// reader gets it, because it relies on the order and prevents every move.
func (g *getCall) mustSkip(msg *message) bool {
	reservations := msg.queue.reservations
	if len(reservations) == 0 || g.handle.input == 0 || g.handle.input == mqi.MQOO_INPUT_EXCLUSIVE {
		return false
	}
	return slices.ContainsFunc(reservations, func(r *reservation) bool { return r.messages[msg.position()] })
}
