package gameday

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

// A mixture is a random outage that combines several faults. A play is one run of an outage against a cluster.

// mixtureKind is a family of mixtures.
type mixtureKind struct {
	prefix   string // of the ids
	draw     func(seed uint64) *outage
	entrants []*contender
}

var mixtureKinds = map[string]*mixtureKind{
	"plain":      {prefix: "m", draw: withExpiry(deployedMixture), entrants: []*contender{byPriority, withBacklog, asProtect}},
	"production": {prefix: "p", draw: withExpiry(productionMixture), entrants: []*contender{withBacklog, asProtect}},
}

// fault is one way in which an instance can fail. Its function play inflicts the fault on the instance for the
// duration d.
type fault struct {
	name string
	play func(p *play, in *instance, d time.Duration)
}

// behaves returns a fault function that gives the readers of an instance the behavior b for the duration.
func behaves(b *behavior) func(*play, *instance, time.Duration) {
	return func(p *play, in *instance, d time.Duration) { p.fail(in, b, d) }
}

// midway kills the readers and runs event after max_wait, in the middle of the outage.
func midway(event func(*play, *instance)) func(*play, *instance, time.Duration) {
	return func(p *play, in *instance, d time.Duration) {
		p.setReaders(dead, in)
		p.wait(maxWait)
		event(p, in)
		p.fail(in, dead, d)
	}
}

const failsOver = "dies, then a failover"

var mixtureFaults = []fault{
	{"dies", behaves(dead)},
	{"restarts", func(p *play, in *instance, _ time.Duration) { p.fail(in, dead, maxWait/4) }},
	{"crashes in a loop", behaves(crashLoop)},
	{"crashes with a message in a loop", behaves(backoutLoop)},
	{"hangs", (*play).hang},
	{"stalls", behaves(stalled)},
	{"is five times slower", behaves(slow(5))},
	{"backs out", behaves(rejecting)},
	{"dies, then an upgrade", midway((*play).upgrade)},
	{failsOver, midway((*play).failOver)},
	{"connects late after a restart", func(p *play, in *instance, d time.Duration) {
		p.setReaders(dead, in)
		p.restart(in.member, 10*time.Second)
		p.fail(in, dead, d)
	}},
	{"has an upgrade", func(p *play, in *instance, _ time.Duration) { p.upgrade(in) }},
	{"loses its link to the peers", func(p *play, in *instance, d time.Duration) { p.isolate(in, func() { p.wait(d) }) }},
}

// step is a fault with its delay and duration.
type step struct {
	fault
	after, lasts time.Duration
}

// mixtureRand is the random source for a mixture.
type mixtureRand struct{ *rand.Rand }

func (d mixtureRand) between(least, most time.Duration) time.Duration {
	return (least + time.Duration(d.Int64N(int64(most-least)))).Round(time.Millisecond)
}

// mixture returns a random outage: two to four instances at a load of 10 to 85 %, with one to four faults.
func mixture(seed uint64) *outage {
	d := mixtureRand{rand.New(rand.NewPCG(seed, 2))}
	s := site{instances: 2 + d.IntN(3), load: float64(10+d.IntN(76)) / 100, every: d.between(time.Second/2, 2*time.Second)}
	o := d.outageAt(s, mixtureFaults)
	o.id = fmt.Sprintf("m%d", seed)
	return o
}

// productionMixture returns a mixture whose readers have threads and varying work times. Half of these mixtures each
// have unequal readers, small queues, urgent requests, and a publication delay.
func productionMixture(seed uint64) *outage {
	d := mixtureRand{rand.New(rand.NewPCG(seed, 7))}
	s := site{instances: 2 + d.IntN(3), load: float64(10+d.IntN(76)) / 100, every: d.between(time.Second/8, time.Second/2), spread: usualSpread}
	fewest := 2 + d.IntN(5)
	s.threads = slices.Repeat([]int{fewest}, s.instances)
	s.readers = s.allThreads() // all instances get the same share, so the load is that of the smallest reader
	if d.IntN(2) == 0 {
		s.threads[d.IntN(s.instances)] += 1 + d.IntN(fewest)
	}
	traits := fmt.Sprint("threads ", s.threads)
	if d.IntN(2) == 0 {
		fillTime := d.between(maxWait/4, 2*maxWait)
		s.maxDepth = int(fillTime / s.every / time.Duration(s.instances))
		traits += fmt.Sprintf(", MAXDEPTH(%d)", s.maxDepth)
	}
	if d.IntN(2) == 0 {
		s.urgent = float64(10+d.IntN(41)) / 100
		traits += fmt.Sprintf(", %.0f %% urgent", 100*s.urgent)
	}
	if d.IntN(2) == 0 {
		s.publishDelay = d.between(0, longestPublishDelay)
		traits += fmt.Sprint(", published after ", s.publishDelay)
	}
	o := d.outageAt(s, append(slices.Clone(mixtureFaults), fault{"loses all threads but one", behaves(threadsLeft(1))}))
	o.id = fmt.Sprintf("p%d", seed)
	o.name = traits + "; " + o.name
	return o
}

// withExpiry gives the requests of every fifth mixture an expiry below max_wait.
func withExpiry(draw func(seed uint64) *outage) func(uint64) *outage {
	return func(seed uint64) *outage {
		o := draw(seed)
		if seed%5 == 0 {
			o.site.expiry = mixtureRand{rand.New(rand.NewPCG(seed, 9))}.between(8*time.Second, 50*time.Second).Round(time.Second)
			o.name += fmt.Sprint("; requests expire after ", o.site.expiry)
		}
		return o
	}
}

// outageAt draws the arrivals and the faults for a site. The faults of one instance follow each other, and those of
// different instances overlap.
func (d mixtureRand) outageAt(s site, faults []fault) *outage {
	arrivals := []string{"even", "random", "peaked"}[d.IntN(3)]
	s.randomArrivals = arrivals == "random"
	names := []string{fmt.Sprintf("%d instances at %.0f %%, %s arrivals every %v", s.instances, 100*s.load, arrivals, s.every)}
	var scripts []func(*play)
	if arrivals == "peaked" {
		after, lasts, load := d.between(0, 2*time.Minute), d.between(20*time.Second, 2*time.Minute), min(2*s.load, 1.5)
		names = append(names, fmt.Sprintf("a peak of %.0f %% for %.0f s", 100*load, lasts.Seconds()))
		scripts = append(scripts, func(p *play) { p.wait(after); p.peak(load, lasts) })
	}
	if d.IntN(4) == 0 {
		names = append(names, "a repository is down")
		scripts = append(scripts, func(p *play) { p.restart(p.repositories[0], 3*time.Minute) })
	}
	steps := make([][]step, s.instances)
	for range 1 + d.IntN(4) {
		i, f := d.IntN(s.instances), faults[d.IntN(len(faults))]
		steps[i] = append(steps[i], step{f, d.between(0, time.Minute), d.between(30*time.Second, 3*time.Minute)})
		names, s.standby = append(names, fmt.Sprintf("QM%d %s", i+2, f.name)), s.standby || f.name == failsOver
	}
	for i := range steps {
		scripts = append(scripts, func(p *play) {
			for _, s := range steps[i] {
				p.wait(s.after)
				s.play(p, p.instances[i], s.lasts)
			}
		})
	}
	return &outage{name: strings.Join(names, "; "), site: s, mixed: true, script: together(scripts)}
}

// together returns a script that runs several at the same time.
func together(scripts []func(*play)) func(*play) {
	return func(p *play) {
		var all sync.WaitGroup
		for _, script := range scripts {
			all.Go(func() { script(p) })
		}
		all.Wait()
	}
}
