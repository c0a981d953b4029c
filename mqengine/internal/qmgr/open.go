package qmgr

import (
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// Object types (MQOT_*) that can be opened.
const (
	typeQueue int32 = 1 // MQOT_Q
	typeQMgr  int32 = 5 // MQOT_Q_MGR
)

const (
	bindOptions  = mqi.MQOO_BIND_ON_OPEN | mqi.MQOO_BIND_NOT_FIXED | mqi.MQOO_BIND_ON_GROUP
	localOptions = mqi.MQOO_INPUT | mqi.MQOO_BROWSE
	openOptions  = localOptions | mqi.MQOO_OUTPUT | mqi.MQOO_INQUIRE | mqi.MQOO_SET | bindOptions |
		mqi.MQOO_SAVE_ALL_CONTEXT | mqi.MQOO_PASS_IDENTITY_CONTEXT | mqi.MQOO_PASS_ALL_CONTEXT |
		mqi.MQOO_SET_IDENTITY_CONTEXT | mqi.MQOO_SET_ALL_CONTEXT | mqi.MQOO_FAIL_IF_QUIESCING
)

// open implements MQOPEN. It may have to wait for the repository.
func (ss *sessions) open(fx *Effects, c *conn, tag uint64, req *api.OpenReq, last bool) {
	h, reason := ss.openHandle(fx, c, req, nil, last)
	switch reason {
	case reasonWait:
		ss.park(fx.now, c, tag, *req, ss.resolver.awaitedName(&h.dest))
	case mqi.MQRC_NONE:
		c.ok(fx, tag, h.opened(ss.catalog.name))
	default:
		c.refuseOpen(fx, tag, req, reason)
	}
}

// refuseOpen fails an open, and explains a fault of its selector.
func (c *conn) refuseOpen(fx *Effects, tag uint64, req *api.OpenReq, reason mqi.Reason) {
	detail := ""
	if reason == mqi.MQRC_SELECTION_STRING_ERROR || reason == mqi.MQRC_SELECTOR_SYNTAX_ERROR {
		detail = selectorFault(req.Selection)
	}
	c.replyWithDetail(fx, tag, reason, nil, detail)
}

// openHandle opens an object. created is a dynamic queue that the caller has made for this handle, or nil.
func (ss *sessions) openHandle(fx *Effects, c *conn, req *api.OpenReq, created *queue, last bool) (*handle, mqi.Reason) {
	h := &handle{conn: c, name: req.OD.ObjectName, options: req.Options, created: created, lastCall: fx.now.UnixMilli()}
	reason := ss.checkOpen(c, req)
	if reason == mqi.MQRC_NONE && req.Selection != "" {
		h.selection, reason = selectionOf(req.Selection)
	}
	if reason == mqi.MQRC_NONE && req.OD.ObjectType != typeQMgr {
		reason = ss.openQueue(fx, h, &req.OD, last)
	}
	if reason != mqi.MQRC_NONE && h.created != nil {
		ss.definitions.deleteQueue(fx, h.created)
	}
	if reason != mqi.MQRC_NONE {
		return h, reason
	}
	h.number = c.newHandle(h)
	ss.attach(fx, h)
	if h.input != 0 && h.queue.inputs == 1 {
		ss.notices.triggerPending(fx, h.queue)
	}
	return h, mqi.MQRC_NONE
}

// opened returns the result of MQOPEN. The resolved queue manager name is blank if each put chooses one.
func (h *handle) opened(own string) api.OpenResult {
	r := api.OpenResult{Handle: h.number}
	switch {
	case h.dest.routed:
		r.ResolvedQName = h.dest.name
	case h.dest.fixed.XmitQ != nil:
		r.ResolvedQName, r.ResolvedQMgrName = h.dest.fixed.TargetQ, h.dest.fixed.TargetQMgr
	case h.queue != nil:
		r.ResolvedQName, r.ResolvedQMgrName = h.queue.name, own
	case h.object != nil:
		r.ResolvedQName, r.ResolvedQMgrName = h.object.name, own
	default:
		r.ResolvedQMgrName = own
	}
	return r
}

func (ss *sessions) checkOpen(c *conn, req *api.OpenReq) mqi.Reason {
	o := req.Options
	input, bind := o&mqi.MQOO_INPUT, o&bindOptions
	access := o & (localOptions | mqi.MQOO_OUTPUT | mqi.MQOO_INQUIRE | mqi.MQOO_SET)
	switch {
	case c.openHandles() >= ss.catalog.limits.maxHandles:
		return mqi.MQRC_HANDLE_NOT_AVAILABLE
	case o&^openOptions != 0, input&(input-1) != 0, bind&(bind-1) != 0, access == 0:
		return mqi.MQRC_OPTIONS_ERROR
	case req.Selection != "" && o&localOptions == 0:
		return mqi.MQRC_SELECTION_STRING_ERROR
	case req.OD.ObjectType != 0 && req.OD.ObjectType != typeQueue && req.OD.ObjectType != typeQMgr:
		return mqi.MQRC_OBJECT_TYPE_ERROR
	case req.OD.ObjectType == typeQMgr && access&^(mqi.MQOO_INQUIRE|mqi.MQOO_SET) != 0:
		return mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE
	}
	return mqi.MQRC_NONE
}

// openQueue resolves the name that is opened. It does not update the open counts; attach does.
func (ss *sessions) openQueue(fx *Effects, h *handle, od *mqi.OD, last bool) mqi.Reason {
	q := ss.catalog.queues[od.ObjectName]
	own := od.ObjectQMgrName == "" || od.ObjectQMgrName == ss.catalog.name
	if q != nil && own && q.def.Kind() == object.QModel {
		made, reason := ss.definitions.makeDynamic(fx, q.def, dynamicName(od.DynamicQName))
		if reason != mqi.MQRC_NONE {
			return reason
		}
		q = made
		h.created = made
		made.creator = h.conn.appl.Principal
	}
	if h.has(localOptions) {
		return ss.openLocal(h, q, od)
	}
	if !h.has(mqi.MQOO_OUTPUT) {
		return ss.openDefinition(h, q, own)
	}
	h.object = q
	name := od.ObjectName
	if h.created != nil {
		name = h.created.name
	}
	d, reason := ss.resolver.resolveForPut(resolving{fx: fx, last: last}, name, od.ObjectQMgrName, bindOption(h.options))
	h.dest = d
	switch {
	case reason != mqi.MQRC_NONE:
	case d.local != nil:
		h.queue = d.local
	case d.fixed.XmitQ != nil:
		h.queue = d.fixed.XmitQ
	default:
		h.queue = ss.catalog.localBase(d.name)
	}
	return reason
}

// openLocal opens a queue for input or browse, which requires a local queue. Puts through such a handle
// go to that local queue too.
func (ss *sessions) openLocal(h *handle, q *queue, od *mqi.OD) mqi.Reason {
	switch {
	case od.ObjectQMgrName != "" && od.ObjectQMgrName != ss.catalog.name:
		return mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE
	case q == nil:
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	h.object, h.queue = q, q
	switch q.def.Kind() {
	case object.QRemote:
		return mqi.MQRC_OPTION_NOT_VALID_FOR_TYPE
	case object.QAlias:
		base := ss.catalog.queues[q.attr.target]
		switch {
		case base == nil:
			return mqi.MQRC_UNKNOWN_ALIAS_BASE_Q
		case base.def.Kind() != object.QLocal:
			return mqi.MQRC_ALIAS_BASE_Q_TYPE_ERROR
		}
		h.queue = base
	default: // a local queue
	}
	if h.has(mqi.MQOO_OUTPUT) {
		h.dest = destination{name: q.name, bind: bindOption(h.options), addressed: od.ObjectQMgrName != "", local: h.queue}
		h.dest.addToPath(q)
		if h.dest.bind == bindAsQDef {
			h.dest.bind = q.attr.defBind
		}
		if !q.attr.clustered() && h.options&bindOptions == 0 {
			h.dest.bind = bindNotFixed
		}
	}
	return h.queue.share(h)
}

// share sets the handle's input mode, and checks it against the queue's other input handles.
func (q *queue) share(h *handle) mqi.Reason {
	switch h.options & mqi.MQOO_INPUT {
	case 0:
		return mqi.MQRC_NONE
	case mqi.MQOO_INPUT_AS_Q_DEF:
		h.input = mqi.MQOO_INPUT_SHARED
		if q.attr.defExcl {
			h.input = mqi.MQOO_INPUT_EXCLUSIVE
		}
	default:
		h.input = h.options & mqi.MQOO_INPUT
	}
	if q.inputs > 0 && (q.exclusive || !q.attr.share || h.input == mqi.MQOO_INPUT_EXCLUSIVE) {
		return mqi.MQRC_OBJECT_IN_USE
	}
	return mqi.MQRC_NONE
}

// openDefinition opens a queue for inquire or set only.
func (ss *sessions) openDefinition(h *handle, q *queue, own bool) mqi.Reason {
	if q == nil || !own {
		return mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	h.object = q
	if q.def.Kind() == object.QLocal {
		h.queue = q
	}
	return mqi.MQRC_NONE
}
