package qmgr

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// A message that waits for a cluster sender stores its destination beside its descriptor. A browse shows it as MQ
// stores it: behind an MQXQH, and with a separate descriptor whose CorrelId names the channel.

// xmitHeaderLen is the length of an MQXQH.
const xmitHeaderLen = 428 // MQXQH_LENGTH_1

// wrapForTransmission turns the result of a browse into the message as it lies on a cluster transmission queue.
func wrapForTransmission(r *api.GetResult, msg *message, qmgr string, arrived int64) {
	r.Head = append(encodeXmitHeader(msg, &r.MD), r.Head...)
	r.Length += xmitHeaderLen
	md := &r.MD
	md.Format = mqi.MQFMT_XMIT_Q_HEADER
	md.Encoding = nativeEncoding
	md.CodedCharSetId = nativeCCSID
	md.CorrelId = mqi.MsgId(appendField(nil, msg.channel(), len(md.CorrelId)))
	md.PutApplType = applTypeQMgr
	md.PutApplName = qmgr[:min(len(qmgr), maxPutApplName)]
	md.PutDateTime = arrived
}

// encodeXmitHeader returns the MQXQH, which ends with the application's descriptor in version 1.
func encodeXmitHeader(msg *message, md *mqi.MD) []byte {
	b := make([]byte, 0, xmitHeaderLen)
	b = append(b, "XQH "...)
	b = appendLong(b, 1)
	b = appendField(b, msg.targetQ(), 48)
	b = appendField(b, msg.targetQMgr(), 48)
	b = append(b, "MD  "...)
	for _, v := range []int32{1, md.Report, md.MsgType, md.Expiry, md.Feedback, md.Encoding, md.CodedCharSetId} {
		b = appendLong(b, v)
	}
	b = appendField(b, md.Format, 8)
	b = appendLong(b, md.Priority)
	b = appendLong(b, md.Persistence)
	b = append(b, md.MsgId[:]...)
	b = append(b, md.CorrelId[:]...)
	b = appendLong(b, md.BackoutCount)
	b = appendField(b, md.ReplyToQ, 48)
	b = appendField(b, md.ReplyToQMgr, 48)
	b = appendField(b, md.UserIdentifier, 12)
	b = append(b, md.AccountingToken[:]...)
	b = appendField(b, md.ApplIdentityData, 32)
	b = appendLong(b, md.PutApplType)
	b = appendField(b, md.PutApplName, maxPutApplName)
	b = appendField(b, md.PutDate(), 8)
	b = appendField(b, md.PutTime(), 8)
	return appendField(b, md.ApplOriginData, 4)
}

// selectChannel makes a browse by CorrelId select the messages of the cluster sender that the id names.
func (ss *sessions) selectChannel(g *getCall) {
	if !g.has(browseOptions) || g.want.by&mqi.MQMO_MATCH_CORREL_ID == 0 {
		return
	}
	name := string(bytes.TrimRight(g.want.correlID[:], " "))
	if b := ss.channels.backlogs[backlogKey{g.handle.queue, name}]; b != nil && name != "" {
		g.want.by &^= mqi.MQMO_MATCH_CORREL_ID
		g.want.channel = b
	}
}

// find returns the first waiting message after p that matches. It does not scan the messages of other channels.
func (b *backlog) find(w *matcher, p position) *message {
	for lane := p.lane; lane >= 0; lane-- {
		f := &b.lanes[lane]
		entries := f.list[f.head:]
		if lane == p.lane {
			first, _ := slices.BinarySearchFunc(entries, p.seq+1, func(e fifoEntry, seq uint64) int { return cmp.Compare(e.seq, seq) })
			entries = entries[first:]
		}
		for _, e := range entries {
			if !b.stale(e) && w.matches(e.msg) {
				return e.msg
			}
		}
	}
	return nil
}
