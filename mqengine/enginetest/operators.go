package enginetest

import (
	"fmt"
	"slices"
	"time"
)

// Operators change the cluster while it runs. Each command succeeds, fails, or is lost when its queue manager
// crashes.

func (s *sim) command(n *node, format string, args ...any) {
	s.counts.Alters++
	n.admin.behaviour.(*admin).run(n.admin, fmt.Sprintf(format, args...))
}

// alterRandomAttribute changes an input of the workload algorithm.
func (s *sim) alterRandomAttribute() {
	q := pick(s.rng, s.queues...)
	if s.rng.IntN(16) == 0 {
		s.inhibit(q)
		return
	}
	n := pick(s.rng, q.hosts...)
	if s.rng.IntN(4) > 0 {
		attribute := pick(s.rng, "PUT(DISABLED)", "PUT(DISABLED)", "PUT(ENABLED)", "PUT(ENABLED)", "CLWLRANK(0)", "CLWLRANK(5)",
			"CLWLPRTY(0)", "CLWLPRTY(3)", "DEFBIND(OPEN)", "DEFBIND(NOTFIXED)", "CLWLUSEQ(ANY)", "CLWLUSEQ(QMGR)")
		s.command(n, "ALTER QLOCAL(%s) %s", q.name, attribute)
		return
	}
	attribute := pick(s.rng, "CLWLRANK(0)", "CLWLRANK(3)", "CLWLPRTY(0)", "CLWLPRTY(2)", "CLWLWGHT(10)", "CLWLWGHT(90)", "NETPRTY(0)", "NETPRTY(1)", "BATCHSZ(2)", "BATCHSZ(50)")
	s.command(n, "ALTER CHANNEL(%s) CHLTYPE(CLUSRCVR) %s", q.cluster.channel(n), attribute)
}

// inhibit put-inhibits every instance of a queue for a while. Random single commands rarely reach this state,
// and the workload algorithm has a special rule for it.
func (s *sim) inhibit(q *clusterQueue) {
	for _, n := range q.hosts {
		s.command(n, "ALTER QLOCAL(%s) PUT(DISABLED)", q.name)
	}
	s.after(s.between(time.Second, 10*time.Second), func() {
		for _, n := range q.hosts {
			s.command(n, "ALTER QLOCAL(%s) PUT(ENABLED)", q.name)
		}
	})
}

// changeRandomInstance defines or deletes an instance, or moves it into or out of the cluster.
func (s *sim) changeRandomInstance() {
	s.counts.Definitions++
	q := pick(s.rng, s.queues...)
	n := pick(s.rng, q.hosts...)
	switch s.rng.IntN(5) {
	case 0:
		s.command(n, "ALTER QLOCAL(%s) CLUSTER(' ')", q.name)
	case 1:
		s.command(n, "ALTER QLOCAL(%s) CLUSTER(%s)", q.name, q.cluster.name)
	case 2: // fails if the queue has messages or is open
		s.command(n, "DELETE QLOCAL(%s)", q.name)
	default:
		s.command(n, "%s", q.define(&s.cfg))
	}
}

// partial returns a random member that is not a full repository, or nil if there is none.
func (s *sim) partial(c *cluster) *node {
	if len(c.members) == len(c.fulls) {
		return nil
	}
	for {
		if n := pick(s.rng, c.members...); !c.full(n) {
			return n
		}
	}
}

// leaveAndRejoin removes a member from its cluster by IBM's documented procedure: suspend it, then take its
// CLUSRCVR out of the cluster. The member rejoins after a while.
func (s *sim) leaveAndRejoin() {
	c := pick(s.rng, s.clusters...)
	n := s.partial(c)
	if n == nil {
		return
	}
	s.counts.Leaves++
	s.command(n, "SUSPEND QMGR CLUSTER(%s)", c.name)
	s.command(n, "ALTER CHANNEL(%s) CHLTYPE(CLUSRCVR) CLUSTER(' ')", c.channel(n))
	s.after(s.between(time.Second, 20*time.Second), func() { s.rejoin(c, n) })
}

func (s *sim) rejoin(c *cluster, n *node) {
	s.command(n, "ALTER CHANNEL(%s) CHLTYPE(CLUSRCVR) CLUSTER(%s)", c.channel(n), c.name)
	s.command(n, "RESUME QMGR CLUSTER(%s)", c.name)
}

// forceRemoveMember removes a member with RESET CLUSTER. As IBM's manual requires, the member waits before
// it refreshes.
func (s *sim) forceRemoveMember() {
	c := pick(s.rng, s.clusters...)
	n := s.partial(c)
	if n == nil {
		return
	}
	s.counts.Resets++
	s.command(pick(s.rng, c.fulls...), "RESET CLUSTER(%s) ACTION(FORCEREMOVE) QMNAME(%s) QUEUES(%s)", c.name, n.name, pick(s.rng, "YES", "NO"))
	s.removed = append(s.removed, membership{c, n})
	s.after(s.between(10*time.Second, 20*time.Second), func() { s.command(n, "REFRESH CLUSTER(%s) REPOS(NO)", c.name) })
}

// membership is one queue manager in one cluster.
type membership struct {
	c *cluster
	n *node
}

// pickChannel returns the name of the channel to a random member, and whether n can send on it.
func (s *sim) pickChannel(n *node) (string, bool) {
	c := pick(s.rng, s.clusters...)
	to := pick(s.rng, c.members...)
	return c.channel(to), to != n && slices.Contains(c.members, n)
}

func (s *sim) stopRandomChannel() {
	n := pick(s.rng, s.nodes...)
	name, ok := s.pickChannel(n)
	if !ok {
		return
	}
	s.stopped[stoppedChannel{n, name}] = true
	s.command(n, "STOP CHANNEL(%s)%s", name, pick(s.rng, "", "", " MODE(FORCE)"))
	s.after(s.between(time.Second, 20*time.Second), func() { s.command(n, "START CHANNEL(%s)", name) })
}

type stoppedChannel struct {
	n    *node
	name string
}

// suspendOrRefresh suspends, resumes or refreshes a random member. The first full repository is the only one
// that it refreshes. IBM warns against refreshing all of them at about the same time: the lost records return
// only when the partial repositories republish them.
func (s *sim) suspendOrRefresh() {
	s.counts.Suspensions++
	c := pick(s.rng, s.clusters...)
	n := pick(s.rng, c.members...)
	switch s.rng.IntN(4) {
	case 0:
		s.command(n, "SUSPEND QMGR CLUSTER(%s)%s", c.name, pick(s.rng, "", " MODE(FORCE)"))
	case 1, 2:
		s.command(n, "RESUME QMGR CLUSTER(%s)", c.name)
	default:
		isLaterFull := c.full(n) && n != c.fulls[0]
		isOnlyFull := len(c.fulls) == 1 && c.full(n)
		if isLaterFull || isOnlyFull {
			return
		}
		repos := "NO"
		if !c.full(n) {
			repos = pick(s.rng, "NO", "YES")
		}
		s.counts.Refreshes++
		s.command(n, "REFRESH CLUSTER(%s) REPOS(%s)", c.name, repos)
	}
}
