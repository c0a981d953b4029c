package enginetest

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/internal/samples"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/workload"
)

// turnsMax limits the turns in flight. The real shell allows more, but a low limit makes events wait for the
// disk more often.
const turnsMax = 3

// node is one queue manager with a simulated shell. Events replace the goroutines and files of mqengine.
type node struct {
	s      *sim
	number int
	name   string
	addr   string
	skew   time.Duration
	admin  *app

	slowDisk bool
	sickness sickness

	m    *qmgr.Machine
	up   bool
	life int
	disk *store.Memory

	bodies   map[store.BodyID][]byte
	lastBody store.BodyID

	fx       qmgr.Effects // effects of the current turn
	made     []time.Time  // when the machine produced each of fx.Replies
	steps    int          // steps in the current turn
	flushing bool         // a flush is scheduled
	turns    []*turn      // in flight, oldest first
	lastDone time.Time    // when the newest turn in flight completes
	applied  int          // units written to the disk since the last start
	synced   int          // how many of those are durable
	ticking  time.Time    // time of the scheduled tick, or zero
	held     []store.Op   // see sabotage

	conns      map[qmgr.ConnID]client
	lastConn   qmgr.ConnID
	lastLink   qmgr.LinkID
	sampleData *samples.Table // state for Sample; nil if sampling is off
}

// client is the application side of a connection.
type client interface {
	answered(ans answer)
	// unsent receives an answer that the queue manager had produced but not sent when it crashed.
	unsent(ans answer)
	// died is called when the queue manager crashes.
	died()
	// order returns a sort key that is the same in every run of a seed.
	order() int
}

// turn holds the effects that are released once the turn's unit is on disk.
type turn struct {
	sync       bool
	upTo       int // node.applied after this turn's unit
	replies    []answer
	frames     []outFrame
	dials      []qmgr.Dial
	closes     []qmgr.LinkID
	sampleData []*samples.Row
	cluster    bool // cluster queue instances changed
}

type outFrame struct {
	link  qmgr.LinkID
	data  []byte
	frame *channel.Frame // kind and numbers only
}

// answer is a reply together with its message body.
type answer struct {
	qmgr.Reply
	body []byte
	made time.Time
}

func (s *sim) addNode(name, addr string) *node {
	n := &node{s: s, number: len(s.nodes), name: name, addr: addr, skew: s.between(-s.cfg.skew, s.cfg.skew)}
	s.nodes = append(s.nodes, n)
	n.create(object.QMID(name, n.now()))
	return n
}

// create makes a queue manager on an empty disk, and starts it.
func (n *node) create(qmid string) {
	n.disk = store.NewMemory()
	var fx qmgr.Effects
	if err := qmgr.Create(n.now(), n.name, qmid, &fx); err != nil {
		n.s.fail("create %s: %v", n.name, err)
		return
	}
	if err := n.disk.Apply(&fx.Unit); err != nil {
		n.s.fail("create %s: %v", n.name, err)
	}
	n.disk = n.disk.Crash(0)
	n.start()
}

// now returns the time on the node's clock.
func (n *node) now() time.Time { return n.s.now.Add(n.skew) }

// start loads the queue manager from its disk and begins a new life (a period between start and crash).
func (n *node) start() {
	order := workload.Modern
	if !n.s.cfg.modern {
		order = workload.V6
	}
	n.life++
	n.up = true
	n.steps = 0
	n.flushing = false
	n.turns = nil
	n.applied = 0
	n.synced = 0
	n.lastDone = n.s.now
	n.ticking = time.Time{}
	n.held = nil
	n.bodies, n.conns = map[store.BodyID][]byte{}, map[qmgr.ConnID]client{}
	n.fx.Reset()
	n.made = n.made[:0]
	if n.s.sampled {
		n.sampleData = samples.NewTable(n.now())
	}
	n.m = qmgr.New(qmgr.Config{TLSOff: true, Name: n.name, Order: order, StartTime: n.now(), IDSeed: uint64(n.life) << 32, Listen: n.addr, NewBody: func() store.BodyID {
		n.lastBody++
		return n.lastBody
	}})
	last, err := n.disk.Load(n.m.Visitor())
	if err != nil {
		n.s.fail("%s does not start: %v", n.name, err)
		n.up = false
		return
	}
	n.lastBody = last
	n.s.note(n, "start", uint64(n.life))
	n.s.printf("%s starts, life %d", n.name, n.life)
	n.m.Start(n.now(), &n.fx)
	n.stepped()
}

