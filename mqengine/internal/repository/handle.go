package repository

import (
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// Receive handles a command from another queue manager's repository. Commands may arrive late, twice or out
// of order, so a record is applied only if it supersedes the known one.
func (r *Repository) Receive(now time.Time, payload []byte, fx *Effects) error {
	c, err := Decode(payload, now)
	if err != nil {
		return err
	}
	if c.FromQMID == r.qmid {
		return fmt.Errorf("repository: a command of our own came back over cluster %s", c.Cluster)
	}
	if !r.member(c.Cluster) {
		if r.publisher.withdrawStale(now, c, fx) {
			return nil
		}
		fx.Log = append(fx.Log, Log{mqi.CommandIgnored, fmt.Sprintf("A repository command of queue manager '%s' for cluster '%s' is ignored: this queue manager is not in it.", c.FromQMgr, c.Cluster)})
		return nil
	}
	news, joined := r.apply(now, c, fx)
	if from, ok := r.courier.targetOf(c.Cluster, c.FromQMID); ok {
		r.logs.deliver(news, delivery{channel: from.key.channel}, fx)
	}
	switch {
	case r.IsFull(c.Cluster) && c.isMark():
		r.catchUp.serveMark(now, c, fx)
	case r.IsFull(c.Cluster):
		r.server.serve(now, c, news, joined, fx)
	case c.Op == OpRequest:
		r.courier.unmarkSender(c, fx)
	case c.Op == OpTold:
		// The sender expects no reply, so its misconfiguration is visible only here.
		fx.Log = append(fx.Log, Log{"AMQ9432W", fmt.Sprintf("Query received by a non-repository queue manager: '%s' takes this one for a full repository of cluster '%s'; its CLUSSDR has to lead to one.", c.FromQMgr, c.Cluster)})
	}
	r.client.syncTargets(now, c.Cluster, fx)
	if c.Op == OpAnswer {
		r.client.answered(now, c, fx)
	}
	r.catchUp.received(now, c, fx)
	return nil
}

// apply stores and returns the records of c that are newer than ours. joined lists the queue managers that
// were not known before.
//
// If our copy of the sender's own record is newer or conflicts, the sender was restored from a backup. A full
// repository then sends its copy back, so that the sender continues from that sequence number.
func (r *Repository) apply(now time.Time, c *Command, fx *Effects) (news []*Record, joined []string) {
	var ahead []*Record
	for _, rec := range c.Records {
		old := r.records[rec.key()]
		if rec.QMID == r.qmid {
			r.publisher.handleOwnRecord(now, rec, old, fx)
			continue
		}
		rec.heardAt = now
		if !rec.supersedes(old) {
			r.confirm(now, old, rec, fx)
			if (old.Seq > rec.Seq || rec.contradicts(old)) && c.FromQMID == rec.QMID && r.IsFull(c.Cluster) {
				ahead = append(ahead, old)
			}
			continue
		}
		if old == nil && rec.Deleted && !r.IsFull(c.Cluster) {
			continue
		}
		if rec.Kind == QMgrRecord && !rec.Deleted && !r.knows(rec.Cluster, rec.QMID) {
			joined = append(joined, rec.QMID)
		}
		r.logAndStore(now, rec, fx)
		news = append(news, rec)
		r.client.demoted(now, rec, fx)
		if rec.Kind == QMgrRecord && rec.Deleted && !rec.Forced && !r.knows(rec.Cluster, rec.QMID) {
			news = append(news, r.dropQueuesOf(now, rec, fx)...)
		}
	}
	if to, ok := r.courier.targetOf(c.Cluster, c.FromQMID); ok && len(ahead) > 0 {
		r.courier.send(now, to, &Command{Op: OpPublish, Cluster: c.Cluster, Records: ahead}, fx)
	}
	return news, joined
}

// dropQueuesOf removes the queues of a queue manager whose last channel has left the cluster.
func (r *Repository) dropQueuesOf(now time.Time, rec *Record, fx *Effects) (news []*Record) {
	names := sortedKeys(r.hosted[hostKey{rec.Cluster, rec.QMID}], strings.Compare)
	for _, name := range names {
		gone := *r.records[recordKey{QueueRecord, rec.Cluster, name, rec.QMID}]
		gone.Deleted = true
		gone.Forced = true
		gone.Object = nil
		gone.Expires = now.Add(tombstoneLifetime)
		r.logAndStore(now, &gone, fx)
		news = append(news, &gone)
	}
	return news
}
