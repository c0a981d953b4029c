package gameday

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	// shapeAlias is a clustered alias of the cluster queue. The rule's pattern does not cover it.
	shapeAlias = "ENTRY.Q0"
	// shapeFarQueue is the cluster queue to which a gateway's alias leads.
	shapeFarQueue = "FAR.Q0"
	shapeBackout  = "BACKOUT.Q0"

	defaultMaxDepth = 5000
	// backlogSize is the number of messages that wait for the dead reader beside a failing or silent target.
	backlogSize = 600
	// silentRoom is the room of the instance of a silent daemon: for the moved messages that are allowed, and the new ones.
	silentRoom = 500
	// floodRate is the number of messages a second that fill the instances.
	floodRate = 200
	// measuredMessages show the share of each instance before a flood.
	measuredMessages = 120
)

// route is the way in which a sender reaches the queue.
type route string

const (
	reopens   route = ""
	keepsOpen route = "keeps the queue open"
	binds     route = "asks for a binding"
	addresses route = "names the queue manager"
	usesAlias route = "puts to a clustered alias"
)

// trouble is a fault of the other instances that begins with the death of the first reader.
type trouble string

const (
	noTrouble     trouble = ""
	allBlock      trouble = "all other readers block, and a flood arrives"
	secondFails   trouble = "the second reader fails every message"
	secondIsQuiet trouble = "the second daemon is silent, and its instance is nearly full"
)

// risks are the set-ups in which an action of situationd could harm a message. The zero value has none.
type risks struct {
	// These are MQ's defaults: DEFBIND(OPEN), no DEADQ, DEFPSIST(NO), and MRRTY(10).
	isBound, lacksDeadQ, isNonpersistent, retriesPuts bool
	// nonpersistentInFour of every four messages are nonpersistent, whatever the queue says.
	nonpersistentInFour int
	hasBackout          bool
	// route is that of one more sender. With isLocalRoute it runs beside the first instance.
	route        route
	isLocalRoute bool
	trouble      trouble
}

// drawRisks adds risks to most shapes. They have their own random numbers, so a seed keeps its clusters.
func (s *shape) drawRisks(seed uint64) {
	r := rand.New(rand.NewPCG(seed, 201))
	chance := func(percent int) bool { return r.IntN(100) < percent }
	if chance(25) {
		return
	}
	s.isBound = chance(25)
	s.isNonpersistent = chance(25)
	s.route = pick(r, reopens, keepsOpen, binds, addresses, usesAlias)
	s.isLocalRoute = (s.route == keepsOpen || s.route == binds) && chance(30)
	s.trouble = pick(r, noTrouble, noTrouble, allBlock, allBlock, secondFails, secondIsQuiet)
	s.hasBackout = s.trouble == secondFails
	second := &s.hosts[1]
	if s.trouble == noTrouble && slices.Contains(second.memberOf, "C1") && chance(35) {
		second.base = baseElsewhere
	}
	if s.trouble != noTrouble || second.base == baseElsewhere {
		s.then = noSecondFault
	}
	if s.route == usesAlias && slices.ContainsFunc(s.hosts, func(m shapeMember) bool { return m.base != noAlias }) {
		s.route = keepsOpen // an alias cannot lead to an alias
	}
	// A message that an instance refuses by itself would hold up its channel for the whole play.
	refuses := func(m shapeMember) bool { return m.isDisabled || m.base == baseDisabled || m.base == baseMissing }
	mayRefuse := s.then == isPutDisabled || s.then == losesItsBase || slices.ContainsFunc(s.hosts, refuses)
	mayRefuse = mayRefuse || (second.base == baseElsewhere && (s.isBound || s.route == binds))
	if mayRefuse && s.trouble == allBlock { // the flood would fill the dead-letter queues too
		s.trouble = noTrouble
	}
	for i := range s.hosts { // in a flood, each daemon needs a true view; see drawReceiver
		if rc := s.hosts[i].second; rc != nil && s.trouble == allBlock {
			rc.isDown = rc.isDown && rc.priority == 0
		}
	}
	s.retriesPuts = !mayRefuse && chance(85)
	s.lacksDeadQ = !mayRefuse && chance(40)
}

// floodShare is the share of the instances' room that the cluster must hold while no reader works. No instance yields
// to one that passes its messages on to a namesake.
func (s *shape) floodShare() float64 {
	isOutranked := slices.ContainsFunc(s.hosts, func(m shapeMember) bool { return s.isNamesake(&m) && m.second != nil && m.second.rank > 0 })
	if !s.isFormula && s.lever == "priority" && !isOutranked {
		return 0.9
	}
	return 0.66
}

// repository returns the full repository of the first instance's first cluster.
func (s *shape) repository() string { return "FR" + strings.TrimPrefix(s.hosts[0].sharedIn[0], "C") }

// routedSender is the sender of risks.route.
type routedSender struct {
	qmgr    string
	conn    local.Conn
	handles []local.Handle
}

