package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// instances handles an InstancesReq.
func (rs *resolver) instances(fx *Effects, req api.InstancesReq) *api.InstancesResult {
	res := &api.InstancesResult{Revision: rs.member.revision, Known: make([]bool, len(req.Queues))}
	if rs.member.repo == nil {
		return res
	}
	for i, name := range req.Queues {
		known := rs.member.repo.Asked(name)
		if req.Subscribe {
			known = rs.ask(fx, name)
		}
		res.Known[i] = known != repository.KnownNo && !rs.member.repo.CatchingUp()
	}
	if req.Heard && len(req.Queues) == 1 {
		res.SeenBy, res.NotYet = rs.member.seenBy(fx.now, req.Queues[0])
	}
	res.Revision, res.Repository = rs.member.revision, rs.repositoriesReachable(fx.now, req.Queues)
	if req.Since == rs.member.revision {
		res.Unchanged = true
		return res
	}
	for _, name := range req.Queues {
		res.Instances = rs.appendInstances(fx.now, res.Instances, name)
	}
	return res
}

// repositoriesReachable reports whether a full repository is reachable in every cluster of the named local
// queues. If none of them is a local cluster queue, one reachable cluster is enough.
func (rs *resolver) repositoriesReachable(now time.Time, queues []string) bool {
	all := rs.member.repo.Clusters()
	cutOff := slices.DeleteFunc(slices.Clone(all), func(c string) bool { return rs.upToDate(now, c) })
	if len(cutOff) == 0 || len(cutOff) == len(all) {
		return len(cutOff) < len(all) // every sample calls this, so the usual cases skip the queues
	}
	return !slices.ContainsFunc(queues, func(name string) bool {
		q := rs.catalog.queues[name]
		return q != nil && slices.ContainsFunc(q.attr.public.Clusters, func(c string) bool { return slices.Contains(cutOff, c) })
	})
}

// upToDate reports whether this queue manager has caught up with a cluster and can receive further changes.
func (rs *resolver) upToDate(now time.Time, cluster string) bool {
	return !rs.member.repo.Behind(cluster) && rs.repositoryReachable(now, cluster)
}

// checkSources ends the catch-up after a start if no repository that could reply is reachable.
func (rs *resolver) checkSources(fx *Effects) {
	if !rs.member.repo.CatchingUp() {
		return
	}
	rs.member.withRepository(fx, func(rx *repository.Effects) {
		rs.member.repo.CheckSources(fx.now, func(channel string) bool { return reachable(rs.channelStatus(channel)) }, rx)
	})
}

// repositoryReachable reports whether this is a full repository of the cluster, or has a usable channel to one.
func (rs *resolver) repositoryReachable(now time.Time, cluster string) bool {
	return rs.member.repo.IsFull(cluster) || slices.ContainsFunc(rs.member.repo.FullRepositories(cluster), func(channel string) bool {
		return reachable(rs.channelStatus(channel))
	})
}

// noteRepositories logs when the view of a cluster becomes STALE because no full repository is reachable,
// and when one is reachable again. In between, messages are routed by the stale view.
func (rs *resolver) noteRepositories(fx *Effects) {
	if rs.member.repo.CatchingUp() {
		rs.member.schedule.later() // for checkSources
	}
	for _, cluster := range rs.member.repo.Clusters() {
		switch {
		case !rs.member.repo.IsFull(cluster) && len(rs.member.repo.FullRepositories(cluster)) == 0:
			// The queue manager is still joining, and has no CLUSSDR yet.
		case !rs.repositoryReachable(fx.now, cluster):
			if !rs.member.stale[cluster] {
				rs.member.stale[cluster] = true
				logf(fx, "AMQ9420W", "No repositories for cluster '%s' can be reached: what is known of it is STALE, and messages are routed by it.", cluster)
			}
		case rs.member.stale[cluster] && rs.repositoryRuns(fx.now, cluster):
			delete(rs.member.stale, cluster)
			logf(fx, mqi.RepositoryReached, "A repository of cluster '%s' is reached again.", cluster)
		}
	}
}

