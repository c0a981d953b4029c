package enginetest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// rebuildQueue has no readers, so the disks show where each message has arrived.
const rebuildQueue = "QR"

// rebuildText finds the bodies of a rebuild in a frame.
var rebuildText = regexp.MustCompile(`<rebuild \d+>`)

// rebuilding follows the messages that are put while a member loses its disk.
type rebuilding struct {
	s      *sim
	victim *node
	lost   map[string]bool // bodies on the lost disk; nil before the loss
	puts   int
	// acknowledged marks the successful puts.
	acknowledged map[string]bool
	// mayLose counts the messages that RESOLVE has deleted.
	mayLose int
	// sentTo is the disk to which each sender has sent a message since its last RESOLVE.
	sentTo map[sending]receivingDisk
}

type sending struct {
	from *node
	text string
}

type receivingDisk struct {
	node      *node
	isRebuilt bool
}

// rebuild replaces a member with an empty one of the same name, while its partners have batches in doubt. An operator
// then resolves the channels that wait, and removes the old QMID.
func (s *sim) rebuild() {
	victim := pick(s.rng, s.nodes...)
	if slices.ContainsFunc(s.clusters, func(c *cluster) bool { return c.full(victim) && len(c.fulls) == 1 }) {
		return // no other repository could tell the new one about the members
	}
	r := &rebuilding{s: s, victim: victim, acknowledged: map[string]bool{}, sentTo: map[sending]receivingDisk{}}
	s.rebuilding = r
	others := slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return n == victim })
	host := pick(s.rng, others...)
	q := &clusterQueue{name: rebuildQueue, cluster: s.clusters[0], hosts: []*node{victim, host}}
	s.queues = append(s.queues, q)
	for _, n := range q.hosts {
		s.command(n, "%s", q.define(&s.cfg))
		s.command(n, "ALTER QLOCAL(%s) MAXDEPTH(5000) CLWLUSEQ(ANY)", q.name)
	}
	s.checkRepositories("before a rebuild")
	oldQMID := victim.display("DISPLAY QMGR QMID")[0]["QMID"]

	r.silence(others, host)
	r.replace(oldQMID)
	for range 12 { // a channel may find its new partner only at a later retry
		r.wait()
		for _, n := range others {
			r.resolveWaiting(n)
		}
	}
	for _, c := range s.clusters {
		if slices.Contains(c.members, victim) {
			full := c.fulls[slices.IndexFunc(c.fulls, func(n *node) bool { return n != victim })]
			s.command(full, "RESET CLUSTER(%s) ACTION(FORCEREMOVE) QMID('%s') QUEUES(YES)", c.name, oldQMID)
		}
	}
	if len(s.failure) == 0 {
		s.checkRepositories("after a rebuild")
		r.checkMessages()
	}
}

// silence cuts the victim off, so that the cluster's records, and in some runs messages, get into doubt. They
// arrive if only its answers are lost.
func (r *rebuilding) silence(others []*node, host *node) {
	s := r.s
	isOneWay := s.chance(0.5)
	for _, n := range others {
		s.net.cut(r.victim, n)
		if !isOneWay {
			s.net.cut(n, r.victim)
		}
	}
	if s.chance(0.5) {
		for range 1 + s.rng.IntN(3) {
			r.put(pick(s.rng, others...), 1+s.rng.IntN(20))
		}
	}
	s.command(host, "ALTER QLOCAL(%s) DESCR('changed')", rebuildQueue)
	s.runUntil(s.now.Add(s.between(2*time.Second, 20*time.Second)), nil)
	if s.chance(0.3) { // the batch must stay in doubt across a restart
		n := pick(s.rng, others...)
		n.crash()
		n.start()
	}
}

// put sends persistent messages, each of which chooses its instance.
func (r *rebuilding) put(n *node, messages int) {
	c := (&Member{n}).Connect(api.Appl{Tag: "rebuild"}, nil)
	c.Call(api.OpenReq{OD: mqi.OD{ObjectName: rebuildQueue}, Options: mqi.MQOO_OUTPUT | mqi.MQOO_BIND_NOT_FIXED}, func(ans Answer) {
		opened, ok := ans.Result.(api.OpenResult)
		if !ok {
			return // the sender has crashed
		}
		for range messages {
			r.puts++
			text := fmt.Sprintf("<rebuild %d>", r.puts)
			md := mqi.NewMD()
			md.Persistence = mqi.MQPER_PERSISTENT
			c.Put(api.PutReq{Handle: opened.Handle, MD: md}, text, func(ans Answer) { r.acknowledged[text] = ans.Err("put", rebuildQueue) == nil })
		}
	})
}

