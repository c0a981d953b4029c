package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

func TestStoppedSender_DisablesItsTransmissionQueue(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ trigger, resume string }{
		{"TRIGGER", "START CHANNEL(A.B)"},
		{"NOTRIGGER", "START CHANNEL(A.B)"},
		{"TRIGGER", "STOP CHANNEL(A.B) STATUS(INACTIVE)"},
	} {
		w, a, b, h := senderReceiverNet(t, x.trigger+" INITQ(SYSTEM.CHANNEL.INITQ)", "")
		want := func(get string, trigger bool) {
			t.Helper()
			def := a.m.catalog.localQueue("XB").def
			check(t, x.resume+": GET", def.Str("GET"), get)
			check(t, x.resume+": TRIGGER", def.Flag("TRIGGER"), trigger)
		}
		a.ok("START CHANNEL(A.B)", "DEFINE CHANNEL(SPARE) CHLTYPE(SDR) LIKE(A.B)")
		w.settle()
		a.ok("STOP CHANNEL(SPARE)")
		want("ENABLED", x.trigger == "TRIGGER") // A.B still needs the queue
		a.ok("STOP CHANNEL(A.B)", "STOP CHANNEL(A.B)")
		a.put(h, "waits", true)
		w.settle()
		a.crash()
		a.start()
		want("DISABLED", false)
		a.ok(x.resume)
		w.pass(time.Second)
		want("ENABLED", x.trigger == "TRIGGER")
		check(t, "arrived", len(b.texts("Q")), 1)
	}
}

func TestChannelMaxMsgL_ZeroIsThatOfTheQueueManager(t *testing.T) {
	t.Parallel()
	w, a, b, h := senderReceiverNet(t, "", "")
	b.ok("ALTER QMGR MAXMSGL(32768)", "ALTER CHANNEL(A.B) CHLTYPE(RCVR) MAXMSGL(0)")
	a.put(h, strings.Repeat("x", 32769), true)
	a.ok("START CHANNEL(A.B)")
	w.pass(time.Second)
	check(t, "dead letters", len(a.texts("SYSTEM.DEAD.LETTER.QUEUE")), 1)
}

// Messages already on the queue cause a trigger as soon as the last missing condition is met.
func TestTrigger_ConditionMetLater(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"FIRST", "EVERY", "DEPTH"} {
		for _, x := range [][2]string{
			{"(Q) NOTRIGGER", "(Q) TRIGGER"},
			{"(Q) TRIGMPRI(5)", "(Q) TRIGMPRI(0)"},
			{"(Q) GET(DISABLED)", "(Q) GET(ENABLED)"},
			{"(INIT) PUT(DISABLED)", "(INIT) PUT(ENABLED)"},
		} {
			r, c, h := triggerRig(t, "TRIGTYPE("+kind+")")
			monitor := newMonitor(r)
			r.define("ALTER QLOCAL" + x[0])
			r.put(c, h, "1")
			check(t, kind+x[0], monitor.triggered(), "")
			r.define("ALTER QLOCAL"+x[1], "ALTER QLOCAL(Q) DESCR('no trigger event')")
			check(t, kind+x[1], monitor.triggered(), "Q")
		}
		r, c, h := triggerRig(t, "TRIGTYPE("+kind+")")
		r.put(c, h, "1")
		check(t, kind+": the monitor starts late", newMonitor(r).triggered(), "Q")
	}
}

func TestWaitingGets_SpecificBeforeGeneral(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)")
	c, id := r.connect(1, "app"), mqi.MsgId{7}
	wait := func(id mqi.MsgId) uint64 {
		req := getReq(r.open(c, "Q", in), mqi.MQGMO_WAIT)
		req.GMO.WaitInterval, req.GMO.MatchOptions, req.MD.CorrelId = mqi.MQWI_UNLIMITED, mqi.MQMO_MATCH_CORREL_ID, id
		return r.send(c, req)
	}
	general, specific := wait(mqi.MsgId{}), wait(id)
	r.put(c, r.open(c, "Q", out), "reply", func(p *api.PutReq) { p.MD.CorrelId = id })
	check(t, "specific", r.answer(specific), "reply")
	check(t, "general", r.answer(general), "waiting")
}

