package enginetest

import (
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

// every runs do at random intervals with mean d until the faults end. A zero d disables it.
func (s *sim) every(d time.Duration, do func()) {
	if d == 0 {
		return
	}
	var again func()
	again = func() {
		if s.faultsOff {
			return
		}
		do()
		s.after(s.between(0, 2*d), again)
	}
	s.after(s.between(0, 2*d), again)
}

// maybeCrash crashes n with probability p and schedules its restart. It reports whether n is down.
func (s *sim) maybeCrash(n *node, p float64) bool {
	if s.faultsOff || !n.up || !s.chance(p) {
		return !n.up
	}
	n.crash()
	s.after(s.between(10*time.Millisecond, s.cfg.downMax), func() {
		if !n.up {
			n.start()
		}
	})
	return true
}

// pickPair returns two different random nodes.
func (s *sim) pickPair() (a, b *node) {
	i := s.rng.IntN(len(s.nodes))
	return s.nodes[i], s.nodes[(i+1+s.rng.IntN(len(s.nodes)-1))%len(s.nodes)]
}

func (s *sim) cutRandomRoute() {
	a, b := s.pickPair()
	switch {
	case s.chance(s.cfg.oneWay):
		s.counts.OneWayCuts++
		s.net.cut(a, b)
		s.after(s.between(10*time.Millisecond, 20*time.Second), func() { s.net.heal(a, b) })
		return
	case s.chance(s.cfg.stall):
		s.counts.Stalls++
	default:
		s.counts.Cuts++
		s.net.breakLinks(a, b, "network is unreachable")
	}
	s.net.cut(a, b)
	s.net.cut(b, a)
	s.after(s.between(10*time.Millisecond, 20*time.Second), func() {
		s.net.heal(a, b)
		s.net.heal(b, a)
	})
}

// partition splits the cluster into two random parts for a while.
func (s *sim) partition() {
	s.counts.Splits++
	left := make([]bool, len(s.nodes))
	for i := range left {
		left[i] = s.rng.IntN(2) == 0
	}
	notifyEnds := s.rng.IntN(2) == 0
	across := func(do func(a, b *node)) {
		for i, a := range s.nodes {
			for k, b := range s.nodes {
				if left[i] != left[k] {
					do(a, b)
				}
			}
		}
	}
	across(func(a, b *node) {
		if notifyEnds && left[a.number] {
			s.net.breakLinks(a, b, "network is unreachable")
		}
		s.net.cut(a, b)
	})
	s.after(s.between(time.Second, 20*time.Second), func() { across(s.net.heal) })
}

// silenceRandomHost stalls everything that a node sends, and half of the time also everything for it.
func (s *sim) silenceRandomHost() {
	s.counts.SilentHosts++
	n, isOneWay := pick(s.rng, s.nodes...), s.chance(0.5)
	around := func(do func(from, to *node)) {
		for _, other := range s.nodes {
			do(n, other)
			if !isOneWay {
				do(other, n)
			}
		}
	}
	around(s.net.cut)
	s.after(s.between(time.Second, 20*time.Second), func() { around(s.net.heal) })
}

// breakRandomLink simulates frame loss. A link cannot lose one frame and continue, so all frames in flight
// from a random one onward are lost, and both ends see the link break.
func (s *sim) breakRandomLink() {
	if len(s.net.links) == 0 {
		return
	}
	s.counts.Losses++
	s.net.breakLink(s.net.links[s.rng.IntN(len(s.net.links))], "connection reset by peer", false)
}

func (s *sim) slowRandomRoute() {
	s.counts.SlowLinks++
	a, b := s.pickPair()
	s.net.slow[direction{a, b}] = true
	s.after(s.between(time.Second, 10*time.Second), func() { delete(s.net.slow, direction{a, b}) })
}

func (s *sim) slowDisk() {
	s.counts.SlowDisks++
	n := pick(s.rng, s.nodes...)
	n.slowDisk = true
	s.after(s.between(time.Second, 10*time.Second), func() { n.slowDisk = false })
}

// fillRandomDisk makes a queue manager reach its disk reserve for a while. Puts fail, and gets continue.
func (s *sim) fillRandomDisk() {
	n := pick(s.rng, s.nodes...)
	n.step(qmgr.Space{Low: true})
	n.later(s.between(0, 10*time.Second), func() { n.step(qmgr.Space{Low: false}) })
}

// jumpRandomClock moves a clock forward. Backward jumps are not simulated, because the shell turns them into
// a slower clock.
func (s *sim) jumpRandomClock() {
	s.counts.ClockJumps++
	pick(s.rng, s.nodes...).setClock(s.between(0, s.cfg.jumpMax))
}
