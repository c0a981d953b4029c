package qmgr

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// routes returns the route of each message on the cluster transmission queue by seq, and the number of
// messages for each channel.
func (n *netNode) routes() (of map[uint64]string, to map[string]int) {
	of, to = map[uint64]string{}, map[string]int{}
	q := n.m.catalog.localQueue(sharedTransmitQ)
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
		of[msg.seq] = fmt.Sprint(msg.channel(), " ", msg.targetQ(), " ", msg.targetQMgr(), " ", msg.bind)
		to[msg.channel()]++
	}
	return of, to
}

// Reallocated messages keep their new route after a restart, because it is stored.
func TestReallocationOutlivesARestart(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	h, _ := qm1.open("DCQ1", putNotFixed)
	w.settle()
	// Both partners stop responding, but the channels have not noticed: their windows fill, and later messages wait.
	qm2.up, qm3.up = false, false
	for i := range 1200 {
		if _, reason := qm1.put(h, fmt.Sprintf("m%04d", i), true); reason != mqi.MQRC_NONE {
			t.Fatal(reason)
		}
	}
	_, before := qm1.routes()
	qm2.up = true
	qm2.crash()
	w.settle()
	want, after := qm1.routes()
	if before["TO.QM2"] < 200 || after["TO.QM2"] >= before["TO.QM2"] || after["TO.QM3"] <= before["TO.QM3"] {
		t.Fatalf("nothing was reallocated: %v, then %v", before, after)
	}
	qm1.apply(qm1.unsynced)
	qm1.crash()
	qm1.restore()
	got, _ := qm1.routes()
	for seq, route := range want {
		if got[seq] != route {
			t.Fatalf("message %d went %q, and after a restart %q", seq, route, got[seq])
		}
	}
	check(t, "messages", len(got), len(want))
}

// waitingFor leaves n unbound messages waiting at QM1 for QM3, which is down. No other instance is enabled.
func waitingFor(t *testing.T, n int) (w *clusterNet, qm1, qm2, qm3 *netNode) {
	w, qm1, qm2, qm3 = threeMembers(t)
	h := qm1.openNotFixed("DCQ1")
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	w.settle()
	qm3.crash()
	w.pass(5 * time.Second)
	qm1.putMany(h, "m", n)
	w.pass(time.Minute)
	if got := qm1.texts(sharedTransmitQ); len(got) < n {
		t.Fatalf("%d messages wait, want %d", len(got), n)
	}
	return w, qm1, qm2, qm3
}

// Messages that wait for a queue manager that is down are rerouted as soon as another instance is
// enabled or defined, or its channel runs again.
func TestWaitingMessages_GoToAnInstanceThatBecomesAvailable(t *testing.T) {
	t.Parallel()
	for name, opens := range map[string]func(w *clusterNet, qm1, qm2 *netNode){
		"enabled": func(_ *clusterNet, _, qm2 *netNode) { qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)") },
		"new":     func(_ *clusterNet, qm1, _ *netNode) { qm1.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED)") },
		"its channel runs": func(w *clusterNet, qm1, qm2 *netNode) {
			qm1.ok("STOP CHANNEL(TO.QM2)")
			qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
			w.pass(time.Minute)
			if len(qm1.texts(sharedTransmitQ)) < 600 {
				w.t.Fatal("messages left although no channel is running")
			}
			qm1.ok("START CHANNEL(TO.QM2)")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, qm1, qm2, qm3 := waitingFor(t, 600)
			opens(w, qm1, qm2)
			w.pass(time.Second)
			if got := len(qm1.texts("DCQ1")) + len(qm2.texts("DCQ1")); got != 600 {
				t.Errorf("%d of 600 messages found the instance", got)
			}
			qm3.start()
			w.pass(time.Hour)
			if got := len(qm3.texts("DCQ1")); got != 0 {
				t.Errorf("%d messages came to QM3 as well", got)
			}
		})
	}
}

