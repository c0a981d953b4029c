package gameday

import (
	"slices"
	"time"
)

// poison puts a message that kills each reader that gets it. All readers are started again after each pause, and
// the message is harmless after the last.
func poison(pauses int, pause time.Duration) func(*play) {
	return func(p *play) {
		p.poisonous.Store(true)
		p.preload(p.instances[0], 1, requestID, poisonBody)
		for n := range pauses {
			p.wait(pause)
			p.poisonous.Store(n < pauses-1)
			p.setReaders(steady, p.instances...)
		}
	}
}

// hazards are the situations in which a quick watchdog could do harm.
var hazards = playedBy(productionEntrants, []*outage{
	{id: "41a", name: "a rolling restart at night", noneLate: true, script: func(p *play) {
		p.sender.silent.Store(true)
		p.wait(sampleInterval)
		restartInTurn(ended, 1, 8*time.Second, 5*time.Second)(p)
		p.silence(sampleInterval)
		p.expectNoChange()
	}},
	{
		id: "41b", name: "a rolling restart of two readers, at 45 %", noneLate: true, nothingMoves: true, alsoInGate: withoutEarly,
		site: site{load: 0.45}, script: restartInTurn(ended, 1, 15*time.Second, 2*time.Second),
	},
	{
		id: "41c", name: "a rolling restart of three readers, at 80 %", noneLate: true, nothingMoves: true, alsoInGate: withoutEarly,
		site: site{instances: 3, every: time.Second, load: 0.8}, script: restartInTurn(ended, 1, 15*time.Second, 5*time.Second),
	},
	{
		id: "41d", name: "18 restarts of 5 s in six minutes, at 70 %", noneLate: true, nothingMoves: true, maxAlters: 18, alsoInGate: withoutEarly,
		site: site{instances: 3, every: time.Second, load: 0.7}, script: restartInTurn(ended, 6, 5*time.Second, 15*time.Second),
	},
	{
		id: "41e", name: "all readers restart together, at 60 %", noneLate: true,
		site: site{instances: 3, every: time.Second, load: 0.6}, script: func(p *play) {
			p.setReaders(dead, p.instances...)
			p.wait(15 * time.Second)
			p.setReaders(steady, p.instances...)
			p.wait(sampleInterval)
			p.expectNoChange()
		},
	},
	{
		id: "42a", name: "all is well; readers close the queue while they work", noneLate: true,
		site: site{instances: 3, load: 0.6, randomArrivals: true}, readers: reopening, script: allIsWell(6 * time.Minute),
	},
	{
		id: "42b", name: "the same, with bursts after quiet minutes", noneLate: true,
		site: site{instances: 3, load: 0.6}, readers: reopening, startsQuiet: true, script: func(p *play) {
			for range 3 {
				p.silence(time.Minute)
				p.peak(2.5, 10*time.Second)
				p.wait(time.Minute)
			}
		},
	},
	{
		id: "43", name: "all readers die; one's daemon stops, and another reader returns", sparesDead: true,
		site: site{instances: 3, load: 0.15}, script: func(p *play) {
			p.setReaders(dead, p.instances...)
			p.wait(outageTime)
			p.stopDaemons(p.instances[2])
			p.wait(10 * time.Second)
			p.setReaders(steady, p.instances[1])
			p.wait(100 * time.Second) // the peers remember a report for two minutes
			p.startDaemons(p.instances[2])
			p.wait(2 * time.Minute)
			p.setReaders(steady, p.instances...)
		},
	},
})

// poisonOutages have queues with BOTHRESH(0), so no threshold stops the poison. 44c and 44d outlast limits.ledger_ttl.
var poisonOutages = playedBy(slices.Concat(productionEntrants, formulaRules), []*outage{
	{id: "44a", name: "a message kills its reader; two instances", alsoInGate: []*contender{backedOutOnce, togglePut}, script: poison(1, outageTime)},
	{id: "44b", name: "the same with three instances", site: site{instances: 3}, script: poison(1, outageTime)},
	{id: "44c", name: "two instances, whose readers restart every 100 s", script: poison(9, 100*time.Second)},
	{id: "44d", name: "three instances, whose readers restart every 100 s", alsoInGate: withOnce, site: site{instances: 3}, script: poison(9, 100*time.Second)},
	// The dying reader backs out and disconnects in order, as clean-up code does. The engine must still suspect the message.
	{id: "44e", name: "two instances on the embedded cluster", alsoInGate: []*contender{toggleRank}, site: site{embedded: true}, script: poison(1, outageTime)},
})
