package enginetest

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// getter reads a local queue, with or without syncpoint. The queue has a reader while the getter's handle is
// open, and the getter sometimes disconnects for a while.
type getter struct {
	queue  string
	drains bool // reads only after the faults have ended, and without pauses
	handle uint32
	unit   []*message
	commit bool     // an MQCMIT is pending
	made   []string // bodies of gets outside syncpoint whose answer a crash lost
	done   bool     // the queue manager executed the pending MQCMIT before it crashed
	lost   bool     // the queue was deleted or changed while it was open
}

func (g *getter) connected(a *app) {
	g.unit = nil
	g.commit = false
	g.done = false
	g.lost = false
	a.open(g.queue, mqi.MQOO_INPUT_SHARED, func(h uint32) {
		g.handle = h
		g.next(a)
	})
}

func (g *getter) next(a *app) {
	if g.drains != a.s.faultsOff {
		if g.drains {
			a.later(time.Second, func() { g.next(a) })
		} else { // leave the queue to the draining getters
			a.call(api.CloseReq{Handle: g.handle}, func(answer) {})
		}
		return
	}
	size := 0
	if a.s.chance(a.s.cfg.syncpoint) {
		size = 1 + a.s.rng.IntN(6)
	}
	g.get(a, size)
}

// get gets one message. left is the number of gets remaining in the unit of work, or 0 for no syncpoint.
func (g *getter) get(a *app, left int) {
	gmo := mqi.GMO{Options: mqi.MQGMO_WAIT | mqi.MQGMO_NO_SYNCPOINT, WaitInterval: 700, MaxLength: -1}
	if left > 0 {
		gmo.Options = mqi.MQGMO_WAIT | mqi.MQGMO_SYNCPOINT
	}
	a.call(api.GetReq{Handle: g.handle, GMO: gmo}, func(ans answer) { g.got(a, left, ans) })
}

// dlhLength is the length of the MQDLH in front of a dead letter.
const dlhLength = 172

// undeliverable lists the reasons for which a run may dead-letter a message.
var undeliverable = []mqi.Reason{
	mqi.MQRC_PUT_INHIBITED, mqi.MQRC_CLUSTER_PUT_INHIBITED, mqi.MQRC_Q_FULL, mqi.MQRC_Q_SPACE_NOT_AVAILABLE, mqi.MQRC_UNKNOWN_OBJECT_NAME,
	mqi.MQRC_NO_DESTINATIONS_AVAILABLE, mqi.MQRC_CLUSTER_RESOLUTION_ERROR, mqi.MQFB_BIND_OPEN_CLUSRCVR_DEL,
}

// checkDeadLetter checks that the MQDLH names the original queue and an expected reason.
func (a *app) checkDeadLetter(body []byte) {
	m := a.s.ledger.messages[string(body[dlhLength:])]
	if m == nil {
		return // checkDelivery reports unknown messages
	}
	why, queue := mqi.Reason(binary.LittleEndian.Uint32(body[8:])), strings.TrimSpace(string(body[12:60]))
	// A moved group follows its refused first message, even to the dead-letter queue if there is no way back.
	followsGroup := why == mqi.MQRC_INCOMPLETE_GROUP && m.moved && m.group != nil && m != m.group.messages[0]
	if queue != m.queue || (!followsGroup && !slices.Contains(undeliverable, why)) {
		a.s.fail("%s at %s got the dead letter %s, which says %v for %s and was put to %s", a.name, a.n.name, m.text, why, queue, m.queue)
	}
}

