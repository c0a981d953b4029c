package qmgr

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/workload"
)

// routeRequest is a request to choose the route for a cluster queue or queue manager.
type routeRequest struct {
	Name string // queue; blank when only the queue manager matters
	QMgr string // the named queue manager, after alias resolution; blank to choose one
	Bind bindType
	// Open is set for MQOPEN. With bindNotFixed it only checks that the queue exists, and chooses nothing.
	Open bool
	// Deadline is set if the call must not wait for the repository, so the result must not be routeWait.
	Deadline bool
	// Waiter, if not nil, may allow routeWait despite Deadline. It is set for a message that arrived over a channel.
	Waiter nameWaiter
	// FromCluster is set if the message arrived over a cluster channel.
	FromCluster bool
	// Peek is set if nothing will be put, so the choice must not update the workload counters.
	Peek bool
	// Last is set when resolving the target of a local alias or remote definition. That target must not
	// be another alias or remote definition.
	Last bool
	// Moving is set if the message is being moved off this queue manager. The local instance of an alias,
	// which has no CLWLUSEQ, is then not preferred.
	Moving bool
	// Moved is set if the message is on its way from a move. Like Moving, it excludes the queues of the same name that
	// share no cluster with the local instance.
	Moved bool
	// Takes, if not nil, excludes the instances whose queue manager cannot accept the messages.
	Takes func(host *repository.Record) bool
	// Choice, if not nil, records how the choice is made. Like Peek, it leaves the counters unchanged.
	Choice *choice
}

// nameWaiter decides whether an arrived message waits for the full repositories to answer for a name.
type nameWaiter interface{ awaits(name string) bool }

// mayWait reports whether the result may be routeWait for a name that has no answer yet.
func (rq *routeRequest) mayWait(name string) bool {
	return !rq.Deadline || (rq.Waiter != nil && rq.Waiter.awaits(name))
}

// choice records the steps of a choice for an explanation.
type choice struct {
	req   workload.Request
	cands []workload.Candidate
	trace workload.Trace
}

// choose runs the workload algorithm, and records a trace if rq.Choice is set.
func (rq *routeRequest) choose(req *workload.Request, cands []workload.Candidate) (winner int, reason mqi.Reason) {
	if rq.Choice == nil {
		return workload.Choose(req, cands, nil)
	}
	*rq.Choice = choice{req: *req, cands: slices.Clone(cands)}
	return workload.Choose(req, cands, &rq.Choice.trace)
}

// count updates the workload counters for the chosen one of the candidates, unless nothing will be put.
func (rs *resolver) count(rq *routeRequest, c *workload.Candidate, cands []workload.Candidate) {
	if rq.Peek || rq.Choice != nil {
		return
	}
	for i := range cands {
		if late := &cands[i]; late.Late && late.Factor < c.Factor {
			rs.balance.keepUp(rq.Name, late, c)
		}
	}
	rs.balance.count(rq.Name, c, len(cands))
}

// routeStatus is the kind of a routeResult.
type routeStatus uint8

const (
	// routeFailed: see Reason.
	routeFailed routeStatus = iota
	// routeLocal: Queue is the local queue.
	routeLocal
	// routeTransmit: put to XmitQ with Channel, TargetQ and TargetQMgr.
	routeTransmit
	// routeWait: the full repositories were queried; resumeOpens runs when they reply.
	routeWait
)

// routeResult is the result of route.
type routeResult struct {
	Status      routeStatus
	Queue       *queue // routeLocal
	Channel     string // routeTransmit: the cluster sender; blank on an ordinary transmission queue
	XmitQ       *queue // routeTransmit
	TargetQ     string // queue name at the destination
	TargetQMgr  string // queue manager chosen
	TargetQMID  string // set for an instance of a cluster queue
	Gateway     bool   // the named queue manager is an alias at the chosen one
	DefBind     bindType
	DefPersist  bool // the instance's defaults, for puts with AS_Q_DEF
	DefPriority int32
	Reason      mqi.Reason
}

// route resolves a name through the cluster. It chooses an instance, and follows it if it is a local
// alias or remote definition. If that leads to another cluster queue, it makes a second and final choice.
func (rs *resolver) route(fx *Effects, rq routeRequest) routeResult {
	found, own := rs.choose(fx, &rq)
	if own == nil {
		return found
	}
	found, name := rs.follow(fx, &rq, own)
	if name != "" {
		next := rq
		next.Name = name
		next.QMgr = ""
		next.Last = true
		var base *queue
		found, base = rs.choose(fx, &next)
		if base != nil {
			found, _ = rs.follow(fx, &next, base)
		}
		if found.Reason == mqi.MQRC_UNKNOWN_OBJECT_NAME && rs.lacksLocalBase(own) {
			found.Reason = mqi.MQRC_UNKNOWN_ALIAS_BASE_Q
		}
	}
	found.DefBind = own.attr.defBind
	found.DefPersist = own.attr.defPersist
	found.DefPriority = own.attr.defPriority
	return found
}

