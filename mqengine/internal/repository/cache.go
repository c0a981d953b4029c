package repository

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// cache holds the records and their indexes. It sends nothing.
type cache struct {
	*roles

	records map[recordKey]*Record
	queues  index[string] // by queue name, of all clusters, sorted
	qmgrs   index[string] // by cluster: channels of queue managers, sorted
	hosted  map[hostKey]map[string]struct{}
	// byChannel holds the channel records of all clusters by channel name, sorted.
	byChannel index[string]
	byHost    index[hostKey] // the channels of one queue manager
	fullOf    index[string]  // by cluster: the channels of full repositories
	gone      index[goneKey] // tombstones by subject, sorted

	logs    changeLogs
	sweepAt time.Time // when the first record or subscription is due
}

type hostKey struct{ cluster, qmid string }

func (r *Record) host() hostKey { return hostKey{r.Cluster, r.QMID} }

type goneKey struct {
	kind RecordKind
	askKey
}

func (r *Record) goneKey() goneKey { return goneKey{r.Kind, askKey{r.Cluster, r.subject()}} }

// compareRecords is the order in which records are kept and shown.
func compareRecords(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.QMgr, b.QMgr), cmp.Compare(a.QMID, b.QMID), cmp.Compare(a.Name, b.Name))
}

// index holds sorted lists of records. A list is never changed in place, because readers may retain it.
type index[K comparable] map[K][]*Record

func (x index[K]) add(k K, rec *Record) {
	list := x[k]
	i, found := slices.BinarySearchFunc(list, rec, compareRecords)
	rest := list[i:]
	if found {
		rest = rest[1:]
	}
	x[k] = slices.Clip(slices.Concat(list[:i], []*Record{rec}, rest))
}

func (x index[K]) remove(k K, rec *Record) {
	list := x[k]
	switch i, found := slices.BinarySearchFunc(list, rec, compareRecords); {
	case found && len(list) == 1:
		delete(x, k)
	case found:
		x[k] = slices.Clip(slices.Concat(list[:i], list[i+1:]))
	}
}

// insert adds a record to the maps and returns the record that it replaces.
func (ca *cache) insert(rec *Record) *Record {
	k := rec.key()
	old := ca.records[k]
	if rec.Object != nil {
		rec.Workload = workloadOf(rec.Object)
	}
	ca.records[k] = rec
	rec.wasFull = old != nil && old.Full
	if old != nil && (old.Deleted != rec.Deleted || old.QMgr != rec.QMgr || old.Full != rec.Full) {
		ca.unindex(old)
	}
	ca.index(rec)
	ca.sweepAt = earliest(ca.sweepAt, ca.due(rec))
	return old
}

func (ca *cache) index(rec *Record) {
	if rec.Deleted {
		ca.gone.add(rec.goneKey(), rec)
		return
	}
	if rec.Kind == QMgrRecord {
		ca.qmgrs.add(rec.Cluster, rec)
		ca.byChannel.add(rec.Name, rec)
		ca.byHost.add(rec.host(), rec)
		if rec.Full {
			ca.fullOf.add(rec.Cluster, rec)
		}
		return
	}
	ca.queues.add(rec.Name, rec)
	h := rec.host()
	if ca.hosted[h] == nil {
		ca.hosted[h] = map[string]struct{}{}
	}
	ca.hosted[h][rec.Name] = struct{}{}
}

func (ca *cache) unindex(rec *Record) {
	if rec.Deleted {
		ca.gone.remove(rec.goneKey(), rec)
		return
	}
	if rec.Kind == QMgrRecord {
		ca.qmgrs.remove(rec.Cluster, rec)
		ca.byChannel.remove(rec.Name, rec)
		ca.byHost.remove(rec.host(), rec)
		ca.fullOf.remove(rec.Cluster, rec)
		return
	}
	ca.queues.remove(rec.Name, rec)
	h := rec.host()
	delete(ca.hosted[h], rec.Name)
	if len(ca.hosted[h]) == 0 {
		delete(ca.hosted, h)
	}
}

// forget removes a record without leaving a tombstone.
func (ca *cache) forget(rec *Record, fx *Effects) {
	ca.unindex(rec)
	delete(ca.records, rec.key())
	ca.logs.forget(rec.key(), fx)
	fx.Deletes = append(fx.Deletes, rec.key().stored())
}

// logAndStore adds the record's change to the change log and stores the record.
func (ca *cache) logAndStore(now time.Time, rec *Record, fx *Effects) {
	ca.logs.add(now, ca.records[rec.key()], rec, fx)
	ca.store(now, rec, fx)
}

// store inserts a record and adds its write to fx.
func (ca *cache) store(now time.Time, rec *Record, fx *Effects) {
	old := ca.insert(rec)
	ca.compareInstances(rec, old, fx)
	fx.Sets = append(fx.Sets, Stored{rec.key().stored(), storeRecord(rec, now)})
	if !sameWorkload(old, rec) {
		fx.Workload = true
	}
	if rec.Kind == QMgrRecord {
		fx.Channels = true
	}
}

// countOf returns the number of records of a queue manager in a cluster, excluding tombstones.
func (ca *cache) countOf(cluster, qmid string) int {
	h := hostKey{cluster, qmid}
	return len(ca.hosted[h]) + len(ca.byHost[h])
}