func (g *getter) got(a *app, left int, ans answer) {
	if ans.CompCode == mqi.MQCC_FAILED {
		switch ans.Reason {
		case mqi.MQRC_NO_MSG_AVAILABLE:
		case mqi.MQRC_Q_DELETED, mqi.MQRC_OBJECT_CHANGED:
			g.lost = true
		default:
			a.s.fail("%s at %s: get: %v", a.name, a.n.name, ans.Reason)
		}
		g.finish(a)
		return
	}
	a.s.counts.Gets++
	a.s.ledger.took(place{a.n, g.queue}, ans.Result)
	a.s.printf("%s at %s got %s, syncpoint %v", a.name, a.n.name, ans.body, left > 0)
	dead := strings.HasPrefix(g.queue, "SYSTEM.DEAD")
	if dead {
		a.checkDeadLetter(ans.body)
		ans.body = ans.body[dlhLength:]
	}
	m := a.s.ledger.checkDelivery(a, g.queue, ans, dead)
	if m == nil {
		return
	}
	if left > 0 {
		m.holder = a
		m.held++
		g.unit = append(g.unit, m)
	} else {
		m.read++
	}
	if left > 1 {
		g.get(a, left-1)
		return
	}
	g.finish(a)
}

// finish ends the unit of work: usually with a commit, sometimes with a backout or an abrupt disconnect.
func (g *getter) finish(a *app) {
	if len(g.unit) == 0 {
		g.pause(a)
		return
	}
	choice := a.s.rng.IntN(10)
	switch {
	case choice == 0 && !a.s.faultsOff:
		a.s.counts.Backouts++
		// Another getter may receive the messages as soon as MQBACK is called.
		unit := g.unit
		g.unit = nil
		for _, m := range unit {
			m.holder = nil
		}
		a.call(api.BackReq{}, func(answer) { g.pause(a) })
	case choice == 1 && !a.s.faultsOff:
		a.s.counts.Backouts++
		g.releaseUnit(0)
		a.disconnect(true)
		a.later(a.s.between(0, a.s.cfg.thinkMax), a.connect)
	default:
		g.commit, g.done = true, false
		a.s.printf("%s at %s commits %d gets", a.name, a.n.name, len(g.unit))
		a.call(api.CommitReq{}, func(answer) {
			g.commit = false
			for _, m := range g.unit {
				m.holder = nil
				m.read++
			}
			g.unit = nil
			g.pause(a)
		})
	}
}

// releaseUnit marks the unit's messages as no longer held. maybe is 1 if the unit may have been committed.
func (g *getter) releaseUnit(maybe int) {
	for _, m := range g.unit {
		m.holder = nil
		m.maybe += maybe
	}
	g.unit = nil
}

// pause continues after a short wait. Occasionally it disconnects for several seconds.
func (g *getter) pause(a *app) {
	switch {
	case g.lost:
		a.disconnect(false)
		a.later(time.Second, a.connect)
	case a.s.faultsOff:
		g.next(a)
	case a.s.rng.IntN(30) == 0:
		a.s.counts.Visits++
		a.disconnect(false)
		a.later(a.s.between(time.Second, 10*time.Second), a.connect)
	default:
		a.later(a.s.between(0, a.s.cfg.thinkMax), func() { g.next(a) })
	}
}

func (g *getter) unsent(a *app, ans answer) {
	a.s.ledger.took(place{a.n, g.queue}, ans.Result)
	if g.commit {
		g.done = true
		return
	}
	res, ok := ans.Result.(*api.GetResult)
	if !ok || res == nil || len(g.unit) > 0 {
		return
	}
	if strings.HasPrefix(g.queue, "SYSTEM.DEAD") {
		ans.body = ans.body[dlhLength:]
	}
	g.made = append(g.made, string(ans.body))
}

// died records that the unit of work was backed out, unless its commit had been executed.
func (g *getter) died(a *app) {
	for _, text := range g.made {
		// This also counts a get under syncpoint, which is backed out. That only makes the check more lenient.
		if m := a.s.ledger.messages[text]; m != nil {
			m.maybe++
			a.s.counts.UnknownGets++
		}
	}
	g.made = nil
	if g.commit && g.done {
		a.s.counts.UnknownGets += len(g.unit)
		a.s.ledger.gets = append(a.s.ledger.gets, g.unit)
		g.releaseUnit(1)
		return
	}
	g.releaseUnit(0)
}
