package qmgr

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/workload"
)

func (ss *sessions) explain(fx *Effects, c *conn, tag uint64, req *api.ExplainReq, last bool) {
	x := &choice{}
	r := resolving{fx: fx, last: last, choice: x}
	to, d, reason := ss.resolveExplained(r, req)
	switch {
	case reason == reasonWait:
		ss.park(fx.now, c, tag, *req, ss.resolver.awaitedName(&d))
		return
	case reason != mqi.MQRC_NONE && len(x.cands) == 0:
		fx.Replies = append(fx.Replies, Reply{
			Conn: c.id, Tag: tag, CompCode: mqi.MQCC_FAILED, Reason: reason, Detail: ss.remedy(req, &d, reason),
		})
		return
	case reason == mqi.MQRC_NONE && to.Status == routeLocal:
		reason = ss.queues.admits(to.Queue, new(message))
	case reason == mqi.MQRC_NONE:
		reason = ss.queues.admits(to.XmitQ, new(message))
	}
	e := &api.Explanation{
		Queue: req.Queue, From: ss.catalog.name, Bind: bindWord(d.bind), Workload: orderWord(ss.catalog.cfg.Order), QMgr: req.QMgr, Arriving: req.Arriving,
		Steps: x.trace.Steps, Share: map[string]float64{}, Path: ss.path(req, &d),
	}
	if e.Steps == nil {
		e.Steps = []workload.Step{}
	}
	if reason == mqi.MQRC_NONE {
		choose(e, x, &to)
	} else {
		e.Reason = reason.Error()
	}
	e.Notes = ss.notes(fx.now, req, &d, x, &to, reason)
	e.Limits = ss.lengthLimits(c, req, &to)
	c.ok(fx, tag, e)
}

// lengthLimits returns the value of Explanation.Limits.
func (ss *sessions) lengthLimits(c *conn, req *api.ExplainReq, to *routeResult) []api.PutLimit {
	q, od := cmp.Or(to.Queue, to.XmitQ), mqi.OD{ObjectName: req.Queue, ObjectQMgrName: req.QMgr}
	if q == nil || (c.appl.Principal != "" && !ss.catalog.authorityOf(c.appl.Principal).allowsOpen(&od, mqi.MQOO_OUTPUT)) {
		return nil
	}
	return []api.PutLimit{ss.catalog.lengthLimit(), q.lengthLimit()}
}

// resolveExplained resolves the name as MQOPEN and MQPUT would, or as for a message that arrives or is moved.
func (ss *sessions) resolveExplained(r resolving, req *api.ExplainReq) (to routeResult, d destination, reason mqi.Reason) {
	r.moving = req.Moving
	if r.moving {
		to, reason = ss.resolver.routeArrival(r, req.Queue, false)
		return to, destination{name: req.Queue, bind: bindNotFixed}, reason
	}
	if req.Arriving {
		d = destination{name: req.Queue, qmgr: req.QMgr, bind: bindNotFixed}
		to, reason = ss.resolver.resolveArrival(r, &message{to: addressedTo(req.Queue, req.QMgr, ""), fromCluster: true})
		return to, d, reason
	}
	d, reason = ss.resolver.resolveOutput(r, req.Queue, req.QMgr, bindOption(req.Bind))
	if reason != mqi.MQRC_NONE {
		return to, d, reason
	}
	md := mqi.NewMD()
	to, reason = ss.resolver.target(r, &d, &md)
	return to, d, reason
}

// choose records in e the queue manager that gets the message: the workload winner, or the only destination.
func choose(e *api.Explanation, x *choice, to *routeResult) {
	if len(x.cands) == 0 {
		chosen := to.TargetQMgr
		if chosen == "" { // an ordinary transmission queue that stands for a queue manager
			chosen = to.XmitQ.name
		}
		e.Chosen, e.Share = &chosen, map[string]float64{chosen: 1}
		return
	}
	chosen := x.cands[max(x.trace.Winner, 0)].QMgr
	if to.Status == routeLocal && x.trace.Winner < 0 {
		chosen = e.From
	}
	e.Chosen, e.Share = &chosen, shares(&x.trace, x.cands)
}

// shares sums the candidates' shares of the messages by queue manager.
func shares(t *workload.Trace, cands []workload.Candidate) map[string]float64 {
	out := make(map[string]float64)
	for i, s := range t.Shares {
		if s > 0 {
			out[cands[i].QMgr] += s
		}
	}
	return out
}

