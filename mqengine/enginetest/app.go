package enginetest

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// app is a simulated application with one connection and one call at a time. Its behaviour decides which
// calls it makes; app itself connects and reconnects.
type app struct {
	s         *sim
	name      string
	number    int
	n         *node
	behaviour behaviour

	conn    qmgr.ConnID
	tag     uint64
	waiting bool // for the answer to tag
	then    func(answer)
	life    int // counts connections; callbacks scheduled for an earlier one are dropped
}

// behaviour decides how an application uses its connection.
type behaviour interface {
	// connected is called for every new connection.
	connected(a *app)
	// died is called when the connection is lost. a.waiting is set if a call was unanswered.
	died(a *app)
	// unsent receives an answer that the queue manager had produced but not sent when it crashed.
	unsent(a *app, ans answer)
}

func (s *sim) addApp(name string, n *node, behaviour behaviour) *app {
	a := &app{s: s, name: name, number: len(s.apps), n: n, behaviour: behaviour}
	s.apps = append(s.apps, a)
	a.later(s.between(0, 100*time.Millisecond), a.connect)
	return a
}

// later schedules do, which runs only if the current connection still exists.
func (a *app) later(d time.Duration, do func()) {
	life := a.life
	a.s.after(d, func() {
		if a.life == life {
			do()
		}
	})
}

func (a *app) connect() {
	if !a.n.up {
		a.later(a.s.between(50*time.Millisecond, 500*time.Millisecond), a.connect)
		return
	}
	a.n.lastConn++
	a.conn = a.n.lastConn
	a.n.conns[a.conn] = a
	a.n.step(qmgr.Connect{Conn: a.conn, Appl: api.Appl{Tag: a.name, PID: 1000 + a.number, UserID: "sim"}})
	if a.conn != 0 { // the queue manager may have crashed during Connect
		a.behaviour.connected(a)
	}
}

// call sends a request and passes the answer to then, unless the queue manager crashes first.
func (a *app) call(req api.Request, then func(answer)) {
	if a.waiting {
		panic("enginetest: " + a.name + " calls while it waits")
	}
	a.tag++
	a.waiting, a.then = true, then
	a.n.step(qmgr.Call{Conn: a.conn, Tag: a.tag, Request: req})
}

func (a *app) order() int { return a.number }

func (a *app) answered(ans answer) {
	if !a.waiting || ans.Tag != a.tag {
		a.s.fail("%s got an answer to call %d, which is not open", a.name, ans.Tag)
		return
	}
	a.waiting = false
	then := a.then
	a.then = nil
	then(ans)
}

// decided reports whether the pending call already has an answer that is only waiting for the disk.
func (a *app) decided() bool {
	_, ok := a.reply()
	return ok
}

func (a *app) reply() (qmgr.Reply, bool) {
	if a.conn == 0 || !a.n.up {
		return qmgr.Reply{}, false
	}
	for _, r := range slices.Backward(a.n.fx.Replies) {
		if r.Conn == a.conn && r.Tag == a.tag {
			return r, true
		}
	}
	return qmgr.Reply{}, false
}

