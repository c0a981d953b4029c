package repository

import (
	"slices"
	"strings"
)

// The methods of this file ignore the time, because a record is in use until Tick removes it.

// Instances returns the records of a cluster queue or queue manager alias, sorted. The caller must not
// modify the slice.
func (r *Repository) Instances(name string) []*Record {
	return r.queues[name]
}

// Queues returns every queue record, sorted by name.
func (r *Repository) Queues() []*Record {
	var out []*Record
	for _, rec := range r.records {
		if rec.Kind == QueueRecord && !rec.Deleted {
			out = append(out, rec)
		}
	}
	slices.SortFunc(out, func(a, b *Record) int {
		if a.Name != b.Name {
			if a.Name < b.Name {
				return -1
			}
			return 1
		}
		return compareRecords(a, b)
	})
	return out
}

// Hosts returns the channel records of a queue manager in a cluster.
func (r *Repository) Hosts(cluster, qmid string) []*Record {
	return slices.Clone(r.byHost[hostKey{cluster, qmid}])
}

// QMgrs returns every channel record of every cluster, sorted.
func (r *Repository) QMgrs() []*Record {
	var out []*Record
	for _, c := range sortedKeys(r.qmgrs, strings.Compare) {
		out = append(out, r.qmgrs[c]...)
	}
	return out
}

// QMgrNamed returns the channel records of the queue managers with this name.
func (r *Repository) QMgrNamed(name string) []*Record {
	var out []*Record
	for _, c := range sortedKeys(r.qmgrs, strings.Compare) {
		out = append(out, r.named(c, name)...)
	}
	return out
}

// Channel returns another queue manager's record with this channel name, or nil. If two queue managers
// use the same channel name, it returns the record that was published last.
func (r *Repository) Channel(name string) *Record {
	var found *Record
	for _, rec := range r.byChannel[name] {
		if rec.QMID != r.qmid && (found == nil || rec.Published > found.Published) {
			found = rec
		}
	}
	return found
}

// Knows reports whether there is any record of a cluster, also after it was left.
func (r *Repository) Knows(cluster string) bool {
	_, ok := slices.BinarySearch(r.AllClusters(), cluster)
	return ok
}

// AllClusters returns the clusters that this queue manager is in or has any record of, sorted.
func (r *Repository) AllClusters() []string {
	found := map[string]struct{}{}
	for k := range r.records {
		found[k.cluster] = struct{}{}
	}
	for _, c := range r.clusters {
		found[c] = struct{}{}
	}
	return sortedKeys(found, strings.Compare)
}

// QMIDs returns the identifiers of the known queue managers with this name in a cluster.
func (r *Repository) QMIDs(cluster, name string) []string {
	return qmidsOf(r.named(cluster, name))
}

func qmidsOf(records []*Record) []string {
	var out []string
	for _, rec := range records {
		out = append(out, rec.QMID)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// FormerQMIDs returns the identifiers of the queue managers with this name that have a withdrawn channel in a cluster.
func (r *Repository) FormerQMIDs(cluster, name string) []string {
	return qmidsOf(r.gone[goneKey{QMgrRecord, askKey{cluster, name}}])
}

// FullRepositories returns the names of the channels to a cluster's other full repositories, followed by
// the cluster's CLUSSDRs.
func (r *Repository) FullRepositories(cluster string) (channels []string) {
	for _, rec := range r.fullOf[cluster] {
		if rec.QMID != r.qmid {
			channels = append(channels, rec.Name)
		}
	}
	for _, s := range r.senders {
		if slices.Contains(s.Clusters, cluster) {
			channels = append(channels, s.Channel)
		}
	}
	return channels
}

// Instance returns the record of one instance, or nil.
func (r *Repository) Instance(cluster, name, qmid string) *Record {
	rec := r.records[recordKey{QueueRecord, cluster, name, qmid}]
	if rec == nil || rec.Deleted {
		return nil
	}
	return rec
}

// Withdrawn reports whether a channel of that name was in a cluster and was
// taken out by its owner, or by RESET CLUSTER.
func (r *Repository) Withdrawn(name string) bool {
	if len(r.byChannel[name]) > 0 {
		return false
	}
	for k, rec := range r.records {
		if k.kind == QMgrRecord && k.name == name && rec.Deleted {
			return true
		}
	}
	return false
}
