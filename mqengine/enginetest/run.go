package enginetest

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// Result is the outcome of a run.
type Result struct {
	Seed     uint64
	Members  int
	Hash     uint64 // over every event and effect
	Counts   Counts
	Failures []string // failed checks; empty if the run passed
}

// Run simulates one seed. If text is not nil, it receives a readable log of the run.
func Run(seed uint64, text io.Writer) Result { return run(seed, text, sabotage{}) }

func run(seed uint64, text io.Writer, broken sabotage) Result {
	s := newSim(seed, text, broken)
	s.printf("config %+v", s.cfg)
	for _, phase := range []func(){s.build, s.disturb, s.heal, s.rebuild, s.age} {
		if len(s.failure) == 0 {
			phase()
		}
	}
	return Result{Seed: seed, Members: len(s.nodes), Hash: s.trace.Sum64(), Counts: s.counts, Failures: s.failure}
}

// disturb runs the applications while it injects faults and operator commands.
func (s *sim) disturb() {
	for i := range s.cfg.putters {
		s.addApp(fmt.Sprintf("P%d", i+1), pick(s.rng, s.nodes...), &putter{left: s.cfg.messages})
	}
	for i := range s.cfg.getters {
		q := pick(s.rng, s.queues...)
		s.addApp(fmt.Sprintf("G%d", i+1), pick(s.rng, q.hosts...), &getter{queue: q.name})
	}
	s.every(s.cfg.cutEvery, s.cutRandomRoute)
	s.every(s.cfg.splitEvery, s.partition)
	s.every(s.cfg.silentEvery, s.silenceRandomHost)
	s.every(s.cfg.loseEvery, s.breakRandomLink)
	s.every(s.cfg.slowEvery, s.slowRandomRoute)
	s.every(s.cfg.slowDiskEvery, s.slowDisk)
	s.every(s.cfg.sickDiskEvery, s.sickenRandomDisk)
	s.every(s.cfg.fullEvery, s.fillRandomDisk)
	s.every(s.cfg.jumpEvery, s.jumpRandomClock)
	s.every(s.cfg.alterEvery, s.alterRandomAttribute)
	s.every(s.cfg.stopEvery, s.stopRandomChannel)
	s.every(s.cfg.suspendEvery, s.suspendOrRefresh)
	s.every(s.cfg.defineEvery, s.changeRandomInstance)
	s.every(s.cfg.memberEvery, s.leaveAndRejoin)
	s.every(s.cfg.resetEvery, s.forceRemoveMember)
	s.every(3*time.Second, s.checkDepths)
	if s.cfg.moveEvery > 0 {
		for _, n := range s.nodes {
			s.addApp("M"+n.name, n, &mover{})
		}
	}
	s.runUntil(s.now.Add(s.cfg.duration), nil)
}

// heal ends all faults and restores every queue's instances. It waits up to an hour for all messages to be
// read, and then runs the final checks.
func (s *sim) heal() {
	s.faultsOff = true
	healed := s.now
	s.printf("calm")
	clear(s.net.slow)
	for _, a := range s.nodes {
		for _, b := range s.nodes {
			s.net.heal(a, b)
		}
		if !a.up {
			a.start()
		}
		a.step(qmgr.Space{Low: false})
		s.addApp("D"+a.name, a, &getter{queue: "SYSTEM.DEAD.LETTER.QUEUE", drains: true})
	}
	s.repair()
	s.startChannels()
	timeout := time.Hour
	if s.broken != (sabotage{}) {
		timeout = 2 * time.Minute // a sabotaged cluster may never settle
	}
	deadline := s.now.Add(timeout)
	for s.now.Before(deadline) && len(s.failure) == 0 {
		s.runUntil(s.now.Add(10*time.Second), nil)
		if s.atRest() {
			break
		}
	}
	// A refresh drops subscriptions, so check only after the last refresh.
	s.runUntil(healed.Add(refreshAfter+10*time.Second), nil)
	if len(s.failure) == 0 {
		s.checkRepositories("after everything healed")
	}
	if len(s.failure) == 0 {
		s.ledger.check()
	}
	if len(s.failure) == 0 {
		s.checkDisks()
	}
}

