package repository

import (
	"slices"
	"strings"
	"time"
)

// server does the work of a full repository: it answers queries and forwards changes.
type server struct {
	*cache
	courier *courier

	subs  map[askKey]map[string]time.Time // expiry times by subscriber's QMID
	added map[hostKey]int                 // each member's subscriptions since trim last ran for it
}

const (
	// maxSubscribed is how many subscriptions a member may add before trim runs. It exceeds MaxAsked, so that the member
	// can repeat all that it holds.
	maxSubscribed = MaxAsked * 3 / 2
	// subscriptionGrace keeps an expired subscription, in case our clock has jumped. Tick notices any larger jump.
	subscriptionGrace = RenewAfter
)

// serve forwards the changes in an applied command and sends the replies.
func (sv *server) serve(now time.Time, c *Command, news []*Record, joined []string, fx *Effects) {
	if len(news) > 0 {
		sv.spread(now, c.Cluster, news, c.FromQMID, fx)
	}
	if c.Op == OpSubscribe {
		sv.subscribe(now, c, fx)
	}
	for _, qmid := range joined {
		sv.welcome(now, c.Cluster, qmid, qmid == c.FromQMID && c.Op != OpRequest, fx)
	}
	to, ok := sv.courier.targetOf(c.Cluster, c.FromQMID)
	switch {
	case !ok:
	case c.Op == OpRequest:
		sv.courier.send(now, to, &Command{Op: OpPublish, Cluster: c.Cluster, Records: sv.allRecords(now, to)}, fx)
	case c.Op == OpSubscribe:
		sv.answer(now, to, c.Names, fx)
	case c.Op == OpTold:
		sv.answerTold(now, to, c, fx)
	}
	if member := (hostKey{c.Cluster, c.FromQMID}); sv.added[member] > maxSubscribed {
		sv.trim(now, member, fx)
	}
}

// trim drops a member's subscriptions that find nothing, and asks it to repeat those that it still holds. A member
// does not report the subscriptions that it drops, because older full repositories would refuse such a command.
func (sv *server) trim(now time.Time, member hostKey, fx *Effects) {
	for _, k := range sortedKeys(sv.subs, compareAsks) {
		_, isSubscribed := sv.subs[k][member.qmid]
		if isSubscribed && k.cluster == member.cluster && len(sv.found(k)) == 0 {
			sv.unsubscribe(k, member.qmid, fx)
		}
	}
	delete(sv.added, member)
	if to, ok := sv.courier.targetOf(member.cluster, member.qmid); ok {
		sv.courier.send(now, to, &Command{Op: OpRequest, Cluster: member.cluster}, fx)
	}
}

// answerTold answers OpTold, which a member sends after publishing its full state. The reply lists the full
// repositories, because the member may know only its CLUSSDR after REFRESH CLUSTER REPOS(YES) or a restore
// from before it joined. If the counts differ, the reply also has all our records of that member.
func (sv *server) answerTold(now time.Time, to target, c *Command, fx *Effects) {
	records := sv.fullRecords(c.Cluster)
	if c.Count != sv.countOf(c.Cluster, c.FromQMID) {
		records = append(records, sv.recordsOf(c.Cluster, c.FromQMID)...)
	}
	sv.courier.send(now, to, &Command{Op: OpPublish, Cluster: c.Cluster, Records: records}, fx)
}

// welcome sends a new member the full repositories, if it joined through this one. It also answers the
// subscriptions that arrived before a route to the member was known.
func (sv *server) welcome(now time.Time, cluster, qmid string, here bool, fx *Effects) {
	to, ok := sv.courier.targetOf(cluster, qmid)
	if !ok {
		return
	}
	if here {
		sv.courier.send(now, to, &Command{Op: OpPublish, Cluster: cluster, Records: sv.fullRecords(cluster)}, fx)
	}
	var names []string
	for k, subscribers := range sv.subs {
		if _, ok := subscribers[qmid]; ok && k.cluster == cluster {
			names = append(names, k.name)
		}
	}
	if len(names) > 0 {
		slices.Sort(names)
		sv.answer(now, to, names, fx)
	}
}

