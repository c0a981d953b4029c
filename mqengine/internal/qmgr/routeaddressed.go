package qmgr

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// routeAddressed returns the route to a named queue manager. If it shares no cluster with this one,
// the route leads to a gateway that publishes a queue-manager alias of that name.
func (rs *resolver) routeAddressed(fx *Effects, rq routeRequest) routeResult {
	if rs.member.repo == nil {
		return routeResult{Reason: mqi.MQRC_UNKNOWN_REMOTE_Q_MGR}
	}
	known := rs.ask(fx, rq.QMgr)
	cands := rs.qmgrCandidates(fx.now, rq.QMgr)
	gateway := len(cands) == 0
	if gateway {
		if rs.mustCatchUp(&rq) {
			return routeResult{Status: routeWait}
		}
		cands = rs.gatewayCandidates(fx.now, rq.QMgr)
	}
	if len(cands) == 0 {
		switch {
		case known == repository.KnownNo && rq.mayWait(rq.QMgr):
			return routeResult{Status: routeWait}
		case known == repository.KnownNo:
			return routeResult{Reason: mqi.MQRC_CLUSTER_RESOLUTION_ERROR}
		}
		return routeResult{Reason: mqi.MQRC_UNKNOWN_REMOTE_Q_MGR}
	}
	req := rs.workloadRequest(nil, rq.FromCluster)
	rs.fillPace(fx.now, cands)
	rs.balance.fill(rq.Name, &req, cands)
	winner, reason := rq.choose(&req, cands)
	if winner < 0 {
		return routeResult{Reason: reason}
	}
	xmitQ := rs.catalog.clusterXmitQ(cands[winner].Channel)
	if xmitQ == nil {
		return routeResult{Reason: mqi.MQRC_UNKNOWN_XMIT_Q}
	}
	rs.count(&rq, &cands[winner], cands)
	res := routeResult{
		Status: routeTransmit, Channel: cands[winner].Channel, XmitQ: xmitQ, TargetQ: rq.Name, TargetQMgr: rq.QMgr,
		Gateway: gateway, DefBind: bindOnOpen,
	}
	if !gateway {
		return res
	}
	if rec := rs.member.repo.Instance(cands[winner].Cluster, rq.QMgr, cands[winner].QMID); rec != nil {
		res.DefBind = bindOf(rec.Workload.DefBind)
	}
	if rq.Bind == bindOnOpen {
		// The message is bound to the gateway itself, which does not forward it.
		res.TargetQMgr = cands[winner].QMgr
	}
	return res
}

func (rs *resolver) qmgrCandidates(now time.Time, qmgr string) []workload.Candidate {
	cands := rs.cands[:0]
	for _, host := range rs.member.repo.QMgrNamed(qmgr) {
		if host.QMID != rs.catalog.qmid && rs.inCluster(host.Cluster) {
			cands = rs.addCandidate(now, cands, host, host, (*resolver).qmgrCandidate)
		}
	}
	rs.cands = cands
	return cands
}

func (rs *resolver) gatewayCandidates(now time.Time, alias string) []workload.Candidate {
	cands := rs.cands[:0]
	for _, rec := range rs.member.repo.Instances(alias) {
		if !rec.QMgrAlias() || rec.QMID == rs.catalog.qmid || !rs.inCluster(rec.Cluster) {
			continue
		}
		for _, host := range rs.member.repo.Hosts(rec.Cluster, rec.QMID) {
			cands = rs.addCandidate(now, cands, rec, host, (*resolver).qmgrCandidate)
		}
	}
	rs.cands = cands
	return cands
}

func (rs *resolver) qmgrCandidate(rec, host *repository.Record) workload.Candidate {
	c := rs.candidate(rec, host)
	c.Put = true
	c.Alias = true
	c.QRank = 0
	c.QPrty = 0
	return c
}
