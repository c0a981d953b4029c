package gameday

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// neighborQueue has room for one message, and shares the channels of the watched queue.
const neighborQueue = "OTHER.Q0"

// fixedNoise are the seeds that are played without -days. They have nonpersistent messages, a full neighbor under put, a script
// that names a priority, a local program that puts only bad messages, a deployment during the outage, bad messages only on the
// healthy instance, a deployment that binds messages, and two bursts of bad messages.
var fixedNoise = []uint64{6, 10, 17, 21, 58, 77, 118, 284}

// A reader dies amid ordinary disturbances. The others are healthy and have room, so no guard may stop the rescue.
func TestRescue_SurvivesNoise(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, seed := range seedsOrFixed(t, fixedNoise) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			n := drawNoisyShape(seed)
			t.Logf("%v\nSITUATIOND_SEED=%d go test ./internal/e2e/gameday -run TestRescue_SurvivesNoise -days=1 -log", n, seed)
			for _, fault := range n.judge(n.play(t)) {
				t.Error(fault)
			}
		})
	}
}

// The page about an undone lowering advises this key. The rule is still moving messages when it repeats.
func TestRescue_ActAgainLowersAFormulaAgain(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, formula := range formulaRules {
		n := &noisyShape{rule: new(*formula), perSecond: 4, threads: 1, events: []noiseEvent{{kind: replacesQueue, at: 20 * time.Second}}}
		n.drawClusters(rand.New(rand.NewPCG(1, 1)))
		n.rule.rules = func(s site) (string, error) {
			rules, err := formula.rules(s)
			return strings.Replace(rules, "    on_clear:", "    act_again: {after: 10s}\n    on_clear:", 1), err
		}
		journeys, hasPaged := n.play(t)
		n.events = nil // so the deployment is no excuse
		for _, fault := range n.judge(journeys, hasPaged) {
			t.Errorf("%s: %s", formula.name, fault)
		}
	}
}

// judge describes the late messages and the wrong pages of a play.
func (n *noisyShape) judge(journeys []journey, hasPaged bool) (faults []string) {
	// A formula has no max_wait, and pages after a minute.
	const pagedWait = time.Minute + twoSamples
	isExcused := n.rule != asProtect && slices.ContainsFunc(n.events, noiseEvent.undoesLowering)
	var late, unpaged []journey
	for i := range journeys {
		switch j := &journeys[i]; {
		case j.isBad, j.route == addresses, !j.waitedFor(shapeMaxWait):
		case !isExcused && j.route != binds:
			late = append(late, *j)
		case !hasPaged && j.waitedFor(pagedWait):
			unpaged = append(unpaged, *j)
		}
	}
	if len(late) > 0 {
		faults = append(faults, fmt.Sprintf("%d of %d messages were late; the first: %+v", len(late), len(journeys), late[0]))
	}
	if len(unpaged) > 0 {
		faults = append(faults, fmt.Sprintf("%d messages were late after a deployment, and no page came; the first: %+v", len(unpaged), unpaged[0]))
	}
	cannotAct := isExcused // the formula does not lower twice, which deserves a page too
	if hasPaged && !cannotAct && !slices.ContainsFunc(journeys, func(j journey) bool { return j.waitedFor(shapeMaxWait) }) {
		faults = append(faults, "a page came, and no message was late")
	}
	return faults
}

// waitedFor reports whether no reader has got the message within a time.
func (j *journey) waitedFor(d time.Duration) bool {
	return j.endsAt == "" || j.isDead || j.readTime > d
}

// noisyPlay is a play on a noisyShape.
type noisyPlay struct {
	*shapePlay
	noise *noisyShape
	// boundUntil is the Unix time until which a deployed DEFBIND(OPEN) may bind messages. Only the engine shows that.
	boundUntil *atomic.Int64
}

func (n *noisyShape) play(t *testing.T) (journeys []journey, hasPaged bool) {
	dir := scratch(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		p := noisyPlay{n.newPlay(ctx, t, n.rule, dir), n, &atomic.Int64{}}
		defer p.close()
		defer p.stopPrograms()
		defer cancel()
		p.join()
		p.startRule()
		p.run()
		journeys = p.journeys
		for _, h := range p.lan.hosts {
			hasPaged = hasPaged || h.pager.hasFired(notify.AlertLate)
		}
	})
	return journeys, hasPaged
}

// startRule starts the daemons. They get a formula of examples/rules.yaml, or run situationd protect --move.
func (p noisyPlay) startRule() {
	for i := range p.hosts {
		p.check(p.byName[p.hosts[i].name].run(p.ctx, "ALTER QMGR MONQ(OFF)", "DEFINE QLOCAL("+neighborQueue+") MAXDEPTH(1)"))
		p.work(&p.hosts[i])
	}
	if p.noise.rule == asProtect {
		p.startBareDaemons()
		p.wait(twoSamples)
		p.check(p.runProtect(setup.Options{Move: new(true), MaxWait: shapeMaxWait.String()}))
		return
	}
	rules, err := p.noise.rule.rules(site{})
	p.check(err)
	p.startDaemonsWith(strings.ReplaceAll(rules, "cluster: C1", "cluster: [C1, C2]"))
}

func (p noisyPlay) run() {
	p.wait(settlingTime)
	var programs sync.WaitGroup
	programs.Go(func() { p.send(noisyLead + noisyOutage) })
	for _, e := range p.noise.events {
		programs.Go(func() {
			p.wait(noisyLead + e.at)
			p.disturb(e)
		})
	}
	p.wait(noisyLead + time.Millisecond)
	first := &p.hosts[0]
	p.logger.Info("the reader dies", "qmgr", first.name)
	p.readers[first.name].stop()
	for number := range p.noise.backlog {
		p.putOne(first.name, p.openOn(first), mqi.MQOO_BROWSE, journey{phase: piledUp, isBad: p.noise.bad.host != 1 && p.noise.bad.isBad(number)})
	}
	programs.Wait()
	p.wait(shapeMaxWait)
	p.collectUndelivered()
}

