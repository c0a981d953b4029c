package repository

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	// CatchUpWait is how long routing waits at most after a start. A full repository waits half
	// as long, because partial ones may be waiting for it.
	CatchUpWait = 10 * time.Second
	// A request without an answer is repeated after a pause that doubles between these limits.
	firstPause, longestPause = time.Minute, 24 * time.Hour
	// markPrefix is the prefix of a mark, a name that matches no queue and is different at each start.
	markPrefix = "SYSTEM.CLUSTER.CATCHUP."
)

// catchUp brings the repository up to date after a start. It requests a snapshot from the full
// repositories, and then subscribes to a mark. Channels keep the order of commands, so the
// answer for the mark arrives after all missed changes and after the snapshot.
type catchUp struct {
	*cache
	courier *courier
	server  *server
	client  *client

	mark   string
	behind map[string]*lag // by cluster
}

// lag is the state of a cluster in which this repository has not caught up.
type lag struct {
	from  uint64        // the newest change number at startup
	due   time.Time     // the end of the wait, later the time of the next request
	pause time.Duration // between requests; 0 while routing waits
	// sources are the full repositories, one of which must answer. If everyMember is set, they are the
	// partial repositories that have not answered yet.
	sources     []target
	everyMember bool
}

// CatchUp requests the changes that this queue manager missed while it was not running. life
// must differ from that of earlier starts.
func (r *Repository) CatchUp(now time.Time, life uint64, fx *Effects) {
	r.renewPostdated(now, fx)
	cu := r.catchUp
	cu.mark = markPrefix + strconv.FormatUint(life, 36)
	for _, cluster := range r.clusters {
		if !slices.ContainsFunc(r.qmgrs[cluster], func(rec *Record) bool { return rec.QMID != r.qmid }) {
			continue // a new member has no stale view
		}
		l := &lag{from: r.logs.of(cluster).head, due: now.Add(CatchUpWait)}
		if r.IsFull(cluster) {
			l.due = now.Add(CatchUpWait / 2)
		}
		cu.behind[cluster] = l
		cu.request(now, cluster, fx)
	}
}

// CatchingUp reports whether routing should wait. When the wait of a cluster ends,
// Effects.Answered has a blank name.
func (r *Repository) CatchingUp() bool {
	for _, l := range r.catchUp.behind {
		if l.pause == 0 {
			return true
		}
	}
	return false
}

// Behind reports whether changes of a cluster from before the start may still be missing.
func (r *Repository) Behind(cluster string) bool { return r.catchUp.behind[cluster] != nil }

// CheckSources ends the wait for repositories whose channels have failed.
func (r *Repository) CheckSources(now time.Time, reachable func(channel string) bool, fx *Effects) {
	cu := r.catchUp
	unreachable := func(l *lag) bool {
		return l.pause == 0 && !slices.ContainsFunc(l.sources, func(t target) bool { return reachable(t.key.channel) })
	}
	for _, cluster := range sortedKeys(cu.behind, strings.Compare) {
		l := cu.behind[cluster]
		if unreachable(l) && r.IsFull(cluster) && !l.everyMember {
			l.sources, l.everyMember = r.courier.requestMembers(now, cluster, fx), true
		}
		if unreachable(l) {
			cu.stopWaiting(now, cluster, fx)
		}
	}
}

func (cu *catchUp) request(now time.Time, cluster string, fx *Effects) {
	l, names := cu.behind[cluster], cu.client.askedNames(cluster)
	l.sources, l.everyMember = cu.courier.targets(now, cluster), false
	for _, t := range l.sources {
		if cu.IsFull(cluster) {
			cu.courier.send(now, t, &Command{Op: OpRequest, Cluster: cluster}, fx)
		} else if len(names) > 0 {
			cu.courier.send(now, t, &Command{Op: OpSubscribe, Cluster: cluster, Names: names}, fx)
		}
		cu.courier.send(now, t, &Command{Op: OpSubscribe, Cluster: cluster, Names: []string{cu.mark}}, fx)
	}
}