// repositoryRuns is like repositoryReachable, but requires a running channel, not just a connection attempt.
func (rs *resolver) repositoryRuns(now time.Time, cluster string) bool {
	return rs.member.repo.IsFull(cluster) || slices.ContainsFunc(rs.member.repo.FullRepositories(cluster), func(channel string) bool {
		return rs.channelStatus(channel) == mqi.MQCHS_RUNNING
	})
}

func reachable(s mqi.ChannelStatus) bool {
	return s != mqi.MQCHS_RETRYING && s != mqi.MQCHS_PAUSED && s != mqi.MQCHS_STOPPED
}

// appendInstances appends the instances of one queue, and marks those that the workload algorithm could use.
func (rs *resolver) appendInstances(now time.Time, out []api.Instance, name string) []api.Instance {
	own := rs.catalog.queues[name]
	if own != nil && !own.attr.clustered() {
		own = nil
	}
	cands := rs.listedCandidates(now, name, own)
	top := topRank(cands)
	for i := range cands {
		c := &cands[i]
		in := api.Instance{
			Queue: name, Cluster: c.Cluster, QMgr: c.QMgr, QMID: c.QMID, Local: c.Local, Put: c.Put,
			Rank: c.QRank, Prty: c.QPrty, ChlRank: c.ChlRank, ChlPrty: c.ChlPrty,
			Suspended: c.Suspended, Channel: c.Channel, Status: c.Status,
			Usable: c.Put && !c.Suspended && [2]int{c.ChlRank, c.QRank} == top && (c.Local || reachable(c.Status)),
		}
		if c.Local {
			in.Type, in.DefBind = own.def.Kind().String(), own.attr.public.DefBind
		} else if rec := rs.member.repo.Instance(c.Cluster, name, c.QMID); rec != nil {
			in.Type, in.DefBind = rec.Type(), rec.Workload.DefBind
		}
		if host := rs.member.repo.Channel(c.Channel); host != nil && !c.Local {
			in.MaxMsgL = host.Workload.MaxMsgL
		}
		out = append(out, in)
	}
	return out
}

// listedCandidates returns the instances of a queue once for each of their clusters, even if these share a channel. It
// includes this queue manager's instance from before a rebuild. Of several channels to one instance, it keeps those that
// the workload algorithm prefers.
func (rs *resolver) listedCandidates(now time.Time, name string, own *queue) (cands []workload.Candidate) {
	if own != nil {
		cands = rs.listedLocal(now, own)
	}
	for _, rec := range rs.member.repo.Instances(name) {
		if !rs.isOtherInstance(rec) {
			continue
		}
		var routes []workload.Candidate
		for _, host := range rs.member.repo.Hosts(rec.Cluster, rec.QMID) {
			for _, c := range rs.addCandidate(now, nil, rec, host, (*resolver).candidate) {
				if rs.isFormerSelf(host) {
					c.Status = mqi.MQCHS_STOPPED
				}
				routes = append(routes, c)
			}
		}
		for i := range routes {
			isBetter := func(other workload.Candidate) bool { return workload.CompareChannels(&other, &routes[i]) > 0 }
			if !slices.ContainsFunc(routes, isBetter) {
				cands = append(cands, routes[i])
			}
		}
	}
	return cands
}

// listedLocal returns the local instance once for each cluster that this queue manager has joined. Each entry names a
// cluster receiver, which tells a client that the list is complete for each cluster.
func (rs *resolver) listedLocal(now time.Time, own *queue) (cands []workload.Candidate) {
	for _, cluster := range own.attr.public.Clusters {
		if receivers := rs.member.repo.Hosts(cluster, rs.catalog.qmid); len(receivers) > 0 {
			c := rs.localCandidate(now, own, []string{cluster})
			c.Channel = receivers[0].Name
			cands = append(cands, c)
		}
	}
	if len(cands) == 0 {
		return []workload.Candidate{rs.localCandidate(now, own, own.attr.public.Clusters)}
	}
	return cands
}

// topRank returns the highest channel rank, and the highest queue rank among the candidates that have it.
func topRank(cands []workload.Candidate) (top [2]int) {
	for i, c := range cands {
		r := [2]int{c.ChlRank, c.QRank}
		isHigher := r[0] > top[0] || (r[0] == top[0] && r[1] > top[1])
		if i == 0 || isHigher {
			top = r
		}
	}
	return top
}
