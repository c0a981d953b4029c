package qmgr

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// refusal is the result of an application's put. The zero value is success.
type refusal struct {
	reason mqi.Reason
	limit  string // the limit that was reached, and what to do; may be blank
}

// refusePut fails a put and drops its body.
func (ss *sessions) refusePut(fx *Effects, c *conn, tag uint64, req *api.PutReq, r refusal) {
	if r.reason == mqi.MQRC_MSG_TOO_BIG_FOR_Q_MGR {
		r.limit = ss.catalog.lengthLimit().Describe(req.Body.Len)
	}
	discard(fx, *req)
	c.replyWithDetail(fx, tag, r.reason, nil, r.limit)
}

func (k *catalog) lengthLimit() api.PutLimit {
	return api.PutLimit{Object: "the queue manager", Max: k.limits.maxMsgL, Reason: mqi.MQRC_MSG_TOO_BIG_FOR_Q_MGR}
}

func (q *queue) lengthLimit() api.PutLimit {
	return api.PutLimit{Object: q.name, Max: q.attr.maxMsgL, Reason: mqi.MQRC_MSG_TOO_BIG_FOR_Q}
}

func (qs *queues) memoryRefusal() refusal {
	return refusal{mqi.MQRC_Q_SPACE_NOT_AVAILABLE, fmt.Sprintf(
		"nonpersistent messages and large properties would exceed their %d MiB of memory; try again later, or raise that with ALTER QMGR CUSTOM('NPMEMORY(MiB)')",
		qs.catalog.limits.memory>>20)}
}

// refusalBy adds the limit to the reason for which a queue has refused a message.
func refusalBy(q *queue, msg *message, reason mqi.Reason) refusal {
	r := refusal{reason: reason}
	switch {
	case reason == mqi.MQRC_Q_FULL:
		r.limit = fmt.Sprintf("%s has MAXDEPTH(%d); try again later, or raise MAXDEPTH", q.name, q.attr.maxDepth)
	case reason == mqi.MQRC_MSG_TOO_BIG_FOR_Q:
		r.limit = q.lengthLimit().Describe(msg.length())
	case reason != mqi.MQRC_Q_SPACE_NOT_AVAILABLE:
	case q.bytes+int64(msg.length()) > q.attr.maxBytes:
		r.limit = fmt.Sprintf("%s has MAXFSIZE(%s); try again later, or raise MAXFSIZE", q.name, q.def.Str("MAXFSIZE"))
	default:
		r.limit = fmt.Sprintf("the queue manager's disk is full except for the disk reserve, by default %d MiB; free space there", store.DefaultReserve>>20)
	}
	return r
}
