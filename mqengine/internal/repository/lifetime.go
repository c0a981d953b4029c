package repository

import (
	"slices"
	"strings"
	"time"
)

// NextDeadline returns the time of the next Tick, or the zero time if none is needed.
func (r *Repository) NextDeadline() time.Time { return earliest(r.sweepAt, r.catchUp.deadline()) }

const (
	// answerWait is how long a late Tick waits for the cluster's answers before it removes anything.
	answerWait = time.Minute
	// clockTolerance is how far a stored lifetime may be wrong. Records and subscriptions are renewed three days early.
	clockTolerance = 24 * time.Hour
)

// Tick renews and removes the records and subscriptions that are due.
//
// If it runs late, the clock has jumped or the queue manager was down. Whatever seems to be due may then
// still exist, so Tick asks the cluster first.
func (r *Repository) Tick(now time.Time, fx *Effects) {
	r.catchUp.tick(now, fx)
	if r.sweepAt.IsZero() || now.Before(r.sweepAt) {
		return
	}
	isLate := now.Sub(r.sweepAt) > answerWait
	r.renewOwn(now, func(due time.Time) bool { return !now.Before(due) }, fx)
	if isLate {
		for _, cluster := range r.clusters {
			r.TellAgain(now, cluster, fx)
		}
		r.sweepAt = now.Add(answerWait)
		return
	}
	r.sweepAt = time.Time{}
	r.client.sweepAsks(now, fx)
	r.sweepRecords(now, fx)
	r.server.sweepSubs(now, fx)
	for _, cluster := range sortedKeys(r.logs, strings.Compare) {
		if !r.member(cluster) && len(r.logs[cluster].latest) == 0 {
			r.logs.drop(cluster, fx)
		}
	}
}

// renewOwn publishes those of our records again whose time of renewal is chosen.
func (r *Repository) renewOwn(now time.Time, isChosen func(due time.Time) bool, fx *Effects) {
	var renew []*Record
	for _, rec := range r.records {
		if rec.QMID == r.qmid && !rec.Deleted && isChosen(r.due(rec)) {
			again := *rec
			renew = append(renew, &again)
		}
	}
	slices.SortFunc(renew, comparePublished)
	for _, rec := range renew {
		r.publisher.stamp(now, rec, fx)
	}
	r.publisher.publish(now, renew, fx)
}

// sweepRecords removes the records that are due. A queue has a grace period only while we would hear of its changes.
func (r *Repository) sweepRecords(now time.Time, fx *Effects) {
	for _, k := range sortedKeys(r.records, compareKeys) {
		rec := r.records[k]
		due := r.due(rec)
		isFollowed := k.qmid == r.qmid || r.IsFull(k.cluster) || r.client.asks[askKey{k.cluster, k.name}] != nil
		if k.kind == QueueRecord && !isFollowed {
			due = rec.Expires
		}
		if now.Before(due) {
			r.sweepAt = earliest(r.sweepAt, due)
			continue
		}
		r.expire(rec, fx)
	}
}

// expire forgets a record, and reports the change.
func (ca *cache) expire(rec *Record, fx *Effects) {
	ca.forget(rec, fx)
	fx.Workload = fx.Workload || !rec.Deleted
	fx.Channels = fx.Channels || rec.Kind == QMgrRecord
}

// confirm handles a received copy of a known record. If the copy lives longer, our clock has jumped since we stored ours.
func (ca *cache) confirm(now time.Time, known, received *Record, fx *Effects) {
	if received.Seq != known.Seq || received.Deleted || known.Deleted {
		return
	}
	known.heardAt = now
	if !received.isExpired(now) && received.Expires.Sub(known.Expires) > clockTolerance {
		longer := *known
		longer.Expires = received.Expires
		ca.store(now, &longer, fx)
	}
}

