package qmgr

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// AMQP clients may use application queues only. A name can lead elsewhere on another member, so their messages
// carry a mark, and every queue manager on the way checks them again.

// maxDefinitions is the length of the longest chain of definitions: an alias, a remote queue and a local one.
const maxDefinitions = 3

func hasReservedName(name string) bool {
	return strings.HasPrefix(name, "SYSTEM.") || strings.HasPrefix(name, "SITD.")
}

// isReserved reports whether an address is, or leads to, a queue of the queue manager or of the daemon, or a
// transmission queue. It follows this queue manager's definitions only.
func (k *catalog) isReserved(name, qmgr string) bool {
	for range maxDefinitions {
		if hasReservedName(name) || hasReservedName(qmgr) {
			return true
		}
		if alias := k.queues[qmgr]; qmgr != k.name && alias != nil && alias.def.Kind() == object.QRemote {
			qmgr = alias.attr.rqmname
		}
		q := k.queues[name]
		isElsewhere := qmgr != "" && qmgr != k.name
		if q == nil || isElsewhere {
			return false
		}
		switch q.def.Kind() {
		case object.QAlias:
			name = q.attr.target
		case object.QRemote:
			name, qmgr = q.attr.rname, q.attr.rqmname
		default:
			return q.attr.xmit
		}
	}
	return false
}

// checkAMQPOpen checks that an AMQP client may open a queue.
func (k *catalog) checkAMQPOpen(c *conn, req *api.OpenReq) mqi.Reason {
	name, qmgr := req.OD.ObjectName, req.OD.ObjectQMgrName
	if k.isReserved(name, qmgr) {
		return mqi.MQRC_NOT_AUTHORIZED
	}
	q := k.queues[name]
	isElsewhere := qmgr != "" && qmgr != k.name
	reads := req.Options&localOptions != 0
	switch {
	case q == nil || isElsewhere:
	case q.def.Kind() == object.QModel: // the open would define a queue
		return mqi.MQRC_Q_TYPE_ERROR
	case reads && q.attr.temporary && !q.isTemporaryOf(c.appl.UserID): // it may hold the replies to an administrator
		return mqi.MQRC_NOT_AUTHORIZED
	}
	return mqi.MQRC_NONE
}

// isTemporaryOf reports whether an AMQP client with this login has created the queue.
func (q *queue) isTemporaryOf(login string) bool {
	return slices.ContainsFunc(q.handles, func(h *handle) bool {
		return h.created == q && h.conn.isAMQP && h.conn.appl.UserID == login
	})
}

// markAMQP completes the descriptor of a message from an AMQP client.
func (k *catalog) markAMQP(md *mqi.MD) {
	md.PutApplType = call.ApplType
	if md.ReplyToQMgr == k.name && k.queues[md.ReplyToQ] == nil {
		md.ReplyToQMgr = "" // the cluster must find the queue
	}
}

func (msg *message) enteredByAMQP() bool {
	return msg.md.handle().Value().md.PutApplType == call.ApplType
}

// mayLosePersistence reports whether a temporary queue takes a persistent message as a nonpersistent one. JMS
// replies are persistent by default.
func (msg *message) mayLosePersistence() bool { return msg.enteredByAMQP() && !msg.bodyStored }

// forbidsAMQP reports whether a message that entered by AMQP must stay off a queue.
func (k *catalog) forbidsAMQP(q *queue, msg *message) bool {
	if msg.dead() != nil {
		return false // the queue manager has chosen the dead-letter queue
	}
	md := msg.md.handle().Value().md
	if md.ReplyToQ != "" && k.isReserved(md.ReplyToQ, md.ReplyToQMgr) {
		return true
	}
	if !q.attr.xmit {
		return hasReservedName(q.name)
	}
	// A move asks before it addresses the message, which is then still on its queue.
	isInTransit := !msg.to.zero() || msg.queue != nil
	return !isInTransit
}
