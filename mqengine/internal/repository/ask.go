package repository

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/object"
)

// client registers this queue manager with the full repositories and subscribes to names there.
type client struct {
	*cache
	courier *courier

	asks map[askKey]*ask
}

// Known is the state of the queries for a name.
type Known int

// The states of a query.
const (
	KnownNo      Known = iota // queried without an answer yet, or no repository to query
	KnownAnswer               // every cluster's full repository has answered
	KnownNowhere              // this queue manager is in no cluster
)

// MaxAsked is the maximum number of names that a partial repository subscribes to in all its clusters.
// The limit is needed because subscriptions live for 30 days, and any application that may open queues can
// create them.
const MaxAsked = 100_000

// Ask looks up the name of a queue or queue manager, as the first open does. It subscribes to the name in
// each cluster where this is a partial repository, and marks the subscription as used so that it is renewed.
//
// An invalid name counts as answered and is never sent, because a full repository would reject the whole
// command, including its other names. At MaxAsked, the oldest subscriptions that found nothing make room. If there
// are none, new names are not sent and stay unanswered.
func (r *Repository) Ask(now time.Time, name string, fx *Effects) Known {
	clusters := r.Clusters()
	if len(clusters) == 0 {
		return KnownNowhere
	}
	known := KnownAnswer
	if object.CheckQueueName(name) != nil {
		return known
	}
	for _, c := range clusters {
		if r.IsFull(c) {
			continue
		}
		k := askKey{c, name}
		hasRoom := r.client.asks[k] != nil || r.client.makeRoom(name, fx)
		if !hasRoom || !r.client.ask(now, k, fx).answered {
			known = KnownNo
		}
	}
	return known
}

// makeRoom reports whether a subscription to a name can be added. If the table is full, it drops a tenth at once,
// so that the search is rare. It spares that name in other clusters.
func (cl *client) makeRoom(name string, fx *Effects) bool {
	if len(cl.asks) < MaxAsked {
		return true
	}
	var empty []askKey
	for k := range cl.asks {
		if k.name != name && len(cl.found(k)) == 0 {
			empty = append(empty, k)
		}
	}
	slices.SortFunc(empty, func(a, b askKey) int {
		return cmp.Or(cl.asks[a].expires.Compare(cl.asks[b].expires), compareAsks(a, b))
	})
	for _, k := range empty[:min(len(empty), MaxAsked/10)] {
		cl.unask(k, fx)
	}
	return len(cl.asks) < MaxAsked
}

// Asked returns the state of a name without a query.
func (r *Repository) Asked(name string) Known {
	clusters := r.Clusters()
	if len(clusters) == 0 {
		return KnownNowhere
	}
	for _, c := range clusters {
		if r.IsFull(c) {
			continue
		}
		if a := r.client.asks[askKey{c, name}]; (a == nil || !a.answered) && object.CheckQueueName(name) == nil {
			return KnownNo
		}
	}
	return KnownAnswer
}

func (cl *client) ask(now time.Time, k askKey, fx *Effects) *ask {
	if a := cl.asks[k]; a != nil {
		if !a.used {
			a.used = true
			fx.Sets = append(fx.Sets, storeAsk(k, a))
		}
		return a
	}
	a := &ask{used: true}
	cl.asks[k] = a
	cl.subscribeFor(now, k.cluster, []string{k.name}, fx)
	return a
}

// subscribeFor sends subscriptions and restarts their lifetimes.
func (cl *client) subscribeFor(now time.Time, cluster string, names []string, fx *Effects) {
	for _, name := range names {
		k := askKey{cluster, name}
		a := cl.asks[k]
		a.renewAt, a.expires = now.Add(RenewAfter), now.Add(Lifetime)
		fx.Sets = append(fx.Sets, storeAsk(k, a))
		cl.sweepAt = earliest(cl.sweepAt, a.renewAt)
	}
	if cl.IsFull(cluster) {
		return
	}
	for _, t := range cl.courier.targets(now, cluster) {
		if _, known := cl.courier.sent[t.key]; known {
			cl.courier.send(now, t, &Command{Op: OpSubscribe, Cluster: cluster, Names: names}, fx)
		}
	}
	cl.syncTargets(now, cluster, fx)
}

func (cl *client) unask(k askKey, fx *Effects) {
	if _, ok := cl.asks[k]; ok {
		delete(cl.asks, k)
		fx.Deletes = append(fx.Deletes, keyAsk(k))
	}
}

func (cl *client) askedNames(cluster string) []string {
	var names []string
	for k := range cl.asks {
		if k.cluster == cluster {
			names = append(names, k.name)
		}
	}
	slices.Sort(names)
	return names
}