// step passes one event to the machine. The turn ends later, in flush.
func (n *node) step(ev qmgr.Event) {
	if !n.up {
		return
	}
	n.s.noteEvent(n, ev)
	n.m.Step(n.now(), ev, &n.fx)
	n.stepped()
	n.s.maybeCrash(n, n.s.cfg.crash)
}

func (n *node) stepped() {
	n.steps++
	n.stampReplies()
	n.planTick()
	if !n.flushing && len(n.turns) < turnsMax {
		n.flushing = true
		n.later(n.s.between(0, n.s.cfg.turnDelay), n.flush)
	}
}

// setClock moves the node's clock forward and reschedules its tick.
func (n *node) setClock(by time.Duration) {
	n.s.note(n, "clock", uint64(by))
	n.s.printf("%s sets its clock by %v", n.name, by)
	n.skew += by
	n.ticking = time.Time{}
	if n.up {
		n.planTick()
	}
}

// later schedules do, which runs only if the node has not crashed in between.
func (n *node) later(d time.Duration, do func()) { n.atLife(n.s.now.Add(d), do) }

func (n *node) atLife(when time.Time, do func()) {
	life := n.life
	n.s.at(when, func() {
		if n.up && n.life == life {
			do()
		}
	})
}

// planTick ensures that a tick is scheduled no later than the machine's next deadline.
func (n *node) planTick() {
	deadline := n.m.NextDeadline()
	if deadline.IsZero() {
		return
	}
	at := deadline.Add(-n.skew)
	if at.Before(n.s.now) {
		at = n.s.now
	}
	if !n.ticking.IsZero() && !n.ticking.After(at) {
		return
	}
	n.ticking = at
	n.atLife(at, func() {
		if !n.ticking.Equal(at) {
			return // replaced by an earlier tick
		}
		n.ticking = time.Time{}
		n.step(qmgr.Tick{})
	})
}

// flush ends the current turn. It resolves message bodies, encodes frames and writes the unit to the disk.
func (n *node) flush() {
	n.flushing = false
	if n.steps == 0 {
		return
	}
	n.steps = 0
	n.s.counts.Turns++
	t := &turn{sync: n.fx.Unit.Sync, dials: slices.Clone(n.fx.Dials), closes: slices.Clone(n.fx.Closes)}
	for _, c := range n.fx.Copies {
		n.bodies[c.To] = slices.Clone(n.body(qmgr.BodyRef{ID: c.From})[c.Offset : c.Offset+c.Len])
	}
	for i := range n.fx.Unit.Ops {
		if op := &n.fx.Unit.Ops[i]; op.Kind == store.OpSetBody {
			op.Value = n.body(qmgr.BodyRef{ID: op.Body})
		}
	}
	for i, r := range n.fx.Replies {
		a := answer{Reply: r, made: n.made[i]}
		if got, ok := r.Result.(*api.GetResult); ok && got != nil {
			var err error
			if a.body, err = got.Whole(func(ref qmgr.BodyRef) ([]byte, error) { return n.body(ref), nil }); err != nil {
				n.s.fail("%s: %v", n.name, err)
			}
		}
		t.replies = append(t.replies, a)
	}
	for _, f := range n.fx.Frames {
		t.frames = append(t.frames, outFrame{f.Link, channel.AppendFrame(nil, f.Frame, n.body), f.Frame})
	}
	for _, id := range n.fx.Drop {
		delete(n.bodies, id)
	}
	n.collectSamples(t)
	n.s.noteEffects(n, &n.fx)
	n.s.records.wrote(n, n.fx.Unit.Ops)
	n.write(t)
	n.fx.Reset()
	n.made = n.made[:0]
}

// stampReplies records the time of the new replies. On a slow disk their turn may end much later.
func (n *node) stampReplies() {
	for len(n.made) < len(n.fx.Replies) {
		n.made = append(n.made, n.s.now)
	}
}

