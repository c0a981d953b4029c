package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
)

func TestCluster_ReturnedMemberGetsItsShare(t *testing.T) {
	for _, outage := range []string{"crash", "stopped channel", "stopped channel and a restart of the sender", "suspension"} {
		w, qm1, qm2, qm3 := threeMembers(t)
		qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CLWLWGHT(75)")
		qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CLWLWGHT(25)")
		send := func(n int) {
			qm1.putMany(qm1.openNotFixed("DCQ1"), "m", n)
			w.pass(time.Second)
		}
		send(4)
		end := func() { qm1.ok("START CHANNEL(TO.QM3)") }
		switch outage {
		case "crash":
			qm3.crash()
			end = func() { qm3.start() }
		case "suspension":
			qm3.ok("SUSPEND QMGR CLUSTER(C1)")
			end = func() { qm3.ok("RESUME QMGR CLUSTER(C1)") }
		case "stopped channel":
			qm1.ok("STOP CHANNEL(TO.QM3)")
		default:
			qm1.ok("STOP CHANNEL(TO.QM3)")
			qm1.crash()
			qm1.start()
		}
		w.pass(2 * time.Minute)
		send(200)
		end()
		w.pass(2 * time.Minute)
		clearAt("DCQ1", qm2, qm3)
		send(40)
		if got := depths("DCQ1", qm2, qm3); got != "30 10" {
			t.Errorf("after a %s, QM2 and QM3 get %s, want 30 10", outage, got)
		}
	}
}

// Each message starts a channel. If that reset the counters, the members would take turns.
func TestCluster_WeightsHoldWhileChannelsRest(t *testing.T) {
	w, qm1, qm2, qm3 := threeMembers(t)
	qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CLWLWGHT(75) DISCINT(5)")
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CLWLWGHT(25) DISCINT(5)")
	h := qm1.openNotFixed("DCQ1")
	qm1.ok("STOP CHANNEL(TO.QM2)", "STOP CHANNEL(TO.QM3)") // DISCINT applies from the next start
	qm1.ok("START CHANNEL(TO.QM2)", "START CHANNEL(TO.QM3)")
	for range 20 {
		qm1.putMany(h, "m", 1)
		w.pass(time.Minute)
	}
	if got := depths("DCQ1", qm2, qm3); got != "15 5" {
		t.Errorf("QM2 and QM3 get %s, want 15 5", got)
	}
}

func TestCluster_EligibleInstanceGetsItsShare(t *testing.T) {
	t.Parallel()
	const queue, channel = "ALTER QLOCAL(DCQ1) ", "ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) "
	for _, c := range []struct{ before, after string }{
		{queue + "CLWLUSEQ(LOCAL)", queue + "CLWLUSEQ(ANY)"},
		{"ALTER QMGR CLWLUSEQ(LOCAL)", "ALTER QMGR CLWLUSEQ(ANY)"},
		{"ALTER QMGR CLWLMRUC(1)", "ALTER QMGR CLWLMRUC(9)"},
		{queue + "PUT(DISABLED)", queue + "PUT(ENABLED)"},
		{queue + "CLWLRANK(1)", queue + "CLWLRANK(0)"},
		{queue + "CLWLPRTY(1)", queue + "CLWLPRTY(0)"},
		{channel + "CLWLRANK(1)", channel + "CLWLRANK(0)"},
		{channel + "CLWLPRTY(1)", channel + "CLWLPRTY(0)"},
		{"SUSPEND QMGR CLUSTER(C1)", "RESUME QMGR CLUSTER(C1)"},
		{queue + "CLUSTER(' ')", queue + "CLUSTER(C1)"},
		{"DELETE QLOCAL(DCQ1)", "DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES)"},
	} {
		w, _, qm2, qm3 := threeMembers(t)
		send := func(from *netNode, n int) {
			h := from.openNotFixed("DCQ1")
			from.putMany(h, "m", n)
			from.call(api.CloseReq{Handle: h})
			w.pass(time.Second)
		}
		qm3.ok("ALTER QMGR CLWLUSEQ(ANY)")
		qm2.ok("ALTER QMGR CLWLUSEQ(ANY)", c.before)
		for _, from := range w.nodes {
			send(from, 100)
		}
		qm2.ok(c.after)
		for _, from := range w.nodes {
			clearAt("DCQ1", qm2, qm3)
			send(from, 60)
			if got := depths("DCQ1", qm2, qm3); got != "30 30" {
				t.Errorf("after %s on QM2, the messages of %s divide into %s", c.after, from.name, got)
			}
		}
	}
}
