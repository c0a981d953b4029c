package enginetest

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// putter puts messages with unique bodies, with or without syncpoint. It has one queue open at a time.
type putter struct {
	left   int
	count  int
	handle uint32
	to     route

	group *group
	unit  []*message // messages in the open unit of work
	one   *message   // the message whose put is pending
	end   putState   // the unit's state if the pending MQCMIT or MQBACK succeeds
	made  bool       // the queue manager executed the pending call before it crashed
}

// route describes the target and binding of a handle.
type route struct {
	queue string
	qmgr  string // named by the application
	bind  int32
	fixed string // the chosen queue manager, for bind on open
	// private is set if the queue was local and in no cluster when it was opened. The handle stays bound to it.
	private bool
}

func (p *putter) connected(a *app) {
	p.unit = nil
	p.one = nil
	p.made = false
	p.end = putFailed
	p.group = nil
	p.open(a)
}

// drawRoute picks a random route for the next handle.
func (s *sim) drawRoute() route {
	q := pick(s.rng, s.queues...)
	to := route{queue: q.name, bind: pick(s.rng, mqi.MQOO_BIND_NOT_FIXED, mqi.MQOO_BIND_NOT_FIXED, mqi.MQOO_BIND_AS_Q_DEF)}
	switch {
	case s.chance(s.cfg.onOpen):
		to.bind = mqi.MQOO_BIND_ON_OPEN
	case s.chance(s.cfg.addressed):
		to.qmgr = pick(s.rng, q.hosts...).name
	case s.chance(s.cfg.grouped):
		to.bind = mqi.MQOO_BIND_ON_GROUP
	}
	return to
}

// open opens a random queue, and tries another if that fails.
func (p *putter) open(a *app) {
	to := a.s.drawRoute()
	to.private = private(a.n.display("DISPLAY QLOCAL(" + to.queue + ") CLUSTER CLUSNL"))
	check := to.bind == mqi.MQOO_BIND_ON_OPEN && a.s.chance(a.s.cfg.oracle)
	var allowed permitted
	if check {
		allowed = a.n.permit(to.queue)
	}
	a.call(api.OpenReq{OD: mqi.OD{ObjectName: to.queue, ObjectQMgrName: to.qmgr}, Options: mqi.MQOO_OUTPUT | to.bind}, func(ans answer) {
		if ans.CompCode == mqi.MQCC_FAILED {
			a.s.printf("%s: open %s: %v", a.name, to.queue, ans.Reason)
			p.refused(a, ans.Reason)
			a.later(a.s.between(100*time.Millisecond, time.Second), func() { p.open(a) })
			return
		}
		res := ans.Result.(api.OpenResult)
		p.handle, p.to = res.Handle, to
		if to.bind == mqi.MQOO_BIND_ON_OPEN {
			p.to.fixed = res.ResolvedQMgrName
		}
		p.next(a)
	})
	if check && a.decided() {
		a.checkChoice(to.queue, allowed)
	}
}

// next starts a unit of work, or puts one message outside syncpoint.
func (p *putter) next(a *app) {
	if p.left <= 0 || a.s.faultsOff {
		return
	}
	size := 0 // no syncpoint
	if p.to.bind == mqi.MQOO_BIND_ON_GROUP || a.s.chance(a.s.cfg.syncpoint) {
		size = 1 + a.s.rng.IntN(8)
	}
	a.later(a.s.between(0, a.s.cfg.thinkMax), func() {
		p.group = nil
		if p.to.bind == mqi.MQOO_BIND_ON_GROUP {
			p.group = &group{}
		}
		p.put(a, size)
	})
}

// descriptor returns a random message descriptor.
func (p *putter) descriptor(a *app, left int) mqi.MD {
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_NOT_PERSISTENT
	if a.s.chance(a.s.cfg.persistent) {
		md.Persistence = mqi.MQPER_PERSISTENT
	}
	md.Priority = int32(a.s.rng.IntN(3) * 4)
	switch {
	case p.group != nil: // a group's messages share persistence and priority, and never expire
		md.Persistence = mqi.MQPER_PERSISTENT
		md.Priority = 4
		md.MsgFlags = mqi.MQMF_MSG_IN_GROUP
		if left <= 1 {
			md.MsgFlags = mqi.MQMF_LAST_MSG_IN_GROUP
		}
	case a.s.chance(a.s.cfg.expiring):
		md.Expiry = pick(a.s.rng, int32(1), 20, 300, 400*86400*10)
	}
	return md
}

// put puts one message. left is the number of puts remaining in the unit of work, or 0 for no syncpoint.
func (p *putter) put(a *app, left int) {
	p.left--
	p.count++
	md := p.descriptor(a, left)
	m := p.message(a, &md)
	pmo := mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT}
	if left > 0 {
		pmo.Options = mqi.MQPMO_SYNCPOINT
	}
	if p.group != nil {
		pmo.Options |= mqi.MQPMO_LOGICAL_ORDER
		p.group.messages = append(p.group.messages, m)
	}
	p.one, p.made = m, false
	a.s.printf("%s puts %s to %s %s, syncpoint %v, persistent %v", a.name, m.text, p.to.queue, p.to.qmgr, left > 0, m.persistent)
	check := p.to.bind == mqi.MQOO_BIND_NOT_FIXED && p.to.qmgr == "" && a.s.chance(a.s.cfg.oracle) && !p.to.private
	var allowed permitted
	if check {
		allowed = a.n.permit(p.to.queue)
	}
	a.call(api.PutReq{Handle: p.handle, MD: md, PMO: pmo, Body: a.n.newBody([]byte(m.text))}, func(ans answer) {
		p.one = nil
		p.answered(a, m, left, ans)
	})
	if check && a.decided() {
		a.checkChoice(m.queue, allowed)
	}
}

