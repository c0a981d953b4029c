package gameday

import "time"

// expiryTargets are the targets of an outage whose requests expire before max_wait.
type expiryTargets struct {
	maxLost     int // 0 means any number
	maxWarnings int // likewise
	pages       bool
	// isHarmless is set if the daemon must change nothing, and must not page.
	isHarmless  bool
	maxCommands int // that the first instance's daemon sends to IBM MQ's command server; 0 means any number
}

// expiryMisses also checks for every such outage that hardly more requests expire than without a watchdog.
func (o *outage) expiryMisses(c comparison) (out missList) {
	r, t := c.own, o.expiryTargets
	if w := c.without; w != nil && w.Late > 0 && o.site.expiresEarly() {
		allowed := w.Late + max(w.Late/10, driftFloor)
		out.addIf(r.Late > allowed, fewExpire, "%d late, %d without a watchdog", r.Late, w.Late)
	}
	out.addIf(t.maxLost > 0 && r.Late > t.maxLost, fewExpire, "%d late, allowed %d", r.Late, t.maxLost)
	out.addIf(t.maxWarnings > 0 && r.Warnings > t.maxWarnings, leftAlone, "%d warnings, allowed %d", r.Warnings, t.maxWarnings)
	out.addIf(t.pages && r.Pages == 0, paged, "%d late, and no page", r.Late)
	out.addIf(t.isHarmless && r.Alters+r.Moved+r.Pages > 0, leftAlone, "%d ALTERs, %d messages moved, %d pages", r.Alters, r.Moved, r.Pages)
	out.addIf(t.maxCommands > 0 && r.Commands > t.maxCommands, leftAlone, "%d commands, allowed %d", r.Commands, t.maxCommands)
	return out
}

func (l *ledger) commanded() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.readerCounts.Commands++
}

// expiresEarly reports whether requests expire before max_wait. The promise does not cover them, because a short life
// can end between two samples.
func (s site) expiresEarly() bool {
	s = s.withDefaults()
	return s.expiry > 0 && s.expiry < s.maxWait
}

// expiryOf returns the expiry of the request with a number, or 0.
func (s site) expiryOf(request int) time.Duration {
	// The cluster takes turns too, so a turn has as many requests as there are instances.
	if turn := request / s.instances % (1 + len(s.otherExpiries)); turn > 0 {
		return s.otherExpiries[turn-1]
	}
	return s.expiry
}

func (s site) with(change func(*site)) site {
	change(&s)
	return s
}

func expiring(d time.Duration) site { return site{expiry: d}.busy(10) }

// burstsBesideDiscarder puts bursts to the second instance, while the first one's reader discards its messages.
func burstsBesideDiscarder(p *play) {
	p.setReaders(failing, p.instances[0])
	for range 4 {
		p.wait(75 * time.Second)
		p.batch(p.instances[1], 70)
	}
	p.wait(time.Minute)
	p.setReaders(dead, p.instances[0])
	p.setReaders(steady, p.instances[0])
}

// unselectedExpire keeps putting messages that no reader selects.
func unselectedExpire(p *play) {
	for range 120 {
		p.preloadExpiring(p.instances[0], 3, 10*time.Second)
		p.wait(4700 * time.Millisecond)
	}
}

func allReaders(b *behavior, meanwhile func(*play)) func(*play) {
	return func(p *play) {
		p.setReaders(b, p.instances...)
		p.wait(outageTime / 2)
		meanwhile(p)
		p.wait(outageTime / 2)
		p.setReaders(steady, p.instances...)
	}
}

