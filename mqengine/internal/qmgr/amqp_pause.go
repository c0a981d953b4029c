package qmgr

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A message that keeps coming back is withheld from AMQP readers for a time that doubles. The messages behind it
// pass, and other programs still see it.
const (
	firstPause   = 250 * time.Millisecond
	longestPause = 8 * time.Second
	// freeBackouts and freeReleases cause no pause. Healthy readers release a message whenever they close.
	freeBackouts = 1
	freeReleases = 10
	// maxPaused limits the messages that a get must skip. At the limit, AMQP readers get nothing until a pause ends.
	maxPaused = 1000
)

// pauses holds the paused messages of one queue, by seq. A nil value has none.
type pauses struct {
	timer    timer
	until    map[uint64]int64 // Unix nanoseconds
	releases map[uint64]int
	// returning has the messages that have paused, until they leave the queue. streak counts those that have joined
	// them since a reader last committed a get, and joinedAt is the last time, in Unix milliseconds.
	returning map[uint64]returningMessage
	streak    int
	joinedAt  int64
}

type returningMessage struct {
	*message
	joinedAt int64 // Unix milliseconds
}

func (p *pauses) holds(msg *message) bool { return p != nil && p.until[msg.seq] != 0 }
func (p *pauses) isFull() bool            { return p != nil && len(p.until) >= maxPaused }

// forget runs when a message leaves the queue.
func (p *pauses) forget(msg *message) {
	if p != nil {
		delete(p.until, msg.seq)
		delete(p.releases, msg.seq)
		delete(p.returning, msg.seq)
	}
}

func (p *pauses) isReturning(msg *message) bool { return p.returning[msg.seq].message != nil }

// endStreak runs when a reader commits a get.
func (p *pauses) endStreak() {
	if p != nil {
		p.streak = 0
	}
}

// returning describes the messages that keep coming back.
func (q *queue) returning() (r api.Returning) {
	p := q.pauses
	if p == nil || len(p.returning) == 0 {
		return r
	}
	r.Streak = p.streak
	r.JoinedAt = p.joinedAt
	r.FirstJoinedAt = p.joinedAt
	for _, msg := range p.returning {
		r.Oldest = earlierArrival(r.Oldest, msg.message)
		r.FirstJoinedAt = min(r.FirstJoinedAt, msg.joinedAt)
		if msg.available() {
			r.Depth++
		}
	}
	for msg := q.next(headOfQueue); msg != nil; {
		from := msg.position()
		if !p.isReturning(msg) {
			r.OldestOther = earlierArrival(r.OldestOther, msg)
			from.seq = math.MaxUint64 - 1 // the rest of the lane is younger
		}
		msg = q.next(from)
	}
	return r
}

// earlierArrival takes 0 for no arrival.
func earlierArrival(at int64, msg *message) int64 { return min(cmp.Or(at, msg.arrived), msg.arrived) }

func (ss *sessions) pausesOf(q *queue) *pauses {
	if q.pauses == nil {
		q.pauses = &pauses{until: map[uint64]int64{}, releases: map[uint64]int{}, returning: map[uint64]returningMessage{}}
		q.pauses.timer.handler = pauseTimer{ss, q}
	}
	return q.pauses
}

func (ss *sessions) pauseReleased(now time.Time, msg *message) {
	p := ss.pausesOf(msg.queue)
	p.releases[msg.seq]++
	ss.pause(now, msg, p.releases[msg.seq]-freeReleases)
}

// pause starts the nth pause of a message. It does nothing if n is below 1.
func (ss *sessions) pause(now time.Time, msg *message, n int) {
	if n < 1 {
		return
	}
	length := firstPause
	for ; n > 1 && length < longestPause; n-- {
		length *= 2
	}
	p, until := ss.pausesOf(msg.queue), now.Add(length).UnixNano()
	p.until[msg.seq] = until
	if !p.isReturning(msg) {
		p.streak++
		p.joinedAt = now.UnixMilli()
		p.returning[msg.seq] = returningMessage{msg, p.joinedAt}
	}
	if p.timer.pos == 0 || until < p.timer.when {
		ss.timers.set(&p.timer, until)
	}
}

type pauseTimer struct {
	sessions *sessions
	queue    *queue
}

// timeout ends the pauses that are due, and serves the waiting AMQP readers.
func (t pauseTimer) timeout(fx *Effects) {
	ss, p := t.sessions, t.queue.pauses
	var next int64
	for seq, until := range p.until {
		if until <= fx.now.UnixNano() {
			delete(p.until, seq)
		} else if next == 0 || until < next {
			next = until
		}
	}
	if next != 0 {
		ss.timers.set(&p.timer, next)
	}
	for _, w := range slices.Clone(t.queue.waiters) {
		if !w.consumesByAMQP() || w.handle.mayGet() != mqi.MQRC_NONE {
			continue
		}
		if msg := ss.findForAMQP(fx, &w.getCall); msg != nil {
			ss.queues.stopWaiting(fx.now, w)
			ss.answerGet(fx, w.conn, &w.getCall, msg)
		} else if w.want.isUnfinished {
			ss.timers.set(&p.timer, fx.now.Add(scanPause).UnixNano())
		} else if w.want.any() {
			return
		}
	}
}