// refreshAfter is the delay before force-removed members refresh once more. The last RESET CLUSTER may still
// have been propagating when the faults ended.
const refreshAfter = 40 * time.Second

// repair undoes the operator commands that could block a message, and starts getters that drain the queues.
func (s *sim) repair() {
	for _, q := range s.queues {
		for _, n := range q.hosts {
			s.command(n, "%s", q.define(&s.cfg))
			s.command(n, "ALTER QLOCAL(%s) CLUSTER(%s) PUT(ENABLED) MAXDEPTH(5000)", q.name, q.cluster.name)
			s.addApp(fmt.Sprintf("R%s.%s", n.name, q.name), n, &getter{queue: q.name, drains: true})
		}
	}
	for _, c := range s.clusters {
		for _, n := range c.members {
			s.rejoin(c, n)
		}
	}
	removed := slices.Clone(s.removed)
	s.after(refreshAfter, func() {
		for _, m := range removed {
			s.command(m.n, "REFRESH CLUSTER(%s) REPOS(NO)", m.c.name)
		}
	})
}

// startChannels starts the stopped channels. It repeats every minute, because a channel may be unknown for a
// while after a refresh.
func (s *sim) startChannels() {
	for _, n := range s.nodes {
		for _, c := range s.clusters {
			for _, to := range c.members {
				if s.stopped[stoppedChannel{n, c.channel(to)}] {
					s.command(n, "START CHANNEL(%s)", c.channel(to))
				}
			}
		}
	}
	s.after(time.Minute, func() {
		if !s.aging {
			s.startChannels()
		}
	})
}

// age advances the clocks by a month in three steps, so that every publication and subscription must be
// renewed. It checks that no record is lost and that changes still propagate.
func (s *sim) age() {
	if !s.cfg.ages {
		return
	}
	s.aging = true
	const day = 24 * time.Hour
	for _, step := range []time.Duration{26 * day, 2 * day, 3 * day} {
		for _, n := range s.nodes {
			n.setClock(step)
		}
		s.counts.Months++
		s.runUntil(s.now.Add(3*time.Minute), nil)
		if len(s.failure) == 0 {
			s.checkRepositories(fmt.Sprintf("%v later", step))
		}
	}
	for _, q := range s.queues {
		for _, n := range q.hosts {
			s.command(n, "ALTER QLOCAL(%s) CLWLPRTY(%d)", q.name, 4+s.rng.IntN(5))
		}
	}
	s.runUntil(s.now.Add(time.Minute), nil)
	if len(s.failure) == 0 {
		s.checkRepositories("with news after a month")
	}
}

// atRest reports whether every acknowledged message was read and all queues are empty.
func (s *sim) atRest() bool {
	if len(s.ledger.missing()) > 0 {
		return false
	}
	for _, m := range s.ledger.messages {
		if m.holder != nil {
			return false
		}
	}
	for _, n := range s.nodes {
		if len(n.turns) > 0 || len(n.userBodies()) > 0 {
			return false
		}
	}
	return true
}

// userBodies returns the bodies of application messages that are still on n's disk.
func (n *node) userBodies() []string {
	var out []string
	for _, id := range n.disk.Numbers() {
		if b, err := n.disk.Body(id); err == nil && n.s.ledger.messages[string(b)] != nil {
			out = append(out, string(b))
		}
	}
	return out
}

// checkDisks runs after all messages were read. It checks that no body remains on disk or in memory, and that
// the queues are empty.
func (s *sim) checkDisks() {
	for _, n := range s.nodes {
		if left := n.userBodies(); len(left) > 0 {
			s.fail("%s still has bodies on its disk that nobody can read: %q", n.name, left)
		}
		for id, b := range n.bodies {
			if s.ledger.messages[string(b)] != nil {
				s.fail("%s keeps body %d (%s) in memory for ever", n.name, id, b)
			}
		}
		for _, row := range n.display("DISPLAY QLOCAL(*) CURDEPTH WHERE(CURDEPTH GT 0)") {
			if q := row["QUEUE"]; q != "SYSTEM.ADMIN.QMGR.EVENT" && q != "SYSTEM.CLUSTER.TRANSMIT.QUEUE" {
				s.fail("%s has %s messages on %s when everything is read", n.name, row["CURDEPTH"], row["QUEUE"])
			}
		}
	}
}
