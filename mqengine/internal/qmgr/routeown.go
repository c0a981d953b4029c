package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// follow resolves a locally defined queue. It returns either a result, or the name of a cluster queue
// that the caller must resolve next.
func (rs *resolver) follow(fx *Effects, rq *routeRequest, q *queue) (res routeResult, name string) {
	base, reason := rs.baseOf(q, rq.Last)
	switch {
	case reason != mqi.MQRC_NONE:
		return routeResult{Reason: reason}, ""
	case base == nil:
		return routeResult{}, q.attr.target
	case base.def.Kind() == object.QRemote:
		return rs.followDefinition(fx, rq, base)
	}
	return routeResult{Status: routeLocal, Queue: base, TargetQ: q.name, TargetQMgr: rs.catalog.name}, ""
}

// baseOf returns the target of a local alias, or q itself if it is not an alias. It returns nil if the
// target is not defined here. If last is set, the result must be a local queue.
func (rs *resolver) baseOf(q *queue, last bool) (*queue, mqi.Reason) {
	base := q
	if q.def.Kind() == object.QAlias {
		base = rs.catalog.queues[q.attr.target]
	}
	switch {
	case base == nil && (last || rs.member.repo == nil):
		return nil, mqi.MQRC_UNKNOWN_ALIAS_BASE_Q
	case base == nil, base.def.Kind() == object.QLocal, base.def.Kind() == object.QRemote && !last:
		return base, mqi.MQRC_NONE
	}
	return nil, mqi.MQRC_ALIAS_BASE_Q_TYPE_ERROR
}

// followDefinition is follow for a local definition of a remote queue.
func (rs *resolver) followDefinition(fx *Effects, rq *routeRequest, q *queue) (res routeResult, name string) {
	inhibited := !rq.Open && !q.attr.put
	d := destination{name: q.attr.rname, qmgr: q.attr.rqmname, bind: rq.Bind}
	reason := mqi.MQRC_NONE
	switch {
	case d.name == "": // a queue-manager alias is not a queue
		reason = mqi.MQRC_REMOTE_Q_NAME_ERROR
	case d.qmgr == rs.catalog.name:
		d.local = rs.catalog.localQueue(d.name)
		if d.local == nil {
			reason = mqi.MQRC_UNKNOWN_OBJECT_NAME
		}
	case d.qmgr != "" || q.attr.xmitq != "":
		r := resolving{fx: fx, last: rq.Deadline, waiter: rq.Waiter, choice: rq.Choice}
		if rq.Peek && r.choice == nil {
			r.choice = &choice{} // leaves the workload counters unchanged
		}
		d, reason = rs.resolveRemote(r, d, q.attr.xmitq)
	case !inhibited:
		return routeResult{}, d.name
	}
	switch {
	case reason == reasonWait:
		return routeResult{Status: routeWait}, ""
	case reason != mqi.MQRC_NONE:
		return routeResult{Reason: reason}, ""
	case inhibited:
		return routeResult{Reason: mqi.MQRC_PUT_INHIBITED}, ""
	}
	return d.fixedRoute(rs.catalog.name), ""
}

// lacksLocalBase reports whether q is an alias whose base queue is not defined locally.
func (rs *resolver) lacksLocalBase(q *queue) bool {
	return q.def.Kind() == object.QAlias && rs.catalog.queues[q.attr.target] == nil
}

// lacksAnyBase reports whether q is an alias whose base queue exists neither locally nor in the cluster.
// Messages that arrive for it are forwarded to another instance.
func (rs *resolver) lacksAnyBase(now time.Time, q *queue) bool {
	return rs.lacksLocalBase(q) && len(rs.member.repo.Instances(q.attr.target)) == 0
}
