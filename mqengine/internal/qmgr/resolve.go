package qmgr

import (
	"cmp"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/workload"
)

// reasonWait is not an MQ reason code. It means that the full repositories have been queried, and the
// call must be parked until they reply.
const reasonWait mqi.Reason = -1

// destination is the result of resolving a name for output. It determines where puts go.
type destination struct {
	bind      bindType
	addressed bool   // the application named a queue manager
	name      string // the queue name to look up in the cluster
	qmgr      string
	local     *queue      // set if the destination is a fixed local queue
	fixed     routeResult // the destination is a fixed transmission queue if XmitQ is set
	routed    bool        // the destination is chosen for each put, or for each group
	byDefault bool        // found through DEFXMITQ
	isGone    bool        // the queue was an AMQP client's temporary one, and puts are discarded
	path      [2]*queue   // aliases and remote definitions resolved through; their PUT attribute applies too
	// The defaults for AS_Q_DEF come from the first definition on the path, or from the instance found at open.
	defQueue    *queue
	defPersist  bool
	defPriority int32
	defSet      bool
	// The route chosen for the current group, with bindOnGroup.
	groupID    mqi.MsgId
	groupRoute routeResult
}

// resolver finds the queue that a name stands for.
type resolver struct {
	catalog *catalog
	queues  *queues
	member  *member
	// channelStatus returns the status of a sending channel.
	channelStatus func(name string) mqi.ChannelStatus
	channelPace   func(now time.Time, name string) (isLate, owes bool)

	balance balance
	cands   []workload.Candidate // reusable buffer for route
}

// resolving holds the parameters of one name resolution.
type resolving struct {
	fx     *Effects
	last   bool // the call must not wait for the repository any longer
	moving bool // see routeRequest.Moving
	moved  bool // see routeRequest.Moved
	// choice, if not nil, records how the choice is made. Nothing is put in that case.
	choice *choice
	waiter nameWaiter // see routeRequest.Waiter
}

// wait returns the reason code for a call that needs a reply from the full repositories.
func (r *resolving) wait() mqi.Reason {
	if r.last && r.waiter == nil {
		return mqi.MQRC_CLUSTER_RESOLUTION_ERROR
	}
	return reasonWait
}

func (d *destination) addToPath(q *queue) {
	if d.path[0] == nil {
		d.path[0] = q
	} else {
		d.path[1] = q
	}
	d.defaultsOf(q)
}

func (d *destination) defaults(persist bool, priority int32) {
	if !d.defSet {
		d.defPersist = persist
		d.defPriority = priority
		d.defSet = true
	}
}

// defaultsOf takes the defaults from q. It stores the queue rather than its values, because an ALTER
// also applies to open handles.
func (d *destination) defaultsOf(q *queue) {
	if !d.defSet {
		d.defQueue, d.defSet = q, true
	}
}

func (d *destination) persistent() bool {
	if d.defQueue != nil {
		return d.defQueue.attr.defPersist
	}
	return d.defPersist
}

func (d *destination) priority() int32 {
	if d.defQueue != nil {
		return d.defQueue.attr.defPriority
	}
	return d.defPriority
}

// defaultsOfXmitQ takes the defaults from the transmission queue, unless another definition has supplied them.
// A put to a named queue manager uses no local definition of its queue.
func (d *destination) defaultsOfXmitQ(xmitQ *queue) {
	if xmitQ != nil {
		d.defaultsOf(xmitQ)
	}
}

// bindOption returns the binding that open options request.
func bindOption(options int32) bindType {
	switch {
	case options&mqi.MQOO_BIND_ON_OPEN != 0:
		return bindOnOpen
	case options&mqi.MQOO_BIND_NOT_FIXED != 0:
		return bindNotFixed
	case options&mqi.MQOO_BIND_ON_GROUP != 0:
		return bindOnGroup
	}
	return bindAsQDef
}

// awaitedName returns the name that a parked call waits for: the remote queue manager if one is named,
// else the queue.
func (rs *resolver) awaitedName(d *destination) string {
	if d.qmgr != "" && d.qmgr != rs.catalog.name {
		return d.qmgr
	}
	return d.name
}

