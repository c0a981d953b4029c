package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// deadLetter puts an undeliverable message on the dead-letter queue, with an MQDLH. It fails if that
// queue is missing or refuses the message, and then leaves the message unchanged.
func (ns *notices) deadLetter(fx *Effects, msg *message, why mqi.Reason) mqi.Reason {
	if ns.catalog.limits.deadQ == "" {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	q := ns.catalog.localBase(ns.catalog.limits.deadQ)
	switch {
	case q == nil:
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	case q.attr.xmit:
		return mqi.MQRC_Q_TYPE_ERROR
	}
	dead, rare := *msg, msg.rare.unpack()
	rare.dead = &deadLetter{reason: why, destQ: msg.targetQ(), destQMgr: msg.targetQMgr(), putBy: ns.catalog.name, at: ns.catalog.systemTime(fx.now.UnixMilli())}
	if rare.dead.destQMgr == "" {
		rare.dead.destQMgr = ns.catalog.name
	}
	dead.rare = &rare
	dead.clearTransit()
	return ns.queues.putMessage(fx, nil, q, &dead)
}