// replace gives the victim an empty disk, and its definitions.
func (r *rebuilding) replace(oldQMID string) {
	s, n := r.s, r.victim
	s.counts.Rebuilds++
	s.printf("%s loses its disk", n.name)
	n.crash()
	r.lost = map[string]bool{}
	for _, text := range n.rebuildBodies() {
		r.lost[text] = true
	}
	if s.broken.keepsQMID {
		n.create(oldQMID)
	} else {
		n.create(object.QMID(n.name, n.now()))
	}
	for _, q := range s.queues {
		q.started = len(q.hosts)
	}
	n.admin.behaviour.(*admin).run(n.admin, s.definitions(n)...)
	s.command(n, "ALTER QLOCAL(%s) MAXDEPTH(5000)", rebuildQueue)
	for _, other := range s.nodes {
		s.net.heal(n, other)
		s.net.heal(other, n)
	}
}

// sent checks that no message in a frame was sent to another disk before.
func (r *rebuilding) sent(from, to *node, frame []byte) {
	disk := receivingDisk{to, to == r.victim && r.lost != nil}
	for _, text := range rebuildText.FindAllString(string(frame), -1) {
		key := sending{from, text}
		if before, isKnown := r.sentTo[key]; isKnown && before != disk {
			r.s.fail("%s sends %s twice without a RESOLVE: to %s, and now to %s", from.name, text, before.node.name, to.name)
		}
		r.sentTo[key] = disk
	}
}

// resolveWaiting runs RESOLVE CHANNEL, and no other command, for each channel of n that asks for it.
func (r *rebuilding) resolveWaiting(n *node) {
	s := r.s
	for _, row := range n.display("DISPLAY CHSTATUS(*) ALL") {
		if row["LSTERRID"] != "AMQ9507E" || row["STATUS"] != "RETRYING" {
			continue
		}
		if !strings.Contains(row["CURDEST"], rebuildQueue+":") {
			s.fail("%s waits for a RESOLVE of %s, although no application's message is in doubt", n.name, row["CHANNEL"])
		}
		s.counts.Resolves++
		action := pick(s.rng, "BACKOUT", "COMMIT")
		if action == "COMMIT" {
			r.mayLose += number(row["CURMSGS"])
		} else {
			maps.DeleteFunc(r.sentTo, func(key sending, _ receivingDisk) bool { return key.from == n })
		}
		s.command(n, "RESOLVE CHANNEL(%s) ACTION(%s)", row["CHANNEL"], action)
	}
}

// wait lets time pass, and checks that the repositories come to rest although they know two members of one name.
func (r *rebuilding) wait() {
	s := r.s
	before := s.net.messages
	isFlooded := func() bool { return s.net.messages-before > 200*len(s.nodes) }
	s.runUntil(s.now.Add(15*time.Second), isFlooded)
	if isFlooded() {
		s.fail("the members flood each other with commands after the rebuild of %s", r.victim.name)
	}
}

// checkMessages checks that no message has arrived twice, and that only the lost disk and COMMIT have lost any.
func (r *rebuilding) checkMessages() {
	s := r.s
	arrived := map[string]bool{}
	for _, n := range s.nodes {
		for _, text := range n.rebuildBodies() {
			if arrived[text] {
				s.fail("%s has arrived twice", text)
			}
			arrived[text] = true
		}
	}
	missing := 0
	for text, isAcknowledged := range r.acknowledged {
		if isAcknowledged && !arrived[text] && !r.lost[text] {
			missing++
		}
	}
	if missing > r.mayLose {
		s.fail("%d messages are lost after a rebuild, and RESOLVE has deleted at most %d", missing, r.mayLose)
	}
}

// rebuildBodies returns the messages of a rebuild on n's disk.
func (n *node) rebuildBodies() (texts []string) {
	for _, id := range n.disk.Numbers() {
		if b, err := n.disk.Body(id); err == nil && rebuildText.Match(b) {
			texts = append(texts, string(b))
		}
	}
	return texts
}
