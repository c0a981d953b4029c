package repository

import (
	"cmp"
	"slices"
	"time"
)

// courier finds the channels to other repositories, and sends commands over them.
type courier struct {
	*cache

	sent map[sentKey]string // what a target got: its QMID, blank before it answered
}

type sentKey struct{ cluster, channel string }

// target is a full repository to talk to: known by its record, or only by a CLUSSDR.
type target struct {
	key  sentKey
	qmid string // blank: not heard of yet
	qmgr string
}

// targets are the (at most two) full repositories that a partial one publishes
// to, or the full ones that a full one exchanges with: those with a CLUSSDR.
func (co *courier) targets(now time.Time, cluster string) []target {
	if !co.member(cluster) {
		return nil
	}
	var manual, auto []target
	for _, rec := range live(now, co.fullOf[cluster]) {
		t := target{sentKey{cluster, rec.Name}, rec.QMID, rec.QMgr}
		switch {
		case rec.QMID == co.qmid:
		case co.hasSender(cluster, rec.Name):
			manual = append(manual, t)
		default:
			auto = append(auto, t)
		}
	}
	// A CLUSSDR to a queue manager that is known not to keep a full repository is a mistake.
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
	out := append(append(manual, auto...), unknown...)
	if n := len(manual) + len(auto); n >= 2 {
		// Two that are known are enough; one that never answered must not take a place.
		return out[:2]
	}
	return out[:min(len(out), 2)]
}

func (co *courier) markSent(k sentKey, qmid string, fx *Effects) {
	co.sent[k] = qmid
	fx.Sets = append(fx.Sets, Stored{prefixSent + k.cluster + separator + k.channel, []byte(qmid)})
}

func (co *courier) unmarkSent(k sentKey, fx *Effects) {
	delete(co.sent, k)
	fx.Deletes = append(fx.Deletes, prefixSent+k.cluster+separator+k.channel)
}

// unmarkCluster forgets what the targets of a cluster were sent.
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
	c.FromQMID, c.FromQMgr, c.Full = co.qmid, co.qmgr, co.IsFull(c.Cluster)
	for _, payload := range c.encode(now) {
		fx.Sends = append(fx.Sends, Send{Cluster: t.key.cluster, Channel: t.key.channel, QMgr: t.qmgr, Payload: payload})
	}
	if len(c.Records) > 0 {
		co.logs.deliver(c.Records, delivery{t.key.channel, Ticket(t.key.channel, fx.Sends[len(fx.Sends)-1].Payload)}, fx)
	}
}

// tellAgain has the next reach publish everything to a full repository that asked for it.
func (co *courier) tellAgain(c *Command, fx *Effects) {
	for _, k := range sortedKeys(co.sent, compareSent) {
		if k.cluster == c.Cluster && co.sent[k] == c.FromQMID {
			co.unmarkSent(k, fx)
		}
	}
}

// targetOf finds the way to a known queue manager.
func (co *courier) targetOf(cluster, qmid string) (target, bool) {
	var found *Record
	for _, rec := range co.byHost[hostKey{cluster, qmid}] {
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
		co.send(now, t, &Command{Op: OpRequest, Cluster: cluster, Records: co.allRecords(now, cluster)}, fx)
	}
}

// requestMembers asks every other queue manager of a cluster for what it has published.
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