// choose selects the instance of a cluster queue, or the queue manager, for a request. If the choice is
// defined locally, it returns that queue instead of a result, and the caller passes it to follow.
// If nothing will be put, it sets rq.Peek.
func (rs *resolver) choose(fx *Effects, rq *routeRequest) (routeResult, *queue) {
	if rq.QMgr != "" && rq.QMgr != rs.catalog.name {
		return rs.routeAddressed(fx, *rq), nil
	}
	own := rs.catalog.queues[rq.Name]
	if own != nil && (rq.QMgr != "" || !own.attr.clustered() || rs.member.repo == nil) {
		return routeResult{}, own
	}
	// No cluster has a temporary queue, and the question would leave a subscription for each late reply.
	if rs.member.repo == nil || rs.catalog.isGoneTemporary(rq.Name, rq.QMgr) {
		return routeResult{Reason: mqi.MQRC_UNKNOWN_OBJECT_NAME}, nil
	}
	known := rs.ask(fx, rq.Name)
	if rs.awaitsBase(fx, rq, own) || rs.mustCatchUp(rq) {
		return routeResult{Status: routeWait}, nil
	}
	cands, local := rs.candidates(fx.now, *rq, own)
	switch {
	case len(cands) == 0 && own != nil: // an alias whose base queue does not exist
		return routeResult{}, own
	case len(cands) == 0:
		return rs.routeUnknown(fx.now, *rq, known), nil
	}
	req := rs.workloadRequest(own, rq.FromCluster)
	movesOffAlias := rq.Moving && own != nil && own.attr.target != ""
	req.UseAny = req.UseAny || movesOffAlias
	rs.fillPace(fx.now, cands)
	rs.balance.fill(rq.Name, &req, cands)
	winner, reason := rq.choose(&req, cands)
	chosen := &cands[max(winner, 0)]
	shown := chosen // supplies the defaults: the local instance if there is one
	if local >= 0 {
		shown = &cands[local]
	}
	defBind := rs.defBind(rq, own, shown)
	bind := rq.Bind
	if bind == bindAsQDef {
		bind = defBind
	}
	switch {
	case rq.Open && bind != bindOnOpen, winner < 0 && local >= 0 && !shown.Put && (rq.Open || len(cands) == 1):
		// An open that does not bind needs only existence and defaults. If all instances are put-inhibited,
		// an open binds to the local one and succeeds, and each put fails with MQRC_PUT_INHIBITED. That
		// does not apply if the local instance is put-enabled and only lost on rank.
		rq.Peek, rq.Choice = true, nil
		chosen = shown
	case winner < 0:
		return routeResult{Reason: reason}, nil
	case chosen.Local && prefersLocal(&req):
		// Nothing was balanced. If this counted, the other instances would later get every message until they caught up.
	default:
		rs.count(rq, chosen, cands)
	}
	if chosen.Local {
		return routeResult{}, own
	}
	found := rs.routeTo(rq.Name, chosen)
	if chosen != shown {
		found.DefBind = defBind
	}
	return found, nil
}

func prefersLocal(req *workload.Request) bool { return !req.UseAny || req.FromCluster }

// changesLocalWorkload reports whether an ALTER has changed an input of the workload algorithm that the repository
// does not have.
func changesLocalWorkload(before, after *object.Object) bool {
	if before == nil || after == nil {
		return false
	}
	return slices.ContainsFunc([]string{"CLWLUSEQ", "CLWLMRUC"}, func(keyword string) bool {
		return before.Has(keyword) && before.Str(keyword) != after.Str(keyword)
	})
}

// mustCatchUp reports whether an open must wait until the repository has caught up. A message that
// arrives over a channel never waits: the missing changes may be behind it in that channel.
func (rs *resolver) mustCatchUp(rq *routeRequest) bool {
	return rq.Open && !rq.Deadline && rs.member.repo.CatchingUp()
}

