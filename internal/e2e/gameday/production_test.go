package gameday

import (
	"time"

	"github.com/situationd/situationd/redistribute"
)

const (
	usualSpread         = 0.5
	longestPublishDelay = 5 * time.Second
	strandedRequests    = 50_000
)

var (
	// productionEntrants play the outages of this file and of hazards_test.go.
	productionEntrants = []*contender{clmFast, clmFastest, withBacklog, asProtect, backedOutOnce}

	withoutEarly = []*contender{withBacklog}
	withOnce     = []*contender{backedOutOnce}
)

// playedBy sets the entrants of some outages, and keeps them out of `go test -run GameDay`.
func playedBy(entrants []*contender, list []*outage) []*outage {
	for _, o := range list {
		o.entrants = entrants
		o.cost = max(o.cost, large)
	}
	return list
}

// busy returns the site with so many requests a second, which arrive at random times and differ in their work
// times. Its readers have ten threads, unless it names others.
func (s site) busy(rate float64) site {
	s.every = time.Duration(float64(time.Second) / rate)
	s.randomArrivals = true
	if s.spread == 0 {
		s.spread = usualSpread
	}
	if s.threads == nil {
		s.threads = []int{10}
	}
	return s
}

// twentieth is a site with MAXDEPTH(5000) and a bystander queue, whose rate and MAXDEPTH are scaled to a twentieth.
// Its queues fill as quickly, and a play costs far less.
func twentieth(rate float64) site {
	return site{maxDepth: 5000 / 20, bystander: true, lead: 20 * time.Second}.busy(rate / 20)
}

// othersStall stalls all readers but the first for 45 s.
func othersStall(p *play) {
	p.setReaders(stalled, p.instances[1:]...)
	p.wait(45 * time.Second)
	p.setReaders(steady, p.instances[1:]...)
	p.wait(45 * time.Second)
}

func allIsWell(d time.Duration) func(*play) {
	return func(p *play) { p.wait(d) }
}

// production are outages at high rates, with readers that have threads.
var production = playedBy(productionEntrants, []*outage{
	{
		id: "30a", name: "a busy reader dies with requests in hand", noneLate: true, simpleDeath: true, within: quickWait,
		alsoInGate: withOnce, site: site{instances: 3}.busy(10), script: oneReaderDies(2 * time.Minute),
	},
	{
		id: "30b", name: "the same with two instances, and a publication delay of 5 s", noneLate: true, simpleDeath: true, within: quickWait,
		site: site{publishDelay: longestPublishDelay}.busy(10), script: oneReaderDies(2 * time.Minute),
	},
	{
		id: "30c", name: "one of three readers hangs, with a publication delay of 5 s", noneLate: true,
		site: site{instances: 3, publishDelay: longestPublishDelay}.busy(10), script: firstReader(stalled, 2*time.Minute),
	},
	{
		id: "31a", name: "a reader dies at 2,000 a second", cost: huge, noneLate: true, simpleDeath: true, within: 8 * time.Second,
		site: site{bystander: true, lead: 5 * time.Second}.busy(2000), script: oneReaderDies(75 * time.Second),
	},
	{
		id: "31b", name: "a reader dies at 2,000 a second†", noneLate: true, simpleDeath: true, within: 8 * time.Second,
		site: twentieth(2000), script: oneReaderDies(75 * time.Second),
	},
	{
		id: "32", name: "a reader dies at 100 a second; `max_wait` is 6 s", noneLate: true, simpleDeath: true,
		site: site{maxWait: 6 * time.Second, lead: 15 * time.Second}.busy(100), script: oneReaderDies(30 * time.Second),
	},
	{id: "33a", name: "a reader hangs at 1,000 a second†", noneLate: true, site: twentieth(1000), script: firstReader(stalled, outageTime)},
	{id: "33b", name: "8 of 10 threads die at 1,000 a second†", noneLate: true, site: twentieth(1000), script: firstReader(threadsLeft(2), 5*time.Minute)},
	{
		id: "34", name: "9 of 10 threads die; 30 % of the requests are urgent", noneLate: true,
		site: site{urgent: 0.3}.busy(10), script: firstReader(threadsLeft(1), 10*time.Minute),
	},
	// In the next two, "no harm" is the target: with some seeds, a request is late without a watchdog.
	{
		id: "35", name: "all is well; a peak of 120 %, and one of four readers is larger", seeds: 4,
		site: site{instances: 4, threads: []int{6, 4}, load: 0.444}.busy(4), script: func(p *play) {
			p.peak(1.2, 2*time.Minute)
			p.wait(time.Minute)
		},
	},
	{
		id: "36a", name: "three of four readers stall for 45 s, at 70 %", seeds: 4,
		site: site{instances: 4, threads: []int{4}, load: 0.7}.busy(5.6), script: othersStall,
	},
	{
		id: "36b", name: "seven of eight readers stall for 45 s, at 40 %", aim: maxWait,
		site: site{instances: 8, threads: []int{4}, load: 0.4}.busy(20), script: othersStall,
	},
	{
		id: "37", name: "all is well; readers poll every 45 s, at 75 %", noneLate: true, nothingMoves: true,
		site: site{instances: 3, load: 0.75}, readers: polling(45 * time.Second), script: allIsWell(7 * time.Minute),
	},
	{
		id: "38", name: "all is well; jobs take 40 to 300 s, at 80 %", cost: huge, seeds: 3, aim: maxWait,
		site: site{instances: 3, threads: []int{20}, load: 0.8, spread: 130.0 / 170}.busy(0.8 * 60 / 170), script: allIsWell(time.Hour),
	},
	{
		id: "39", name: "9 of 10 threads die; requests expire after 10 s", noneLate: true, expiryTargets: expiryTargets{maxWarnings: 2},
		site: site{expiry: 10 * time.Second}.busy(10), script: firstReader(threadsLeft(1), outageTime),
	},
	{
		// The mover is slower than the other reader, which takes 1,000 requests a second.
		id: "40", name: "50,000 requests are stranded", cost: huge, aim: strandedRequests * (moveTime + commitTime/redistribute.UnitSize) * 12 / 10,
		site: site{maxDepth: 4 * strandedRequests, load: 0.01}.busy(20), script: func(p *play) {
			p.setReaders(dead, p.instances[0])
			p.batch(p.instances[0], strandedRequests)
			p.fail(p.instances[0], dead, 5*time.Minute)
		},
	},
})