// resolveOutput resolves names for output. After reasonWait, awaitedName returns the missing name.
func (rs *resolver) resolveOutput(r resolving, name, qmgr string, bind bindType) (destination, mqi.Reason) {
	d := destination{name: name, qmgr: qmgr, bind: bind, addressed: qmgr != ""}
	xmitQ := ""
	if alias := rs.qmgrAlias(qmgr); alias != nil {
		d.addToPath(alias)
		d.qmgr, xmitQ = alias.attr.rqmname, alias.attr.xmitq
		d.addressed = d.qmgr != ""
	}
	if d.qmgr != "" && d.qmgr != rs.catalog.name {
		return rs.resolveRemote(r, d, xmitQ)
	}
	q := rs.catalog.queues[name]
	if q == nil {
		if d.qmgr != "" {
			return d, mqi.MQRC_UNKNOWN_OBJECT_NAME
		}
		return rs.resolveCluster(r, d)
	}
	switch q.def.Kind() {
	case object.QLocal:
		return rs.resolveLocal(r, d, q)
	case object.QAlias:
		return rs.resolveAlias(r, d, q)
	case object.QRemote:
		return rs.resolveDefinition(r, d, q)
	default:
		return d, mqi.MQRC_Q_TYPE_ERROR
	}
}

// qmgrAlias returns the named queue-manager alias, a QREMOTE without RNAME, or nil.
func (rs *resolver) qmgrAlias(name string) *queue {
	if name == "" || name == rs.catalog.name {
		return nil
	}
	if q := rs.catalog.queues[name]; q != nil && q.def.Kind() == object.QRemote && q.attr.rname == "" {
		return q
	}
	return nil
}

// resolveLocal resolves a local queue, which may be one of several cluster instances.
func (rs *resolver) resolveLocal(r resolving, d destination, q *queue) (destination, mqi.Reason) {
	d.defaultsOf(q)
	if d.qmgr == "" && q.attr.clustered() {
		d.name = q.name
		return rs.resolveCluster(r, d)
	}
	d.local = q
	if d.bind == bindAsQDef {
		// There was no choice of instances, so the message is not bound.
		d.bind = bindNotFixed
	}
	return d, mqi.MQRC_NONE
}

func (rs *resolver) resolveAlias(r resolving, d destination, alias *queue) (destination, mqi.Reason) {
	d.addToPath(alias)
	if d.qmgr == "" && alias.attr.clustered() {
		return rs.resolveCluster(r, d)
	}
	base := rs.catalog.queues[alias.attr.target]
	if base == nil {
		if d.qmgr != "" || alias.attr.target == "" {
			return d, mqi.MQRC_UNKNOWN_ALIAS_BASE_Q
		}
		d.name = alias.attr.target
		d, reason := rs.resolveCluster(r, d)
		if reason == mqi.MQRC_UNKNOWN_OBJECT_NAME {
			reason = mqi.MQRC_UNKNOWN_ALIAS_BASE_Q
		}
		return d, reason
	}
	switch base.def.Kind() {
	case object.QLocal:
		return rs.resolveLocal(r, d, base)
	case object.QRemote:
		return rs.resolveDefinition(r, d, base)
	default:
		return d, mqi.MQRC_ALIAS_BASE_Q_TYPE_ERROR
	}
}

// resolveDefinition resolves a local definition of a remote queue.
func (rs *resolver) resolveDefinition(r resolving, d destination, q *queue) (destination, mqi.Reason) {
	if q.attr.rname == "" { // a queue-manager alias is not a queue
		return d, mqi.MQRC_REMOTE_Q_NAME_ERROR
	}
	d.addToPath(q)
	d.name, d.qmgr = q.attr.rname, q.attr.rqmname
	switch {
	case d.qmgr == rs.catalog.name:
		local := rs.catalog.localQueue(d.name)
		if local == nil {
			return d, mqi.MQRC_UNKNOWN_OBJECT_NAME
		}
		return rs.resolveLocal(r, d, local)
	case d.qmgr != "" || q.attr.xmitq != "":
		d.addressed = true
		return rs.resolveRemote(r, d, q.attr.xmitq)
	}
	return rs.resolveCluster(r, d)
}

