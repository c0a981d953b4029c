package repository

import (
	"fmt"
	"reflect"
	"testing"
)

func (n *node) changes() []Change { return n.repo.Changes(false, func(uint64) bool { return false }) }

func (n *node) catchUp(life uint64) {
	n.do(func(fx *Effects) { n.repo.CatchUp(n.now(), life, fx) })
}

func TestChangeLog_IsCompactedAndSurvivesRestarts(t *testing.T) {
	w := newNetwork(t)
	n := w.add("QM1")
	n.join("", true)
	n.define(queue("STAYS", "C1"))
	n.define(queue("GOES", "C1"))
	n.drop("GOES")
	for i := range KeptChanges + 50 {
		o := queue("BUSY", "C1")
		mustSet(o, "DESCR", fmt.Sprint(i))
		n.define(o)
	}
	expect := func(want string) {
		t.Helper()
		before, got := n.changes(), ""
		for _, c := range before[:len(before)-KeptChanges+1] {
			got += fmt.Sprintln(c.Number, c.Name, c.What, c.Snapshot)
		}
		if got != want {
			t.Errorf("the log begins with\n%swant\n%s", got, want)
		}
		if n.restart(); !reflect.DeepEqual(before, n.changes()) {
			t.Error("a restart changes the log")
		}
	}
	expect("1 TO.QM1 DEFINED true\n2 STAYS DEFINED true\n4 GOES DELETED true\n55 BUSY ALTERED false\n")
	w.wait(day(31)) // renewals are not logged, and the tombstone expires
	n.drop("STAYS")
	expect("1 TO.QM1 DEFINED true\n56 BUSY ALTERED false\n")
	n.drop("BUSY")
	n.member = Membership{}
	n.update()
	if w.wait(day(31)); len(n.stored) > 0 {
		t.Errorf("%d records are left of the cluster", len(n.stored))
	}
}

// A restored member needs the snapshot: it already received all commands, so none is queued for it.
func TestCatchUp_Restored_GetsTheSnapshot(t *testing.T) {
	w, qm1, qm2, qm3 := basicCluster(t)
	backups := []backup{qm1.backup(), qm3.backup()}
	qm2.drop("DCQ1")
	w.settle()
	for i, n := range []*node{qm1, qm3} {
		n.restore(backups[i], 0)
		for n.catchUp(1); n.repo.CatchingUp(); {
			w.deliver(w.pending()[0], 0)
		}
		w.want(n, "DCQ1", "QM3:ENABLED")
	}
}

func TestCatchUp_OnlyAFreshAnswerCounts(t *testing.T) {
	w, qm1, _, qm3 := basicCluster(t)
	flush := func(wires ...string) {
		for _, wire := range wires {
			for len(w.wires[wire]) > 0 {
				w.deliver(wire, 0)
			}
		}
	}
	qm3.catchUp(1)
	flush("QM3>TO.QM1")
	qm3.restart()
	qm3.catchUp(2)
	if flush("QM1>TO.QM3"); !qm3.repo.CatchingUp() {
		t.Fatal("the answer to an earlier start ended the catch-up")
	}
	qm1.catchUp(1)
	if flush("QM3>TO.QM1", "QM1>TO.QM3"); !qm3.repo.CatchingUp() {
		t.Fatal("a full repository answers before it has caught up")
	}
	qm1.restart()
	qm1.catchUp(2)
	if flush("QM1>TO.QM2", "QM2>TO.QM1", "QM1>TO.QM3"); qm3.repo.Behind("C1") {
		t.Fatal("a full repository that has caught up does not answer")
	}
}

func TestCatchUp_LostRequest_IsRepeated(t *testing.T) {
	w, _, _, qm3 := basicCluster(t)
	qm3.catchUp(1)
	clear(w.wires)
	if w.wait(CatchUpWait + firstPause); qm3.repo.Behind("C1") {
		t.Error("QM3 is still behind")
	}
}