func bindWord(b bindType) string {
	switch b {
	case bindOnOpen:
		return "open"
	case bindOnGroup:
		return "group"
	default:
		return "notfixed"
	}
}

func orderWord(o workload.Order) string {
	if o == workload.V6 {
		return "v6"
	}
	return "modern"
}

// path returns the definitions through which the name resolves, in MQSC notation.
func (ss *sessions) path(req *api.ExplainReq, d *destination) []string {
	var out []string
	for _, q := range d.path {
		if q == nil {
			continue
		}
		text := fmt.Sprintf("%s(%s)", q.def.Kind(), q.name)
		if q.def.Kind() == object.QAlias {
			text += fmt.Sprintf(" TARGET(%s)", q.attr.target)
		} else {
			text += fmt.Sprintf(" RNAME(%s) RQMNAME(%s)", orBlank(q.attr.rname), orBlank(q.attr.rqmname))
			if q.attr.xmitq != "" {
				text += fmt.Sprintf(" XMITQ(%s)", q.attr.xmitq)
			}
		}
		out = append(out, text)
	}
	if q := ss.catalog.queues[req.Queue]; len(out) == 0 && q != nil && !q.attr.clustered() && q.def.Kind() == object.QLocal && d.local == q {
		out = append(out, fmt.Sprintf("QLOCAL(%s) of %s, in no cluster", q.name, ss.catalog.name))
	}
	return out
}

func orBlank(s string) string {
	if s == "" {
		return " "
	}
	return s
}

// remedy returns advice for a name that cannot be resolved.
func (ss *sessions) remedy(req *api.ExplainReq, d *destination, reason mqi.Reason) string {
	where := "it is in no cluster"
	if clusters := ss.member.repo.Clusters(); len(clusters) > 0 {
		where = "no full repository knows it in " + strings.Join(clusters, ", ")
	}
	switch reason {
	case mqi.MQRC_UNKNOWN_OBJECT_NAME:
		if d.qmgr == ss.catalog.name {
			return fmt.Sprintf("%s has no queue %s, and who names %s asks for one that is there; without a queue manager the clusters are asked", ss.catalog.name, orBlank(d.name), ss.catalog.name)
		}
		return fmt.Sprintf("%s has no queue %s, and %s; check how it is written, and CLUSTER of its definition", ss.catalog.name, orBlank(d.name), where)
	case mqi.MQRC_CLUSTER_RESOLUTION_ERROR:
		return "no full repository has answered in time; look at DISPLAY CLUSQMGR(*) QMTYPE STATUS for the channels to those of QMTYPE(REPOS)"
	case mqi.MQRC_DEF_XMIT_Q_USAGE_ERROR, mqi.MQRC_UNKNOWN_DEF_XMIT_Q, mqi.MQRC_DEF_XMIT_Q_TYPE_ERROR:
		return fmt.Sprintf("nothing else leads to %s, and DEFXMITQ(%s) of %s is not a local queue with USAGE(XMITQ) that other messages than the clusters' may use", orBlank(d.qmgr), ss.catalog.limits.defXmitQ, ss.catalog.name)
	case mqi.MQRC_UNKNOWN_REMOTE_Q_MGR:
		return fmt.Sprintf("%s knows no queue manager %s: no transmission queue, no alias of that name and no DEFXMITQ, and %s", ss.catalog.name, orBlank(d.qmgr), where)
	case mqi.MQRC_UNKNOWN_ALIAS_BASE_Q:
		return "the alias's TARGET is neither a queue of " + ss.catalog.name + " nor known in its clusters"
	case mqi.MQRC_NO_DESTINATIONS_AVAILABLE:
		return "instances are known, but no channel to any of their queue managers; look at DISPLAY QCLUSTER(" + req.Queue + ") and DISPLAY CLUSQMGR(*)"
	case mqi.MQRC_Q_TYPE_ERROR:
		return "a model queue gets no messages; each open of it makes a dynamic queue at " + ss.catalog.name
	case mqi.MQRC_ALIAS_BASE_Q_TYPE_ERROR:
		return "the alias's TARGET is an alias or a model queue, or leads in a circle"
	case mqi.MQRC_PUT_INHIBITED:
		return "a definition on the way is PUT(DISABLED)"
	default:
		return "a put gets this reason code"
	}
}
