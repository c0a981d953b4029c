package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
)

// reportOptions are the options for the reports that a queue manager generates.
const reportOptions = mqi.MQRO_COA | mqi.MQRO_COD | mqi.MQRO_EXPIRATION | mqi.MQRO_EXCEPTION

// reportBytes is the number of bytes of the original message in a report "with data".
const reportBytes = 100

// report generates a report message of the given kind, if msg requests it. The report describes msg
// as it is at this moment.
func (ns *notices) report(fx *Effects, msg *message, kind, feedback int32) {
	md := msg.md.unpack()
	if md.Report&kind == 0 || md.ReplyToQ == "" || msg.payload() != nil || !ns.mayGenerate() {
		return
	}
	rep, out := new(message), ns.queues.ownMD(fx.now, md.Format)
	out.MsgType, out.Feedback = mqi.MQMT_REPORT, feedback
	out.Encoding, out.CodedCharSetId = md.Encoding, md.CodedCharSetId
	out.Priority, out.Persistence = md.Priority, md.Persistence
	out.CorrelId = md.MsgId
	if md.Report&mqi.MQRO_PASS_CORREL_ID != 0 {
		out.CorrelId = md.CorrelId
	}
	if md.Report&mqi.MQRO_PASS_MSG_ID != 0 {
		out.MsgId = md.MsgId
	}
	out.ReplyToQMgr = ns.catalog.name
	out.UserIdentifier = md.UserIdentifier
	out.AccountingToken = md.AccountingToken
	out.ApplIdentityData = md.ApplIdentityData
	out.GroupId = md.GroupId
	out.MsgSeqNumber = md.MsgSeqNumber
	out.Offset = md.Offset
	out.MsgFlags = md.MsgFlags
	out.OriginalLength = md.OriginalLength
	if out.OriginalLength == -1 {
		out.OriginalLength = int32(msg.length())
	}
	if md.Report&mqi.MQRO_PASS_DISCARD_AND_EXPIRY != 0 {
		out.Report = md.Report & mqi.MQRO_DISCARD_MSG
		if kind != mqi.MQRO_EXPIRATION {
			rep.expiresAt = msg.expiresAt
		}
	}
	rep.md = packMD(out, ns.catalog.qmid)
	ns.takeData(fx, rep, msg, kind)
	ns.putLater(generatedMessage{msg: rep, q: md.ReplyToQ, qmgr: md.ReplyToQMgr, useDLQ: true})
}

// takeData copies the requested part of msg into a report. Each report option has three adjacent bits:
// report, with data, and with full data.
func (ns *notices) takeData(fx *Effects, rep, msg *message, kind int32) {
	limit := 0
	switch {
	case msg.md.report()&(kind<<2) != 0:
		limit = msg.length()
	case msg.md.report()&(kind<<1) != 0:
		limit = min(reportBytes, msg.length())
	default:
		return
	}
	front := msg.front()
	rep.rare = &rareParts{head: append([]byte(nil), front[:min(len(front), limit)]...)}
	rep.body = ns.queues.copyBody(fx, msg.body, 0, limit-len(rep.head()))
}

// arrive runs when a message becomes available on its queue for the first time. It generates the
// confirmation of arrival and the trigger message, if they are due.
func (ns *notices) arrive(fx *Effects, q *queue, msg *message) {
	if msg.md.report()&mqi.MQRO_COA != 0 && msg.dead() == nil && !q.attr.xmit {
		ns.report(fx, msg, mqi.MQRO_COA, mqi.MQFB_COA)
	}
	if q.attr.trigger != trigNone {
		ns.triggerArrival(fx, q, msg)
	}
}

// delivered generates the confirmation of delivery, if requested, once an application's get is committed.
func (ns *notices) delivered(fx *Effects, msg *message) {
	if msg.md.report()&mqi.MQRO_COD != 0 && msg.dead() == nil {
		ns.report(fx, msg, mqi.MQRO_COD, mqi.MQFB_COD)
	}
}

// expire discards an expired message.
func (ns *notices) expire(fx *Effects, q *queue, msg *message) {
	if msg.md.report()&mqi.MQRO_EXPIRATION != 0 {
		ns.report(fx, msg, mqi.MQRO_EXPIRATION, mqi.MQFB_EXPIRATION)
		// A report that was sent must not be sent again after a restart.
		fx.Unit.Sync = fx.Unit.Sync || msg.stored
	}
	q.expired++
	ns.queues.removeMessage(fx, q, msg)
}

// undeliverable handles a message that a channel cannot deliver. It discards the message if the report
// options request that, and otherwise dead-letters it. It also generates the exception report, if
// requested. On failure nothing has changed.
func (ns *notices) undeliverable(fx *Effects, msg *message, why mqi.Reason, deadLetters bool) mqi.Reason {
	if msg.md.report()&mqi.MQRO_DISCARD_MSG != 0 && msg.payload() == nil {
		ns.report(fx, msg, mqi.MQRO_EXCEPTION, int32(why))
		if msg.bodyStored {
			fx.Unit.DeleteBody(msg.body.ID)
		}
		fx.dropBody(msg.body)
		return mqi.MQRC_NONE
	}
	if !deadLetters {
		return why
	}
	reason := ns.deadLetter(fx, msg, why)
	if reason == mqi.MQRC_NONE {
		ns.report(fx, msg, mqi.MQRO_EXCEPTION, int32(why))
	}
	return reason
}