// spread forwards changes to subscribers and to the full repositories to which there is a CLUSSDR, but never
// back to their source. It also forwards changes from another full repository, which may be the only one that
// the publisher reached before it went down. news holds only new records, so each is forwarded once.
func (sv *server) spread(now time.Time, cluster string, news []*Record, from string, fx *Effects) {
	done := map[string]bool{sv.qmid: true, from: true, "": true}
	for _, t := range sv.courier.targets(now, cluster) {
		if _, known := sv.courier.sent[t.key]; !known || (t.qmid != "" && t.qmid == from) {
			continue // syncTargets will send it everything, or it is the source
		}
		done[t.qmid] = true
		sv.courier.send(now, t, &Command{Op: OpPublish, Cluster: cluster, Records: news}, fx)
	}
	interest := map[string][]*Record{}
	for _, rec := range news {
		for _, qmid := range sv.interested(rec) {
			if !done[qmid] && qmid != rec.QMID {
				interest[qmid] = append(interest[qmid], rec)
			}
		}
	}
	for _, qmid := range sortedKeys(interest, strings.Compare) {
		if to, ok := sv.courier.targetOf(cluster, qmid); ok {
			sv.courier.send(now, to, &Command{Op: OpPublish, Cluster: cluster, Records: sv.withHosts(now, interest[qmid])}, fx)
		}
	}
}

// interested returns the QMIDs of the queue managers that must receive a record.
func (sv *server) interested(rec *Record) []string {
	found := map[string]struct{}{}
	add := func(name string) {
		for qmid := range sv.subs[askKey{rec.Cluster, name}] {
			found[qmid] = struct{}{}
		}
	}
	add(rec.subject())
	if rec.Kind == QMgrRecord {
		for name := range sv.hosted[hostKey{rec.Cluster, rec.QMID}] {
			add(name)
		}
		if rec.Full || rec.wasFull || rec.Deleted {
			// Every member must know the full repositories, and learn when one gives up the role. Any member may also
			// know a deleted channel, through a queue that has left before it or a subscription that has ended.
			for _, m := range sv.qmgrs[rec.Cluster] {
				found[m.QMID] = struct{}{}
			}
		}
	}
	return sortedKeys(found, strings.Compare)
}

// subscribe records the sender's subscriptions to c.Names.
func (sv *server) subscribe(now time.Time, c *Command, fx *Effects) {
	until := now.Add(Lifetime)
	for _, name := range c.Names {
		k := askKey{c.Cluster, name}
		sv.setSub(k, c.FromQMID, until)
		fx.Sets = append(fx.Sets, storeSub(k, c.FromQMID, until))
	}
}

func (sv *server) setSub(k askKey, qmid string, until time.Time) {
	if sv.subs[k] == nil {
		sv.subs[k] = map[string]time.Time{}
	}
	if _, isKnown := sv.subs[k][qmid]; !isKnown {
		sv.added[hostKey{k.cluster, qmid}]++
	}
	sv.subs[k][qmid] = until
	sv.sweepAt = earliest(sv.sweepAt, until.Add(subscriptionGrace))
}

// answer sends a subscriber all records for names.
func (sv *server) answer(now time.Time, to target, names []string, fx *Effects) {
	var records []*Record
	for _, name := range names {
		records = append(records, sv.about(now, askKey{to.key.cluster, name}, to.qmid)...)
	}
	sv.courier.send(now, to, &Command{Op: OpAnswer, Cluster: to.key.cluster, Names: names, Records: sv.withHosts(now, records)}, fx)
}

// Lookup returns the answers to a member's query for a name, from the member's clusters of which this is a full repository.
// It changes nothing: the member's subscription arrives as a command, and gets its own answer.
func (r *Repository) Lookup(now time.Time, qmid, name string) (payloads [][]byte) {
	for _, cluster := range r.Clusters() {
		if r.IsFull(cluster) && r.knows(cluster, qmid) {
			c := Command{
				Op: OpAnswer, Cluster: cluster, FromQMID: r.qmid, FromQMgr: r.qmgr, Full: true,
				Names: []string{name}, Records: r.withHosts(now, r.about(now, askKey{cluster, name}, qmid)),
			}
			payloads = append(payloads, c.encode(now)...)
		}
	}
	return payloads
}

func (sv *server) sweepSubs(now time.Time, fx *Effects) {
	for _, k := range sortedKeys(sv.subs, compareAsks) {
		for _, qmid := range sortedKeys(sv.subs[k], strings.Compare) {
			if until := sv.subs[k][qmid].Add(subscriptionGrace); now.Before(until) {
				sv.sweepAt = earliest(sv.sweepAt, until)
				continue
			}
			sv.unsubscribe(k, qmid, fx)
		}
	}
}

func (sv *server) unsubscribe(k askKey, qmid string, fx *Effects) {
	delete(sv.subs[k], qmid)
	fx.Deletes = append(fx.Deletes, keySub(k, qmid))
	if len(sv.subs[k]) == 0 {
		delete(sv.subs, k)
	}
	member := hostKey{k.cluster, qmid}
	sv.added[member]--
	if sv.added[member] <= 0 {
		delete(sv.added, member)
	}
}
