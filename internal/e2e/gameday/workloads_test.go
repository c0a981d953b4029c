package gameday

import "time"

// workloads are the outages whose result depends on the readers' load, and the scenarios in which nothing fails.
var workloads = []*outage{
	{id: "15a", name: "all is well; peaks of 1.5 times the capacity", site: site{instances: 3}, script: func(p *play) {
		for range 2 {
			p.peak(1.5, 110*time.Second)
			p.wait(190 * time.Second)
		}
		p.peak(1.5, 110*time.Second)
	}},
	{
		id: "15b", name: "all is well; readers poll every 45 s", site: site{instances: 3}, readers: polling(45 * time.Second),
		script: func(p *play) { p.wait(7 * time.Minute) },
	},
	{
		id: "15c", name: "all is well; three hours of random arrivals at 80 %", cost: huge,
		site: site{instances: 3, every: time.Second, load: 0.8, randomArrivals: true}, script: func(p *play) { p.wait(3 * time.Hour) },
	},
	{id: "16", name: "a message kills its reader", site: site{instances: 3}, script: poison(1, outageTime)},
	{id: "17a", name: "all readers are down for ten minutes and return 30 s apart, at 50 %", site: site{instances: 3, load: 0.5}, script: func(p *play) {
		p.setReaders(dead, p.instances...)
		p.wait(10 * time.Minute)
		for _, in := range p.instances {
			p.setReaders(steady, in)
			p.wait(30 * time.Second)
		}
	}},
	{id: "17b", name: "all readers stall for 50 s, at 80 %", site: site{instances: 3, every: time.Second, load: 0.8}, script: func(p *play) {
		p.setReaders(stalled, p.instances...)
		p.wait(50 * time.Second)
		p.setReaders(steady, p.instances...)
		p.wait(outageTime)
	}},
	{id: "18", name: "a reader stalls, its requests expire, it recovers", site: site{expiry: 90 * time.Second}, script: firstReader(stalled, outageTime)},
	{id: "19", name: "a batch lands on one instance", script: func(p *play) {
		p.batch(p.instances[0], 150)
		p.wait(outageTime)
	}},
	{
		id: "20a", name: "a quiet queue's reader backs out for ever", site: site{every: 20 * time.Second, load: 0.03},
		script: firstReader(rejecting, 6*time.Minute),
	},
	{id: "20b", name: "a full queue's reader hangs", overflows: true, site: site{maxDepth: 6}, script: func(p *play) {
		p.setReaders(stalled, p.instances[0])
		p.wait(2 * p.site.every) // wait until it holds a message
		p.batch(p.instances[0], p.site.maxDepth-1)
		p.hang(p.instances[0], outageTime)
	}},
	{id: "21a", name: "one of two readers dies, at 40 %", noneLate: true, simpleDeath: true, site: site{load: 0.4}, script: oneReaderDies(outageTime)},
	{id: "21b", name: "one of two readers dies, at 70 %", site: site{load: 0.7}, script: oneReaderDies(outageTime)},
	{
		id: "21c", name: "one of two readers dies, at 50 messages a second", cost: huge, simpleDeath: true,
		site: site{every: time.Second / 50}, script: oneReaderDies(2 * time.Minute),
	},
	{
		id: "21d", name: "one of three readers dies, at 60 %", cost: large, simpleDeath: true,
		site: site{instances: 3, every: time.Second, load: 0.6}, script: oneReaderDies(outageTime),
	},
	{id: "22", name: "a reader is five times slower", script: firstReader(slow(5), 6*time.Minute)},
	{id: "23", name: "two messages that no reader asks for, at night", script: func(p *play) {
		p.sender.silent.Store(true)
		p.wait(sampleInterval)
		p.preload(p.instances[0], 2, unselected, "old")
		p.silence(outageTime)
		p.wait(2 * time.Minute)
	}},
	{id: "24", name: "the reader dies beside a cold reserve", site: site{reserve: true, readers: 1}, script: oneReaderDies(outageTime)},
	{id: "25", name: "DEFINE REPLACE while an instance is lowered", script: func(p *play) {
		p.setReaders(dead, p.instances[0])
		p.wait(90 * time.Second)
		p.redeploy(p.instances[0])
		p.fail(p.instances[0], dead, 3*time.Minute)
	}},
	{id: "26", name: "a uniform cluster: two readers change places on three instances", site: site{instances: 3, readers: 2}, script: func(p *play) {
		for _, in := range p.instances {
			p.fail(in, ended, 2*time.Minute)
		}
	}},
}
