package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
)

// deliver puts a message that arrived over a channel on the queue that its targetQ and targetQMgr name.
// A message that is not bound is resolved again, so it is forwarded to another instance if the local one
// is now put-inhibited. On failure the message is unchanged, and the caller can dead-letter it.
// The result is reasonWait if w decides to wait for the full repositories.
func (ch *channels) deliver(fx *Effects, msg *message, w nameWaiter) mqi.Reason {
	if ch.queues.lacksMemoryForArrival(msg) {
		return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	}
	to, reason := ch.resolver.resolveArrival(resolving{fx: fx, last: true, waiter: w}, msg)
	if reason != mqi.MQRC_NONE {
		return reason
	}
	if to.Status != routeTransmit && msg.lacksRoomAsMoved(to.Queue) {
		return mqi.MQRC_Q_FULL
	}
	before, moved, md := msg.to, msg.moved, msg.md
	q := to.Queue
	if to.Status == routeTransmit {
		q = to.XmitQ
		msg.address(&to, msg.bind)
	} else {
		msg.dropArrivalReport()
		msg.clearTransit()
	}
	reason = ch.queues.putMessage(fx, nil, q, msg)
	if reason != mqi.MQRC_NONE {
		msg.to, msg.moved, msg.md = before, moved, md
	}
	return reason
}

// fixedRoute returns the route of a destination that needs no further workload choice.
func (d *destination) fixedRoute(own string) routeResult {
	if d.local != nil {
		return routeResult{Status: routeLocal, Queue: d.local, TargetQ: d.local.name, TargetQMgr: own}
	}
	return d.fixed
}

// deliverHere puts an unbound message on the local instance of its queue. It is the last resort when the
// workload algorithm finds no destination, because the instances of a higher rank are put-inhibited.
// Otherwise the channel would stop. The update that enables those instances may be queued behind the
// message on the same channel, and would then never arrive.
func (ch *channels) deliverHere(fx *Effects, msg *message) mqi.Reason {
	q := ch.catalog.localBase(msg.targetQ())
	if msg.targetQMgr() != "" || q == nil || !ch.catalog.queues[msg.targetQ()].attr.put {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	own := *msg
	own.dropArrivalReport()
	own.clearTransit()
	return ch.queues.putMessage(fx, nil, q, &own)
}
