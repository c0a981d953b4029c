package qmgr

import (
	"testing"
	"time"
)

func TestRestart_ClockWasSetBack_MessagesAge(t *testing.T) {
	t.Parallel()
	w := newClusterNet(t)
	qm := w.add("QM1")
	qm.ok("DEFINE QLOCAL(Q) MONQ(HIGH)")
	qm.putMany(qm.openNotFixed("Q"), "m", 1)
	qm.crash()
	w.now = w.now.Add(-time.Hour)
	qm.start()
	w.pass(40 * time.Second)
	if got := qm.show("DISPLAY QSTATUS(Q) MSGAGE", "MSGAGE"); got != "40" {
		t.Errorf("MSGAGE is %s, want 40", got)
	}
}
