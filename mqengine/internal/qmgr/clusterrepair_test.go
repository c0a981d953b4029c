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

// REFRESH CLUSTER loses no message that waits for a channel, whether bound or not and committed or not.
func TestRefreshKeepsWaitingMessages(t *testing.T) {
	for _, repos := range []string{"NO", "YES"} {
		w, qm1, qm2, qm3 := threeMembers(t)
		qm4 := w.add("QM4")
		qm4.joinCluster(qm1, false)
		w.pass(time.Second)
		bound, fixed := qm4.openAt("DCQ1", "QM3", mqi.MQOO_OUTPUT), qm4.openNotFixed("DCQ1")
		qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
		w.settle()
		qm4.ok("STOP CHANNEL(TO.QM3)")
		qm4.putMany(bound, "bound", 3)
		qm4.putMany(fixed, "free", 3)
		qm4.lastBody++
		qm4.bodies[qm4.lastBody] = []byte("unit")
		if r := qm4.call(api.PutReq{Handle: bound, MD: mqi.NewMD(), PMO: mqi.PMO{Options: mqi.MQPMO_SYNCPOINT}, Body: BodyRef{ID: qm4.lastBody, Len: 4}}); r.Reason != mqi.MQRC_NONE {
			t.Fatal(r.Reason)
		}
		qm4.ok("REFRESH CLUSTER(C1) REPOS(" + repos + ")")
		w.pass(time.Second)
		if r := qm4.call(api.CommitReq{}); r.Reason != mqi.MQRC_NONE {
			t.Fatal(r.Reason)
		}
		qm4.ok("START CHANNEL(TO.QM3)")
		w.pass(time.Minute)
		got := qm3.texts("DCQ1")
		slices.Sort(got)
		if want := []string{"bound0", "bound1", "bound2", "free0", "free1", "free2", "unit"}; !slices.Equal(got, want) {
			t.Errorf("REPOS(%s): QM3 has %v; waiting %v %q", repos, got, qm4.texts(sharedTransmitQ), qm4.log)
		}
	}
}

// After REFRESH CLUSTER, the only full repository recovers all records from the members.
func TestRefreshOfTheOnlyFullRepository(t *testing.T) {
	w := newClusterNet(t)
	fr, a, b := w.add("FR"), w.add("A"), w.add("B")
	fr.joinCluster(a, true)
	for _, n := range []*netNode{a, b} {
		n.joinCluster(fr, false)
		n.ok("DEFINE QLOCAL(Q) CLUSTER(C1) DEFBIND(NOTFIXED)")
	}
	w.pass(time.Minute)
	h := fr.openNotFixed("Q")
	fr.ok("REFRESH CLUSTER(C1)")
	w.pass(time.Second)
	if got := fr.show("DISPLAY QCLUSTER(Q)", "CLUSQMGR"); got != "A\nB" {
		t.Errorf("after REFRESH it sees %q", got)
	}
	fr.putMany(h, "m", 4)
	b.ok("ALTER QLOCAL(Q) PUT(DISABLED)")
	w.pass(time.Second)
	if got := a.show("DISPLAY QCLUSTER(Q) WHERE(PUT EQ DISABLED)", "CLUSQMGR"); got != "B" {
		t.Errorf("a subscription is lost: A sees %q disabled", got)
	}
	if got := depths("Q", a, b); got != "2 2" {
		t.Errorf("the members got %s of 4", got)
	}
}

