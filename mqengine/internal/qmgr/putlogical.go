package qmgr

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// maxGroupNumber is the highest sequence number in a group, and the highest offset in a logical message.
const maxGroupNumber = 999_999_999

// segmentUnit is the granularity of segmentation: the queue manager splits at multiples of this length.
const segmentUnit = 16

// setImpliedFlags sets MQMF_MSG_IN_GROUP on the last message of a group, and MQMF_SEGMENT on a last segment.
func setImpliedFlags(md *mqi.MD) {
	if md.MsgFlags&mqi.MQMF_LAST_MSG_IN_GROUP != 0 {
		md.MsgFlags |= mqi.MQMF_MSG_IN_GROUP
	}
	if md.MsgFlags&mqi.MQMF_LAST_SEGMENT != 0 {
		md.MsgFlags |= mqi.MQMF_SEGMENT
	}
}

// knownType reports whether t is a system message type or in the range of application types.
func knownType(t int32) bool {
	switch t {
	case mqi.MQMT_REQUEST, mqi.MQMT_REPLY, mqi.MQMT_REPORT, mqi.MQMT_DATAGRAM, 112, 113: // 112 and 113 are the types of MQ Everyplace
		return true
	}
	return t >= 65536 && t <= 999_999_999
}

// checkGroup checks the fields of groups and segments.
func checkGroup(md *mqi.MD, length int) mqi.Reason {
	segment := md.MsgFlags&segmentFlags != 0
	hasStrayOffset := md.Offset != 0 && !segment
	switch {
	case md.MsgFlags&mqi.MQMF_REJECT_UNSUP_MASK&^(groupFlags|segmentFlags|mqi.MQMF_SEGMENTATION_ALLOWED) != 0:
		return mqi.MQRC_MSG_FLAGS_ERROR
	case md.MsgSeqNumber < 1 || md.MsgSeqNumber > maxGroupNumber:
		return mqi.MQRC_MSG_SEQ_NUMBER_ERROR
	case md.Offset < 0 || md.Offset > maxGroupNumber || hasStrayOffset:
		return mqi.MQRC_OFFSET_ERROR
	case md.OriginalLength <= 0 && md.OriginalLength != -1 && segment && md.MsgType == mqi.MQMT_REPORT:
		return mqi.MQRC_ORIGINAL_LENGTH_ERROR
	case segment && md.MsgFlags&mqi.MQMF_LAST_SEGMENT == 0 && length == 0:
		return mqi.MQRC_SEGMENT_LENGTH_ZERO
	}
	return mqi.MQRC_NONE
}

// inOrder numbers a message that is put in logical order, and checks that it continues the current group
// or logical message. next is the handle's group position if the put succeeds.
func (ss *sessions) inOrder(h *handle, req *api.PutReq) (next groupPosition, warning, reason mqi.Reason) {
	current, md := h.putting, &req.MD
	if req.PMO.Options&mqi.MQPMO_LOGICAL_ORDER == 0 {
		return groupPosition{}, current.incomplete(), mqi.MQRC_NONE
	}
	unit := req.PMO.Options&mqi.MQPMO_SYNCPOINT != 0
	persistence := md.Persistence
	if persistence == mqi.MQPER_PERSISTENCE_AS_Q_DEF {
		persistence = mqi.MQPER_NOT_PERSISTENT
		if h.dest.persistent() {
			persistence = mqi.MQPER_PERSISTENT
		}
	}
	last := md.MsgFlags&mqi.MQMF_LAST_MSG_IN_GROUP != 0
	switch {
	case current.inMsg && (md.MsgFlags&segmentFlags == 0 || current.last != last || current.inGroup != (md.MsgFlags&groupFlags != 0)):
		return current, 0, mqi.MQRC_INCOMPLETE_MSG
	case current.inGroup && md.MsgFlags&groupFlags == 0:
		return current, 0, mqi.MQRC_INCOMPLETE_GROUP
	case current.open() && current.unit != unit:
		return current, 0, mqi.MQRC_INCONSISTENT_UOW
	case current.open() && current.persist != persistence:
		return current, 0, mqi.MQRC_INCONSISTENT_PERSISTENCE
	case current.open():
		md.GroupId = current.id
		md.MsgSeqNumber = current.number
		md.Offset = current.offset
	default:
		md.GroupId = mqi.MsgId{}
		md.MsgSeqNumber = 1
		md.Offset = 0
		if md.MsgFlags&(groupFlags|segmentFlags) != 0 {
			md.GroupId = ss.catalog.ids.next()
		}
	}
	next = groupPosition{logical: true, unit: unit, persist: persistence}
	next.advance(md, req.Body.Len, false)
	return next, 0, mqi.MQRC_NONE
}

// putSegments splits a message that is too long for its queue, and puts all segments or none.
func (ss *sessions) putSegments(fx *Effects, unit *unitOfWork, q *queue, msg *message) mqi.Reason {
	size := q.attr.maxMsgL / segmentUnit * segmentUnit
	if size == 0 {
		return mqi.MQRC_MSG_TOO_BIG_FOR_Q
	}
	n := (msg.body.Len + size - 1) / size
	// Outside syncpoint, use a temporary unit of work so that the segments appear together.
	own := unitOfWork{}
	if unit == nil {
		unit = &own
	}
	probe := *msg
	probe.body.Len = size
	switch reason := ss.queues.admits(q, &probe); {
	case reason != mqi.MQRC_NONE:
		return reason
	case q.depth+n > q.attr.maxDepth:
		return mqi.MQRC_Q_FULL
	case q.bytes+int64(msg.length()) > q.attr.maxBytes:
		return mqi.MQRC_Q_SPACE_NOT_AVAILABLE
	case len(unit.entries)+n > ss.catalog.limits.maxUncommitted:
		return mqi.MQRC_SYNCPOINT_LIMIT_REACHED
	}
	if reason := ss.queues.checkPending(msg.pendingBytes()); reason != mqi.MQRC_NONE {
		return reason
	}
	whole := msg.md.group()
	last := whole.MsgFlags&mqi.MQMF_LAST_SEGMENT != 0 || whole.MsgFlags&mqi.MQMF_SEGMENT == 0
	if whole.GroupId.IsZero() {
		whole.GroupId = ss.catalog.ids.next()
	}
	for at := 0; at < msg.body.Len; at += size {
		part, place := *msg, whole
		part.body = ss.queues.copyBody(fx, msg.body, at, size)
		place.Offset += int32(at)
		place.MsgFlags = whole.MsgFlags&^mqi.MQMF_LAST_SEGMENT | mqi.MQMF_SEGMENT
		if at+size >= msg.body.Len && last {
			place.MsgFlags |= mqi.MQMF_LAST_SEGMENT
		}
		if place.OriginalLength == -1 {
			place.OriginalLength = int32(msg.body.Len)
		}
		part.md.setGroup(place)
		if at > 0 {
			part.rare = nil // only the first segment has the properties
		}
		if reason := ss.queues.putMessage(fx, unit, q, &part); reason != mqi.MQRC_NONE {
			panic("a segment does not fit that was checked: " + reason.String())
		}
	}
	fx.Drop = append(fx.Drop, msg.body.ID)
	if unit == &own {
		ss.queues.commit(fx, unit)
	}
	return mqi.MQRC_NONE
}