func (ca *cache) ownRecords(cluster string) []*Record {
	var out []*Record
	for k, rec := range ca.records {
		if k.qmid == ca.qmid && k.cluster == cluster {
			out = append(out, rec)
		}
	}
	slices.SortFunc(out, comparePublished)
	return out
}

// comparePublished sorts channels before queues, so that a receiver knows the route to each new queue.
func comparePublished(a, b *Record) int {
	if a.Kind != b.Kind {
		return int(a.Kind) - int(b.Kind)
	}
	return compareRecords(a, b)
}

// knows reports whether a channel of that queue manager is known in the cluster.
func (ca *cache) knows(cluster, qmid string) bool {
	return len(ca.byHost[hostKey{cluster, qmid}]) > 0
}

// recordsOf returns the records of one queue manager in a cluster, excluding tombstones.
func (ca *cache) recordsOf(cluster, qmid string) []*Record {
	out := slices.Clone(ca.byHost[hostKey{cluster, qmid}])
	for _, name := range sortedKeys(ca.hosted[hostKey{cluster, qmid}], strings.Compare) {
		out = append(out, ca.records[recordKey{QueueRecord, cluster, name, qmid}])
	}
	return out
}

// fullRecords returns the channel records of a cluster's full repositories.
func (ca *cache) fullRecords(cluster string) []*Record {
	return slices.Clone(ca.fullOf[cluster])
}

// named returns the channel records of the queue managers with this name.
func (ca *cache) named(cluster, qmgr string) []*Record {
	list := ca.qmgrs[cluster]
	from, _ := slices.BinarySearchFunc(list, qmgr, func(rec *Record, name string) int { return strings.Compare(rec.QMgr, name) })
	to := from
	for to < len(list) && list[to].QMgr == qmgr {
		to++
	}
	return list[from:to]
}

// allRecords returns the records of a cluster for another full repository, including tombstones. It leaves out expired
// records, or the two would restart each other's grace periods. An owner gets its own, so that it can withdraw them.
func (ca *cache) allRecords(now time.Time, to target) []*Record {
	var out []*Record
	for _, rec := range ca.records {
		isReceivers := rec.QMID == to.qmid && !rec.Deleted
		if rec.Cluster == to.key.cluster && (isReceivers || !rec.isExpired(now)) {
			out = append(out, rec)
		}
	}
	slices.SortFunc(out, comparePublished)
	return out
}

// withHosts returns records with the channel records of each queue's host added before the queues.
func (ca *cache) withHosts(now time.Time, records []*Record) []*Record {
	have := map[recordKey]bool{}
	var out []*Record
	add := func(rec *Record) {
		if !have[rec.key()] {
			have[rec.key()] = true
			out = append(out, rec)
		}
	}
	for _, rec := range records {
		if rec.Kind == QMgrRecord {
			add(rec)
		}
	}
	for _, rec := range records {
		if rec.Kind != QueueRecord || rec.Deleted {
			continue
		}
		for _, m := range ca.hostRecords(now, rec) {
			add(m)
		}
	}
	for _, rec := range records {
		add(rec)
	}
	return out
}

// hostRecords returns the channel records of a queue's host, or their tombstones if the host has left. A subscriber
// misses a tombstone that arrives here while the queue is unknown, as after REFRESH CLUSTER.
func (ca *cache) hostRecords(now time.Time, queue *Record) []*Record {
	if ca.knows(queue.Cluster, queue.QMID) {
		return ca.byHost[queue.host()]
	}
	gone := slices.Clone(ca.gone[goneKey{QMgrRecord, askKey{queue.Cluster, queue.QMgr}}])
	return slices.DeleteFunc(gone, func(rec *Record) bool { return rec.QMID != queue.QMID || !now.Before(rec.Expires) })
}

// found returns a new list of the queues and queue managers that have a name.
func (ca *cache) found(k askKey) []*Record {
	records := slices.Concat(ca.queues[k.name], ca.named(k.cluster, k.name))
	return slices.DeleteFunc(records, func(rec *Record) bool { return rec.Cluster != k.cluster })
}

// about returns the records of a name, except those of the asker. It includes tombstones,
// because a member whose subscription lapsed may still have records that were deleted since.
func (ca *cache) about(now time.Time, k askKey, asker string) []*Record {
	out := slices.DeleteFunc(ca.found(k), func(rec *Record) bool { return rec.QMID == asker })
	for _, kind := range [...]RecordKind{QueueRecord, QMgrRecord} {
		for _, rec := range ca.gone[goneKey{kind, k}] {
			if rec.QMID != asker && now.Before(rec.Expires) {
				out = append(out, rec)
			}
		}
	}
	return out
}

// due returns when a record must be renewed, if it is our own, or removed, if it is a tombstone or belongs
// to another queue manager.
func (ca *cache) due(rec *Record) time.Time {
	switch {
	case rec.Deleted:
		return rec.Expires
	case rec.QMID == ca.qmid:
		return rec.Expires.Add(RenewAfter - Lifetime)
	}
	return rec.Expires.Add(GraceAfter)
}
