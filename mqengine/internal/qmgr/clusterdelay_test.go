package qmgr

import (
	"testing"
	"time"
)

const testDelay = 5 * time.Second

// delayedMembers is threeMembers with a QM3 that applies its cluster changes after testDelay.
func delayedMembers(t *testing.T) (w *clusterNet, qm1, qm3 *netNode) {
	w, qm1, _, qm3 = threeMembers(t)
	qm3.crash()
	qm3.delay = testDelay
	qm3.start()
	w.pass(2 * time.Minute)
	return w, qm1, qm3
}

// wantShown fails unless each queue manager shows the value.
func wantShown(t *testing.T, command, key, want string, nodes ...*netNode) {
	t.Helper()
	for _, n := range nodes {
		if got := n.show(command, key); got != want {
			t.Errorf("%s: %s shows %s(%s), want %s", n.name, command, key, got, want)
		}
	}
}

func TestClusterDelay_ChangesTakeEffectLaterAndInOrder(t *testing.T) {
	const suspension, priority = "DISPLAY CLUSQMGR(QM3) SUSPEND", "DISPLAY QCLUSTER(DCQ1) WHERE(CLUSQMGR EQ QM3) CLWLPRTY"
	w, qm1, qm3 := delayedMembers(t)
	qm3.ok("SUSPEND QMGR CLUSTER(C1)", "ALTER QLOCAL(DCQ1) CLWLPRTY(7)")
	wantShown(t, "DISPLAY QLOCAL(DCQ1) CLWLPRTY", "CLWLPRTY", "7", qm3)
	if _, notYet := qm3.m.member.seenBy(w.now, "DCQ1"); len(notYet) == 0 {
		t.Error("the new priority counts as seen by all")
	}
	w.pass(time.Second)
	qm3.ok("RESUME QMGR CLUSTER(C1)", "ALTER QLOCAL(DCQ1) CLWLPRTY(3)")

	w.pass(testDelay - time.Second - time.Millisecond)
	wantShown(t, suspension, "SUSPEND", "NO", qm1, qm3)
	wantShown(t, priority, "CLWLPRTY", "0", qm1, qm3)
	w.pass(time.Millisecond)
	wantShown(t, suspension, "SUSPEND", "YES", qm1, qm3)
	wantShown(t, priority, "CLWLPRTY", "7", qm1, qm3)
	w.pass(time.Second)
	wantShown(t, suspension, "SUSPEND", "NO", qm1, qm3)
	wantShown(t, priority, "CLWLPRTY", "3", qm1, qm3)
}

func TestClusterDelay_AcceptedChangesSurviveACrash(t *testing.T) {
	w, qm1, qm3 := delayedMembers(t)
	qm3.ok("RESUME QMGR CLUSTER(C1)")
	w.pass(time.Second)
	qm3.ok("SUSPEND QMGR CLUSTER(C1)")
	w.pass(testDelay - time.Second)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(7)")
	qm3.crash()
	qm3.start()
	w.pass(2 * time.Minute)
	wantShown(t, "DISPLAY CLUSQMGR(QM3) SUSPEND", "SUSPEND", "YES", qm1, qm3)
	wantShown(t, "DISPLAY QCLUSTER(DCQ1) WHERE(CLUSQMGR EQ QM3) CLWLPRTY", "CLWLPRTY", "7", qm1, qm3)
	if _, stored := qm3.disk.records[delayedPrefix+"C1"]; stored {
		t.Error("the next start would suspend QM3 again")
	}
}

func TestClusterDelay_LocalPutsFollowThePublishedPriority(t *testing.T) {
	w, _, qm3 := delayedMembers(t)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(5) CLWLUSEQ(ANY)")
	w.pass(testDelay)
	w.nodes[1].ok("ALTER QLOCAL(DCQ1) CLWLPRTY(3)")
	h, _ := qm3.open("DCQ1", putNotFixed)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(0)")
	if res, _ := qm3.put(h, "early", true); res.ResolvedQMgrName != "QM3" {
		t.Errorf("a put before the publication went to %s", res.ResolvedQMgrName)
	}
	w.pass(testDelay)
	if res, _ := qm3.put(h, "late", true); res.ResolvedQMgrName != "QM2" {
		t.Errorf("a put after the publication went to %s", res.ResolvedQMgrName)
	}
}
