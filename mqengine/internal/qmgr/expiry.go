package qmgr

import "time"

// sweepStep limits the messages that one timeout examines. The sweep continues a millisecond later.
const sweepStep = 2000

// expirySweep discards expired messages that no application gets. As in MQ, they count in CURDEPTH
// until the sweep or a get finds them.
type expirySweep struct {
	notices *notices
	timer   timer
	todo    []*queue // queues not yet scanned in this sweep
	at      position // current position in todo[0]
}

// timeout starts a sweep or continues the current one.
func (s *expirySweep) timeout(fx *Effects) {
	if len(s.todo) == 0 {
		s.todo, s.at = s.notices.queues.expiringQueues(), headOfQueue
	}
	ms := fx.now.UnixMilli()
	for budget := sweepStep; len(s.todo) > 0 && budget > 0; {
		q := s.todo[0]
		var msg *message
		if q.expiring > 0 {
			msg = q.next(s.at)
		}
		budget--
		if msg == nil {
			s.todo[0] = nil
			s.todo, s.at = s.todo[1:], headOfQueue
			continue
		}
		s.at = msg.position()
		if msg.available() && msg.expired(ms) {
			s.notices.expire(fx, q, msg)
		}
	}
	if len(s.todo) > 0 {
		s.notices.timers.set(&s.timer, fx.now.UnixNano()+int64(time.Millisecond))
		return
	}
	s.todo = nil
	s.notices.timers.set(&s.timer, fx.now.Add(s.notices.catalog.cfg.ExpiryInterval).UnixNano())
}

// expiringQueues returns the queues that have messages with an expiry, sorted by name.
func (qs *queues) expiringQueues() []*queue {
	var out []*queue
	for _, q := range qs.catalog.sortedQueues() {
		if q.expiring > 0 {
			out = append(out, q)
		}
	}
	return out
}
