package qmgr

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const knownPutOptions = mqi.MQPMO_SYNCPOINT | mqi.MQPMO_NO_SYNCPOINT | contextOptions | mqi.MQPMO_NEW_MSG_ID |
	mqi.MQPMO_NEW_CORREL_ID | mqi.MQPMO_FAIL_IF_QUIESCING | mqi.MQPMO_LOGICAL_ORDER

const groupFlags = mqi.MQMF_MSG_IN_GROUP | mqi.MQMF_LAST_MSG_IN_GROUP

// put implements MQPUT and, without a handle, MQPUT1. MQPUT1 may have to wait for the repository.
func (ss *sessions) put(fx *Effects, c *conn, tag uint64, req *api.PutReq, last bool) {
	if req.Handle == 0 {
		ss.put1(fx, c, tag, req, last)
		return
	}
	h, reason := ss.currentHandle(fx, c, req.Handle, last)
	if reason == reasonWait {
		ss.park(fx.now, c, tag, *req, ss.resolver.awaitedName(&h.dest))
		return
	}
	if reason == mqi.MQRC_Q_DELETED && ss.catalog.isGoneTemporary(h.dest.name, h.dest.qmgr) {
		h.dest.isGone, reason = true, mqi.MQRC_NONE
	}
	r := refusal{reason: reason}
	switch {
	case reason != mqi.MQRC_NONE:
	case !h.has(mqi.MQOO_OUTPUT):
		r.reason = mqi.MQRC_NOT_OPEN_FOR_OUTPUT
	default:
		r = ss.putOpen(fx, c, tag, req, h)
	}
	if r.reason != mqi.MQRC_NONE {
		ss.refusePut(fx, c, tag, req, r)
	}
}

// put1 implements MQPUT1. The PASS and SET context options need no matching open option.
func (ss *sessions) put1(fx *Effects, c *conn, tag uint64, req *api.PutReq, last bool) {
	const asOpened = mqi.MQOO_PASS_ALL_CONTEXT | mqi.MQOO_SET_ALL_CONTEXT
	switch {
	case req.OD.ObjectType != 0 && req.OD.ObjectType != typeQueue:
		ss.refusePut(fx, c, tag, req, refusal{reason: mqi.MQRC_OBJECT_TYPE_ERROR})
		return
	case req.PMO.Options&mqi.MQPMO_LOGICAL_ORDER != 0: // logical order needs a handle to keep the group position
		ss.refusePut(fx, c, tag, req, refusal{reason: mqi.MQRC_OPTIONS_ERROR})
		return
	}
	bind := bindAsQDef
	if req.OD.ObjectQMgrName == "" {
		bind = bindNotFixed // as in MQ, regardless of DEFBIND
	}
	d, reason := ss.resolver.resolveForPut(resolving{fx: fx, last: last}, req.OD.ObjectName, req.OD.ObjectQMgrName, bind)
	switch reason {
	case mqi.MQRC_NONE:
		if r := ss.putTo(fx, c, tag, req, &d, asOpened, mqi.MQRC_NONE); r.reason != mqi.MQRC_NONE {
			ss.refusePut(fx, c, tag, req, r)
		}
	case reasonWait:
		ss.park(fx.now, c, tag, *req, ss.resolver.awaitedName(&d))
	default:
		ss.refusePut(fx, c, tag, req, refusal{reason: reason})
	}
}

// putOpen puts a message through an open handle, and updates the handle's group position.
func (ss *sessions) putOpen(fx *Effects, c *conn, tag uint64, req *api.PutReq, h *handle) refusal {
	setImpliedFlags(&req.MD)
	next, warning, reason := ss.inOrder(h, req)
	if reason != mqi.MQRC_NONE {
		return refusal{reason: reason}
	}
	if r := ss.putTo(fx, c, tag, req, &h.dest, h.options, warning); r.reason != mqi.MQRC_NONE {
		return r
	}
	if h.putting != next {
		if req.PMO.Options&mqi.MQPMO_SYNCPOINT != 0 {
			c.unit.remember(&h.putting)
		}
		h.putting = next
	}
	return refusal{}
}

// putTo puts one message to a resolved destination. On success it replies, with warning as the reason
// code. On failure it changes nothing and returns the reason without a reply.
func (ss *sessions) putTo(
	fx *Effects, c *conn, tag uint64, req *api.PutReq, d *destination, opened int32, warning mqi.Reason,
) refusal {
	reason := ss.checkPut(req)
	if reason == mqi.MQRC_NONE {
		if w := ss.queues.complete(&req.MD, d, req.PMO.Options); w != mqi.MQRC_NONE {
			warning = w
		}
		reason = ss.setContext(&req.MD, c, opened, &req.PMO, ss.catalog.systemTime(fx.now.UnixMilli()))
	}
	if reason != mqi.MQRC_NONE {
		return refusal{reason: reason}
	}
	if c.isAMQP {
		ss.catalog.markAMQP(&req.MD)
	}
	to, reason := ss.resolver.target(resolving{fx: fx}, d, &req.MD)
	r := refusal{reason: reason}
	if reason == mqi.MQRC_NONE {
		r = ss.putAt(fx, c, req, d, &to)
	} else if ss.catalog.isLateReply(d.name, d.qmgr, reason) {
		ss.queues.lateReplies++
		fx.dropBody(req.Body)
		r = refusal{}
	}
	if r.reason == mqi.MQRC_PUT_INHIBITED {
		ss.notices.inhibited(fx.now, d, c, &to)
	}
	if r.reason != mqi.MQRC_NONE {
		return r
	}
	md := &req.MD
	c.reply(fx, tag, warning, api.PutResult{
		MsgId: md.MsgId, CorrelId: md.CorrelId, PutDateTime: md.PutDateTime, Priority: md.Priority, Persistence: md.Persistence,
		ResolvedQName: to.TargetQ, ResolvedQMgrName: to.TargetQMgr,
		GroupId: md.GroupId, MsgSeqNumber: md.MsgSeqNumber, Offset: md.Offset, MsgFlags: md.MsgFlags,
	})
	return refusal{}
}

