package qmgr

import (
	"bytes"
	"slices"

	"github.com/situationd/situationd/mqengine/mqi"
)

// A moved group arrives one message at a time, and its queue may fill, drain or change in between.
// The first message therefore decides for the group: the others follow it onto the queue, or back
// to the source.

// refusedKey is the key of the record that lists the ids of groups whose first message was refused,
// oldest first. The list is stored because a group may span batches, and thus a restart.
const refusedKey = "refused-groups"

// maxRefused limits that list. An entry is needed only until the group's last message has arrived.
const maxRefused = 64

// putArrived puts an arrived message on its queue. On failure the message is unchanged.
func (r *receiver) putArrived(msg *message) mqi.Reason {
	if !msg.movedGroup() {
		return r.ch.deliver(r.out, msg, r)
	}
	group := msg.md.group()
	refused := slices.Collect(slices.Chunk(r.ch.records[refusedKey], len(group.GroupId)))
	same := func(id []byte) bool { return bytes.Equal(id, group.GroupId[:]) }
	first, known := group.MsgSeqNumber <= 1 && group.Offset == 0, slices.ContainsFunc(refused, same)
	if known && !first {
		return mqi.MQRC_INCOMPLETE_GROUP
	}
	reason := r.ch.deliver(r.out, msg, r)
	if r.joinGroup(msg, reason, first) {
		reason = mqi.MQRC_NONE
	}
	if first && (known || reason != mqi.MQRC_NONE) {
		refused = slices.DeleteFunc(refused, same)
		if reason != mqi.MQRC_NONE {
			refused = append(refused, group.GroupId[:])
		}
		r.ch.setRecord(r.out, refusedKey, bytes.Join(refused[max(0, len(refused)-maxRefused):], nil))
	}
	return reason
}

// joinGroup puts a refused message on its queue anyway, if the rest of its group is already there.
// It reports whether it did.
func (r *receiver) joinGroup(msg *message, refusal mqi.Reason, first bool) bool {
	switch refusal {
	case mqi.MQRC_PUT_INHIBITED, mqi.MQRC_CLUSTER_PUT_INHIBITED, mqi.MQRC_Q_FULL, mqi.MQRC_MSG_TOO_BIG_FOR_Q:
	case mqi.MQRC_Q_SPACE_NOT_AVAILABLE:
		if msg.persistent() { // the disk may be full
			return false
		}
	default:
		return false
	}
	q := r.ch.catalog.localBase(msg.targetQ())
	if q == nil || msg.targetQMgr() != r.ch.catalog.name {
		return false
	}
	// Messages of a higher priority may have overtaken the first one.
	if first && len(q.grouping()[msg.md.group().GroupId]) == 0 {
		return false
	}
	msg.dropArrivalReport()
	msg.clearTransit()
	msg.capExpiry(r.out.now, q.attr.capExpiry)
	r.ch.queues.assignPosition(r.out.now, q, msg)
	r.ch.queues.makeAvailable(r.out, q, msg)
	return true
}

// dropArrivalReport keeps a moved message from confirming its arrival a second time.
func (msg *message) dropArrivalReport() {
	if msg.moved != nil && msg.md.report()&mqi.MQRO_COA != 0 {
		md := msg.md.unpack()
		md.Report &^= mqi.MQRO_COA_WITH_FULL_DATA
		msg.md = packMD(md, msg.md.origin())
	}
}

// lacksRoomAsMoved reports whether a moved message would take the last tenth of its new queue. That room is for new
// messages, which would become dead letters, while a moved one merely returns.
func (msg *message) lacksRoomAsMoved(q *queue) bool {
	isOnWayOut := msg.moved != nil && msg.moved.back == mqi.MQRC_NONE
	return isOnWayOut && q.depth >= q.attr.maxDepth-q.attr.maxDepth/10
}
