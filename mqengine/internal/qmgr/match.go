package qmgr

import (
	"math"

	"github.com/situationd/situationd/mqengine/mqi"
)

// matcher holds the conditions of a get. The zero value matches any message.
type matcher struct {
	by       int32 // MQMO_* bits of the fields to compare
	msgID    mqi.MsgId
	correlID mqi.MsgId
	groupID  mqi.MsgId
	seqNo    int32
	offset   int32
	// selection is the handle's compiled selection string, or nil.
	selection *selection
	// mayStop allows findSelected to leave its scan unfinished, which it reports in isUnfinished.
	mayStop, isUnfinished bool
	// channel is set if only the messages of one cluster sender match.
	channel *backlog
}

// any reports whether the matcher accepts every message.
func (w *matcher) any() bool { return w.by == 0 && w.selection == nil && w.channel == nil }

// matcherOf builds a matcher from match options. As in MQ, an id of MQMI_NONE matches any message.
func matcherOf(options int32, md *mqi.MD) matcher {
	w := matcher{msgID: md.MsgId, correlID: md.CorrelId, groupID: md.GroupId, seqNo: md.MsgSeqNumber, offset: md.Offset}
	for _, id := range [...]struct {
		bit int32
		id  *mqi.MsgId
	}{
		{mqi.MQMO_MATCH_MSG_ID, &w.msgID}, {mqi.MQMO_MATCH_CORREL_ID, &w.correlID}, {mqi.MQMO_MATCH_GROUP_ID, &w.groupID},
	} {
		if options&id.bit != 0 && !id.id.IsZero() {
			w.by |= id.bit
		}
	}
	w.by |= options & (mqi.MQMO_MATCH_MSG_SEQ_NUMBER | mqi.MQMO_MATCH_OFFSET)
	return w
}

func (w *matcher) matches(msg *message) bool {
	if w.channel != nil && msg.channel() != w.channel.key.channel {
		return false
	}
	if w.any() {
		return true
	}
	return (w.by&mqi.MQMO_MATCH_MSG_ID == 0 || msg.md.MsgId == w.msgID) &&
		(w.by&mqi.MQMO_MATCH_CORREL_ID == 0 || msg.md.CorrelId == w.correlID) &&
		(w.by&mqi.MQMO_MATCH_GROUP_ID == 0 || msg.md.group().GroupId == w.groupID) &&
		(w.by&mqi.MQMO_MATCH_MSG_SEQ_NUMBER == 0 || msg.md.group().MsgSeqNumber == w.seqNo) &&
		(w.by&mqi.MQMO_MATCH_OFFSET == 0 || msg.md.group().Offset == w.offset) &&
		(w.selection == nil || w.selection.Matches(msg))
}

// find returns the first available message after p that matches. It may return an expired message,
// which the caller discards before it calls find again.
func (q *queue) find(w *matcher, p position) *message {
	if w.channel != nil {
		return w.channel.find(w, p)
	}
	if w.any() && p == headOfQueue {
		return q.firstAvailable()
	}
	if w.by&(mqi.MQMO_MATCH_MSG_ID|mqi.MQMO_MATCH_CORREL_ID) != 0 && q.live() >= indexFrom {
		kind, id := byCorrelID, w.correlID
		if w.by&mqi.MQMO_MATCH_MSG_ID != 0 {
			kind, id = byMsgID, w.msgID
		}
		msg, _ := q.findIndexed(w, p, kind, id, math.MaxInt)
		return msg
	}
	for msg := q.next(p); msg != nil; msg = q.next(msg.position()) {
		if msg.available() && w.matches(msg) {
			return msg
		}
	}
	return nil
}