// answered marks the subscriptions to the names in an OpAnswer as answered.
func (cl *client) answered(now time.Time, c *Command, fx *Effects) {
	for _, name := range c.Names {
		k := askKey{c.Cluster, name}
		a := cl.asks[k]
		if a == nil {
			continue
		}
		if !a.answered {
			a.answered = true
			fx.Sets = append(fx.Sets, storeAsk(k, a))
		}
		cl.forgetUnconfirmed(now, k, fx)
		fx.Answered = append(fx.Answered, name)
	}
}

// forgetUnconfirmed drops the expired records of a name that a full repository's answer lacks. Their objects
// were deleted while we were not subscribed, and the tombstones have expired since.
func (cl *client) forgetUnconfirmed(now time.Time, k askKey, fx *Effects) {
	const longestAnswer = time.Hour // a long answer comes in several commands
	for _, rec := range cl.found(k) {
		isConfirmed := now.Sub(rec.heardAt) < longestAnswer
		if rec.QMID != cl.qmid && rec.isExpired(now) && !isConfirmed {
			cl.expire(rec, fx)
		}
	}
}

type askKey struct{ cluster, name string }

// ask is a subscription of this queue manager.
type ask struct {
	answered bool
	used     bool // since the last renewal
	renewAt  time.Time
	expires  time.Time
}

func compareAsks(a, b askKey) int {
	return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.name, b.name))
}

// syncTargets sends this queue manager's full state, once, to each target that has not received it yet.
func (cl *client) syncTargets(now time.Time, cluster string, fx *Effects) {
	for _, t := range cl.courier.targets(now, cluster) {
		qmid, known := cl.courier.sent[t.key]
		if known && (qmid == t.qmid || t.qmid == "") {
			continue
		}
		cl.courier.markSent(t.key, t.qmid, fx)
		if known && qmid == "" {
			continue // a target known only by its address has answered; it already has our state
		}
		c := &Command{Op: OpPublish, Cluster: cluster, Records: cl.ownRecords(cluster)}
		if cl.IsFull(cluster) {
			c.Op, c.Records = OpRequest, cl.allRecords(now, t)
		}
		cl.courier.send(now, t, c, fx)
		if cl.IsFull(cluster) {
			continue
		}
		if names := cl.askedNames(cluster); len(names) > 0 {
			cl.courier.send(now, t, &Command{Op: OpSubscribe, Cluster: cluster, Names: names}, fx)
		}
		// The target may still hold records that we published before a restore from backup.
		cl.courier.send(now, t, &Command{Op: OpTold, Cluster: cluster, Count: cl.countOf(cluster, cl.qmid)}, fx)
	}
}

// demoted subscribes to a queue manager that is no longer a full repository. All members get
// the changes of a full repository, but only subscribers would learn that this one has left.
func (cl *client) demoted(now time.Time, rec *Record, fx *Effects) {
	if rec.Kind == QMgrRecord && rec.wasFull && !rec.Full && !rec.Deleted && !cl.IsFull(rec.Cluster) {
		cl.ask(now, askKey{rec.Cluster, rec.QMgr}, fx)
	}
}

// sweepAsks renews the subscriptions that were used since their last renewal and drops the expired ones.
func (cl *client) sweepAsks(now time.Time, fx *Effects) {
	renew := map[string][]string{}
	for _, k := range sortedKeys(cl.asks, compareAsks) {
		a := cl.asks[k]
		switch {
		case !now.Before(a.renewAt) && (a.used || cl.records[recordKey{QueueRecord, k.cluster, k.name, cl.qmid}] != nil):
			a.used = false
			renew[k.cluster] = append(renew[k.cluster], k.name)
		case !now.Before(a.expires):
			cl.unask(k, fx)
		case !now.Before(a.renewAt):
			cl.sweepAt = earliest(cl.sweepAt, a.expires)
		default:
			cl.sweepAt = earliest(cl.sweepAt, a.renewAt)
		}
	}
	for _, c := range sortedKeys(renew, strings.Compare) {
		cl.subscribeFor(now, c, renew[c], fx)
	}
}

// refreshAsks drops the subscriptions of a cluster, except those to our own queues and to queue managers
// whose records were kept. It marks the remaining ones as unanswered.
func (cl *client) refreshAsks(cluster string, fx *Effects) {
	kept := map[string]bool{}
	for _, rec := range cl.qmgrs[cluster] {
		kept[rec.QMgr] = rec.QMID != cl.qmid
	}
	for _, k := range sortedKeys(cl.asks, compareAsks) {
		if k.cluster != cluster {
			continue
		}
		own := cl.records[recordKey{QueueRecord, k.cluster, k.name, cl.qmid}]
		isHosted := own != nil && !own.Deleted
		isNeeded := isHosted || kept[k.name]
		if !isNeeded || !cl.member(cluster) {
			cl.unask(k, fx)
			continue
		}
		cl.asks[k].answered = false
		fx.Sets = append(fx.Sets, storeAsk(k, cl.asks[k]))
	}
}
