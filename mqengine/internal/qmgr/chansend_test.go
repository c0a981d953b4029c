package qmgr

import (
	"testing"
	"time"
)

func TestSender_RecordChangesDuringAnAttempt_RetriesAtOnce(t *testing.T) {
	t.Parallel()
	for name, failures := range map[string]int{"first attempt": 0, "after the quick retries": 8} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _, qm2, qm3 := threeMembers(t)
			publish := func(addr string) {
				qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CONNAME('" + conname(addr) + "')")
				w.pass(time.Millisecond)
			}
			timeOut := func() {
				qm2.step(LinkDown{Link: qm2.hanging[len(qm2.hanging)-1], Reason: "i/o timeout"})
			}
			publish(silentAddr)
			qm2.ok("STOP CHANNEL(TO.QM3)", "START CHANNEL(TO.QM3)")
			for range failures {
				timeOut()
				w.pass(time.Minute)
			}
			check(t, "attempts", len(qm2.hanging), failures+1)

			publish(qm3.addr)
			timeOut()
			w.pass(time.Millisecond)
			check(t, "sender", qm2.show("DISPLAY CHSTATUS(TO.QM3)", "STATUS"), "RUNNING")
		})
	}
}

func TestSender_RecordChangesDuringAnAttempt_RetriesOnlyOnce(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := threeMembers(t)
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) CONNAME('" + conname(silentAddr) + "')")
	w.pass(time.Millisecond)
	qm2.ok("STOP CHANNEL(TO.QM3)", "START CHANNEL(TO.QM3)")
	qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) DESCR('new')")
	w.pass(time.Millisecond)
	for range 2 {
		qm2.step(LinkDown{Link: qm2.hanging[len(qm2.hanging)-1], Reason: "i/o timeout"})
		w.pass(time.Millisecond)
	}
	check(t, "attempts", len(qm2.hanging), 2)
}