// send puts messages on each sender in turn.
func (p noisyPlay) send(d time.Duration) {
	var from []string
	for i := range p.senders {
		from = append(from, p.senders[i].name)
	}
	if p.hasLocalSender {
		from = append(from, p.hosts[0].name)
	}
	bad := p.noise.bad
	for number := range int(d.Seconds()) * p.noise.perSecond {
		j := journey{isBad: bad.isBad(number)}
		if time.Now().Unix() <= p.boundUntil.Load() {
			j.route = binds
		}
		if j.isBad && bad.host != noSingleTarget {
			p.putOne(p.hosts[bad.host].name, p.openOn(&p.hosts[bad.host]), mqi.MQOO_BROWSE, j)
		} else {
			p.putOne(from[number%len(from)], mqi.OD{ObjectName: shapeQueue}, 0, j)
		}
		p.wait(time.Second / time.Duration(p.noise.perSecond))
	}
}

func (noisyPlay) openOn(m *shapeMember) mqi.OD { return mqi.OD{ObjectName: m.localQueue()} }

// putOne opens a queue, and puts one message. MQOO_BROWSE keeps it on the local instance.
func (p noisyPlay) putOne(from string, od mqi.OD, options int32, j journey) { //nolint:gocritic // it stores a copy
	p.check(p.byName[from].session(p.ctx, "sender", func(conn local.Conn) error {
		var h local.Handle
		j.from = from
		h, _, j.failure = conn.Open(p.ctx, od, mqi.MQOO_OUTPUT|options)
		p.putThrough(conn, h, j)
		return nil
	}))
}

// work starts the threads of a reader. They pass each bad message to the backout queue at once.
func (p noisyPlay) work(m *shapeMember) {
	thread := func(ctx context.Context, conn local.Conn) error {
		h, _, err := conn.Open(ctx, p.openOn(m), mqi.MQOO_INPUT_SHARED)
		for err == nil {
			var msg *local.Message
			if msg, err = conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}); err != nil {
				break
			}
			isBad := false
			p.note(msg, func(j *journey) { j.endsAt, j.readTime, isBad = m.name, time.Since(j.put), j.isBad })
			if isBad {
				_, err = conn.Put1(ctx, mqi.OD{ObjectName: shapeBackout}, msg, mqi.PMO{})
			} else {
				pause(ctx, p.noise.workTime())
			}
		}
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	p.readers[m.name].start(p.ctx, func(ctx context.Context) {
		var threads sync.WaitGroup
		for range p.noise.threads {
			threads.Go(func() {
				p.check(p.byName[m.name].session(p.ctx, "payments", func(conn local.Conn) error { return thread(ctx, conn) }))
			})
		}
		threads.Wait()
	})
}

func (p noisyPlay) disturb(e noiseEvent) {
	m := &p.hosts[e.host]
	p.logger.Info(string(e.kind), "qmgr", m.name)
	switch e.kind {
	case fillsNeighbor:
		p.fillNeighbor(m)
	case addressesQMgr:
		for range 3 {
			p.putOne("FR1", mqi.OD{ObjectName: shapeQueue, ObjectQMgrName: m.name}, 0, journey{route: addresses})
			p.wait(4 * time.Second)
		}
	case replacesQueue:
		p.replace(m)
	case replacesAll:
		for i := range p.hosts {
			p.replace(&p.hosts[i])
		}
	case altersQueue:
		p.alter(m)
	case restartsWatch:
		p.upgrade(p.instances[e.host])
	}
}

// fillNeighbor sends two messages to neighborQueue. The second pauses the channel until the queue is read.
func (p noisyPlay) fillNeighbor(m *shapeMember) {
	p.check(p.byName["FR1"].session(p.ctx, "sender", func(conn local.Conn) (err error) {
		for i := 0; i < 2 && err == nil; i++ {
			_, err = conn.Put1(p.ctx, mqi.OD{ObjectName: neighborQueue, ObjectQMgrName: m.name}, newMessage(mqi.MsgId{}, "other"), mqi.PMO{})
		}
		return err
	}))
	p.wait(3 * time.Second)
	ctx, cancel := context.WithTimeout(p.ctx, 5*time.Second)
	defer cancel()
	p.each(ctx, m.name, neighborQueue, mqi.MQOO_INPUT_SHARED, mqi.MQGMO_WAIT, func(*journey) {})
}

// replace runs the site's own definitions again.
func (p noisyPlay) replace(m *shapeMember) {
	if p.isBound && p.isEmbedded {
		p.boundUntil.Store(time.Now().Add(2 * shapeMaxWait / samplesPerMaxWait).Unix())
	}
	for _, definition := range m.queueDefinitions(&p.risks) {
		p.check(p.byName[m.name].run(p.ctx, definition+" REPLACE"))
	}
}

// alter sets the attributes that an instance has while all is well.
func (p noisyPlay) alter(m *shapeMember) {
	kind, priority := "QLOCAL", m.priority
	if m.base != noAlias {
		kind = "QALIAS"
	}
	if p.noise.rule == asProtect && p.hosts[0].priority == 0 {
		priority = setup.Priority
	}
	p.check(p.byName[m.name].run(p.ctx, fmt.Sprintf("ALTER %s(%s) PUT(ENABLED) CLWLRANK(%d) CLWLPRTY(%d) DEFBIND(NOTFIXED)", kind, shapeQueue, m.rank, priority)))
}
