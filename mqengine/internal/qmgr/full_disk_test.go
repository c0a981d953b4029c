package qmgr

import (
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

func TestFullDisk_ChannelGoesOnAsSoonAsThereIsRoom(t *testing.T) {
	t.Parallel()
	for _, attributes := range []string{"MRRTY(10)", "MRRTY(0)", "MRTMR(60000)"} {
		for _, shortage := range []time.Duration{time.Second, 15 * time.Second, 12 * time.Minute} {
			w, qm1, _, qm3 := threeMembers(t)
			qm3.ok("ALTER CHANNEL(TO.QM3) CHLTYPE(CLUSRCVR) "+attributes, "STOP CHANNEL(TO.QM3)", "START CHANNEL(TO.QM3)")
			w.pass(2 * time.Minute)
			qm3.step(Space{Low: true})
			qm1.putMany(qm1.openAt("DCQ1", "QM3", out), "m", 6)
			w.pass(shortage)
			name := attributes + " " + shortage.String()
			check(t, name+": channel", qm3.show("DISPLAY CHSTATUS(TO.QM3) WHERE(RQMNAME EQ QM1)", "STATUS"), "PAUSED")
			qm3.step(Space{})
			w.pass(100 * time.Millisecond)
			check(t, name+": depth", depths("DCQ1", qm3), "6")
		}
	}
}

func TestFullDisk_OnlyALongShortageSendsMessagesElsewhere(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLPRTY(5)")
	w.pass(time.Second)
	h := qm1.openNotFixed("DCQ1")
	qm3.step(Space{Low: true})
	for range 9 {
		qm1.putMany(h, "early", 1)
		w.pass(time.Second)
	}
	check(t, "after a short shortage", depths("DCQ1", qm2, qm3), "0 0")
	w.pass(2 * time.Second)
	check(t, "the messages behind the four batches in doubt", depths("DCQ1", qm2, qm3), "5 0")
	for range 10 {
		w.pass(time.Minute) // beyond the heartbeats
		qm1.putMany(h, "late", 1)
	}
	check(t, "new messages", depths("DCQ1", qm2, qm3), "15 0")
	qm3.step(Space{})
	w.pass(100 * time.Millisecond)
	qm1.putMany(h, "after", 2)
	check(t, "with room", depths("DCQ1", qm2, qm3), "15 6")
}

func TestFullDisk_MoveAndDeadLetterWaitToo(t *testing.T) {
	t.Parallel()
	w, qm2, qm3 := stranded(t, 3, "PUT(DISABLED)")
	qm3.ok("DEFINE QLOCAL(DEAD)", "ALTER QMGR DEADQ(DEAD)")
	qm3.step(Space{Low: true})
	qm2.put(qm2.openAt("NO.SUCH", "QM3", out), "lost", true)
	check(t, "moved", len(qm2.move(api.MoveReq{}).Moved), 3)
	w.pass(15 * time.Second)
	qm3.step(Space{})
	w.pass(time.Second)
	check(t, "depths", depths("DCQ1", qm3)+" "+depths("DEAD", qm3), "3 1")
}

func TestFullDisk_LateReplyPausesNoChannel(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	qm3.step(Space{Low: true})
	qm1.put(qm1.openAt(call.TemporaryPrefix+"GONE", "QM3", out), "reply", true)
	w.pass(time.Second)
	check(t, "discarded", qm3.m.queues.lateReplies, 1)
}