// write applies the turn's unit to the disk and schedules its completion. Turns complete in order.
func (n *node) write(t *turn) {
	if !n.fx.Unit.Empty() {
		// Sync is left unset: durable syncs the unit later.
		var unit store.Unit
		unit.Ops, n.held = n.s.broken.unit(n.fx.Unit.Ops, n.held)
		if err := n.disk.Apply(&unit); err != nil {
			n.s.fail("%s: %v", n.name, err)
			return
		}
		n.applied++
	}
	t.upTo = n.applied
	done := n.s.now
	if n.s.broken.answersEarly {
		// The effects are released now, but the write takes its normal time.
		early := *t
		early.sync = false
		n.turns = append(n.turns, t)
		n.later(0, func() { n.release(&early) })
		t.replies = nil
		t.frames = nil
		t.dials = nil
		t.closes = nil
		n.atLife(done.Add(n.diskTime()), func() { n.durable(t) })
		return
	}
	if !n.fx.Unit.Empty() || t.sync {
		done = done.Add(n.diskTime())
	}
	if done.Before(n.lastDone) {
		done = n.lastDone
	}
	n.lastDone = done
	n.turns = append(n.turns, t)
	n.atLife(done, func() { n.durable(t) })
}

func (n *node) diskTime() time.Duration {
	d := n.s.between(n.s.cfg.diskMin, n.s.cfg.diskMax)
	if n.slowDisk {
		d *= slowFactor
	}
	return d + n.sickness.delay(n.s.now)
}

// durable syncs the oldest turn and releases it.
func (n *node) durable(t *turn) {
	if t.sync && t.upTo > n.synced {
		n.disk.SyncFirst(t.upTo - n.synced)
		n.synced = t.upTo
	}
	n.s.note(n, "durable", uint64(t.upTo))
	if n.s.maybeCrash(n, n.s.cfg.crashInRelease) {
		return
	}
	n.release(t)
	if !n.up {
		return
	}
	n.turns = n.turns[1:]
	if n.steps > 0 && !n.flushing {
		n.flushing = true
		n.later(0, n.flush)
	}
}

// release emits a turn's replies, frames, dials and closes, in that order. The node may crash between two
// effects. The unsent replies then remain in t for the checkers.
func (n *node) release(t *turn) {
	n.publishSamples(t)
	for len(t.replies) > 0 {
		a := t.replies[0]
		t.replies = t.replies[1:]
		if c := n.conns[a.Conn]; c != nil {
			c.answered(a)
		}
		if n.s.maybeCrash(n, n.s.cfg.crashInRelease) {
			n.s.counts.CrashesInRelease++
			return
		}
	}
	for _, f := range t.frames {
		n.s.net.send(n, f)
		if n.s.maybeCrash(n, n.s.cfg.crashInRelease) {
			n.s.counts.CrashesInRelease++
			return
		}
	}
	for _, d := range t.dials {
		n.s.net.dial(n, d)
	}
	for _, id := range t.closes {
		n.s.net.close(n, id)
	}
}

// crash kills the node. Unsynced units are lost from a random one onward.
func (n *node) crash() {
	n.s.counts.Crashes++
	keep := n.s.rng.IntN(n.disk.Unsynced() + 1)
	n.s.counts.UnitsLost += n.disk.Unsynced() - keep
	n.s.note(n, "crash", uint64(keep))
	n.s.printf("%s crashes, %d of %d unsynced units survive", n.name, keep, n.disk.Unsynced())
	n.up = false
	for _, t := range n.turns {
		for _, a := range t.replies {
			if c := n.conns[a.Conn]; c != nil {
				c.unsent(a)
			}
		}
	}
	n.turns = nil
	n.disk = n.s.broken.crash(n.disk, keep)
	n.s.net.crashed(n)
	n.s.ledger.crashed(n)
	conns := make([]client, 0, len(n.conns))
	for _, c := range n.conns {
		conns = append(conns, c)
	}
	slices.SortFunc(conns, func(a, b client) int { return a.order() - b.order() })
	for _, c := range conns {
		c.died()
	}
}

// body returns a message body from memory or disk.
func (n *node) body(ref qmgr.BodyRef) []byte {
	if ref.ID == 0 {
		return nil
	}
	if b, ok := n.bodies[ref.ID]; ok {
		return b
	}
	b, err := n.disk.Body(ref.ID)
	if err != nil {
		n.s.fail("%s: the machine names a body that is gone: %v", n.name, err)
	}
	return b
}

func (n *node) newBody(b []byte) qmgr.BodyRef {
	if len(b) == 0 {
		return qmgr.BodyRef{}
	}
	n.lastBody++
	n.bodies[n.lastBody] = slices.Clone(b)
	return qmgr.BodyRef{ID: n.lastBody, Len: len(b)}
}

// conname converts host:port to host(port).
func conname(addr string) string {
	host, port, _ := strings.Cut(addr, ":")
	return host + "(" + port + ")"
}
