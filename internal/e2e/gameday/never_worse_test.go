package gameday

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

var daySeeds = flag.Int("days", 0, "play so many random days and shapes with and without situationd, from the seed upwards")

// fixedDays are the seeds that are played without -days. They have holds, a backup with a bound sender, --observe, late
// start scripts, a primary that is set back to the priority of its reserve, a reserve that is deployed while the rule
// observes, a primary that is far behind when the rule begins to act, a restart right after a late start script, and a
// reserve that helps the last primary.
var fixedDays = []uint64{9, 13, 37, 312, 421, 213372960, 280365926, 322794741, 412654563}

const (
	// starvedLooks is the number of looks for which a working reader may lack its traffic: 90 s.
	starvedLooks = 9
	// eveningTime follows the last event, so that its harm shows.
	eveningTime = (starvedLooks + 3) * sampleInterval
)

// dayResult is the harm of one play of a day.
type dayResult struct {
	failedPuts, deadLetters int
	looks                   []look // one in each sample interval
}

// look describes one sample interval.
type look struct {
	reads        map[string]int // by queue manager
	channelStops bool           // a channel is stopped, or pauses for a message
	feedsReserve bool           // the reserve gets messages although a primary reads
	hasLateReads bool
	warned       bool // Starved fires
	needsPerson  bool // see day.needsPerson
}

// The same day is played without situationd, and with the daemons after situationd protect.
func TestNeverWorse(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, seed := range seedsOrFixed(t, fixedDays) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			d := drawDay(seed)
			t.Logf("%v\nSITUATIOND_SEED=%d go test ./internal/e2e/gameday -run 'TestNeverWorse$' -days=1 -log", d, seed)
			without, with := d.play(t, noWatchdog), d.play(t, asProtect)
			for _, harm := range with.harmsBeside(without) {
				t.Error(harm)
			}
		})
	}
}

// seedsOrFixed returns the seeds that -days asks for, or else the fixed ones.
func seedsOrFixed(t *testing.T, fixed []uint64) (seeds []uint64) {
	if *daySeeds == 0 {
		return fixed
	}
	for seed := testseed.Seed(t); len(seeds) < *daySeeds; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}

// begin runs a test on the day's site, with traffic, once protect has run.
func (d *day) begin(t *testing.T, c *contender, test func(*play)) {
	dir := scratch(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		p := newPlay(ctx, t, d.site, c, dir)
		var reopening process
		defer p.close()
		defer reopening.stop()
		defer cancel()
		p.sender.random = rand.New(rand.NewPCG(1, 3))
		p.sender.traits = rand.New(rand.NewPCG(1, 5))
		p.wait(time.Until(p.begin.Add(-10 * time.Minute)))
		p.build()
		for _, in := range p.instances {
			d.layOut(p, in)
			p.setReaders(steady, in)
		}
		p.wait(time.Until(p.begin.Add(-leadTime)))
		if d.openSender {
			p.sender.start(ctx, p.send)
			p.wait(time.Second) // so it binds to the same instance in both plays
		}
		reopening.start(ctx, func(ctx context.Context) { d.sendAndReopen(ctx, p) })
		if c != noWatchdog {
			p.startBareDaemons()
		}
		p.wait(twoSamples)
		p.protectOrRefuse(d.options())
		p.wait(time.Until(p.begin))
		test(p)
	})
}

// sendAndReopen opens the queue for each request. It skips those for which its queue manager is down.
func (d *day) sendAndReopen(ctx context.Context, p *play) {
	from, calls := p.gateway, context.WithoutCancel(ctx)
	if d.localSender {
		from = p.instances[0].member
	}
	for pause(ctx, 2*p.site.every+time.Microsecond) { // never at the instant of an event
		_ = from.session(calls, "sender", func(conn local.Conn) error {
			h, _, _ := conn.Open(calls, mqi.OD{ObjectName: p.site.queue(0)}, mqi.MQOO_OUTPUT) // the put then fails too
			p.request(calls, conn, h)
			return nil
		})
	}
}

func (d *day) play(t *testing.T, c *contender) *dayResult {
	res := &dayResult{}
	d.begin(t, c, func(p *play) {
		p.auditor.start(p.ctx, func(ctx context.Context) {
			for pause(ctx, sampleInterval) {
				res.looks = append(res.looks, d.look(p))
			}
		})
		next := p.begin
		for i, e := range d.events {
			p.logger.Info(string(e.kind), "qmgr", p.instances[e.at].name)
			d.happen(p, e)
			next = next.Add(e.takes)
			p.wait(time.Until(next))
			if i > 0 && d.events[i-1].kind == losesReader { // the outage overlaps one event
				p.setReaders(steady, p.instances[d.events[i-1].at])
			}
		}
		p.wait(eveningTime + time.Millisecond)
		p.auditor.stop()
		_, res.deadLetters, _ = p.inspect()
		res.failedPuts = p.ledger.summarize(p.begin, p.begin, time.Now(), 0).FailedPuts
	})
	return res
}

