package gameday

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

// phase is the part of a shape's play in which a message was put.
type phase string

const (
	warmingUp      phase = "warming up" // the channels start, and those that are down fail
	healthy        phase = "healthy"
	measuring      phase = "measuring"
	piledUp        phase = "piled up" // a backlog that arrives in one instant
	flooding       phase = "flooding"
	readerless     phase = "readerless"
	bothReaderless phase = "both readerless"
	probing        phase = "probing" // the daemons have settled, and the status was read
	returning      phase = "returning"
)

const (
	// settlingTime lets the daemons see a change, take their turns and put an instance back.
	settlingTime = 70 * time.Second
	// probes is the number of messages with which each sender tests the status. It covers every channel twice.
	probes = 16
)

// journey is the way of one message.
type journey struct {
	phase      phase
	from       string
	route      route
	put        time.Time
	failure    error  // of the put
	waited     bool   // it was seen on the queue of the dead reader
	endsAt     string // the queue manager, or "" while it is on its way
	isOnItsWay bool   // it waits for a channel at the end
	isBad      bool   // every reader passes it to its backout queue
	isDead     bool
	isSetAside bool          // a reader has put it to its backout queue
	readTime   time.Duration // from its put to its get
}

// shapeResult is the record of one play of a shape.
type shapeResult struct {
	journeys []journey
	// verdicts has the findings of each daemon before the outage. flow is the status of the first one during it.
	verdicts map[string]apitype.Protection
	flow     triage.Flow
	changed  []string // attributes that were not restored
}

// shapePlay is a play on a shape. It has its own senders and readers, which record where each message ends.
type shapePlay struct {
	*play
	*shape
	byName  map[string]*member
	readers map[string]*process
	routed  *routedSender // nil without one

	mu sync.Mutex
	shapeResult
}

func (s *shape) play(t *testing.T, c *contender) *shapeResult {
	var res *shapeResult
	dir := scratch(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		p := s.newPlay(ctx, t, c, dir)
		defer p.close()
		defer p.stopPrograms()
		defer cancel()
		p.join()
		p.startDaemonsWith(s.rules())
		p.run()
		res = &p.shapeResult
	})
	return res
}

func (s *shape) newPlay(ctx context.Context, t *testing.T, c *contender, dir string) *shapePlay {
	return &shapePlay{play: newPlay(ctx, t, site{embedded: s.isEmbedded}, c, dir), shape: s, byName: map[string]*member{}, readers: map[string]*process{}}
}

// join starts the members and their readers.
func (p *shapePlay) join() {
	network := transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel})
	grants, err := site{alias: true}.authorities()
	p.check(err)
	p.lan = &lan{hosts: map[string]*host{}, cut: map[*instance]bool{}}
	for _, m := range append(p.senders[:len(p.senders):len(p.senders)], p.hosts...) {
		started, err := site{}.createMember(p.ctx, network, m.name)
		if err != nil {
			p.t.Fatalf("create %s: %v", m.name, err)
		}
		p.byName[m.name] = started
		p.check(started.run(p.ctx, append(m.definitions(&p.risks), grants...)...))
		if m.sharedIn == nil || m.hasNoDaemon {
			p.repositories = append(p.repositories, started)
			continue
		}
		in := &instance{member: started, index: len(p.instances)}
		h := &host{at: in, ledger: &p.ledger, lan: p.lan, embedded: p.isEmbedded}
		in.hosts, p.lan.hosts[h.name()+".example"] = []*host{h}, h
		p.instances = append(p.instances, in)
	}
	p.wait(p.site.formingTime())
	for i := range p.hosts {
		m := &p.hosts[i]
		if m.second != nil {
			p.check(p.byName[m.name].run(p.ctx, m.secondReceiver(&p.risks)))
		}
		p.readers[m.name] = &process{}
		p.startReader(m)
	}
	p.readers["FR1"] = &process{}
	p.read("FR1", shapeFarQueue)
}

func (p *shapePlay) startDaemonsWith(rules string) {
	var hosts []*host
	for _, in := range p.instances {
		hosts = append(hosts, in.hosts...)
	}
	for _, h := range hosts {
		p.check(h.install(p.dir, rules, hosts))
		p.startDaemons(h.at)
		p.wait(time.Second / 3)
	}
}