// checkChoice compares the destination that was just chosen with those that the oracle allows.
func (a *app) checkChoice(queue string, allowed permitted) {
	r, _ := a.reply()
	var chosen string
	switch res := r.Result.(type) {
	case api.OpenResult:
		chosen = res.ResolvedQMgrName
	case api.PutResult:
		chosen = res.ResolvedQMgrName
	}
	inhibited := r.Reason == mqi.MQRC_CLUSTER_PUT_INHIBITED || r.Reason == mqi.MQRC_PUT_INHIBITED
	switch {
	case chosen != "" && allowed.none:
		a.s.fail("%s at %s: %s goes to %s, and there is no instance", a.name, a.n.name, queue, chosen)
	case chosen != "" && allowed.inhibited && chosen == a.n.name && r.Tag > 0 && isOpen(r.Result):
		// Opening a queue with a local instance succeeds. The put then fails with 2051.
	case chosen != "" && allowed.inhibited:
		a.s.fail("%s at %s: %s goes to %s, and every instance is put-inhibited", a.name, a.n.name, queue, chosen)
	case chosen != "" && !allowed.qmgrs[chosen]:
		a.s.fail("%s at %s: %s goes to %s, and the rules allow %v", a.name, a.n.name, queue, chosen, slices.Sorted(maps.Keys(allowed.qmgrs)))
	case inhibited && !allowed.inhibited:
		a.s.fail("%s at %s: %s is refused with %v, and the rules allow %v", a.name, a.n.name, queue, r.Reason, slices.Sorted(maps.Keys(allowed.qmgrs)))
	case inhibited:
		a.s.counts.ChoicesInhibited++
	case chosen != "":
		a.s.counts.Choices++
	}
}

func isOpen(result any) bool {
	_, ok := result.(api.OpenResult)
	return ok
}

// unsent forwards an answer that the crashed queue manager had not sent.
func (a *app) unsent(ans answer) {
	if a.waiting && ans.Tag == a.tag {
		a.behaviour.unsent(a, ans)
	}
}

// died notifies the behaviour and schedules a reconnect.
func (a *app) died() {
	a.life++
	a.behaviour.died(a)
	a.conn = 0
	a.waiting = false
	a.then = nil
	a.later(a.s.between(50*time.Millisecond, 500*time.Millisecond), a.connect)
}

// disconnect ends the connection, either abruptly like a killed program or with MQDISC.
func (a *app) disconnect(abrupt bool) {
	conn := a.conn
	delete(a.n.conns, conn)
	a.life++
	a.conn = 0
	a.n.step(qmgr.Disconnect{Conn: conn, Abrupt: abrupt})
}

// command runs one MQSC command and passes its result to then. A failed command does not fail the run.
func (a *app) command(text string, then func(mqsc.Result)) {
	cmd, err := mqsc.Parse(text)
	if err != nil {
		a.s.fail("%s: %v", text, err)
		return
	}
	a.call(api.CommandReq{Command: cmd}, func(ans answer) {
		res, _ := ans.Result.(mqsc.Result)
		then(res)
	})
}

// open opens a queue, retrying until it succeeds.
func (a *app) open(queue string, options int32, then func(handle uint32)) {
	a.call(api.OpenReq{OD: mqi.OD{ObjectName: queue}, Options: options}, func(ans answer) {
		if ans.CompCode == mqi.MQCC_FAILED {
			a.s.printf("%s: open %s: %v", a.name, queue, ans.Reason)
			a.later(a.s.between(100*time.Millisecond, time.Second), func() { a.open(queue, options, then) })
			return
		}
		then(ans.Result.(api.OpenResult).Handle)
	})
}

// admin is an application that runs the MQSC commands queued by run.
type admin struct {
	todo []string
	busy bool
}

func (d *admin) connected(a *app)  { d.busy = false; d.next(a) }
func (d *admin) died(*app)         {}
func (*admin) unsent(*app, answer) {}

// run queues commands. Each is executed once, or lost if its queue manager crashes.
func (d *admin) run(a *app, commands ...string) {
	d.todo = append(d.todo, commands...)
	if a.conn != 0 && !d.busy {
		d.next(a)
	}
}

func (d *admin) next(a *app) {
	if len(d.todo) == 0 {
		return
	}
	text := d.todo[0]
	d.todo, d.busy = d.todo[1:], true
	a.command(text, func(res mqsc.Result) {
		d.busy = false
		a.s.printf("%s: %s: %v", a.n.name, text, summary(res))
		d.next(a)
	})
}

func summary(res mqsc.Result) string {
	for _, r := range res.Responses {
		return fmt.Sprint(r.ID, " ", r.Text)
	}
	return "no response"
}
