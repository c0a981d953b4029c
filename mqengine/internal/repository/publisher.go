package repository

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// publisher numbers, publishes and withdraws the records of this queue manager.
type publisher struct {
	*cache
	courier *courier
	server  *server
	client  *client
}

// leave withdraws this queue manager from the clusters in which m has no channel. It must run before m takes
// effect, while the targets in those clusters are still known.
func (pb *publisher) leave(now time.Time, m Membership, fx *Effects) {
	stays := map[string]bool{}
	for _, ch := range m.Channels {
		for _, c := range ch.Clusters {
			stays[c] = true
		}
	}
	for _, c := range pb.clusters {
		if stays[c] {
			continue
		}
		var gone []*Record
		for _, rec := range pb.qmgrs[c] {
			if rec.QMID == pb.qmid {
				gone = append(gone, pb.tombstone(now, rec, fx))
			}
		}
		pb.publish(now, gone, fx)
		pb.courier.unmarkCluster(c, fx)
		if pb.suspend[c] {
			// Suspension ends with the membership, so a queue manager that rejoins is not suspended.
			delete(pb.suspend, c)
			fx.Deletes = append(fx.Deletes, prefixSuspend+c)
		}
	}
}

// restamp renews our queue records in a cluster that was joined. If we left it earlier, the full repositories
// hold tombstones that are newer than those records.
func (pb *publisher) restamp(now time.Time, cluster string, fx *Effects) {
	for _, rec := range pb.ownRecords(cluster) {
		if rec.Kind == QueueRecord && !rec.Deleted {
			again := *rec
			pb.stamp(now, &again, fx)
		}
	}
}

// publishChannels brings the records of this queue manager's own channels up to date.
func (pb *publisher) publishChannels(now time.Time, fx *Effects) {
	var news []*Record
	want := map[recordKey]bool{}
	for _, ch := range pb.channels {
		for _, c := range ch.Clusters {
			rec := &Record{
				Kind: QMgrRecord, Cluster: c, QMID: pb.qmid, QMgr: pb.qmgr, Name: ch.Object.Name,
				Full: pb.IsFull(c), Suspended: pb.suspend[c], Object: advertised(ch.Object, c),
			}
			want[rec.key()] = true
			if pb.ownChanged(rec) {
				news = append(news, pb.stamp(now, rec, fx))
			}
		}
	}
	var gone []*Record
	for k, rec := range pb.records {
		if k.kind == QMgrRecord && k.qmid == pb.qmid && !rec.Deleted && !want[k] {
			gone = append(gone, rec)
		}
	}
	slices.SortFunc(gone, compareRecords)
	for _, rec := range gone {
		news = append(news, pb.tombstone(now, rec, fx))
	}
	pb.publish(now, news, fx)
}

func (pb *publisher) ownChanged(rec *Record) bool {
	old := pb.records[rec.key()]
	return old == nil || old.Deleted || old.Full != rec.Full || old.Suspended != rec.Suspended || !old.Object.Equal(rec.Object)
}

// stamp gives one of our records a new sequence number and lifetime, and stores it.
func (pb *publisher) stamp(now time.Time, rec *Record, fx *Effects) *Record {
	rec.Published, rec.Expires = now.UnixMilli(), now.Add(Lifetime)
	rec.Seq = pb.nextSeq(now, rec.key())
	pb.logAndStore(now, rec, fx)
	return rec
}

// nextSeq returns the next sequence number for a record. It is based on the clock, so it increases even if
// the last write was lost, unless the clock goes back to before that write.
func (pb *publisher) nextSeq(now time.Time, k recordKey) uint64 {
	seq := uint64(max(1, now.UnixMicro()))
	if old := pb.records[k]; old != nil && old.Seq >= seq {
		seq = old.Seq + 1
	}
	return seq
}

// tombstone withdraws a record of ours.
func (pb *publisher) tombstone(now time.Time, old *Record, fx *Effects) *Record {
	rec := *old
	rec.Deleted, rec.Object = true, nil
	rec.Published, rec.Expires = now.UnixMilli(), now.Add(tombstoneLifetime)
	rec.Seq = pb.nextSeq(now, rec.key())
	pb.logAndStore(now, &rec, fx)
	if rec.Kind == QueueRecord {
		pb.client.unask(askKey{rec.Cluster, rec.Name}, fx)
	}
	return &rec
}

// publish sends our own records. A full repository spreads them like any other records; a partial one sends
// them to two full repositories.
func (pb *publisher) publish(now time.Time, records []*Record, fx *Effects) {
	for _, cluster := range clustersOf(records) {
		mine := slices.DeleteFunc(slices.Clone(records), func(rec *Record) bool { return rec.Cluster != cluster })
		if pb.IsFull(cluster) {
			pb.server.spread(now, cluster, mine, "", fx)
			continue
		}
		// Skip new targets: syncTargets below sends them all our records.
		for _, t := range pb.courier.targets(now, cluster) {
			if _, known := pb.courier.sent[t.key]; known {
				pb.courier.send(now, t, &Command{Op: OpPublish, Cluster: cluster, Records: mine}, fx)
			}
		}
		pb.client.syncTargets(now, cluster, fx)
	}
}

func clustersOf(records []*Record) []string {
	var out []string
	for _, rec := range records {
		out = append(out, rec.Cluster)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// handleOwnRecord handles a received record that describes this queue manager and is unknown or newer than
// ours. If it dates from before a restore, we republish ours with a higher number. A record that
// RESET CLUSTER removed stays removed until REFRESH CLUSTER.
func (pb *publisher) handleOwnRecord(now time.Time, rec, old *Record, fx *Effects) {
	switch {
	case old == nil && rec.Deleted, old != nil && rec.Seq <= old.Seq && !rec.contradicts(old):
		return
	case old == nil:
		pb.insert(rec)
		pb.publish(now, []*Record{pb.tombstone(now, rec, fx)}, fx)
		return
	}
	mine := *old
	mine.Seq = rec.Seq // the next number must be higher than this
	pb.logAndStore(now, &mine, fx)
	switch {
	case rec.Forced && rec.Kind == QMgrRecord && !old.Deleted:
		fx.Log = append(fx.Log, Log{mqi.RemovedFromCluster, fmt.Sprintf("'%s' of this queue manager was removed from cluster '%s' at a full repository; REFRESH CLUSTER brings it back.", rec.Name, rec.Cluster)})
	case old.Deleted:
		pb.publish(now, []*Record{pb.tombstone(now, &mine, fx)}, fx)
	default:
		again := mine
		pb.publish(now, []*Record{pb.stamp(now, &again, fx)}, fx)
	}
}

// withdrawStale sends tombstones to a full repository that holds our records in a cluster that we are not in.
// It returns false if c has no such records or there is no route to the sender.
func (pb *publisher) withdrawStale(now time.Time, c *Command, fx *Effects) bool {
	to, ok := pb.courier.targetOf(c.Cluster, c.FromQMID)
	if !ok {
		return false
	}
	var news []*Record
	for _, rec := range c.Records {
		if rec.QMID == pb.qmid && !rec.Deleted {
			pb.insert(rec)
			news = append(news, pb.tombstone(now, rec, fx))
		}
	}
	if len(news) > 0 {
		pb.courier.send(now, to, &Command{Op: OpPublish, Cluster: c.Cluster, Records: news}, fx)
	}
	return len(news) > 0
}