func (p *shapePlay) run() {
	first, second := &p.hosts[0], &p.hosts[1]
	p.sendFor(warmingUp, 10*time.Second)
	p.failDownChannels()
	p.wait(settlingTime)
	p.openRoute()
	p.sendFor(healthy, 10*time.Second)
	p.readVerdicts()
	before := p.attributes()

	endTrouble := p.prepareTrouble()
	p.logger.Info("the reader dies", "qmgr", first.name)
	p.readers[first.name].start(p.ctx, func(ctx context.Context) { p.watchWaiting(ctx, first) })
	p.loadTrouble()
	p.sendFor(readerless, 30*time.Second)
	p.wait(30 * time.Second)
	undo := p.hit(second)
	p.readFlow()
	for range probes {
		p.sendRound(probing)
	}
	p.wait(40 * time.Second)

	p.logger.Info("the reader returns", "qmgr", first.name)
	undo()
	endTrouble()
	p.startReader(first)
	p.wait(settlingTime)
	for deadline := time.Now().Add(quietTime); time.Now().Before(deadline); {
		p.sendFor(returning, 10*time.Second)
		if p.changed = differences(before, p.attributes()); len(p.changed) == 0 {
			break
		}
	}
	p.wait(10 * time.Second)
	p.collectUndelivered()
}

// failDownChannels starts the channels to the receivers that are down, so that they retry. An idle one would look usable.
func (p *shapePlay) failDownChannels() {
	for i := range p.hosts {
		if r := p.hosts[i].second; r != nil && r.isDown {
			for _, in := range p.instances {
				if in.name != p.hosts[i].name {
					_ = in.run(p.ctx, "START CHANNEL("+r.name+")") // it fails on a member that does not know the channel
				}
			}
		}
	}
}

// hit applies the shape's second fault, and waits until the daemons have settled.
func (p *shapePlay) hit(m *shapeMember) (undo func()) {
	if p.then == noSecondFault {
		return func() {}
	}
	p.logger.Info(string(p.then), "qmgr", m.name)
	defer p.wait(settlingTime)
	if p.then == losesItsReader {
		p.readers[m.name].stop()
		p.sendFor(bothReaderless, 5*time.Second) // a formula acts only once messages wait
		return func() { p.startReader(m) }
	}
	queue := "QLOCAL(" + m.localQueue() + ")"
	if p.then == isPutDisabled && m.base != noAlias {
		queue = "QALIAS(" + shapeQueue + ")"
	}
	p.check(p.byName[m.name].run(p.ctx, "ALTER "+queue+" PUT(DISABLED)"))
	return func() {
		if p.then == losesItsBase || !m.isDisabled {
			p.check(p.byName[m.name].run(p.ctx, "ALTER "+queue+" PUT(ENABLED)"))
		}
	}
}

func (p *shapePlay) sendFor(ph phase, d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); p.wait(time.Second) {
		p.sendRound(ph)
	}
}

// sendRound puts one message on each sender.
func (p *shapePlay) sendRound(ph phase) {
	for i := range p.senders {
		p.put(ph, p.senders[i].name)
	}
	if p.hasLocalSender {
		p.put(ph, p.hosts[0].name)
	}
	p.putRouted(ph)
}

func (p *shapePlay) put(ph phase, from string) {
	j := journey{phase: ph, from: from}
	p.check(p.byName[from].session(p.ctx, "sender", func(conn local.Conn) error {
		var h local.Handle
		h, _, j.failure = conn.Open(p.ctx, mqi.OD{ObjectName: shapeQueue}, mqi.MQOO_OUTPUT)
		p.putThrough(conn, h, j)
		return nil
	}))
	p.wait(7 * time.Millisecond)
}

// putThrough records a journey, and puts its message unless the open has failed.
func (p *shapePlay) putThrough(conn local.Conn, h local.Handle, j journey) { //nolint:gocritic // it stores a copy
	j.put = time.Now()
	p.mu.Lock()
	number := len(p.journeys)
	msg := newMessage(requestID, fmt.Sprint("#", number))
	p.journeys = append(p.journeys, j)
	p.mu.Unlock()
	p.ledger.mu.Lock()
	p.ledger.requests = append(p.ledger.requests, request{}) // the library counts the moves of each request
	p.ledger.mu.Unlock()
	if p.isNonpersistent || number%4 < p.nonpersistentInFour {
		msg.MD.Persistence = mqi.MQPER_NOT_PERSISTENT
	}
	if j.failure == nil {
		_, err := conn.Put(p.ctx, h, msg, mqi.PMO{})
		p.note(msg, func(j *journey) { j.failure = err })
	}
}

