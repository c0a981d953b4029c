package qmgr

import (
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/object"
)

// maxDelayedChanges limits the changes that wait. At the limit, the oldest takes effect early.
const maxDelayedChanges = 10_000

// delayedPrefix is the key prefix of a cluster's last accepted SUSPEND or RESUME, while it waits.
const delayedPrefix = repository.Prefix + "delayed/"

// clusterChange is an accepted change of this queue manager's own cluster records: of a queue, or else of the
// suspension in a cluster.
type clusterChange struct {
	due time.Time

	queue      string
	definition *object.Object // nil withdraws the queue
	clusters   []string

	cluster string
	suspend bool
}

// accept hands a change to the repository, after Config.ClusterDelay. MQ's repository manager works through
// a command queue, so it too applies changes later and in their order.
func (mb *member) accept(fx *Effects, c clusterChange) {
	delay := mb.catalog.cfg.ClusterDelay
	if delay <= 0 {
		mb.apply(fx, c)
		return
	}
	if len(mb.delayed) >= maxDelayedChanges {
		mb.applyOldest(fx)
	}
	if c.queue == "" {
		// A start publishes the queues from their definitions, but a suspension has none.
		fx.Unit.SetRecord(delayedPrefix+c.cluster, []byte(yesOrNo(c.suspend)))
	}
	c.due = fx.now.Add(delay)
	mb.delayed = append(mb.delayed, c)
	mb.schedule.known = false
}

// applyDue applies the changes whose delay has passed.
func (mb *member) applyDue(fx *Effects) {
	for passed(mb.nextChange(), fx.now) {
		mb.applyOldest(fx)
	}
}

// nextChange returns when the oldest waiting change is due, or zero if none waits.
func (mb *member) nextChange() time.Time {
	if len(mb.delayed) == 0 {
		return time.Time{}
	}
	return mb.delayed[0].due
}

func (mb *member) applyOldest(fx *Effects) {
	c := mb.delayed[0]
	mb.delayed = mb.delayed[1:]
	sameCluster := func(later clusterChange) bool { return later.cluster == c.cluster }
	if c.queue == "" && !slices.ContainsFunc(mb.delayed, sameCluster) {
		fx.Unit.DeleteRecord(delayedPrefix + c.cluster)
	}
	mb.apply(fx, c)
}

func (mb *member) apply(fx *Effects, c clusterChange) {
	mb.withRepository(fx, func(rx *repository.Effects) {
		switch {
		case c.queue != "":
			mb.repo.SetQueue(fx.now, c.queue, c.definition, c.clusters, rx)
		case slices.Contains(mb.repo.Clusters(), c.cluster): // it may have left the cluster in the meantime
			mb.repo.Suspend(fx.now, c.cluster, c.suspend, rx)
		}
	})
}

// restoreDelayed keeps a SUSPEND or RESUME that still waited at the last end. It is due after the whole delay.
func (mb *member) restoreDelayed(now time.Time, cluster string, value []byte) {
	due := now.Add(mb.catalog.cfg.ClusterDelay)
	mb.delayed = append(mb.delayed, clusterChange{due: due, cluster: cluster, suspend: string(value) == yesOrNo(true)})
}

// isDelayed reports whether a change of the queue still waits.
func (mb *member) isDelayed(queue string) bool {
	return slices.ContainsFunc(mb.delayed, func(c clusterChange) bool { return c.queue == queue })
}