// A change that is not published, such as new room on a full queue, is noticed at the channel's next failed retry.
func TestWaitingMessages_ReallocatedAtEveryFailedRetry(t *testing.T) {
	t.Parallel()
	w, qm1, _, _ := waitingFor(t, 4)
	qm1.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(0)")
	w.pass(10 * time.Minute)
	if got := qm1.texts("DCQ1"); len(got) != 0 {
		t.Fatalf("a full queue took %q", got)
	}
	qm1.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(100)")
	if got := qm1.texts("DCQ1"); len(got) != 0 {
		t.Fatalf("%q came before the attempt", got)
	}
	w.pass(time.Duration(qm1.m.channels.senders["TO.QM3"].def.Int("SHORTTMR")) * time.Second * 20)
	if got, want := qm1.texts("DCQ1"), []string{"m0", "m1", "m2", "m3"}; !slices.Equal(got, want) {
		t.Errorf("the queue has %q", got)
	}
}

// Moved messages that wait for a queue manager that is down are rerouted too, and groups stay whole.
// If their source queue is enabled again, they return to it.
func TestWaitingMessages_MovedOnes(t *testing.T) {
	t.Parallel()
	for _, open := range []string{"QM1", "QM2"} {
		t.Run(open, func(t *testing.T) {
			t.Parallel()
			w, qm1, qm2, qm3 := threeMembers(t)
			h := qm2.mustOpen("DCQ1", out|mqi.MQOO_BIND_NOT_FIXED)
			for i := range 6 {
				qm2.mustPut(h, fmt.Sprint(i), func(p *api.PutReq) {
					p.MD.Persistence = mqi.MQPER_PERSISTENT
					if i >= 3 {
						p.MD.GroupId, p.MD.MsgSeqNumber, p.MD.MsgFlags = mqi.MsgId{1}, int32(i-2), mqi.MQMF_MSG_IN_GROUP
					}
					if i == 5 {
						p.MD.MsgFlags = mqi.MQMF_LAST_MSG_IN_GROUP
					}
				})
			}
			qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
			w.settle()
			qm3.crash()
			w.pass(5 * time.Second)
			if res := qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 5}); len(res.Moved) != 6 {
				t.Fatalf("%+v", res)
			}
			w.pass(time.Minute)
			fate := "arrived 6 transit 0 refused 0 dead 0 expired 0 unknown 0 "
			if open == "QM1" {
				qm1.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED)")
			} else {
				qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
				fate = "arrived 0 transit 0 refused 6 dead 0 expired 0 unknown 0 MQRC_NO_DESTINATIONS_AVAILABLE 6"
			}
			w.pass(time.Second)
			n := map[string]*netNode{"QM1": qm1, "QM2": qm2}[open]
			if got := strings.Join(n.texts("DCQ1"), ""); got != "012345" {
				t.Errorf("%s has %q", open, got)
			}
			if got := shortFate(qm2.fate("DCQ1", 5)); got != fate {
				t.Errorf("the outcome is %q, want %q", got, fate)
			}
		})
	}
}

// DISPLAY CHSTATUS shows the number of bound waiting messages, but only if XQBOUND is requested by name.
func TestWaitingMessages_BoundOnesCounted(t *testing.T) {
	t.Parallel()
	_, qm1, _, _ := waitingFor(t, 5)
	qm1.putMany(qm1.openAt("DCQ1", "QM3", mqi.MQOO_OUTPUT), "addressed", 3)
	if got := qm1.show("DISPLAY CHSTATUS(TO.QM3) XQBOUND XQMSGSA", "XQBOUND", "XQMSGSA"); got != "3 8" {
		t.Errorf("bound and waiting: %q", got)
	}
	if got := qm1.show("DISPLAY CHSTATUS(TO.QM3) ALL", "XQBOUND"); got != "" {
		t.Errorf("ALL shows an attribute that IBM MQ does not have: %q", got)
	}
}
