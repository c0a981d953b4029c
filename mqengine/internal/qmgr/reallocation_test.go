package qmgr

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// This file has one test for each rule about messages that wait for, or arrive at, an instance that
// cannot accept them.

const putBound = mqi.MQOO_OUTPUT | mqi.MQOO_BIND_ON_OPEN

// putWithStaleView calls change while QM2 cannot publish, and puts ten messages at QM1 with its outdated view.
// Then it restores the network.
func putWithStaleView(w *clusterNet, qm1, qm2 *netNode, h uint32, change func()) {
	w.cut["QM2>QM1"], w.cut["QM2>QM3"] = true, true
	qm2.cutLinks()
	w.pass(2 * time.Second)
	change()
	qm1.putMany(h, "m", 10)
	w.pass(5 * time.Second)
	w.cut = map[string]bool{}
	w.pass(3 * time.Minute)
}

// A message is forwarded to another instance if, on arrival, its queue is deleted, put-inhibited,
// or an alias without a base queue.
func TestReallocation_UnusableDestinationIsRoutedAgain(t *testing.T) {
	for _, tt := range []struct {
		problem string
		change  []string
	}{
		{"the queue is not there", []string{"DELETE QLOCAL(SVC)"}},
		{"the state of the queue has changed", []string{"ALTER QLOCAL(SVC) PUT(DISABLED)"}},
		{"an alias has no base", nil},
		{"the base of an alias is inhibited", nil},
	} {
		w, qm1, qm2, qm3 := threeMembers(t)
		alias := strings.Contains(tt.problem, "alias")
		for _, n := range []*netNode{qm2, qm3} {
			if alias {
				n.ok("DEFINE QLOCAL(BASE)", "DEFINE QALIAS(SVC) TARGET(BASE) CLUSTER(C1) DEFBIND(NOTFIXED)")
			} else {
				n.ok("DEFINE QLOCAL(SVC) CLUSTER(C1) DEFBIND(NOTFIXED)")
			}
		}
		w.pass(time.Second)
		target := map[bool]string{true: "BASE", false: "SVC"}[alias]
		switch tt.problem {
		case "an alias has no base":
			tt.change = []string{"DELETE QLOCAL(BASE)"}
		case "the base of an alias is inhibited":
			tt.change = []string{"ALTER QALIAS(SVC) PUT(DISABLED)"}
		}
		putWithStaleView(w, qm1, qm2, qm1.openNotFixed("SVC"), func() { qm2.ok(tt.change...) })
		got := qm3.texts(target)
		slices.Sort(got)
		if len(slices.Compact(got)) != 10 || len(qm2.texts(target)) != 0 {
			t.Errorf("%s: QM3 has %v, QM2 %v, dead letters %v", tt.problem, got, qm2.texts(target), qm2.texts("SYSTEM.DEAD.LETTER.QUEUE"))
		}
	}
}

// If no instance is available the message goes to the dead-letter queue.
func TestReallocation_NothingAvailableGoesToTheDeadLetterQueue(t *testing.T) {
	for _, tt := range []struct {
		problem string
		at2     string
		reason  mqi.Reason
	}{
		{"all inhibited", "ALTER QLOCAL(DCQ1) PUT(DISABLED)", mqi.MQRC_CLUSTER_PUT_INHIBITED},
		{"not there", "DELETE QLOCAL(DCQ1)", mqi.MQRC_CLUSTER_PUT_INHIBITED},
	} {
		w, qm1, qm2, qm3 := threeMembers(t)
		h := qm1.openNotFixed("DCQ1")
		// QM1 learns of neither change before its puts.
		qm1.ok("STOP CHANNEL(TO.QM1)")
		w.settle()
		qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		w.settle()
		qm2.ok(tt.at2)
		w.settle()
		for range 2 {
			qm1.putMany(h, "m", 1)
		}
		w.pass(time.Minute)
		qm1.ok("START CHANNEL(TO.QM1)")
		w.pass(3 * time.Minute)
		var dead []string
		for _, n := range []*netNode{qm1, qm2, qm3} {
			q := n.m.catalog.localQueue("SYSTEM.DEAD.LETTER.QUEUE")
			for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
				dead = append(dead, fmt.Sprintf("%s %s %s", string(n.body(msg.body)), msg.dead().destQ, msg.dead().reason))
			}
		}
		want := fmt.Sprintf("m0 DCQ1 %s", tt.reason)
		if len(dead) != 2 || !slices.Contains(dead, want) {
			t.Errorf("%s: dead letters %q, want twice %q; waiting %v %v %v", tt.problem, dead, want, qm1.texts(sharedTransmitQ), qm2.texts(sharedTransmitQ), qm3.texts(sharedTransmitQ))
		}
	}
}

