package repository

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/object"
)

// SetMembership sets all CLUSRCVRs, CLUSSDRs and repository roles after one of them changed.
func (r *Repository) SetMembership(now time.Time, m Membership, fx *Effects) {
	wasFull, before := r.full, r.clusters
	r.publisher.leave(now, m, fx)
	r.setMembership(m)
	fx.Channels = true
	for _, c := range r.clusters {
		if !slices.Contains(before, c) {
			r.forgetOthers(c, fx)
			r.publisher.restamp(now, c, fx)
		}
	}
	r.publisher.publishChannels(now, fx)
	for _, c := range wasFull {
		if r.member(c) && !r.IsFull(c) {
			// Its records of others are no longer updated, so it must subscribe like any partial repository.
			r.Refresh(now, c, false, m.inUse, fx)
		}
	}
	for _, c := range r.Clusters() {
		if r.IsFull(c) && !slices.Contains(wasFull, c) {
			r.courier.requestAll(now, c, fx)
		}
		r.client.syncTargets(now, c, fx)
	}
	for _, c := range before {
		r.catchUp.follow(now, c, fx)
	}
}

// forgetOthers drops the records left from an earlier membership of a cluster, because they are stale.
func (r *Repository) forgetOthers(cluster string, fx *Effects) {
	for _, k := range sortedKeys(r.records, compareKeys) {
		if k.cluster == cluster && k.qmid != r.qmid {
			r.forget(r.records[k], fx)
		}
	}
	for _, k := range sortedKeys(r.client.asks, compareAsks) {
		if a := r.client.asks[k]; k.cluster == cluster && a.answered {
			a.answered = false
			fx.Sets = append(fx.Sets, storeAsk(k, a))
		}
	}
}

// Suspend implements SUSPEND QMGR and RESUME QMGR for one cluster. It reports whether anything changed.
func (r *Repository) Suspend(now time.Time, cluster string, on bool, fx *Effects) bool {
	if r.suspend[cluster] == on {
		return false
	}
	if on {
		r.suspend[cluster] = true
		fx.Sets = append(fx.Sets, Stored{prefixSuspend + cluster, []byte{1}})
	} else {
		delete(r.suspend, cluster)
		fx.Deletes = append(fx.Deletes, prefixSuspend+cluster)
	}
	r.publisher.publishChannels(now, fx)
	return true
}

// SetQueue publishes a queue of this queue manager in the given clusters and withdraws it from all others.
// If o is nil, it withdraws the queue from every cluster.
func (r *Repository) SetQueue(now time.Time, name string, o *object.Object, clusters []string, fx *Effects) {
	var news []*Record
	for _, rec := range r.queues[name] {
		if rec.QMID == r.qmid && (o == nil || !slices.Contains(clusters, rec.Cluster)) {
			news = append(news, r.publisher.tombstone(now, rec, fx))
		}
	}
	if o != nil {
		for _, c := range slices.Compact(slices.Sorted(slices.Values(clusters))) {
			rec := &Record{Kind: QueueRecord, Cluster: c, QMID: r.qmid, QMgr: r.qmgr, Name: name, Object: advertised(o, c)}
			if r.publisher.ownChanged(rec) {
				news = append(news, r.publisher.stamp(now, rec, fx))
			}
			// A queue manager subscribes to the other instances of its own queues.
			r.client.ask(now, askKey{c, name}, fx)
		}
	}
	r.publisher.publish(now, news, fx)
}

// OwnQueues returns the queue names that this queue manager has published and not withdrawn.
func (r *Repository) OwnQueues() []string {
	var names []string
	for k, rec := range r.records {
		if k.kind == QueueRecord && k.qmid == r.qmid && !rec.Deleted {
			names = append(names, k.name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// TempName returns the name that DISPLAY CLUSQMGR shows for a full repository until it answers.
func TempName(addr string) string {
	first, _, _ := strings.Cut(addr, ",")
	return "SYSTEM.TEMPQMGR." + strings.TrimSpace(first)
}