func TestCommands_AsIBMDocumentsThem(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(X) USAGE(XMITQ)", "DEFINE QLOCAL(Y) USAGE(XMITQ)", "DEFINE QLOCAL(Q)", "DEFINE QREMOTE(REM) RNAME(Q) RQMNAME(B) XMITQ(Y)",
		"DEFINE CHANNEL(S) CHLTYPE(SDR) XMITQ(X) CONNAME('nowhere')", "DEFINE CHANNEL(R) CHLTYPE(RCVR)",
		"DEFINE CHANNEL(V) CHLTYPE(SVRCONN)", "DEFINE CHANNEL(V) CHLTYPE(CLNTCONN) CONNAME('nowhere')")
	r.open(r.connect(1, "app"), "REM", out)
	for _, x := range [][2]string{
		{"RESOLVE CHANNEL(S) ACTION(COMMIT)", mqi.AcceptedWithoutEffect},
		{"START CHANNEL(S)", "AMQ8018I"},
		{"START CHANNEL(S)", "AMQ9514E"},
		{"START CHANNEL(S) IGNSTATE(YES)", "AMQ8018I"},
		{"STOP CHANNEL(R) QMNAME(B) IGNSTATE(YES)", "AMQ8019I"},
		{"STOP CHANNEL(R) QMNAME(B) STATUS(STOPPED)", "AMQ8425E"},
		{"PING CHANNEL(V)", "AMQ9512E"},
		{"DELETE CHANNEL(V) CHLTABLE(CLNTTBL)", "AMQ8015I"},
		{"DELETE CHANNEL(V) CHLTABLE(CLNTTAB)", "AMQ8147E"}, // not the SVRCONN of that name
		{"STOP CHANNEL(V)", "AMQ8019I"},
		{"DELETE CHANNEL(V) CHLTABLE(QMGRTBL)", "AMQ8015I"},
		{"DEFINE CHANNEL(V) CHLTYPE(SVRCONN)", "AMQ8014I"},
		{"DISPLAY CHSTATUS(V)", "AMQ8420I"},
		{"DELETE QLOCAL(Q) AUTHREC(YES)", "AMQ8007I"},
		{"DELETE QLOCAL(Y)", "AMQ8148E"},
		{"DISPLAY CONN(*) TYPE(*) ALL", "OBJNAME(REM)"},
		{"DEFINE QLOCAL(NORMAL) CLCHNAME('C1.*')", mqi.ValueWithoutEffect},
		{"ALTER CHANNEL(R) CHLTYPE(RCVR) MCAUSER('nobody')", mqi.ValueWithoutEffect},
		{"ALTER CHANNEL(R) CHLTYPE(RCVR) NPMSPEED(NORMAL)", mqi.ValueWithoutEffect},
		{"ALTER CHANNEL(R) CHLTYPE(RCVR) COMPMSG(ZLIBFAST,NONE) COMPHDR(SYSTEM,NONE)", mqi.ValueWithoutEffect},
	} {
		if got := r.mqsc(x[0]); !strings.Contains(got, x[1]) {
			t.Errorf("%s: got %s, want %s", x[0], got, x[1])
		}
	}
}

func TestDefaults_AreThoseAtTheTimeOfThePut(t *testing.T) {
	t.Parallel()
	for name, noun := range map[string]string{"Q": "QLOCAL", "A": "QALIAS"} {
		r := newRig(t)
		r.define("DEFINE QLOCAL(Q)", "DEFINE QALIAS(A) TARGET(Q)")
		c := r.connect(1, "app")
		h := r.open(c, name, out)
		r.define("ALTER " + noun + "(" + name + ") DEFPSIST(YES) DEFPRTY(7)")
		r.put(c, h, "x")
		md := r.must(c, getReq(r.open(c, "Q", in), 0)).Result.(*api.GetResult).MD
		check(t, name+": persistence", md.Persistence, mqi.MQPER_PERSISTENT)
		check(t, name+": priority", md.Priority, 7)
	}
}

func TestPut1_IsNotFixed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) CLUSTER(C1) DEFBIND(OPEN)")
	r.put(r.connect(1, "app"), 0, "x", func(p *api.PutReq) { p.OD.ObjectName = "Q" })
	check(t, "binding", r.m.catalog.localQueue("Q").next(headOfQueue).bind, bindNotFixed)
}