func (p *shapePlay) note(msg *local.Message, change func(*journey)) {
	if n, isRequest := requestNumber(msg); isRequest {
		p.mu.Lock()
		defer p.mu.Unlock()
		change(&p.journeys[n])
	}
}

// each passes the messages of a queue to a function, until ctx ends or a get without MQGMO_WAIT finds none.
func (p *shapePlay) each(ctx context.Context, qmgr, queue string, open, get int32, change func(*journey)) {
	err := p.byName[qmgr].session(ctx, "payments", func(conn local.Conn) error {
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, open)
		for err == nil {
			var msg *local.Message
			if msg, err = conn.Get(ctx, h, mqi.NewMD(), mqi.GMO{Options: get, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}); err == nil {
				p.note(msg, change)
			}
		}
		return err
	})
	if ctx.Err() == nil && mqi.ReasonOf(err) != mqi.MQRC_NO_MSG_AVAILABLE {
		p.check(err)
	}
}

func (p *shapePlay) startReader(m *shapeMember) {
	if m.hasQueue() {
		p.read(m.name, m.localQueue())
	}
}

func (p *shapePlay) read(qmgr, queue string) {
	p.readers[qmgr].start(p.ctx, func(ctx context.Context) {
		p.each(ctx, qmgr, queue, mqi.MQOO_INPUT_SHARED, mqi.MQGMO_WAIT, func(j *journey) { j.endsAt, j.readTime = qmgr, time.Since(j.put) })
	})
}

func (p *shapePlay) stopPrograms() {
	for _, r := range p.readers {
		r.stop()
	}
	if p.routed != nil {
		abandon(p.ctx, p.routed.conn)
	}
}

// watchWaiting browses the messages that arrive on a queue, which does not count as reading them.
func (p *shapePlay) watchWaiting(ctx context.Context, m *shapeMember) {
	p.each(ctx, m.name, m.localQueue(), mqi.MQOO_BROWSE, mqi.MQGMO_WAIT|mqi.MQGMO_BROWSE_NEXT, func(j *journey) { j.waited = true })
}

func (p *shapePlay) collectUndelivered() {
	for name := range p.byName {
		p.each(p.ctx, name, deadLetterQueue, mqi.MQOO_INPUT_SHARED, 0, func(j *journey) { j.endsAt, j.isDead = name, true })
		p.each(p.ctx, name, "SYSTEM.CLUSTER.TRANSMIT.QUEUE", mqi.MQOO_BROWSE, mqi.MQGMO_BROWSE_NEXT, func(j *journey) { j.isOnItsWay = true })
	}
}

// readVerdicts reads the findings that doctor takes from the running daemons.
func (p *shapePlay) readVerdicts() {
	p.verdicts = map[string]apitype.Protection{}
	for _, in := range p.instances {
		if api := in.hosts[0].api.Load(); api != nil {
			for _, verdict := range api.Status().Protection {
				p.verdicts[in.name] = verdict
				p.logger.Info("the verdict", "qmgr", in.name, "verdict", fmt.Sprintf("%+v", verdict))
			}
		}
	}
}

func (p *shapePlay) readFlow() {
	o := p.instances[0].hosts[0].overview()
	if o == nil { // no daemon runs
		return
	}
	for i := range o.Queues.Rows {
		if row := &o.Queues.Rows[i]; row.Queue == shapeQueue {
			p.flow = row.Flow
		}
	}
	p.logger.Info("the status", "headline", o.Headline.Text, "more", o.Headline.More, "flow", fmt.Sprintf("%+v", p.flow))
}

// attributes describes the attributes of all queues that a lever could change.
func (p *shapePlay) attributes() map[string]string {
	all := map[string]string{}
	for i := range p.hosts {
		queues, err := p.byName[p.hosts[i].name].queues(p.ctx)
		p.check(err)
		for _, name := range []string{shapeQueue, shapeBase} {
			if a := queues[name].Attributes; a != nil {
				all[name+" on "+p.hosts[i].name] = fmt.Sprintf("PUT %v, rank %d, priority %d, CLWLUSEQ %s", a.Put, a.ClwlRank, a.ClwlPrty, a.ClwlUseQ)
			}
		}
	}
	return all
}

func differences(before, after map[string]string) (list []string) {
	for queue, was := range before {
		if after[queue] != was {
			list = append(list, fmt.Sprintf("%s had %s, and has %s", queue, was, after[queue]))
		}
	}
	return list
}
