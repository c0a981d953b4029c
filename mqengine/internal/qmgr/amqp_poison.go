package qmgr

import "github.com/situationd/situationd/mqengine/mqi"

// reasonBackoutThreshold is the reason in the dead-letter header of a message that was set aside.
const reasonBackoutThreshold mqi.Reason = 2362 // MQRC_BACKOUT_THRESHOLD_REACHED

// maxSetAside limits the messages that one get sets aside. It delivers the next one.
const maxSetAside = 1000

// isPoison reports whether the message's backout count has reached BOTHRESH, at which applications give up on it.
func (msg *message) isPoison() bool {
	limit := msg.queue.attr.boThresh
	return limit > 0 && msg.md.BackoutCount >= limit
}

// consumesByAMQP reports whether the get would hand a message to an AMQP reader.
func (g *getCall) consumesByAMQP() bool { return g.handle.conn.isAMQP && !g.has(browseOptions) }

// findForAMQP returns the first message that an AMQP reader may get now. It sets poison messages aside on the way.
func (ss *sessions) findForAMQP(fx *Effects, g *getCall) *message {
	q := g.handle.queue
	if q.pauses.isFull() {
		return nil
	}
	from, setAside := headOfQueue, 0
	for {
		msg := ss.findFor(fx, g, from)
		if msg == nil {
			return nil
		}
		from = msg.position()
		if q.pauses.holds(msg) {
			continue
		}
		if !msg.isPoison() || setAside == maxSetAside || !ss.setAside(fx, msg) {
			return msg
		}
		setAside++
	}
}

// withholds reports whether a waiting get must not receive a message that has become available.
func (ss *sessions) withholds(fx *Effects, g *getCall, msg *message) bool {
	if g.mustSkip(msg) {
		return true
	}
	if !g.consumesByAMQP() {
		return false
	}
	if pauses := msg.queue.pauses; pauses.isFull() || pauses.holds(msg) {
		return true
	}
	return msg.isPoison() && ss.setAside(fx, msg)
}

// setAside moves an available message to its queue's BOQNAME, or else to the dead-letter queue. If both refuse it,
// the message stays as it is.
func (ss *sessions) setAside(fx *Effects, msg *message) bool {
	q := msg.queue
	toBackoutQueue := ss.putOnBackoutQueue(fx, msg)
	if toBackoutQueue != mqi.MQRC_NONE {
		if toDeadQueue := ss.putOnDeadQueue(fx, msg); toDeadQueue != mqi.MQRC_NONE {
			logf(fx, "SIT0130W", "A message that its reader cannot process stays on queue '%s': BOQNAME gave %s, and DEADQ gave %s. Define one of them, or make room there.",
				q.name, toBackoutQueue, toDeadQueue)
			return false
		}
	}
	ss.queues.takeMessage(fx, q, msg)
	ss.notices.depthFell(fx.now, q)
	return true
}

// successor returns a copy that can take over the message's body on another queue.
func (msg *message) successor() *message {
	next := *msg
	next.queue = nil
	next.links = nil
	next.stored = false
	next.md.BackoutCount = 0
	next.setOutlived(0)
	return &next
}

func (ss *sessions) putOnBackoutQueue(fx *Effects, msg *message) mqi.Reason {
	name := msg.queue.attr.public.BoQName
	if name == "" || ss.catalog.localBase(name) == msg.queue {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	d, reason := ss.resolver.resolveOutput(resolving{fx: fx, last: true}, name, "", bindNotFixed)
	if reason != mqi.MQRC_NONE {
		return reason
	}
	return ss.notices.putResolved(fx, &d, msg.successor())
}

func (ss *sessions) putOnDeadQueue(fx *Effects, msg *message) mqi.Reason {
	if ss.catalog.localBase(ss.catalog.limits.deadQ) == msg.queue {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	dead := msg.successor()
	dead.to = addressedTo(msg.queue.name, "", "")
	return ss.notices.deadLetter(fx, dead, reasonBackoutThreshold)
}