// expiryOutages vary outage 39, in which requests expire long before max_wait.
var expiryOutages = func() []*outage {
	const life = 10 * time.Second
	type targets = expiryTargets
	lostThreads, harmless := firstReader(threadsLeft(1), outageTime), targets{isHarmless: true}
	upgrades := func(p *play) { p.upgrade(p.instances[0]) }
	return playedBy([]*contender{asProtect}, []*outage{
		{
			id: "100e", name: "bursts of 8 s beside a reader that discards; expiry 10 s", expiryTargets: harmless,
			site: site{threads: []int{2}, load: 0.1, expiry: life}.busy(2), script: burstsBesideDiscarder,
		},
		{
			id: "102d", name: "all is well on 70 queues without an expiry", cost: large, expiryTargets: targets{isHarmless: true, maxCommands: 950},
			site: slowReplies(70), script: allIsWell(5 * time.Minute),
		},
		{
			id: "102e", name: "all is well; jobs of 8 s, expiry 20 s", cost: large, expiryTargets: harmless,
			site: site{threads: []int{1}, load: 0.4, expiry: 2 * life}.busy(0.1), script: allIsWell(30 * time.Minute),
		},
		{
			id: "102f", name: "all is well at 70 %; expiry 10 s", cost: huge, expiryTargets: harmless,
			site: site{expiry: life, load: 0.7}.busy(10), script: allIsWell(outageTime),
		},
		{id: "103a", name: "39 with an expiry of 5 s", cost: huge, expiryTargets: targets{maxLost: 50}, site: expiring(life / 2), script: lostThreads},
		{id: "103d", name: "39 with an expiry of 30 s", cost: huge, noneLate: true, site: expiring(3 * life), script: lostThreads},
		{
			id: "103e", name: "39 at 60 %", cost: huge, expiryTargets: targets{maxLost: 500, pages: true},
			site: site{expiry: life, load: 0.6}.busy(10), script: lostThreads,
		},
		{
			id: "103g", name: "9 of 10 threads die on both instances; requests expire after 10 s", cost: large, expiryTargets: targets{pages: true},
			site: expiring(life), script: allReaders(threadsLeft(1), func(*play) {}),
		},
		{
			id: "103h", name: "both readers are too slow, requests expire, and a daemon restarts", expiryTargets: targets{pages: true},
			site: site{expiry: life}, script: allReaders(slow(10), upgrades),
		},
		{
			id: "103i", name: "6b with an expiry of 10 s", noneLate: true, expiryTargets: targets{maxWarnings: 4},
			site: site{expiry: life}, script: firstReader(slow(10), 6*time.Minute),
		},
		{
			id: "103j", name: "a reader hangs; expiry 10 s", cost: large, noneLate: true,
			site: site{expiry: life}.busy(4), script: func(p *play) { p.hang(p.instances[0], outageTime) },
		},
		{
			id: "103k", name: "36a with an expiry of 10 s", cost: huge, seeds: 4, expiryTargets: targets{pages: true},
			site: site{instances: 4, threads: []int{4}, load: 0.7, expiry: life}.busy(5.6), script: othersStall,
		},
		{
			id: "103l", name: "39 with two queues and three instances", cost: huge, noneLate: true,
			site: site{expiry: life, queues: 2, instances: 3}.busy(5), script: lostThreads,
		},
		{id: "103n", name: "messages that nobody selects expire", expiryTargets: harmless, script: unselectedExpire},
		{
			id: "103o", name: "103n at 80 %", cost: large, expiryTargets: harmless,
			site: site{threads: []int{1}, load: 0.8}.busy(2), script: unselectedExpire,
		},
		{
			id: "103p", name: "103n at night", startsQuiet: true,
			script: together([]func(*play){unselectedExpire, func(p *play) { p.silence(9 * time.Minute) }}),
		},
		{
			id: "103r", name: "39 with 60 % urgent requests", cost: huge, expiryTargets: targets{maxLost: 100},
			site: site{expiry: life, urgent: 0.6}.busy(10), script: lostThreads,
		},
		{
			id: "103s", name: "30 queues have a slow server; expiry 10 s", cost: huge, expiryTargets: targets{maxLost: 350, maxWarnings: 30, pages: true},
			site: site{expiry: life, queues: 30, replyTime: 4 * time.Millisecond, every: time.Second}, script: firstReader(slow(8), 2*time.Minute),
		},
		{id: "103t", name: "39 on the embedded cluster", cost: large, noneLate: true, site: site{expiry: life, embedded: true}.busy(10), script: lostThreads},
		{
			id: "103u", name: "39 with requests that expire after 10 s, after 40 s, or never", cost: huge, expiryTargets: targets{maxLost: 20},
			site: site{expiry: life, otherExpiries: []time.Duration{4 * life, 0}}.busy(10), script: lostThreads,
		},
		{
			id: "103v", name: "39, and the daemon restarts every 50 s", cost: huge, expiryTargets: targets{maxLost: 100}, site: expiring(life),
			script: together([]func(*play){lostThreads, func(p *play) {
				for range 4 {
					p.wait(50 * time.Second)
					upgrades(p)
				}
			}}),
		},
		{
			id: "104c", name: "39, and HSTATE is always ACTIVE", cost: huge, noneLate: true,
			site: expiring(life).with(func(s *site) { s.hstate = []string{"ACTIVE", "ACTIVE"} }), script: lostThreads,
		},
		{
			id: "104d", name: "39, and HSTATE is always INACTIVE", cost: huge, noneLate: true,
			site: expiring(life).with(func(s *site) { s.hstate = []string{"INACTIVE", "INACTIVE"} }), script: lostThreads,
		},
		{id: "104h", name: "39 without BROWSE", cost: huge, warns: true, site: site{expiry: life, noBrowse: true}.busy(10), script: lostThreads},
	})
}()