// awaitsBase queries the base queue of a gateway alias, and reports whether an arrived message must wait for the answer.
// Without the answer the alias would count as broken, and the message would go to another instance.
func (rs *resolver) awaitsBase(fx *Effects, rq *routeRequest, own *queue) bool {
	if own == nil || !rs.lacksLocalBase(own) {
		return false
	}
	known := rs.ask(fx, own.attr.target)
	return known == repository.KnownNo && rq.FromCluster && rs.lacksAnyBase(fx.now, own) && rq.mayWait(own.attr.target)
}

// defBind returns the DEFBIND of an instance, or bindAsQDef for a local instance that cannot be resolved.
func (rs *resolver) defBind(rq *routeRequest, own *queue, c *workload.Candidate) bindType {
	if !c.Local {
		return rs.routeTo(rq.Name, c).DefBind
	}
	if _, reason := rs.baseOf(own, rq.Last); reason != mqi.MQRC_NONE {
		return bindAsQDef
	}
	return own.attr.defBind
}

// ask queries the full repositories for a name, unless they have been queried already.
func (rs *resolver) ask(fx *Effects, name string) (known repository.Known) {
	rs.member.withRepository(fx, func(rx *repository.Effects) { known = rs.member.repo.Ask(fx.now, name, rx) })
	return known
}

// routeUnknown returns the result for a name without candidates.
func (rs *resolver) routeUnknown(now time.Time, rq routeRequest, known repository.Known) routeResult {
	switch {
	case known == repository.KnownNo && rq.mayWait(rq.Name):
		return routeResult{Status: routeWait}
	case known == repository.KnownNo:
		return routeResult{Reason: mqi.MQRC_CLUSTER_RESOLUTION_ERROR}
	case len(rs.member.repo.Instances(rq.Name)) > 0:
		// There are instances, but no channel to any of them.
		return routeResult{Reason: mqi.MQRC_NO_DESTINATIONS_AVAILABLE}
	}
	return routeResult{Reason: mqi.MQRC_UNKNOWN_OBJECT_NAME}
}

// candidates returns the instances of a queue with their routes. local is the index of the local
// instance, or -1. The slice is valid until the next call.
func (rs *resolver) candidates(now time.Time, rq routeRequest, own *queue) (cands []workload.Candidate, local int) {
	cands, local = rs.cands[:0], -1
	if own != nil && !(rq.FromCluster && rs.lacksAnyBase(now, own)) {
		local = 0
		cands = append(cands, rs.localCandidate(now, own, own.attr.public.Clusters))
	}
	records := rs.member.repo.Instances(rq.Name)
	avoidsNamesakes := own != nil && (rq.Moving || rq.Moved)
	for _, rec := range records {
		if !rs.isOtherInstance(rec) || (avoidsNamesakes && isNamesake(own, rec.QMID, records)) {
			continue
		}
		for _, host := range rs.member.repo.Hosts(rec.Cluster, rec.QMID) {
			if rq.Takes != nil && !rq.Takes(host) {
				continue
			}
			if !rs.isFormerSelf(host) {
				cands = rs.addCandidate(now, cands, rec, host, (*resolver).candidate)
			}
		}
	}
	rs.cands = cands
	return cands, local
}

// isOtherInstance reports whether a record is a queue on another member of this queue manager's clusters.
func (rs *resolver) isOtherInstance(rec *repository.Record) bool {
	return rec.QMID != rs.catalog.qmid && !rec.QMgrAlias() && rs.inCluster(rec.Cluster)
}

// isNamesake reports whether the instance on a queue manager shares no cluster with the local one. records are all
// instances of the name.
func isNamesake(own *queue, qmid string, records []*repository.Record) bool {
	return !slices.ContainsFunc(records, func(rec *repository.Record) bool {
		return rec.QMID == qmid && slices.Contains(own.attr.public.Clusters, rec.Cluster)
	})
}

// isFormerSelf reports whether a channel is this queue manager's from before a rebuild. Nothing can be sent over it.
func (rs *resolver) isFormerSelf(host *repository.Record) bool {
	return host.QMgr == rs.catalog.name && rs.catalog.objectNamed(object.ClusRcvr, host.Name) != nil
}

