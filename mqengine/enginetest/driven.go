package enginetest

import (
	"container/heap"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// Driven is a simulated cluster whose clock the caller advances. It is for tests that simulate more than
// queue managers. It is not safe for concurrent use. Inputs at the same instant are processed in the order
// of the calls.
type Driven struct{ s *sim }

// Weather configures the latencies and faults of a Driven cluster. Crashes occur only after Disturb(true).
type Weather struct {
	DiskMax, WireMin, WireMax, TurnDelay time.Duration
	Skew                                 time.Duration // clocks differ by up to this
	Crash                                float64       // crash probability per event of a queue manager
	CrashInRelease                       float64       // crash probability per effect that leaves the process
	DownMax                              time.Duration // longest time until a crashed queue manager restarts
}

// NewDriven returns an empty cluster whose clock is at start. If text is not nil, the run is logged to it.
func NewDriven(seed uint64, start time.Time, w Weather, text io.Writer) *Driven {
	s := newSim(seed, text, sabotage{})
	s.now = start
	s.begin = start
	s.faultsOff = true
	s.sampled = true
	s.cfg = config{shape: shape{modern: true}}
	s.cfg.diskMax = w.DiskMax
	s.cfg.turnDelay = w.TurnDelay
	s.cfg.wireMin = w.WireMin
	s.cfg.wireMax = w.WireMax
	s.cfg.skew = w.Skew
	s.cfg.crash = w.Crash
	s.cfg.crashInRelease = w.CrashInRelease
	s.cfg.downMax = w.DownMax
	return &Driven{s}
}

// Next returns the time of the next event, or false if none is scheduled.
func (d *Driven) Next() (time.Time, bool) {
	if len(d.s.events) == 0 {
		return time.Time{}, false
	}
	return d.s.events[0].at, true
}

// Advance moves the clock forward to the given time. No event may be due before that time.
func (d *Driven) Advance(to time.Time) {
	if to.After(d.s.now) {
		d.s.now = to
	}
}

// Step moves the clock to the next event and runs it.
func (d *Driven) Step() {
	e := heap.Pop(&d.s.events).(event)
	d.s.now = e.at
	limit := eventsMax * (1 + int(e.at.Sub(d.s.begin)/time.Hour)) // the limit is per hour, since a caller may simulate a day
	d.s.counts.Events++
	if d.s.counts.Events > limit {
		d.s.fail("the cluster never comes to rest: %d events", limit)
		return
	}
	e.do()
}

// After schedules do to run after wait.
func (d *Driven) After(wait time.Duration, do func()) { d.s.after(wait, do) }

// Now returns the simulated time.
func (d *Driven) Now() time.Time { return d.s.now }

// Disturb turns random crashes of queue managers on or off.
func (d *Driven) Disturb(on bool) { d.s.faultsOff = !on }

// Failures returns the violations that the simulator's own checks found.
func (d *Driven) Failures() []string { return d.s.failure }

// Crashes returns the number of queue manager crashes, and how many of them occurred while a turn's effects
// were being released.
func (d *Driven) Crashes() (all, inRelease int) {
	return d.s.counts.Crashes, d.s.counts.CrashesInRelease
}

// ConnName returns the CONNAME of the named member.
func ConnName(name string) string { return conname(strings.ToLower(name) + ".example:1414") }

// Add creates a queue manager and starts it.
func (d *Driven) Add(name string) *Member {
	return &Member{d.s.addNode(name, strings.ToLower(name)+".example:1414")}
}

// Member is one queue manager of a Driven cluster.
type Member struct{ n *node }

// Up reports whether the queue manager is running.
func (m *Member) Up() bool { return m.n.up }

// Crash kills the queue manager. Unsynced data may be lost.
func (m *Member) Crash() {
	if m.n.up {
		m.n.crash()
	}
}

// Start starts the queue manager if it is down.
func (m *Member) Start() {
	if !m.n.up {
		m.n.start()
	}
}

// Clock moves the queue manager's clock forward.
func (m *Member) Clock(by time.Duration) { m.n.setClock(by) }

// Cut blocks all traffic to another member, in one direction. A quiet cut stalls the links without an
// error; otherwise they break.
func (m *Member) Cut(to *Member, quiet bool) {
	if !quiet {
		m.n.s.net.breakLinks(m.n, to.n, "network is unreachable")
	}
	m.n.s.net.cut(m.n, to.n)
}

// Heal undoes Cut.
func (m *Member) Heal(to *Member) { m.n.s.net.heal(m.n, to.n) }

// Display runs a DISPLAY command in zero simulated time and returns one map per object. It returns nil while
// the queue manager is down.
func (m *Member) Display(format string, args ...any) []map[string]string {
	if !m.n.up {
		return nil
	}
	return m.n.display(fmt.Sprintf(format, args...))
}

// Session is the caller's connection to a member. Its answers arrive during later events.
type Session struct {
	n      *node
	conn   qmgr.ConnID
	number int
	tag    uint64
	open   map[uint64]func(Answer)
	lost   func()
	watch  func()
}

// Answer is the answer to a call. Lost is set if the queue manager crashed before it answered.
type Answer struct {
	qmgr.Reply
	Body []byte
	Lost bool
}

// Err returns the call's error, or nil if the call succeeded.
func (a *Answer) Err(op, object string) error {
	switch {
	case a.Lost:
		return mqi.Errorf(op, object, mqi.MQRC_CONNECTION_BROKEN, "the queue manager died")
	case a.CompCode == mqi.MQCC_FAILED:
		return &mqi.Error{CompCode: a.CompCode, Reason: a.Reason, Op: op, Object: object, Detail: a.Detail}
	}
	return nil
}

// Connect opens a session. It returns nil if the queue manager is down or crashes during the connect. On a
// later crash, the pending calls fail first and then lost is called.
func (m *Member) Connect(appl api.Appl, lost func()) *Session {
	n := m.n
	if !n.up {
		return nil
	}
	n.lastConn++
	n.s.lastSession++
	c := &Session{n: n, conn: n.lastConn, number: n.s.lastSession, open: map[uint64]func(Answer){}, lost: lost}
	n.conns[c.conn] = c
	n.step(qmgr.Connect{Conn: c.conn, Appl: appl})
	if c.conn == 0 {
		return nil // the queue manager crashed during Connect
	}
	return c
}

// Call sends a request and passes the answer, which may be marked Lost, to then.
func (c *Session) Call(req api.Request, then func(Answer)) {
	if c.conn == 0 {
		then(Answer{Lost: true})
		return
	}
	c.tag++
	c.open[c.tag] = then
	c.n.step(qmgr.Call{Conn: c.conn, Tag: c.tag, Request: req})
}

// Put is Call for a put with a body.
func (c *Session) Put(req api.PutReq, body string, then func(Answer)) {
	if c.conn != 0 {
		req.Body = c.n.newBody([]byte(body))
	}
	c.Call(req, then)
}

// Command runs an MQSC command.
func (c *Session) Command(text string, then func(mqsc.Result, Answer)) {
	cmd := c.n.s.parsed(text)
	if cmd == nil {
		then(mqsc.Result{Failed: true}, Answer{Lost: true})
		return
	}
	c.Call(api.CommandReq{Command: cmd}, func(ans Answer) {
		res, _ := ans.Result.(mqsc.Result)
		then(res, ans)
	})
}

// Close ends the connection, either abruptly like a killed program or with MQDISC.
func (c *Session) Close(abrupt bool) {
	if c.conn == 0 {
		return
	}
	conn := c.conn
	c.conn = 0
	delete(c.n.conns, conn)
	c.n.step(qmgr.Disconnect{Conn: conn, Abrupt: abrupt})
	c.fail()
}

// fail marks all pending calls as lost, in the order in which they were made.
func (c *Session) fail() {
	tags := make([]uint64, 0, len(c.open))
	for tag := range c.open {
		tags = append(tags, tag)
	}
	slices.Sort(tags)
	for _, tag := range tags {
		then := c.open[tag]
		delete(c.open, tag)
		then(Answer{Lost: true})
	}
}

func (c *Session) order() int { return c.number }

func (c *Session) answered(ans answer) {
	then := c.open[ans.Tag]
	delete(c.open, ans.Tag)
	if then != nil {
		then(Answer{Reply: ans.Reply, Body: ans.body})
	}
}

func (*Session) unsent(answer) {}

func (c *Session) died() {
	c.conn = 0
	c.fail()
	if c.lost != nil {
		c.lost()
	}
}

// Watch registers a callback that runs after every turn in which readers, attributes or instances may have
// changed.
func (c *Session) Watch(notify func()) { c.watch = notify }

// Sample returns the durable state of the queues that changed after revision since. Pass 0 for all queues.
func (c *Session) Sample(since uint64) *local.Sample { return c.n.sample(since) }

// QMID returns the queue manager's QMID.
func (c *Session) QMID() string {
	for _, row := range c.n.display("DISPLAY QMGR QMID") {
		return row["QMID"]
	}
	return ""
}