// RESET CLUSTER with QUEUES(NO) leaves the queues in every repository until they expire, but no message
// is routed to them. QUEUES(YES) removes them. The command also works for a queue manager that has
// not published for more than 30 days.
func TestResetClusterKeepsOrRemovesQueues(t *testing.T) {
	for queues, want := range map[string]string{"NO": "QM2\nQM3", "YES": "QM2"} {
		w, qm1, qm2, qm3 := threeMembers(t)
		qm4 := w.add("QM4")
		qm4.joinCluster(qm2, false)
		w.pass(time.Second)
		h := qm4.openNotFixed("DCQ1")
		qm1.ok("RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM3) QUEUES(" + queues + ")")
		w.pass(time.Second)
		for _, n := range []*netNode{qm1, qm2, qm4} {
			if got := n.show("DISPLAY QCLUSTER(DCQ1)", "CLUSQMGR"); got != want {
				t.Errorf("QUEUES(%s): %s sees %q", queues, n.name, got)
			}
			if got := n.show("DISPLAY CLUSQMGR(QM3)", "CLUSQMGR"); got != "" {
				t.Errorf("QUEUES(%s): %s still knows %q", queues, n.name, got)
			}
		}
		qm4.putMany(h, "m", 4)
		w.pass(time.Second)
		if got := depths("DCQ1", qm2, qm3); got != "4 0" {
			t.Errorf("QUEUES(%s): %s of 4", queues, got)
		}
		qm3.ok("REFRESH CLUSTER(C1)")
		w.pass(time.Second)
		qm4.putMany(h, "m", 4)
		w.pass(time.Second)
		if got := depths("DCQ1", qm2, qm3); got != "6 2" {
			t.Errorf("QUEUES(%s), after REFRESH at QM3: %s of 8", queues, got)
		}
	}
	w, qm1, _, qm3 := threeMembers(t)
	qm3.crash()
	w.pass(40 * 24 * time.Hour)
	qm1.ok("RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM3) QUEUES(YES)")
	if ids := qm1.m.member.repo.QMIDs("C1", "QM3"); len(ids) != 0 {
		t.Errorf("RESET CLUSTER did not remove a member that was down for 40 days: %v", ids)
	}
	qm1.ok("RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM3)") // for members that have missed the removal
	w.pass(31 * 24 * time.Hour)
	res := qm1.mqsc("RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM3)")
	if !res.Failed || !strings.Contains(res.Responses[0].Text, "run REFRESH CLUSTER(C1)") {
		t.Errorf("RESET CLUSTER after the tombstones have expired: %v", res)
	}
}

// A publication that the transmission queue refuses survives a crash. Otherwise the other members
// would route by the old record for a month.
func TestUnsentPublication_SurvivesACrash(t *testing.T) {
	for _, refuses := range []string{"PUT(DISABLED)", "MAXDEPTH(0)"} {
		w, qm1, qm2, qm3 := threeMembers(t)
		qm1.ok("ALTER QLOCAL("+sharedTransmitQ+") "+refuses, "DEFINE QLOCAL(DCQ1) CLUSTER(C1) CLWLRANK(9)")
		qm1.ok("ALTER QLOCAL(DCQ1) CLWLRANK(3)") // the two updates must arrive in order
		w.pass(time.Minute)
		for range 2 {
			qm1.crash()
			w.pass(time.Second)
			qm1.start()
			w.pass(time.Minute)
		}
		for _, n := range []*netNode{qm2, qm3} {
			if got := n.show("DISPLAY QCLUSTER(DCQ1) CLUSQMGR", "CLUSQMGR"); got != "QM2\nQM3" {
				t.Fatalf("%s: %s sees %q before anything can be sent", refuses, n.name, got)
			}
		}
		qm1.ok("ALTER QLOCAL(" + sharedTransmitQ + ") PUT(ENABLED) MAXDEPTH(5000)")
		w.pass(time.Minute)
		for _, n := range []*netNode{qm2, qm3} {
			if got := n.show("DISPLAY QCLUSTER(DCQ1) CLUSQMGR CLWLRANK", "CLUSQMGR", "CLWLRANK"); got != "QM1 3\nQM2 0\nQM3 0" {
				t.Errorf("%s: %s sees %q", refuses, n.name, got)
			}
		}
		for key := range qm1.disk.records {
			if strings.HasPrefix(key, unsentPrefix) {
				t.Errorf("%s: %s is still on disk", refuses, key)
			}
		}
	}
}

