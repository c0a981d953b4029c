package qmgr

import (
	"strings"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A late reply is a message for the temporary queue of an AMQP client that has gone. Nobody can ever read it, so it is
// discarded and counted. As a dead letter it would fill the memory, and a refusal would make the replier repeat its work.

// isGoneTemporary reports whether an address names an AMQP client's temporary queue that this queue manager lacks.
func (k *catalog) isGoneTemporary(name, qmgr string) bool {
	isHere := qmgr == "" || qmgr == k.name
	return isHere && strings.HasPrefix(name, call.TemporaryPrefix) && k.queues[name] == nil
}

// isLateReply reports whether a message that has failed for this reason is a late reply.
func (k *catalog) isLateReply(name, qmgr string, why mqi.Reason) bool {
	return why == mqi.MQRC_UNKNOWN_OBJECT_NAME && k.isGoneTemporary(name, qmgr)
}

// resolveForPut is resolveOutput for an application, whose late replies must not fail.
func (rs *resolver) resolveForPut(r resolving, name, qmgr string, bind bindType) (destination, mqi.Reason) {
	d, reason := rs.resolveOutput(r, name, qmgr, bind)
	if rs.catalog.isLateReply(d.name, d.qmgr, reason) {
		d.isGone = true
		return d, mqi.MQRC_NONE
	}
	return d, reason
}

// discardIfLate discards a message that has failed for this reason, if it is a late reply. The message is on no queue.
func (ns *notices) discardIfLate(fx *Effects, msg *message, why mqi.Reason) bool {
	if !ns.catalog.isLateReply(msg.targetQ(), msg.targetQMgr(), why) {
		return false
	}
	ns.queues.lateReplies++
	ns.report(fx, msg, mqi.MQRO_EXCEPTION, int32(why))
	fx.dropBody(msg.body)
	return true
}