// openRoute opens the queue often enough that a handle is bound to each instance.
func (p *shapePlay) openRoute() {
	if p.route == reopens {
		return
	}
	s := &routedSender{qmgr: p.repository()}
	if p.isLocalRoute {
		s.qmgr = p.hosts[0].name
	}
	od, options, count := mqi.OD{ObjectName: shapeQueue}, mqi.MQOO_OUTPUT, 2*len(p.hosts)
	switch p.route {
	case binds:
		options |= mqi.MQOO_BIND_ON_OPEN
	case addresses:
		od.ObjectQMgrName, count = p.hosts[0].name, 1
	case usesAlias:
		od.ObjectName, count = shapeAlias, 1
	case reopens, keepsOpen:
	}
	var err error
	s.conn, err = p.byName[s.qmgr].connect(p.ctx, api.Appl{Tag: "sender", PID: 2})
	p.check(err)
	for range count {
		if h, _, err := s.conn.Open(p.ctx, od, options); err == nil { // it fails if no instance takes puts
			s.handles = append(s.handles, h)
		}
	}
	p.routed = s
}

// putRouted puts one message through the next handle of the routed sender.
func (p *shapePlay) putRouted(ph phase) {
	if s := p.routed; s != nil && len(s.handles) > 0 {
		s.handles = append(s.handles[1:], s.handles[0])
		p.putThrough(s.conn, s.handles[0], journey{phase: ph, from: s.qmgr, route: p.route})
	}
}

// putMany puts messages in one instant, through one handle.
func (p *shapePlay) putMany(ph phase, count int) {
	from := p.repository()
	p.check(p.byName[from].session(p.ctx, "sender", func(conn local.Conn) error {
		h, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: shapeQueue}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
		for i := 0; i < count && err == nil; i++ {
			p.putThrough(conn, h, journey{phase: ph, from: from})
		}
		return nil
	}))
}

// prepareTrouble runs just before the first reader dies. It returns the function that ends the trouble.
func (p *shapePlay) prepareTrouble() (undo func()) {
	second := &p.hosts[1]
	troubled := p.hosts[1:2]
	switch p.trouble {
	case noTrouble:
		return func() {}
	case allBlock:
		p.putMany(measuring, measuredMessages)
		p.wait(time.Second)
		troubled = p.hosts[1:]
		for i := range troubled {
			p.block(&troubled[i])
		}
	case secondFails:
		if second.hasQueue() {
			p.readers[second.name].start(p.ctx, func(ctx context.Context) { p.failAll(ctx, second) })
		}
	case secondIsQuiet:
		p.stopDaemons(p.instances[1])
		p.wait(settlingTime)
		p.block(second)
		if second.hasQueue() && !second.isDisabled {
			p.fill(second, defaultMaxDepth-silentRoom)
		}
	}
	return func() {
		for i := range troubled {
			p.startReader(&troubled[i])
		}
		if p.trouble == secondIsQuiet {
			p.startDaemons(p.instances[1])
		}
	}
}

// loadTrouble sends the messages of the trouble, just after the first reader has died.
func (p *shapePlay) loadTrouble() {
	switch p.trouble {
	case noTrouble:
	case secondFails, secondIsQuiet:
		p.fill(&p.hosts[0], backlogSize)
	case allBlock:
		for left := p.floodSize(); left > 0; left -= floodRate {
			p.putMany(flooding, min(left, floodRate))
			p.wait(time.Second)
		}
	}
}

// floodSize returns the floodShare of the messages that fit until the first instance is full without situationd. It leaves
// room for the messages of the later phases.
func (p *shapePlay) floodSize() int {
	const laterMessages = 250
	p.mu.Lock()
	defer p.mu.Unlock()
	shares, largest := map[string]int{}, 1
	for i := range p.journeys {
		if j := &p.journeys[i]; j.phase == measuring {
			shares[j.endsAt]++
			largest = max(largest, shares[j.endsAt])
		}
	}
	return int(p.floodShare()*defaultMaxDepth*measuredMessages/float64(largest)) - laterMessages
}

// fill puts messages on the instance of a host, whatever the cluster would choose.
func (p *shapePlay) fill(m *shapeMember, count int) {
	p.check(p.byName[m.name].session(p.ctx, "sender", func(conn local.Conn) error {
		h, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: m.localQueue()}, mqi.MQOO_OUTPUT|mqi.MQOO_BROWSE|mqi.MQOO_BIND_NOT_FIXED)
		for i := 0; i < count && err == nil; i++ {
			p.putThrough(conn, h, journey{phase: piledUp, from: m.name})
		}
		return err
	}))
}

// block replaces a reader with one that keeps the queue open, and gets nothing.
func (p *shapePlay) block(m *shapeMember) {
	if !m.hasQueue() {
		return
	}
	p.readers[m.name].start(p.ctx, func(ctx context.Context) {
		p.check(p.byName[m.name].session(p.ctx, "payments", func(conn local.Conn) error {
			_, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: m.localQueue()}, mqi.MQOO_INPUT_SHARED)
			<-ctx.Done()
			return err
		}))
	})
}

// failAll passes every message to the backout queue.
func (p *shapePlay) failAll(ctx context.Context, m *shapeMember) {
	p.check(p.byName[m.name].session(p.ctx, "payments", func(conn local.Conn) error {
		h, _, err := conn.Open(p.ctx, mqi.OD{ObjectName: shapeBackout}, mqi.MQOO_OUTPUT)
		if err != nil {
			return fmt.Errorf("open the backout queue: %w", err)
		}
		p.each(ctx, m.name, m.localQueue(), mqi.MQOO_INPUT_SHARED, mqi.MQGMO_WAIT, func(j *journey) {
			j.endsAt, j.isSetAside = m.name, true
			_, _ = conn.Put(ctx, h, newMessage(mqi.MsgId{}, "set aside"), mqi.PMO{}) // it fails only at the end of ctx
		})
		return nil
	}))
}