// The number of unsent publications is bounded while the transmission queue refuses them, yet all members
// get the final state. This holds for partial and full repositories, and after a crash.
func TestUnsentPublications_AreBounded(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, at := range []string{"QM1", "QM3"} {
		for _, crashes := range []bool{false, true} {
			t.Run(fmt.Sprint(at, crashes), func(t *testing.T) {
				t.Parallel()
				w, qm1, qm2, qm3 := threeMembers(t)
				n := map[string]*netNode{"QM1": qm1, "QM3": qm3}[at]
				if _, reason := qm3.open("LATE", out|mqi.MQOO_BIND_NOT_FIXED); reason != mqi.MQRC_UNKNOWN_OBJECT_NAME {
					t.Fatal(reason) // the failed open subscribes QM3 to LATE
				}
				n.ok("ALTER QLOCAL("+sharedTransmitQ+") PUT(DISABLED)", "DEFINE QLOCAL(MANY) CLUSTER(C1)")
				for i := range unsentMax + 10 {
					n.ok(fmt.Sprintf("ALTER QLOCAL(MANY) CLWLRANK(%d)", i%10))
				}
				n.ok("DEFINE QLOCAL(LATE) CLUSTER(C1) CLWLRANK(7)")
				if len(n.m.member.unsent) != unsentMax || !n.m.member.lost["C1"] {
					t.Errorf("%d commands wait, lost: %v", len(n.m.member.unsent), n.m.member.lost)
				}
				if crashes {
					n.crash()
					w.pass(time.Second)
					n.start()
				}
				n.ok("ALTER QLOCAL(" + sharedTransmitQ + ") PUT(ENABLED)")
				w.pass(time.Minute)
				for _, other := range []*netNode{qm1, qm2, qm3} {
					if got := other.show("DISPLAY QCLUSTER(LATE) CLUSQMGR CLWLRANK", "CLUSQMGR", "CLWLRANK"); got != at+" 7" {
						t.Errorf("%s sees LATE at %q", other.name, got)
					}
				}
				if len(n.m.member.unsent)+len(n.m.member.lost)+n.m.member.unsentSize != 0 {
					t.Errorf("%d commands of %d bytes still wait, lost: %v", len(n.m.member.unsent), n.m.member.unsentSize, n.m.member.lost)
				}
				for key := range n.disk.records {
					if strings.HasPrefix(key, unsentPrefix) || strings.HasPrefix(key, lostPrefix) {
						t.Errorf("%s is still on disk", key)
					}
				}
			})
		}
	}
}

// One step puts at most unsentBatch of the waiting commands.
func TestUnsentPublications_GoInBatches(t *testing.T) {
	t.Parallel()
	w, qm1, _, _ := threeMembers(t)
	qm1.ok("ALTER QLOCAL("+sharedTransmitQ+") PUT(DISABLED)", "DEFINE QLOCAL(MANY) CLUSTER(C1)")
	for i := range 3 * unsentBatch {
		qm1.ok(fmt.Sprintf("ALTER QLOCAL(MANY) CLWLRANK(%d)", i%10))
	}
	qm1.ok("ALTER QLOCAL(" + sharedTransmitQ + ") PUT(ENABLED)")
	w.now = qm1.m.member.unsentAt
	for steps, before := 0, len(qm1.m.member.unsent); before > 0; steps++ {
		if at := qm1.m.NextDeadline(); at.After(w.now) || steps > 3 {
			t.Fatalf("%d wait after %d steps, until %s", before, steps, at.Sub(w.now))
		}
		qm1.step(Tick{})
		left := len(qm1.m.member.unsent)
		if before-left > unsentBatch {
			t.Errorf("%d in one step", before-left)
		}
		before = left
	}
}

// A publication waits behind a message that the receiver is retrying to put. Meanwhile the senders
// show RUNNING, but the receiver's view of the cluster is outdated.
func TestPublicationWaitsBehindRetries(t *testing.T) {
	w, qm1, qm2, qm3 := threeMembers(t)
	for _, n := range []*netNode{qm1, qm2} {
		n.ok("STOP CHANNEL(TO.QM3)")
		n.putMany(n.openAt("DCQ1", "QM3", mqi.MQOO_OUTPUT), n.name, 3)
	}
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm2.ok("ALTER QLOCAL(DCQ1) CLWLRANK(9)")
	qm1.ok("START CHANNEL(TO.QM3)")
	qm2.ok("START CHANNEL(TO.QM3)")
	sees := func() string {
		return qm3.show("DISPLAY QCLUSTER(DCQ1) CLWLRANK WHERE(CLUSQMGR EQ QM2)", "CLWLRANK")
	}
	w.pass(25 * time.Second)
	for _, n := range []*netNode{qm1, qm2} {
		if got := n.show("DISPLAY CHSTATUS(TO.QM3) STATUS INDOUBT", "STATUS", "INDOUBT"); got != "RUNNING YES" {
			t.Errorf("the channel of %s is %q", n.name, got)
		}
	}
	if got := qm3.show("DISPLAY CHSTATUS(TO.QM3) STATUS", "STATUS"); got != "PAUSED\nPAUSED" || sees() != "0" {
		t.Errorf("QM3's receivers are %q, and it sees rank %s", got, sees())
	}
	w.pass(10 * time.Second)
	if sees() != "9" {
		t.Errorf("QM3 sees rank %s after all retries", sees())
	}
	if got := qm3.texts("SYSTEM.DEAD.LETTER.QUEUE"); len(got) != 6 {
		t.Errorf("dead letters %q", got)
	}
}