func (d *day) look(p *play) look {
	l := look{reads: p.ledger.readsWithin(sampleInterval), channelStops: slices.ContainsFunc(p.members(), p.hasStoppedChannel)}
	l.hasLateReads = p.ledger.hasLateReadWithin(sampleInterval)
	reserve := p.instances[len(p.instances)-1]
	mayStayBound := d.site.bound || d.openSender && !d.notFixed // to the reserve, after a restart of its primary
	hasIdleReserve := d.primary > 0 && !mayStayBound
	l.feedsReserve = hasIdleReserve && l.reads[reserve.name] > 0 && len(l.reads) > 1 && !p.overloadsLastPrimaries(l.reads)
	for _, h := range p.lan.hosts {
		l.warned = l.warned || h.pager.firesAs(notify.AlertStarved)
	}
	begins := p.begin
	for _, e := range d.events {
		l.needsPerson = l.needsPerson || begins.Before(time.Now()) && d.needsPerson(e.kind)
		begins = begins.Add(e.takes)
	}
	return l
}

// overloadsLastPrimaries reports whether a primary's reader has failed, and the others could not have made all the reads
// of a sample interval. The reserve is there for that case.
func (p *play) overloadsLastPrimaries(reads map[string]int) bool {
	primaries := p.instances[:len(p.instances)-1]
	var work, capacity time.Duration
	hasFailed := false
	for _, in := range primaries {
		if in.readers[0].healthy() {
			capacity += sampleInterval
		} else {
			hasFailed = true
		}
	}
	for _, n := range reads {
		work += time.Duration(n) * p.site.workTime()
	}
	return hasFailed && work > capacity
}

func (p *play) hasStoppedChannel(m *member) (found bool) {
	_ = m.session(p.ctx, "observer", func(conn local.Conn) error { // a member that is down has no channels
		rows, err := command(p.ctx, conn, "DISPLAY CHSTATUS(*)")
		for _, row := range rows {
			found = found || slices.Contains([]string{"STOPPED", "PAUSED"}, row.Value("STATUS"))
		}
		return err
	})
	return found
}

// readsWithin counts the requests that the readers of each queue manager have just committed.
func (l *ledger) readsWithin(d time.Duration) map[string]int {
	l.mu.Lock()
	defer l.mu.Unlock()
	reads := map[string]int{}
	for i := range l.requests {
		if r := &l.requests[i]; time.Since(r.committed) <= d {
			reads[r.readAt]++
		}
	}
	return reads
}

// hasLateReadWithin reports whether a reader has just committed a late request.
func (l *ledger) hasLateReadWithin(d time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.requests {
		if r := &l.requests[i]; time.Since(r.committed) <= d && r.read.Sub(r.put) > l.maxWait {
			return true
		}
	}
	return false
}

// harmsBeside describes how the result is worse than that of the play without situationd.
func (r *dayResult) harmsBeside(without *dayResult) (harms []string) {
	if r.failedPuts > without.failedPuts {
		harms = append(harms, fmt.Sprintf("%d puts failed, and %d without situationd", r.failedPuts, without.failedPuts))
	}
	if r.deadLetters > without.deadLetters {
		harms = append(harms, fmt.Sprintf("%d dead letters, and %d without situationd", r.deadLetters, without.deadLetters))
	}
	if slices.ContainsFunc(r.looks, func(l look) bool { return l.channelStops }) {
		harms = append(harms, "a channel stopped or paused")
	}
	for _, qmgr := range []string{"QM2", "QM3", "QM4"} {
		if harm := r.starvation(qmgr, without); harm != "" {
			harms = append(harms, harm)
		}
	}
	if r.feedsReserve(without) {
		harms = append(harms, "the reserve has long shared the messages of a working primary")
	}
	return harms
}

// feedsReserve reports whether the reserve has long had traffic that it lacks without situationd. See starvation for warnings.
func (r *dayResult) feedsReserve(without *dayResult) bool {
	sharing := 0
	for i, l := range r.looks {
		switch {
		case !l.feedsReserve, l.warned && l.needsPerson:
			sharing = 0
		case l.hasLateReads && without.looks[i].hasLateReads: // the primary is behind in both plays, and needs the help
		case !without.looks[i].feedsReserve:
			sharing++
		}
		if sharing > starvedLooks {
			return true
		}
	}
	return false
}

// starvation describes the first time at which a reader has long lacked the traffic that it has without situationd.
// A warning excuses that only where the manual leaves the repair to a person.
func (r *dayResult) starvation(qmgr string, without *dayResult) string {
	lacking := 0
	for i, l := range r.looks {
		switch {
		case l.reads[qmgr] > 0, l.warned && l.needsPerson:
			lacking = 0
		case without.looks[i].reads[qmgr] > 0:
			lacking++
		}
		if lacking > starvedLooks {
			return fmt.Sprintf("after %v, the reader on %s has lost its traffic; warned: %v", time.Duration(i+1)*sampleInterval, qmgr, l.warned)
		}
	}
	return ""
}