// A message bound at MQOPEN is never rerouted to another instance or channel.
func TestReallocation_BoundIsNeverRoutedAgain(t *testing.T) {
	w, qm1, qm2, qm3 := threeMembers(t)
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)") // so that QM2 is chosen
	w.settle()
	h, reason := qm1.open("DCQ1", putBound)
	if reason != mqi.MQRC_NONE {
		t.Fatal(reason)
	}
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	w.settle()
	// QM2 fails, and the messages wait for it.
	qm2.crash()
	w.pass(time.Second)
	qm1.putMany(h, "m", 3)
	w.pass(10 * time.Minute)
	if got := qm1.texts(sharedTransmitQ); !slices.Contains(got, "m0") || !slices.Contains(got, "m2") || len(qm3.texts("DCQ1")) != 0 {
		t.Errorf("while QM2 is away %v wait, QM3 has %v", got, qm3.texts("DCQ1"))
	}
	qm2.start()
	w.pass(30 * time.Minute)
	if got := qm2.texts("DCQ1"); !slices.Equal(got, []string{"m0", "m1", "m2"}) {
		t.Errorf("QM2 has %v", got)
	}
	// QM2's instance is put-inhibited. The message is dead-lettered there, although QM3's instance is enabled.
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm1.putMany(h, "late", 1)
	w.pass(time.Minute)
	if got := qm2.texts("SYSTEM.DEAD.LETTER.QUEUE"); !slices.Equal(got, []string{"late0"}) || len(qm3.texts("DCQ1")) != 0 {
		t.Errorf("QM2's dead letters %v, QM3 has %v", got, qm3.texts("DCQ1"))
	}
}

// Messages in doubt on the channel to a failed queue manager are not rerouted, because they could be
// lost or duplicated.
func TestReallocation_InDoubtStays(t *testing.T) {
	w, qm1, qm2, qm3 := threeMembers(t)
	h := qm1.openNotFixed("DCQ1")
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	w.settle()
	qm1.putMany(h, "before", 1)
	w.settle()
	qm3.up = false             // batches sent from now on are not confirmed
	qm1.putMany(h, "doubt", 4) // one batch each, which fills the channel's window
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	qm3.up = true
	qm3.crash()
	w.pass(10 * time.Minute)
	if got := qm1.show("DISPLAY CHSTATUS(TO.QM3) STATUS INDOUBT", "STATUS", "INDOUBT"); got != "RETRYING YES" {
		t.Errorf("the channel is %q", got)
	}
	if got := len(qm1.texts(sharedTransmitQ)); got < 4 || len(qm2.texts("DCQ1")) != 0 {
		t.Errorf("%d wait, QM2 has %v", got, qm2.texts("DCQ1"))
	}
	qm1.crash() // a restart must not reroute them either
	qm1.start()
	w.pass(time.Minute)
	if got := qm2.texts("DCQ1"); len(got) != 0 {
		t.Errorf("after a restart QM2 has %v", got)
	}
	qm3.start()
	w.pass(time.Hour)
	if got := qm3.texts("DCQ1"); !slices.Equal(got, []string{"before0", "doubt0", "doubt1", "doubt2", "doubt3"}) {
		t.Errorf("QM3 has %v", got)
	}
}