// addCandidate appends the candidate for one channel to an instance, unless that channel is already listed.
// A queue manager with one CLUSRCVR for several overlapping clusters is a single destination, which is
// suspended only if it is suspended in all of them. addCandidate also skips a channel whose name now belongs
// to a queue manager with another QMID.
func (rs *resolver) addCandidate(
	now time.Time, cands []workload.Candidate, rec, host *repository.Record,
	build func(rs *resolver, rec, host *repository.Record) workload.Candidate,
) []workload.Candidate {
	if to := rs.member.repo.Channel(host.Name); to != nil && to.QMID != host.QMID {
		return cands
	}
	for i := range cands {
		c := &cands[i]
		if c.Local {
			continue
		}
		if c.Cluster == rec.Cluster {
			break // candidates are ordered by cluster, so the rest belong to this cluster
		}
		if c.Channel == host.Name {
			if c.Suspended && !host.Suspended {
				*c = build(rs, rec, host)
			}
			return cands
		}
	}
	return append(cands, build(rs, rec, host))
}

func (rs *resolver) inCluster(cluster string) bool {
	return slices.Contains(rs.member.repo.Clusters(), cluster)
}

// localCandidate returns the candidate for the local instance, with the workload values of the best local CLUSRCVR
// in some of its clusters.
func (rs *resolver) localCandidate(now time.Time, q *queue, clusters []string) workload.Candidate {
	c := workload.Candidate{
		QMgr: rs.catalog.name, QMID: rs.catalog.qmid, Cluster: clusters[0], Local: true, Put: q.attr.put,
		QRank: q.attr.public.ClwlRank, QPrty: q.attr.public.ClwlPrty, ChlWght: 50,
	}
	isFirst := true
	for _, cluster := range clusters {
		for _, host := range rs.member.repo.Hosts(cluster, rs.catalog.qmid) {
			w := &host.Workload
			isLessSuspended := c.Suspended && !host.Suspended
			isPreferred := cmp.Or(w.Rank-c.ChlRank, w.NetPriority-c.NetPrty, w.Priority-c.ChlPrty) > 0
			if isFirst || isLessSuspended || (c.Suspended == host.Suspended && isPreferred) {
				isFirst = false
				c.Cluster, c.Suspended = cluster, host.Suspended
				c.ChlRank = w.Rank
				c.ChlPrty = w.Priority
				c.ChlWght = w.Weight
				c.NetPrty = w.NetPriority
			}
		}
	}
	if rs.member.isDelayed(q.name) {
		// The algorithm reads the repository, which still has the earlier values.
		if rec := rs.member.repo.Instance(c.Cluster, q.name, c.QMID); rec != nil {
			c.QRank, c.QPrty = rec.Workload.Rank, rec.Workload.Priority
			c.Put = c.Put && rec.Workload.Put
		}
	}
	return c
}

// candidate returns the candidate for a remote instance and one channel to it.
func (rs *resolver) candidate(rec, host *repository.Record) workload.Candidate {
	return workload.Candidate{
		QMgr: rec.QMgr, QMID: rec.QMID, Cluster: rec.Cluster, Channel: host.Name, Alias: rec.QMgrAlias(),
		Put: rec.Workload.Put, Suspended: host.Suspended, Status: rs.channelStatus(host.Name),
		NetPrty: host.Workload.NetPriority, ChlRank: host.Workload.Rank, ChlPrty: host.Workload.Priority, ChlWght: host.Workload.Weight,
		QRank: rec.Workload.Rank, QPrty: rec.Workload.Priority,
	}
}

// workloadRequest returns the inputs of the workload algorithm other than the candidates.
func (rs *resolver) workloadRequest(own *queue, fromCluster bool) workload.Request {
	q := rs.catalog.qmgrObject()
	useQ := q.Str("CLWLUSEQ")
	if own != nil && own.def.Kind() == object.QLocal {
		if mine := own.attr.public.ClwlUseQ; mine != "QMGR" && mine != "" {
			useQ = mine
		}
	}
	return workload.Request{Order: rs.catalog.cfg.Order, UseAny: useQ == "ANY", FromCluster: fromCluster, MRUC: q.Int("CLWLMRUC")}
}

// routeTo returns the route to an instance at another queue manager.
func (rs *resolver) routeTo(name string, c *workload.Candidate) routeResult {
	res := routeResult{
		Status: routeTransmit, Channel: c.Channel, XmitQ: rs.catalog.clusterXmitQ(c.Channel), TargetQ: name, TargetQMgr: c.QMgr, TargetQMID: c.QMID, DefBind: bindNotFixed,
	}
	if res.XmitQ == nil {
		return routeResult{Reason: mqi.MQRC_UNKNOWN_XMIT_Q}
	}
	if rec := rs.member.repo.Instance(c.Cluster, name, c.QMID); rec != nil {
		w := &rec.Workload
		res.DefBind = bindOf(w.DefBind)
		res.DefPersist = w.DefPersistent
		res.DefPriority = int32(w.DefPriority)
	}
	return res
}
