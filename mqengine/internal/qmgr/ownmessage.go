package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// internalMessage wraps a repository command in a message without a body. The caller sets the destination.
func (qs *queues) internalMessage(now time.Time, payload []byte) *message {
	md := mqi.NewMD()
	md.MsgId, md.Format = qs.catalog.ids.next(), "MQADMIN"
	md.Priority, md.Persistence = 0, mqi.MQPER_PERSISTENT
	md.PutApplType = applTypeUnix
	md.PutApplName = qs.catalog.name
	md.PutDateTime = qs.catalog.systemTime(now.UnixMilli())
	return &message{md: packMD(md, qs.catalog.qmid), rare: &rareParts{payload: payload}, bind: bindOnOpen, addressed: true}
}

// ownMessage returns a new message with the queue manager's own context.
func (qs *queues) ownMessage(now time.Time, format string) *message {
	return &message{md: packMD(qs.ownMD(now, format), qs.catalog.qmid)}
}

func (qs *queues) ownMD(now time.Time, format string) mqi.MD {
	md := mqi.NewMD()
	md.MsgId, md.Format = qs.catalog.ids.next(), format
	md.Encoding, md.CodedCharSetId = nativeEncoding, nativeCCSID
	md.PutApplType = applTypeQMgr
	md.PutApplName = qs.putName()
	md.PutDateTime = qs.catalog.systemTime(now.UnixMilli())
	return md
}

// putName returns the queue manager's name, truncated to the length of PutApplName.
func (qs *queues) putName() string {
	return qs.catalog.name[:min(len(qs.catalog.name), maxPutApplName)]
}

// complete fills in the descriptor's defaults and identifiers.
func (qs *queues) complete(md *mqi.MD, d *destination, options int32) (warning mqi.Reason) {
	if md.Priority == mqi.MQPRI_PRIORITY_AS_Q_DEF {
		md.Priority = d.priority()
	}
	if md.Priority > maxPriority {
		warning = mqi.MQRC_PRIORITY_EXCEEDS_MAXIMUM
	}
	if md.Persistence == mqi.MQPER_PERSISTENCE_AS_Q_DEF {
		md.Persistence = mqi.MQPER_NOT_PERSISTENT
		if d.persistent() {
			md.Persistence = mqi.MQPER_PERSISTENT
		}
	}
	if md.MsgId.IsZero() || options&mqi.MQPMO_NEW_MSG_ID != 0 {
		md.MsgId = qs.catalog.ids.next()
	}
	if options&mqi.MQPMO_NEW_CORREL_ID != 0 {
		md.CorrelId = qs.catalog.ids.next()
	}
	if md.MsgFlags&(groupFlags|segmentFlags) != 0 && md.GroupId.IsZero() {
		md.GroupId = qs.catalog.ids.next()
	}
	qs.nameReplyQueue(md)
	md.BackoutCount = 0
	return warning
}

// nameReplyQueue fills in a blank ReplyToQMgr. If ReplyToQ names a local definition of a remote queue,
// that definition is a reply-to alias, and its RNAME and RQMNAME replace the names.
func (qs *queues) nameReplyQueue(md *mqi.MD) {
	if md.ReplyToQ == "" || md.ReplyToQMgr != "" {
		return
	}
	alias := qs.catalog.queues[md.ReplyToQ]
	if alias == nil || alias.def.Kind() != object.QRemote || alias.attr.rname == "" {
		md.ReplyToQMgr = qs.catalog.name
		return
	}
	md.ReplyToQ, md.ReplyToQMgr = alias.attr.rname, alias.attr.rqmname
	if md.ReplyToQMgr == "" {
		md.ReplyToQMgr = qs.catalog.name
	}
}