// STOP CHANNEL with MODE(FORCE) or MODE(TERMINATE) interrupts a reallocation. Messages that are already
// rerouted keep their new route, and the others stay.
func TestReallocation_ForceAndTerminateInterruptReallocation(t *testing.T) {
	slowtest.Mark(t)
	const count = 12000
	for _, mode := range []string{"QUIESCE", "FORCE", "TERMINATE"} {
		w, qm1, qm2, qm3 := threeMembers(t)
		qm1.ok("ALTER QLOCAL(SYSTEM.CLUSTER.TRANSMIT.QUEUE) MAXDEPTH(999999)")
		for _, n := range []*netNode{qm2, qm3} {
			n.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(999999)")
		}
		h := qm1.openNotFixed("DCQ1")
		qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		w.settle()
		// QM3 receives nothing during these puts.
		qm3.up = false
		for range count {
			n := qm1
			n.lastBody++
			n.bodies[n.lastBody] = []byte("m")
			n.step(Call{Conn: 1, Tag: 1 << 40, Request: api.PutReq{Handle: h, MD: mqi.NewMD(), Body: BodyRef{ID: n.lastBody, Len: 1}}})
		}
		qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
		qm3.up = true
		// The link breaks, and the channel is stopped at the same moment.
		qm3.crash()
		for _, end := range w.ends() {
			for end.node == qm1 && len(w.queues[end]) > 0 && qm1.m.channels.senderStatus("TO.QM3") == mqi.MQCHS_RUNNING {
				w.deliver(end)
			}
		}
		qm1.step(Call{Conn: 1, Tag: 1 << 41, Request: api.CommandReq{Command: parsed(t, "STOP CHANNEL(TO.QM3) MODE("+mode+")")}})
		w.pass(time.Minute)
		moved, left := len(qm2.texts("DCQ1")), len(qm1.texts(sharedTransmitQ))
		switch {
		case moved+left < count:
			t.Errorf("%s: %d moved and %d left of %d", mode, moved, left, count)
		case mode == "QUIESCE" && left > 1000:
			t.Errorf("%s: %d are left", mode, left)
		case mode != "QUIESCE" && (moved == 0 || left < 1000):
			t.Errorf("%s: %d moved, %d are left", mode, moved, left)
		}
	}
}

// The instances of a queue should have equal defaults, or the results of MQINQ and MQOPEN depend on
// the instance. A difference is logged once.
func TestCluster_DifferingDefinitionsAreReported(t *testing.T) {
	w, qm1, qm2, qm3 := threeMembers(t)
	reports := func(n *netNode) (out []string) {
		for _, l := range n.log {
			if strings.HasPrefix(l, "AMQ9407W ") {
				out = append(out, l)
			}
		}
		return out
	}
	if got := reports(qm1); len(got) != 0 {
		t.Errorf("logged for equal definitions: %q", got)
	}
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(3) PUT(DISABLED) DESCR('mine')")
	w.pass(time.Second)
	if got := reports(qm1); len(got) != 0 {
		t.Errorf("logged for attributes that may differ: %q", got)
	}
	qm3.ok("ALTER QLOCAL(DCQ1) DEFBIND(OPEN) DEFPRTY(7)")
	w.pass(time.Second)
	for _, n := range []*netNode{qm1, qm2, qm3} {
		got := reports(n)
		if len(got) != 1 || !strings.Contains(got[0], "DEFBIND is OPEN at queue manager 'QM3' and NOTFIXED at 'QM2', DEFPRTY is 7 at queue manager 'QM3' and 0 at 'QM2'") {
			t.Errorf("%s reports %q", n.name, got)
		}
	}
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)") // no new difference
	w.pass(40 * 24 * time.Hour)               // republishing must not log it again
	if got := reports(qm1); len(got) != 1 {
		t.Errorf("reported again: %q", got)
	}
	qm3.ok("ALTER QLOCAL(DCQ1) DEFBIND(NOTFIXED) DEFPRTY(0)")
	qm2.ok("ALTER QLOCAL(DCQ1) DEFPSIST(NO)")
	w.pass(time.Second)
	if got := reports(qm1); len(got) != 2 || !strings.Contains(got[1], "DEFPSIST is NO at queue manager 'QM2' and YES at 'QM3'") {
		t.Errorf("another difference: %q", got)
	}
}
