package qmgr

import (
	"testing"
	"time"
)

func TestReallocation_CommandsAvoidABrokenReceiver(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm2.ok("DEFINE QLOCAL(Q) CLUSTER(C1)")
	w.pass(time.Second)
	qm3.openNotFixed("Q")
	qm3.ok("DEFINE CHANNEL(A.QM3) CHLTYPE(CLUSRCVR) CONNAME('nowhere(1414)') CLUSTER(C1) SHORTTMR(600)")
	w.pass(time.Second)
	for _, rank := range []string{"3", "7"} { // the first command finds the channel inactive, and the second retrying
		qm2.ok("ALTER QLOCAL(Q) CLWLRANK(" + rank + ")")
		w.pass(time.Second)
		check(t, "the rank on QM3", qm3.show("DISPLAY QCLUSTER(Q) CLWLRANK", "CLWLRANK"), rank)
	}
	check(t, "the broken channel", qm1.show("DISPLAY CHSTATUS(A.QM3)", "STATUS"), "RETRYING")
	check(t, "waiting commands", len(qm1.m.queues.commandsTo)+len(qm1.m.queues.tickets), 0)
}
