package qmgr

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
)

// rebuild gives a node an empty disk and a new QMID, and joins it to the cluster again.
func (n *netNode) rebuild(to *netNode, full bool) {
	n.crash()
	n.disk = diskState{map[string][]byte{}, map[[2]uint64][]byte{}, map[store.BodyID][]byte{}}
	var fx Effects
	if err := Create(n.net.now, n.name, n.name+"_2026-03-02_12.00.00", &fx); err != nil {
		n.net.t.Fatal(err)
	}
	n.apply(fx.Unit.Ops)
	clear(n.net.cut)
	n.start()
	n.joinCluster(to, full)
	n.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES)")
	n.net.pass(time.Minute)
}

// callUnconfirmed runs a request on qm1, and breaks its links before qm3 gets the batch.
func callUnconfirmed(w *clusterNet, qm1 *netNode, req api.Request) {
	w.cut["QM1>QM3"] = true
	qm1.tag++
	qm1.step(Call{Conn: 1, Tag: qm1.tag, Request: req})
	qm1.cutLinks()
	w.settle()
}

// messageInDoubt returns a cluster in which QM1 has one unbound message in doubt with QM3.
func messageInDoubt(t *testing.T) (w *clusterNet, qm1, qm2, qm3 *netNode) {
	w, qm1, qm2, qm3 = threeMembers(t)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(5)")
	w.pass(time.Second)
	h := qm1.openNotFixed("DCQ1")
	qm1.lastBody++
	qm1.bodies[qm1.lastBody] = []byte("doubt")
	callUnconfirmed(w, qm1, api.PutReq{Handle: h, MD: mqi.NewMD(), Body: BodyRef{ID: qm1.lastBody, Len: 5}})
	return w, qm1, qm2, qm3
}

func (n *netNode) doubtWithQM3() string {
	return n.show("DISPLAY CHSTATUS(TO.QM3) INDOUBT STATUS", "INDOUBT", "STATUS")
}

func TestRebuilt_OnlyClusterRecordsInDoubt_RejoinsByItself(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	callUnconfirmed(w, qm1, api.CommandReq{Command: parsed(t, "DEFINE QLOCAL(DCQ1) CLUSTER(C1)")})
	if got := qm1.doubtWithQM3(); got != "YES RETRYING" {
		t.Fatalf("before the rebuild: %s", got)
	}
	qm3.rebuild(qm1, false)
	if got := qm1.doubtWithQM3(); got != "NO RUNNING" {
		t.Errorf("after the rebuild: %s", got)
	}
}

func TestRebuilt_MessageInDoubt_WaitsForResolveAlone(t *testing.T) {
	t.Parallel()
	for action, want := range map[string]int{"BACKOUT": 1, "COMMIT": 0} {
		w, qm1, qm2, qm3 := messageInDoubt(t)
		qm3.rebuild(qm1, false)
		arrived := func() int { return len(qm2.texts("DCQ1")) + len(qm3.texts("DCQ1")) }
		if got := qm1.show("DISPLAY CHSTATUS(TO.QM3) ALL", "LSTERRID"); got != "AMQ9507E" || arrived() > 0 {
			t.Fatalf("before %s: error %q, and %d have arrived", action, got, arrived())
		}
		qm1.ok("RESOLVE CHANNEL(TO.QM3) ACTION(" + action + ")")
		w.settle()
		if got := qm1.doubtWithQM3(); got != "NO RUNNING" || arrived() != want {
			t.Errorf("after %s: %s, and %d have arrived", action, got, arrived())
		}
	}
}

func TestResolve_MemberGoneForGood_FreesTheMessage(t *testing.T) {
	t.Parallel()
	for _, history := range []string{"lost", "removed", "removed before a restart"} {
		w, qm1, qm2, qm3 := messageInDoubt(t)
		qm3.crash()
		if history != "lost" {
			qm1.ok("RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM3) QUEUES(YES)")
		}
		if history == "removed before a restart" {
			qm1.crash()
			qm1.start()
		}
		w.pass(5 * time.Minute)
		if got := qm1.show("DISPLAY CHSTATUS(TO.QM3) INDOUBT", "INDOUBT"); got != "YES" {
			t.Errorf("%s: INDOUBT is %q", history, got)
		}
		qm1.ok("RESOLVE CHANNEL(TO.QM3) ACTION(BACKOUT)")
		w.settle()
		if got := qm2.texts("DCQ1"); !slices.Equal(got, []string{"doubt"}) {
			t.Errorf("%s: QM2 has %q", history, got)
		}
	}
}

func TestRebuilt_OwnOldInstance_IsListedAndGetsNothing(t *testing.T) {
	t.Parallel()
	_, qm1, qm2, qm3 := threeMembers(t)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(9)")
	qm3.net.pass(time.Second)
	qm3.rebuild(qm1, false)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLUSEQ(ANY)")
	qm3.putMany(qm3.openNotFixed("DCQ1"), "m", 4)
	qm3.net.pass(time.Second)
	if got := depths("DCQ1", qm2, qm3); got != "2 2" {
		t.Errorf("QM2 and QM3 get %s, want 2 2", got)
	}
	listed := qm3.call(api.InstancesReq{Queues: []string{"DCQ1"}}).Result.(*api.InstancesResult).Instances
	if !slices.ContainsFunc(listed, func(in api.Instance) bool { return in.QMgr == "QM3" && !in.Local && !reachable(in.Status) }) {
		t.Errorf("no unreachable old instance in %+v", listed)
	}
}
