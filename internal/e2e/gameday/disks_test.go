package gameday

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/store"
)

const (
	slowSync  = 3 * time.Second
	stallTime = 3 * time.Second // too short to count as silence
)

var (
	embeddedPair = site{every: time.Second / 2, channels: "KAINT(2)", embedded: true}
	// quietPair has so few requests that a reader on a slow disk can take all.
	quietPair = site{every: 8 * time.Second, load: 0.01, channels: "KAINT(2)", embedded: true}
	// busyPair has readers of which neither can take all requests.
	busyPair = site{every: time.Second / 20, load: 0.7, lead: 20 * time.Second, channels: "KAINT(2)", embedded: true}

	slowDiskOutage = &outage{id: "97a", name: "each sync of an embedded member takes 3 s", noneLate: true, cost: large, site: embeddedPair, script: diskIsSlow}
	slowBesideDead = &outage{id: "97b", name: "the same while the other reader is dead", noneLate: true, cost: large, site: quietPair, script: diskIsSlowBesideDeadReader}
	oneStallOutage = &outage{
		id: "98", name: "its disk stalls once for 3 s; readers at 70 %", noneLate: true, within: stallTime + time.Second, cost: large,
		site: busyPair, script: diskStalls,
	}
	diskOutages = playedBy([]*contender{asProtect}, []*outage{slowDiskOutage, slowBesideDead, oneStallOutage})
)

// disk delays the syncs of a queue manager.
type disk struct {
	syncTime     atomic.Int64
	stalledUntil atomic.Int64 // in Unix nanoseconds
}

// isSlow reports whether each sync is delayed. Every reply then waits for up to two syncs, so samples can be overdue.
func (d *disk) isSlow() bool { return d.syncTime.Load() > 0 }

type storeOnDisk struct {
	*store.Memory
	disk *disk
}

func (s storeOnDisk) Apply(u *store.Unit) error {
	delay := max(time.Duration(s.disk.syncTime.Load()), time.Until(time.Unix(0, s.disk.stalledUntil.Load())))
	if u.Sync && delay > 0 {
		pause(context.Background(), delay)
	}
	return s.Memory.Apply(u)
}

func diskIsSlow(p *play) {
	in := p.instances[0]
	p.ledger.readerFailed(in.readers[0], true) // it waits for the disk
	p.hasSlowDisk.Store(true)
	defer p.hasSlowDisk.Store(false)
	in.disk.syncTime.Store(int64(slowSync))
	p.wait(outageTime)
	in.disk.syncTime.Store(0)
	p.wait(sampleInterval)
}

func diskIsSlowBesideDeadReader(p *play) {
	p.setReaders(dead, p.instances[1])
	diskIsSlow(p)
	p.setReaders(steady, p.instances[1])
}

func diskStalls(p *play) {
	p.instances[0].disk.stalledUntil.Store(time.Now().Add(stallTime).UnixNano())
	p.wait(30 * time.Second)
}

// The targets compare with a play without a watchdog, whose gateway avoids a late member too.
func TestDisks_AgainstNoAvoidance(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	playBoth := func(o *outage, c *contender) (with, without result) {
		plain := *o
		plain.site.channels = "KAINT(AUTO)"
		with = playAlone(t, o, c, phases[0], publishedSeed)
		without = playAlone(t, &plain, c, phases[0], publishedSeed)
		t.Logf("%s, %s: %d late, up to %.1f s; without avoidance %d, up to %.1f s", o.id, c.id, with.Late, with.LongestWait, without.Late, without.LongestWait)
		return with, without
	}
	for _, c := range []*contender{noWatchdog, asProtect} {
		with, without := playBoth(oneStallOutage, c)
		if with.LongestWait > without.LongestWait+0.2 || with.MeanWait > without.MeanWait+0.05 {
			t.Errorf("one stall, %s: requests wait %.2f s and up to %.1f s; without avoidance %.2f s and up to %.1f s",
				c.name, with.MeanWait, with.LongestWait, without.MeanWait, without.LongestWait)
		}
	}
	if with, without := playBoth(slowBesideDead, asProtect); with.Late > without.Late {
		t.Errorf("a slow disk beside a dead reader makes %d requests late, and %d without avoidance", with.Late, without.Late)
	}
	if with, without := playBoth(slowDiskOutage, noWatchdog); with.Late*4 >= without.Late {
		t.Errorf("a slow disk makes %d requests late, and %d without avoidance", with.Late, without.Late)
	}
}

// A slow member gets one batch at a time, so the gateway's next choice changes every few seconds. The audit's routes
// must agree with the puts, whatever the instant.
func TestAudit_CountsASlowMemberAsADestination(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	o := *slowDiskOutage
	o.site.lead = sampleInterval
	o.script = func(p *play) {
		slow, queue := p.instances[0], p.site.queue(0)
		slow.disk.syncTime.Store(int64(slowSync))
		defer slow.disk.syncTime.Store(0)
		p.wait(sampleInterval)
		from := time.Now()
		for time.Since(from) < maxSamplesWrong*sampleInterval {
			if to := p.realRoute(p.ctx, queue); !slices.Equal(to, []string{"QM2", "QM3"}) {
				p.t.Fatalf("after %v, the audit expects messages on %v", time.Since(p.begin), to)
			}
			p.wait(time.Second / 4)
		}
		if slowPuts, promptPuts := p.ledger.putsTo("QM2", from), p.ledger.putsTo("QM3", from); slowPuts == 0 || slowPuts*2 > promptPuts {
			p.t.Errorf("%d puts went to the slow member and %d to the other; want a few and the rest", slowPuts, promptPuts)
		}
		p.check(slow.run(p.ctx, "ALTER QLOCAL("+queue+") CLWLPRTY(0)"))
		p.wait(maxSamplesWrong * sampleInterval)
		if to := p.realRoute(p.ctx, queue); !slices.Equal(to, []string{"QM3"}) {
			p.t.Errorf("the slow member is lowered, but the audit expects messages on %v", to)
		}
		p.check(slow.run(p.ctx, "ALTER QLOCAL("+queue+") CLWLPRTY(5)"))
	}
	playAlone(t, &o, noWatchdog, phases[0], publishedSeed)
}

// putsTo counts the requests that the sender has put to a queue manager since from.
func (l *ledger) putsTo(qmgr string, from time.Time) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; r.to == qmgr && !r.put.Before(from) {
			n++
		}
	}
	return n
}

// On a quick disk, a restore has the virtual time of the sample that caused it. That sample still shows the lowered
// priority, which the console must not blame on a person.
func TestDisks_StaysProtectedAfterARestore(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	o := *slowDiskOutage
	o.site.lead = sampleInterval
	o.script = func(p *play) {
		in := p.instances[0]
		isLowered := func() bool { return !slices.Contains(p.realRoute(p.ctx, p.site.queue(0)), in.name) }
		p.ledger.readerFailed(in.readers[0], true)
		p.hasSlowDisk.Store(true)
		in.disk.syncTime.Store(int64(slowSync))
		for !isLowered() && time.Since(p.begin) < outageTime {
			p.wait(time.Second)
		}
		wasLowered := isLowered()
		in.disk.syncTime.Store(0)
		for range maxWait / time.Second {
			p.wait(time.Second)
			if h := in.hosts[0].overview().Headline; h.Unprotected {
				p.t.Fatalf("%s. %s", h.Text, h.More)
			}
		}
		if !wasLowered || isLowered() {
			p.t.Errorf("lowered on the slow disk: %v, and afterwards: %v", wasLowered, isLowered())
		}
	}
	playAlone(t, &o, asProtect, phases[0], publishedSeed)
}
