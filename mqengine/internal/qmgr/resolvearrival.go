package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// resolveArrival returns the route for a message that arrived over a channel.
func (rs *resolver) resolveArrival(r resolving, msg *message) (routeResult, mqi.Reason) {
	qmgr, xmitQ := msg.targetQMgr(), ""
	if alias := rs.qmgrAlias(qmgr); alias != nil {
		if !alias.attr.put {
			return routeResult{}, mqi.MQRC_PUT_INHIBITED
		}
		qmgr, xmitQ = alias.attr.rqmname, alias.attr.xmitq
	}
	if qmgr != "" && qmgr != rs.catalog.name {
		d, reason := rs.resolveRemote(r, destination{name: msg.targetQ(), qmgr: qmgr}, xmitQ)
		return d.fixedRoute(rs.catalog.name), reason
	}
	namesThisQMgr := qmgr == rs.catalog.name
	q := rs.catalog.queues[msg.targetQ()]
	if !namesThisQMgr && needsClusterChoice(q) {
		r.moved = msg.moved != nil
		return rs.routeArrival(r, msg.targetQ(), msg.fromCluster)
	}
	if q == nil {
		return routeResult{}, mqi.MQRC_UNKNOWN_OBJECT_NAME
	}
	if q.def.Kind() == object.QLocal {
		return routeResult{Status: routeLocal, Queue: q}, mqi.MQRC_NONE
	}
	return rs.resolveThrough(r, msg, q)
}

// needsClusterChoice reports whether the cluster chooses the instance for a name. q is the name's local definition, or nil.
func needsClusterChoice(q *queue) bool {
	return q == nil || (q.attr.clustered() && q.def.Kind() != object.QRemote)
}

// resolveThrough resolves an arrived message through an alias or a definition of a remote queue.
func (rs *resolver) resolveThrough(r resolving, msg *message, q *queue) (routeResult, mqi.Reason) {
	d := destination{name: q.name, qmgr: msg.targetQMgr(), bind: bindNotFixed}
	var reason mqi.Reason
	switch q.def.Kind() {
	case object.QAlias:
		d, reason = rs.resolveAlias(r, d, q)
	case object.QRemote:
		d.qmgr = ""
		d, reason = rs.resolveDefinition(r, d, q)
	default:
		return routeResult{}, mqi.MQRC_Q_TYPE_ERROR
	}
	if reason != mqi.MQRC_NONE {
		return routeResult{}, reason
	}
	for _, q := range d.path {
		if q != nil && !q.attr.put {
			return routeResult{}, mqi.MQRC_PUT_INHIBITED
		}
	}
	if d.routed && d.qmgr == "" {
		return rs.routeArrival(r, d.name, msg.fromCluster)
	}
	return d.fixedRoute(rs.catalog.name), mqi.MQRC_NONE
}

func (rs *resolver) routeArrival(r resolving, name string, fromCluster bool) (routeResult, mqi.Reason) {
	res := rs.route(r.fx, routeRequest{
		Name: name, Bind: bindNotFixed, FromCluster: fromCluster, Deadline: true, Waiter: r.waiter, Choice: r.choice, Moving: r.moving, Moved: r.moved,
	})
	switch res.Status {
	case routeFailed:
		return res, res.Reason
	case routeWait:
		return res, r.wait()
	default:
		return res, mqi.MQRC_NONE
	}
}