// renewPostdated renews the records and subscriptions that were stored while the clock was fast. They would otherwise be
// renewed after the other queue managers have dropped them.
func (r *Repository) renewPostdated(now time.Time, fx *Effects) {
	latest := now.Add(RenewAfter + clockTolerance)
	r.renewOwn(now, latest.Before, fx)
	for _, a := range r.client.asks {
		if a.renewAt.After(latest) {
			a.renewAt, a.expires = now, now.Add(Lifetime-RenewAfter)
			r.sweepAt = earliest(r.sweepAt, now)
		}
	}
}

func compareKeys(a, b recordKey) int { return strings.Compare(a.stored(), b.stored()) }

// Refresh implements REFRESH CLUSTER. It drops the records learned from the cluster, requests them again and
// republishes our own. With repos it also forgets the full repositories and finds them again through the
// CLUSSDRs; it returns false if repos is set on a full repository. The record of a channel in use is kept
// until it is renewed, because messages are waiting for that channel.
//
// A full repository keeps the queue manager records and asks each queue manager for its objects, because the
// other full repository may not know them or may not exist. For a cluster that this queue manager has left,
// Refresh only drops the remaining records.
func (r *Repository) Refresh(now time.Time, cluster string, repos bool, inUse func(channel string) bool, fx *Effects) bool {
	full := r.IsFull(cluster)
	if repos && full {
		return false
	}
	member := r.member(cluster)
	for _, k := range sortedKeys(r.records, compareKeys) {
		rec := r.records[k]
		isKeptRepository := rec.Full && !repos && member
		switch {
		case k.cluster != cluster, k.qmid == r.qmid, k.kind == QMgrRecord && (full || isKeptRepository):
		case k.kind == QMgrRecord && member && !rec.Deleted && inUse(rec.Name):
			r.client.ask(now, askKey{cluster, rec.QMgr}, fx)
		default:
			r.forget(rec, fx)
		}
	}
	r.client.refreshAsks(cluster, fx)
	fx.Workload, fx.Channels = true, true
	if !member {
		r.courier.unmarkCluster(cluster, fx)
		return true
	}
	for _, rec := range r.ownRecords(cluster) {
		if !rec.Deleted {
			again := *rec
			r.publisher.stamp(now, &again, fx)
		}
	}
	r.TellAgain(now, cluster, fx)
	return true
}

// TellAgain republishes this queue manager's full state in a cluster. Call it when commands were lost before
// they were sent, or when all records have changed. A full repository also asks every member to send its
// records and subscriptions again.
func (r *Repository) TellAgain(now time.Time, cluster string, fx *Effects) {
	r.courier.unmarkCluster(cluster, fx)
	r.client.syncTargets(now, cluster, fx)
	if r.Behind(cluster) {
		r.catchUp.request(now, cluster, fx)
	}
	if r.IsFull(cluster) && r.member(cluster) {
		r.courier.requestMembers(now, cluster, fx)
	}
}

// ForceRemove implements RESET CLUSTER ACTION(FORCEREMOVE) at a full repository. It removes the queue manager
// with that QMID. If queues is set, it also removes its queues, which would otherwise stay until they expire.
// It sends earlier tombstones again, because a partial repository may have missed them. It returns the number of tombstones.
func (r *Repository) ForceRemove(now time.Time, cluster, qmid string, queues bool, fx *Effects) int {
	var news, earlier []*Record
	for _, k := range sortedKeys(r.records, compareKeys) {
		rec := r.records[k]
		isKeptQueue := k.kind == QueueRecord && !queues
		if k.cluster != cluster || k.qmid != qmid || isKeptQueue {
			continue
		}
		if rec.Deleted {
			earlier = append(earlier, rec)
			continue
		}
		gone := *rec
		gone.Deleted = true
		gone.Forced = true
		gone.Object = nil
		gone.Expires = now.Add(tombstoneLifetime)
		news = append(news, &gone)
		r.logs.add(now, rec, &gone, fx)
	}
	// Send the tombstones before storing them, which drops the channels to the queue manager.
	r.server.spread(now, cluster, slices.Concat(news, earlier), qmid, fx)
	for _, rec := range news {
		r.store(now, rec, fx)
	}
	return len(news) + len(earlier)
}
