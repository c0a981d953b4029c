package repository

import (
	"cmp"
	"slices"
	"time"
)

// courier finds the channels to other repositories, and sends commands over them.
type courier struct {
	*cache

	sent map[sentKey]string // targets that received our state: their QMID, blank until they answer
}

type sentKey struct{ cluster, channel string }

// target is the destination of a command, usually a full repository. It is known by its record, or only
// by a CLUSSDR.
type target struct {
	key  sentKey
	qmid string // blank until it has answered
	qmgr string
}

// targets returns the full repositories to send to. A partial repository publishes to at most two. A full
// repository exchanges records with all those to which it has a CLUSSDR. One whose record has expired is
// a partial repository's last choice.
func (co *courier) targets(now time.Time, cluster string) []target {
	if !co.member(cluster) {
		return nil
	}
	var manual, auto, expired []target
	for _, rec := range co.fullOf[cluster] {
		t := target{sentKey{cluster, rec.Name}, rec.QMID, rec.QMgr}
		switch {
		case rec.QMID == co.qmid, co.hasOwnChannel(rec), co.isReplaced(rec):
		case rec.isExpired(now) && !co.IsFull(cluster):
			expired = append(expired, t)
		case co.hasSender(cluster, rec.Name):
			manual = append(manual, t)
		default:
			auto = append(auto, t)
		}
	}
	// Skip a CLUSSDR to a known partial repository: that is a configuration error.
	other := func(rec *Record) bool { return rec.Cluster == cluster && rec.QMID != co.qmid }
	var unknown []target
	for _, s := range co.senders {
		if slices.Contains(s.Clusters, cluster) && !slices.ContainsFunc(co.byChannel[s.Channel], other) {
			unknown = append(unknown, target{key: sentKey{cluster, s.Channel}})
		}
	}
	if co.IsFull(cluster) {
		return append(manual, unknown...)
	}
	out := slices.Concat(manual, auto, unknown, expired)
	return out[:min(len(out), 2)]
}

// isReplaced reports whether the channel of a record leads to another queue manager, as after a rebuild. A channel
// must have one target: two would take turns in sent, and each command would start another full exchange.
func (co *courier) isReplaced(rec *Record) bool {
	return slices.ContainsFunc(co.byChannel[rec.Name], func(other *Record) bool {
		isLater := cmp.Or(cmp.Compare(other.Published, rec.Published), cmp.Compare(other.QMID, rec.QMID)) > 0
		return isLater && other.Cluster == rec.Cluster
	})
}

func (co *courier) markSent(k sentKey, qmid string, fx *Effects) {
	co.sent[k] = qmid
	fx.Sets = append(fx.Sets, Stored{prefixSent + k.cluster + separator + k.channel, []byte(qmid)})
}

func (co *courier) unmarkSent(k sentKey, fx *Effects) {
	delete(co.sent, k)
	fx.Deletes = append(fx.Deletes, prefixSent+k.cluster+separator+k.channel)
}

// unmarkCluster marks all targets of a cluster as not having received our state.
func (co *courier) unmarkCluster(cluster string, fx *Effects) {
	for _, k := range sortedKeys(co.sent, compareSent) {
		if k.cluster == cluster {
			co.unmarkSent(k, fx)
		}
	}
}

func compareSent(a, b sentKey) int {
	return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.channel, b.channel))
}

func (co *courier) send(now time.Time, t target, c *Command, fx *Effects) {
	c.FromQMID = co.qmid
	c.FromQMgr = co.qmgr
	c.Full = co.IsFull(c.Cluster)
	for _, payload := range c.encode(now) {
		fx.Sends = append(fx.Sends, Send{Cluster: t.key.cluster, Channel: t.key.channel, QMgr: t.qmgr, Payload: payload})
	}
	if len(c.Records) > 0 {
		co.logs.deliver(c.Records, delivery{t.key.channel, Ticket(t.key.channel, fx.Sends[len(fx.Sends)-1].Payload)}, fx)
	}
}

// unmarkSender makes the next syncTargets publish everything to the full repository that sent c.
func (co *courier) unmarkSender(c *Command, fx *Effects) {
	for _, k := range sortedKeys(co.sent, compareSent) {
		if k.cluster == c.Cluster && co.sent[k] == c.FromQMID {
			co.unmarkSent(k, fx)
		}
	}
}

// targetOf returns the target for a known queue manager. It prefers a channel with a CLUSSDR.
func (co *courier) targetOf(cluster, qmid string) (target, bool) {
	var found *Record
	for _, rec := range co.byHost[hostKey{cluster, qmid}] {
		if co.hasOwnChannel(rec) {
			continue // a command for this member's old QMID would wait forever
		}
		if found == nil || co.hasSender(cluster, rec.Name) {
			found = rec
		}
	}
	if found == nil {
		return target{}, false
	}
	return target{sentKey{cluster, found.Name}, qmid, found.QMgr}, true
}

// requestAll asks the other full repositories for everything.
func (co *courier) requestAll(now time.Time, cluster string, fx *Effects) {
	for _, t := range co.targets(now, cluster) {
		co.markSent(t.key, t.qmid, fx)
		co.send(now, t, &Command{Op: OpRequest, Cluster: cluster, Records: co.allRecords(now, t)}, fx)
	}
}

// requestMembers asks every other partial repository of a cluster to publish its records again.
func (co *courier) requestMembers(now time.Time, cluster string, fx *Effects) (members []target) {
	asked := map[string]bool{co.qmid: true}
	for _, rec := range co.qmgrs[cluster] {
		if asked[rec.QMID] || rec.Full {
			continue // the full repositories were asked for everything
		}
		asked[rec.QMID] = true
		if to, ok := co.targetOf(cluster, rec.QMID); ok {
			co.send(now, to, &Command{Op: OpRequest, Cluster: cluster}, fx)
			members = append(members, to)
		}
	}
	return members
}