// follow runs after a change of roles or channels. It repeats the request if there are new targets, and
// ends the catch-up if it is no longer needed.
func (cu *catchUp) follow(now time.Time, cluster string, fx *Effects) {
	l := cu.behind[cluster]
	isNew := func(t target) bool {
		return !slices.ContainsFunc(l.sources, func(s target) bool { return s.key == t.key })
	}
	switch {
	case l == nil:
	case !cu.member(cluster), cu.IsFull(cluster) && l.pause > 0:
		cu.finish(now, cluster, fx)
	case l.everyMember && cu.IsFull(cluster):
	case slices.ContainsFunc(cu.courier.targets(now, cluster), isNew):
		cu.request(now, cluster, fx)
	}
}

// received ends the catch-up if c is the last command that it waits for.
func (cu *catchUp) received(now time.Time, c *Command, fx *Effects) {
	l := cu.behind[c.Cluster]
	if l == nil {
		return
	}
	done := c.Op == OpAnswer && slices.Contains(c.Names, cu.mark)
	if c.Op == OpTold && l.everyMember {
		l.sources = slices.DeleteFunc(l.sources, func(t target) bool { return t.qmid == c.FromQMID })
		done = len(l.sources) == 0
	}
	if !done {
		cu.follow(now, c.Cluster, fx)
		return
	}
	fx.Log = append(fx.Log, Log{mqi.CaughtUp, fmt.Sprintf("Caught up with cluster '%s'. Changes since the start: %d.", c.Cluster, cu.logs.of(c.Cluster).head-l.from)})
	cu.finish(now, c.Cluster, fx)
}

// stopWaiting resumes routing with the stale view. A partial repository stays behind and keeps retrying.
// A full repository finishes, because no better view is available.
func (cu *catchUp) stopWaiting(now time.Time, cluster string, fx *Effects) {
	fx.Log = append(fx.Log, Log{mqi.NotCaughtUp, fmt.Sprintf(
		"Cannot catch up with cluster '%s': other repositories do not answer. Messages are routed by the stored definitions until they do; see DISPLAY CHSTATUS at both ends.", cluster)})
	if cu.IsFull(cluster) {
		cu.finish(now, cluster, fx)
		return
	}
	l := cu.behind[cluster]
	l.pause, l.due = firstPause, now.Add(firstPause)
	fx.Answered = append(fx.Answered, "")
}

// finish ends the catch-up of a cluster and answers the members that waited for this repository.
func (cu *catchUp) finish(now time.Time, cluster string, fx *Effects) {
	delete(cu.behind, cluster)
	fx.Answered = append(fx.Answered, "")
	for _, k := range sortedKeys(cu.server.subs, compareAsks) {
		if k.cluster != cluster || !strings.HasPrefix(k.name, markPrefix) {
			continue
		}
		for _, qmid := range sortedKeys(cu.server.subs[k], strings.Compare) {
			if to, ok := cu.courier.targetOf(cluster, qmid); ok {
				cu.server.answer(now, to, []string{k.name}, fx)
				cu.server.unsubscribe(k, qmid, fx)
			}
		}
	}
}

func (c *Command) isMark() bool {
	return c.Op == OpSubscribe && len(c.Names) == 1 && len(c.Records) == 0 && strings.HasPrefix(c.Names[0], markPrefix)
}

// serveMark answers the mark of another member, or stores it until this repository has caught
// up itself. Full repositories get their answer at once, or two would wait for each other.
func (cu *catchUp) serveMark(now time.Time, c *Command, fx *Effects) {
	if to, ok := cu.courier.targetOf(c.Cluster, c.FromQMID); ok && (c.Full || cu.behind[c.Cluster] == nil) {
		cu.server.answer(now, to, c.Names, fx)
		return
	}
	cu.server.subscribe(now, c, fx)
}

func (cu *catchUp) deadline() (at time.Time) {
	for _, l := range cu.behind {
		at = earliest(at, l.due)
	}
	return at
}

func (cu *catchUp) tick(now time.Time, fx *Effects) {
	for _, cluster := range sortedKeys(cu.behind, strings.Compare) {
		switch l := cu.behind[cluster]; {
		case now.Before(l.due):
		case l.pause == 0:
			cu.stopWaiting(now, cluster, fx)
		default:
			l.pause = min(2*l.pause, longestPause)
			l.due = now.Add(l.pause)
			cu.request(now, cluster, fx)
		}
	}
}
