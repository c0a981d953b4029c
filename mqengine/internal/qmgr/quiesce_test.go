package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const failOnQuiesce = mqi.MQGMO_FAIL_IF_QUIESCING

func (r *rig) quiesce() { r.step(Quiesce{}) }

// During a controlled shutdown only the calls with FAIL_IF_QUIESCING fail. The shutdown completes
// when no connection has an open object or a unit of work.
func TestQuiesce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)", "DEFINE QLOCAL(EMPTY)")
	c := r.connect(1, "app")
	r.connect(2, "idle")
	h, empty := r.open(c, "Q", inOut), r.open(c, "EMPTY", in)
	r.put(c, h, "one")
	wait := mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: 60_000, MaxLength: -1}
	plainGet := r.send(c, api.GetReq{Handle: empty, GMO: wait})
	wait.Options |= failOnQuiesce
	failingGet := r.send(c, api.GetReq{Handle: empty, GMO: wait})
	r.quiesce()
	check(t, "waiting get with FAIL_IF_QUIESCING", r.answer(failingGet), "2161")
	check(t, "waiting get without it", r.answer(plainGet), "waiting")
	check(t, "QMSTATUS", strings.Contains(r.mqsc("DISPLAY QMSTATUS STATUS"), "STATUS(QUIESCING)"), true)

	check(t, "a get", r.getWith(c, api.GetReq{Handle: h, GMO: mqi.GMO{Options: failOnQuiesce, MaxLength: -1}}), "2161")
	check(t, "a put", r.call(c, r.putReq(h, "x", func(p *api.PutReq) { p.PMO.Options |= failOnQuiesce })).Reason, mqi.MQRC_Q_MGR_QUIESCING)
	check(t, "an open", r.openReason(c, "Q", "", in|failOnQuiesce), mqi.MQRC_Q_MGR_QUIESCING)
	check(t, "a move", r.call(c, api.MoveReq{From: "Q", To: "Q", Max: 1}).Reason, mqi.MQRC_Q_MGR_QUIESCING)
	r.put(c, h, "two", inUnit)
	check(t, "get without FAIL_IF_QUIESCING", r.get(c, h, 0), "one")
	r.must(c, api.CommitReq{})
	check(t, "a new connection", r.openReason(r.connect(9, "late"), "Q", "", in), mqi.MQRC_Q_MGR_QUIESCING)

	r.must(c, api.CloseReq{Handle: empty})
	check(t, "with an open queue", r.ended, false)
	r.put(c, h, "in the unit", inUnit)
	r.must(c, api.CloseReq{Handle: h})
	check(t, "with a unit of work", r.ended, false)
	r.must(c, api.BackReq{})
	check(t, "with idle connections", r.ended, true)
	check(t, "committed messages", r.counts("Q"), "1/0")
}

// A call with FAIL_IF_QUIESCING that waits for the repository fails, and the calls queued behind it run.
func TestQuiesceEndsParkedOpens(t *testing.T) {
	t.Parallel()
	r := isolatedRig(t)
	c := r.connect(1, "app")
	parked := r.send(c, api.OpenReq{OD: mqi.OD{ObjectName: "FAR"}, Options: out | failOnQuiesce})
	refused := r.send(c, api.OpenReq{OD: mqi.OD{ObjectName: "L"}, Options: out | failOnQuiesce})
	behind := r.send(c, api.OpenReq{OD: mqi.OD{ObjectName: "L"}, Options: inOut})
	other := r.connect(2, "other")
	plainPut := r.send(other, api.PutReq{OD: mqi.OD{ObjectName: "FAR"}, MD: mqi.NewMD(), Body: r.newBody("y")})
	r.quiesce()
	check(t, "the parked one", r.answer(parked), "2161")
	check(t, "queued open with FAIL_IF_QUIESCING", r.answer(refused), "2161")
	check(t, "queued open without it", r.replies[behind].Reason, mqi.MQRC_NONE)
	check(t, "parked put without it", r.answer(plainPut), "waiting")
	r.must(c, api.CloseReq{Handle: r.replies[behind].Result.(api.OpenResult).Handle})
	check(t, "while it waits", r.ended, false)
	r.after(11 * time.Second)
	check(t, "the put after its timeout", r.answer(plainPut), "2189")
	check(t, "ended", r.ended, true)
	check(t, "bodies are released", len(r.bodies), 0)
}

// An idle queue manager ends at once.
func TestQuiesceWithoutConnections(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.quiesce()
	check(t, "ended", r.ended, true)
}

// STOP CONN ends a connection as if the application had died.
func TestStopConn(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)")
	c, other := r.connect(0xA, "app"), r.connect(2, "other")
	h := r.open(c, "Q", inOut)
	r.put(c, h, "kept")
	r.put(c, h, "backed out", inUnit)
	waiting := r.send(other, api.GetReq{Handle: r.open(other, "Q", in), GMO: mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}})
	check(t, "the other's get", r.answer(waiting), "kept")
	check(t, "unknown connection", strings.TrimSpace(r.mqsc("STOP CONN(00000000000000FF)")), "AMQ8147E: IBM MQ object 00000000000000FF not found.")
	check(t, "EXTCONN of another queue manager", strings.HasPrefix(r.mqsc("STOP CONN(000000000000000A) EXTCONN(414D5143)"), "AMQ8147E"), true)
	check(t, "stopped", strings.TrimSpace(r.mqsc("STOP CONN(000000000000000a)")), "AMQ8457I: IBM MQ connection stopped.")
	if len(r.stopped) != 1 || r.stopped[0] != c {
		t.Errorf("Effects.Stopped is %v", r.stopped)
	}
	check(t, "call on the stopped connection", r.get(c, h, 0), "2018")
	check(t, "remaining messages", r.counts("Q"), "0/0")
}