// message adds the next message to the ledger.
func (p *putter) message(a *app, md *mqi.MD) *message {
	m := &message{
		text: fmt.Sprintf("%s-%d", a.name, p.count), number: p.count, queue: p.to.queue, at: a.n, life: a.n.life, called: a.s.now,
		bound: p.to.bind == mqi.MQOO_BIND_ON_OPEN || p.to.qmgr != "", addressed: p.to.qmgr != "", group: p.group, priority: md.Priority,
		persistent: md.Persistence == mqi.MQPER_PERSISTENT,
		putter:     fmt.Sprintf("%s/%d/%d", a.name, md.Priority, md.Persistence),
	}
	const long = 86400 * 10 // one day; longer expiries are treated as unlimited
	if md.Expiry > 0 && md.Expiry < long {
		m.expires = a.s.now.Add(time.Duration(md.Expiry) * 100 * time.Millisecond)
	}
	a.s.ledger.add(m)
	a.s.counts.Puts++
	if !m.persistent {
		a.s.counts.Nonpersistent++
	}
	switch {
	case p.to.qmgr != "":
		a.s.counts.Addressed++
	case m.bound:
		a.s.counts.Bound++
	}
	return m
}

func (p *putter) answered(a *app, m *message, left int, ans answer) {
	if res, ok := ans.Result.(api.PutResult); ok {
		m.to = res.ResolvedQMgrName
		a.s.ledger.byID[res.MsgId] = m
	}
	failed := ans.CompCode == mqi.MQCC_FAILED
	switch {
	case failed:
		a.s.printf("%s: put %s: %v", a.name, m.text, ans.Reason)
		m.state = putFailed
		p.refused(a, ans.Reason)
	case left > 0:
		m.state = putInUnit
		p.unit = append(p.unit, m)
	default:
		a.s.ledger.settled(m, putDone, ans.made)
	}
	switch {
	case failed && p.group != nil: // never commit an incomplete group
		p.back(a)
	case left > 1 && (p.left > 0 || p.group != nil):
		p.put(a, left-1)
	case left > 0:
		p.finish(a)
	default:
		p.again(a)
	}
}

// refused accepts the reason codes that a run can cause, and fails the run for any other.
func (p *putter) refused(a *app, r mqi.Reason) {
	switch r {
	case mqi.MQRC_CLUSTER_PUT_INHIBITED, mqi.MQRC_PUT_INHIBITED:
		a.s.counts.Inhibits++
	case mqi.MQRC_Q_SPACE_NOT_AVAILABLE:
		a.s.counts.DiskFull++
	case mqi.MQRC_Q_FULL, mqi.MQRC_UNKNOWN_OBJECT_NAME, mqi.MQRC_CLUSTER_RESOLUTION_ERROR, mqi.MQRC_NO_DESTINATIONS_AVAILABLE,
		mqi.MQRC_UNKNOWN_REMOTE_Q_MGR, mqi.MQRC_Q_DELETED, mqi.MQRC_OBJECT_CHANGED:
	default:
		a.s.fail("%s at %s: put: %v", a.name, a.n.name, r)
	}
}

// finish ends the unit of work: usually with a commit, sometimes with a backout or an abrupt disconnect.
func (p *putter) finish(a *app) {
	p.made = false
	a.s.counts.Units++
	switch a.s.rng.IntN(12) {
	case 0:
		p.back(a)
	case 1: // the program is killed: its unit is backed out
		p.settle(a, putFailed, answer{})
		a.disconnect(true)
		a.later(a.s.between(0, a.s.cfg.thinkMax), a.connect)
	default:
		p.end = putDone
		for _, m := range p.unit {
			m.state = putSending
		}
		a.s.printf("%s commits %d puts", a.name, len(p.unit))
		a.call(api.CommitReq{}, func(ans answer) { p.ended(a, putDone, ans) })
	}
}

func (p *putter) back(a *app) {
	p.end, p.made = putFailed, false
	a.call(api.BackReq{}, func(ans answer) { p.ended(a, putFailed, ans) })
}

func (p *putter) ended(a *app, state putState, ans answer) {
	p.settle(a, state, ans)
	p.again(a)
}

func (p *putter) settle(a *app, state putState, ans answer) {
	for _, m := range p.unit {
		a.s.ledger.settled(m, state, ans.made)
	}
	p.unit = nil
}

// again continues putting, sometimes with a new handle or after a long disconnect.
func (p *putter) again(a *app) {
	switch a.s.rng.IntN(60) {
	case 0:
		a.s.counts.Visits++
		a.disconnect(false)
		a.later(a.s.between(time.Second, 10*time.Second), a.connect)
	case 1, 2, 3, 4:
		a.call(api.CloseReq{Handle: p.handle}, func(answer) { p.open(a) })
	default:
		p.next(a)
	}
}

func (p *putter) unsent(*app, answer) { p.made = true }

// died records the outcome of the pending call. It is unknown if the queue manager had produced an answer.
// Otherwise the call had no effect.
func (p *putter) died(a *app) {
	after := putFailed
	if p.made && p.end == putDone {
		after = putUnknown
	}
	if p.one != nil {
		p.one.state = putFailed
		if p.made && len(p.unit) == 0 {
			p.one.state = putUnknown
			a.s.counts.UnknownPuts++
		}
		after = putFailed // the pending call was a put, so the unit was not committed
	}
	if after == putUnknown {
		a.s.counts.UnknownPuts += len(p.unit)
		a.s.ledger.puts = append(a.s.ledger.puts, p.unit)
	}
	p.settle(a, after, answer{})
	p.one, p.made = nil, false
}