// resolveRemote resolves a queue at another queue manager, through an ordinary transmission queue or
// the cluster. If the name is opened unbound and the queue manager is reached through aliases at
// gateways, each put chooses a gateway.
func (rs *resolver) resolveRemote(r resolving, d destination, xmitQ string) (destination, mqi.Reason) {
	asked := d.bind
	d.bind = bindOnOpen
	if xmitQ != "" {
		q, reason := rs.transmissionQueue(xmitQ, mqi.MQRC_UNKNOWN_XMIT_Q, mqi.MQRC_XMIT_Q_USAGE_ERROR)
		return d.transmit(q), reason
	}
	if q := rs.catalog.localQueue(d.qmgr); q != nil && q.attr.xmit {
		return d.transmit(q), mqi.MQRC_NONE
	}
	res := rs.routeAddressed(r.fx, routeRequest{Name: d.name, QMgr: d.qmgr, Bind: asked, Open: true, Deadline: r.last, Waiter: r.waiter, Choice: r.choice})
	switch res.Status {
	case routeWait:
		return d, r.wait()
	case routeTransmit, routeLocal:
		isNotFixed := asked == bindNotFixed || (asked == bindAsQDef && res.DefBind == bindNotFixed)
		if res.Gateway && isNotFixed {
			d.bind, d.routed = bindNotFixed, true
		}
		d.defaultsOfXmitQ(res.XmitQ)
		return d.fix(res), mqi.MQRC_NONE
	case routeFailed:
	}
	if rs.catalog.limits.defXmitQ == "" {
		return d, res.Reason
	}
	q, reason := rs.transmissionQueue(rs.catalog.limits.defXmitQ, mqi.MQRC_UNKNOWN_DEF_XMIT_Q, mqi.MQRC_DEF_XMIT_Q_USAGE_ERROR)
	if q != nil && q.name == sharedTransmitQ {
		reason = mqi.MQRC_DEF_XMIT_Q_USAGE_ERROR
	}
	d.byDefault = true
	return d.transmit(q), reason
}

func (rs *resolver) transmissionQueue(name string, unknown, usage mqi.Reason) (*queue, mqi.Reason) {
	q := rs.catalog.localQueue(name)
	switch {
	case q == nil:
		return nil, unknown
	case !q.attr.xmit:
		return nil, usage
	}
	return q, mqi.MQRC_NONE
}

func (d destination) transmit(xmitQ *queue) destination {
	d.defaultsOfXmitQ(xmitQ)
	d.fixed = routeResult{Status: routeTransmit, XmitQ: xmitQ, TargetQ: d.name, TargetQMgr: d.qmgr}
	return d
}

func (d destination) fix(res routeResult) destination {
	if res.Status == routeLocal {
		d.local = res.Queue
	} else {
		d.fixed = res
	}
	return d
}

// resolveCluster resolves d.name in the cluster. With bind on open it chooses the instance now.
// Otherwise it only checks that an instance exists.
func (rs *resolver) resolveCluster(r resolving, d destination) (destination, mqi.Reason) {
	res := rs.route(r.fx, routeRequest{Name: d.name, QMgr: d.qmgr, Bind: d.bind, Open: true, Deadline: r.last, Waiter: r.waiter, Choice: r.choice})
	switch res.Status {
	case routeWait:
		return d, r.wait()
	case routeFailed:
		return d, res.Reason
	default:
	}
	if d.bind == bindAsQDef {
		d.bind = res.DefBind
	}
	d.defaults(res.DefPersist, res.DefPriority)
	if d.bind == bindOnOpen {
		return d.fix(res), mqi.MQRC_NONE
	}
	d.routed = true
	return d, mqi.MQRC_NONE
}

// target returns the route for one message.
func (rs *resolver) target(r resolving, d *destination, md *mqi.MD) (routeResult, mqi.Reason) {
	for _, q := range d.path {
		if q != nil && !q.attr.put {
			return routeResult{}, mqi.MQRC_PUT_INHIBITED
		}
	}
	switch {
	case d.isGone:
		return routeResult{TargetQ: d.name, TargetQMgr: rs.catalog.name}, mqi.MQRC_UNKNOWN_OBJECT_NAME
	case d.local != nil:
		return routeResult{Status: routeLocal, Queue: d.local, TargetQ: d.local.name, TargetQMgr: rs.catalog.name}, mqi.MQRC_NONE
	case !d.routed:
		return rs.refreshed(&d.fixed), mqi.MQRC_NONE
	}
	inGroup := d.bind == bindOnGroup && md.MsgFlags&groupFlags != 0
	if inGroup && d.groupRoute.Status != routeFailed && d.groupID == md.GroupId {
		return rs.refreshed(&d.groupRoute), mqi.MQRC_NONE
	}
	res := rs.route(r.fx, routeRequest{Name: d.name, QMgr: d.qmgr, Bind: d.bind, Choice: r.choice})
	switch res.Status {
	case routeFailed:
		return res, res.Reason
	case routeWait:
		return res, mqi.MQRC_CLUSTER_RESOLUTION_ERROR
	default:
	}
	if inGroup {
		d.groupID, d.groupRoute = md.GroupId, res
	}
	return res, mqi.MQRC_NONE
}

// refreshed updates a handle's cached route, because the channel may have switched its transmission queue.
func (rs *resolver) refreshed(to *routeResult) routeResult {
	if to.Channel != "" {
		to.XmitQ = cmp.Or(rs.catalog.clusterXmitQ(to.Channel), to.XmitQ)
	}
	return *to
}
