package qmgr

import (
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
)

// countMovedConfirmed counts a moved message that the partner has committed. A message that the partner sent
// back or forwarded still counts as in transit.
func (ch *channels) countMovedConfirmed(s *sender, msg *message) {
	f := ch.queues.moveFate(msg)
	if f == nil {
		return
	}
	outcome, why := channel.Delivered, mqi.MQRC_NONE
	for _, x := range s.fx.Fates {
		if x.Pos == msg.seq {
			outcome, why = x.Outcome, x.Reason
		}
	}
	switch {
	case outcome == channel.PassedOn, outcome == channel.SentBack:
		return
	case why != mqi.MQRC_NONE:
		f.Dead++
		f.Why[why.String()]++
	default:
		f.Arrived++
		f.To[s.machine.Stats().Partner]++
	}
	f.Transit--
}

// sendBack sends an undeliverable moved message back to its source queue. On failure nothing has changed.
// It fails for a message that is already on its way back, which is then treated like any undeliverable one.
// The result is reasonWait if w, which may be nil, decides to wait for the full repositories.
func (ch *channels) sendBack(fx *Effects, msg *message, why mqi.Reason, w nameWaiter) mqi.Reason {
	source := msg.moved
	if source == nil || source.back != mqi.MQRC_NONE {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	if source.qmgr == ch.catalog.name {
		return ch.returnToSource(fx, msg, why)
	}
	to := ch.resolver.route(fx, routeRequest{Name: source.queue, QMgr: source.qmgr, Bind: bindOnOpen, Deadline: true, Waiter: w})
	switch to.Status {
	case routeTransmit:
	case routeWait:
		return reasonWait
	default:
		return max(to.Reason, mqi.MQRC_UNKNOWN_OBJECT_NAME)
	}
	back, returned := *msg, *source
	returned.back = why
	back.moved = &returned
	back.to = addressedTo(source.queue, source.qmgr, to.Channel)
	return ch.queues.putMessage(fx, nil, to.XmitQ, &back)
}

// returnToSource puts a moved message back on its source queue. It ignores the queue's current attributes and
// limits, because the message was safe there and must not be lost. The message must be on no queue.
func (ch *channels) returnToSource(fx *Effects, msg *message, why mqi.Reason) mqi.Reason {
	q := ch.catalog.localQueue(msg.moved.queue)
	if q == nil {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	if f := ch.queues.moveFate(msg); f != nil {
		if f.Transit > 0 {
			f.Transit--
		} else { // the queue behind a gateway has refused it
			f.Arrived--
		}
		f.Refused++
		f.Why[why.String()]++
		if len(f.Back) >= maxMoveBack {
			f.Back = append(f.Back[:0], f.Back[1:]...)
		}
		f.Back = append(f.Back, keyOf(msg))
	}
	msg.hops = 0
	msg.clearTransit()
	lastPut := q.lastPut
	ch.queues.assignPosition(fx.now, q, msg)
	q.arrived, q.lastPut = q.arrived-1, lastPut // a returned message is not a new put
	msg.state = msgAvailable
	ch.queues.insert(q, msg)
	ch.queues.storeMessage(fx, msg)
	if q.attr.trigger != trigNone {
		ch.notices.triggerArrival(fx, q, msg)
	}
	ch.queues.announce(fx, q, msg)
	return mqi.MQRC_NONE
}
