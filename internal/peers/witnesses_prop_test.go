package peers

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
)

// TestWitnesses injects random faults into clusters of 2 to 6 daemons. The daemons must never leave fewer than
// min_available instances available. After the faults, one instance loses its reader, and only the connections
// from its daemon to enough witnesses are repaired. The daemon must then lower the instance within three samples.
func TestWitnesses(t *testing.T) {
	slowtest.Mark(t)
	if proctest.RaceEnabled {
		t.Skip("with this many timers in one bubble, the race detector can crash in its own runtime")
	}
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		cases, lowerings := 0, 0
		// Hide the type: rapid would ask a *testing.T for its deadline, which a synctest bubble forbids.
		testseed.Check(struct{ testing.TB }{t}, func(t *rapid.T) {
			c := drawCluster(t)
			defer c.end()
			for _, h := range c.hosts {
				mustStart(t, h)
			}
			for range 12 {
				c.wait(3 * interval)
				c.disturb(t)
			}
			c.locked(func() { cases, lowerings = cases+1, lowerings+c.lowerings })
			lowered := c.lowersWithHealthyWitnesses(t)
			c.mu.Lock()
			defer c.mu.Unlock()
			if c.fewest < c.need {
				t.Fatalf("%d instances were left, and min_available is %d", c.fewest, c.need)
			}
			if !lowered {
				t.Fatal("a daemon with healthy witnesses did not lower its instance within three samples")
			}
		})
		if lowerings < cases {
			t.Errorf("only %d lowerings during the faults of %d cases: too few to prove anything", lowerings, cases)
		}
		t.Logf("%d cases, %d lowerings during faults", cases, lowerings)
	})
}

func drawCluster(t *rapid.T) *cluster {
	daemons := rapid.IntRange(2, 6).Draw(t, "daemons")
	members := rapid.IntRange(max(2, (daemons+1)/2), daemons).Draw(t, "queue managers")
	c := &cluster{
		need:    rapid.IntRange(1, members-1).Draw(t, "min_available"),
		origin:  rapid.SampledFrom([]rule.Origin{rule.ByHand, rule.ByHand, rule.BuiltInRule}).Draw(t, "origin"),
		latency: rapid.SampledFrom([]time.Duration{interval / 10, interval / 200}).Draw(t, "latency"),
		lag:     rapid.SampledFrom([]time.Duration{4 * interval, interval / 10}).Draw(t, "lag"),
		rng:     rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1)),
		faults:  true, cut: map[[2]*host]networkFault{}, fewest: members,
	}
	spread := rapid.SampledFrom([]time.Duration{c.latency, interval}).Draw(t, "spread of the samples")
	for i := range daemons {
		if i < members {
			c.members = append(c.members, &member{name: fmt.Sprint("QM", i), suspends: c.rng.IntN(4) == 0, read: true})
		}
		h := &host{c: c, name: fmt.Sprint("host", i), m: c.members[i%members], phase: time.Duration(c.rng.Int64N(int64(spread)))}
		if c.hosts = append(c.hosts, h); i < members {
			h.m.active = h
		}
	}
	return c
}

func mustStart(t *rapid.T, h *host) {
	if err := h.start(); err != nil {
		t.Fatal(err)
	}
}

// disturb changes the readers, and adds or repairs one fault.
func (c *cluster) disturb(t *rapid.T) {
	var restart *host
	c.locked(func() {
		h, other := c.hosts[c.rng.IntN(len(c.hosts))], c.hosts[c.rng.IntN(len(c.hosts))]
		if n := c.rng.IntN(4); n < 2 {
			for _, m := range c.members {
				m.read = n == 0
			}
		} else {
			other.m.read = !other.m.read
		}
		switch c.rng.IntN(8) {
		case 0, 1:
			c.cut[[2]*host{h, other}] = networkFault(1 + c.rng.IntN(2))
		case 2:
			clear(c.cut)
		case 3:
			h.kill()
		case 4:
			h.kill()
			restart = h
		case 5:
			if h.m.active != h {
				h.m.active, h.m.since = h, time.Now()
			}
			restart = h
		}
	})
	if restart != nil {
		mustStart(t, restart)
	}
}

// lowersWithHealthyWitnesses repairs just enough faults for one daemon to reach its witnesses, and stops that
// instance's reader. It reports whether the instance is lowered after three samples.
func (c *cluster) lowersWithHealthyWitnesses(t *rapid.T) (lowered bool) {
	var chosen []*host // the daemon, then its witnesses
	c.locked(func() {
		c.faults = false
		for _, i := range c.rng.Perm(len(c.members))[:c.need+1] {
			m := c.members[i]
			m.read, chosen = true, append(chosen, m.active)
			delete(c.cut, [2]*host{chosen[0], m.active})
		}
	})
	for _, h := range chosen {
		mustStart(t, h)
	}
	time.Sleep(c.lag + 12*interval) // enough for failing samples, retries, restores and their dwell time to end
	m := chosen[0].m
	c.locked(func() {
		if m.read = false; m.outAt(time.Now()) {
			t.Errorf("%s has a reader, but is still lowered", m.name)
		}
	})
	time.Sleep(3 * interval)
	c.locked(func() { lowered = m.outAt(time.Now()) })
	return lowered
}

func (c *cluster) end() {
	c.locked(func() {
		for _, h := range c.hosts {
			h.kill()
		}
	})
	c.tasks.Wait()
}

// wait sleeps for a random time shorter than most.
func (c *cluster) wait(most time.Duration) {
	c.locked(func() { most = time.Duration(c.rng.Int64N(int64(most))) })
	time.Sleep(most)
}