// putAt creates the message and puts it on the queue that the route selects. It splits a message that
// is too long into segments, if segmentation is allowed.
func (ss *sessions) putAt(fx *Effects, c *conn, req *api.PutReq, d *destination, to *routeResult) refusal {
	msg := &message{
		md: packLike(c.lastPut, &req.MD, ss.catalog.qmid), rare: rareParts{props: req.Props}.pack(), body: req.Body, bind: d.bind, addressed: d.addressed,
	}
	c.lastPut = msg.md.common
	if e := req.MD.Expiry; e != mqi.MQEI_UNLIMITED {
		msg.expiresAt = fx.now.UnixMilli() + int64(e)*100
	}
	for _, passed := range d.path {
		if passed != nil {
			msg.capExpiry(fx.now, passed.attr.capExpiry)
		}
	}
	q := to.Queue
	if to.Status == routeTransmit {
		q = to.XmitQ
		msg.address(to, d.bind)
	}
	if ss.queues.lacksMemoryForPut(q, msg) {
		return ss.queues.memoryRefusal()
	}
	var unit *unitOfWork
	if req.PMO.Options&mqi.MQPMO_SYNCPOINT != 0 {
		unit = &c.unit
	}
	if msg.md.group().MsgFlags&mqi.MQMF_SEGMENTATION_ALLOWED != 0 && msg.body.Len > q.attr.maxMsgL && ss.catalog.cfg.NewBody != nil {
		return refusalBy(q, msg, ss.putSegments(fx, unit, q, msg))
	}
	return refusalBy(q, msg, ss.queues.putMessage(fx, unit, q, msg))
}

// address sets the transmission header. For an unbound message it omits the chosen queue manager, so
// that the receiver resolves the queue again. It keeps a queue manager that an application or a
// definition named.
func (msg *message) address(to *routeResult, bind bindType) {
	qmgr := to.TargetQMgr
	if bind == bindNotFixed && to.TargetQMID != "" && !msg.addressed {
		qmgr = ""
	}
	msg.to = addressedTo(to.TargetQ, qmgr, to.Channel)
}

// checkPut runs the checks that do not depend on the destination.
func (ss *sessions) checkPut(req *api.PutReq) mqi.Reason {
	o, md := req.PMO.Options, &req.MD
	switch {
	case o&^knownPutOptions != 0, o&mqi.MQPMO_SYNCPOINT != 0 && o&mqi.MQPMO_NO_SYNCPOINT != 0:
		return mqi.MQRC_OPTIONS_ERROR
	case md.Expiry != mqi.MQEI_UNLIMITED && md.Expiry <= 0:
		return mqi.MQRC_EXPIRY_ERROR
	case md.Priority < mqi.MQPRI_PRIORITY_AS_Q_DEF:
		return mqi.MQRC_PRIORITY_ERROR
	case md.Persistence < mqi.MQPER_NOT_PERSISTENT || md.Persistence > mqi.MQPER_PERSISTENCE_AS_Q_DEF:
		return mqi.MQRC_PERSISTENCE_ERROR
	case md.Report&mqi.MQRO_REJECT_UNSUP_MASK != 0:
		return mqi.MQRC_REPORT_OPTIONS_ERROR
	case (md.MsgType == mqi.MQMT_REQUEST || md.Report&reportOptions != 0) && md.ReplyToQ == "":
		return mqi.MQRC_MISSING_REPLY_TO_Q
	case !knownType(md.MsgType):
		return mqi.MQRC_MSG_TYPE_ERROR
	case req.Body.Len > ss.catalog.limits.maxMsgL && md.MsgFlags&mqi.MQMF_SEGMENTATION_ALLOWED == 0:
		return mqi.MQRC_MSG_TOO_BIG_FOR_Q_MGR
	}
	if reason := checkGroup(md, req.Body.Len); reason != mqi.MQRC_NONE {
		return reason
	}
	return ss.checkProperties(req.Props)
}

const reasonPropertiesTooBig mqi.Reason = 2478 // MQRC_PROPERTIES_TOO_BIG

// checkProperties checks the size of properties against MAXPROPL, or against maxPropertyBytes if
// MAXPROPL is NOLIMIT.
func (ss *sessions) checkProperties(props []mqi.Property) mqi.Reason {
	if len(props) == 0 {
		return mqi.MQRC_NONE
	}
	size := 0
	for i := range props {
		if props[i].Name == "" {
			return mqi.MQRC_PROPERTY_NAME_ERROR
		}
		size += len(props[i].Name) + len(props[i].Value)
	}
	limit := ss.catalog.limits.maxPropL
	if limit < 0 {
		limit = maxPropertyBytes
	}
	if size > limit || len(props) > maxProperties {
		return reasonPropertiesTooBig
	}
	return mqi.MQRC_NONE
}
