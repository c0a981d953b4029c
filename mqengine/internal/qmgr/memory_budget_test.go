package qmgr

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const oneMiB = "ALTER QMGR CUSTOM('NPMEMORY(1)')"

// tenth returns a text of which ten fit in oneMiB.
func tenth(n int) string { return fmt.Sprintf("%100000d", n) }

func nonpersistent(req *api.PutReq) { req.MD.Persistence = mqi.MQPER_NOT_PERSISTENT }

func wantRefusal(t *testing.T, got Reply, reason mqi.Reason, limit string) {
	t.Helper()
	if got.Reason != reason || !strings.Contains(got.Detail, limit) {
		t.Errorf("got %v: %s; want %v: %s", got.Reason, got.Detail, reason, limit)
	}
}

func TestMemory_PutsAreRefusedAtTheBudget(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)", oneMiB)
	r.crash()
	c := r.connect(7, "app")
	h := r.open(c, "Q", in|out)
	for i := range 5 {
		r.put(c, h, tenth(i))
		r.put(c, h, tenth(i), inUnit)
	}
	wantRefusal(t, r.call(c, r.putReq(h, tenth(0))), mqi.MQRC_Q_SPACE_NOT_AVAILABLE, "1 MiB")
	inProperty := func(req *api.PutReq) { req.Props = []mqi.Property{{Name: "p", Value: []byte(tenth(0))}} }
	wantRefusal(t, r.call(c, r.putReq(h, "x", inProperty)), mqi.MQRC_Q_SPACE_NOT_AVAILABLE, "1 MiB")
	r.put(c, h, tenth(0), persistent)
	r.must(c, getReq(h, 0))
	r.put(c, h, tenth(0))
	r.define("ALTER QMGR CUSTOM('NPMEMORY(2)')")
	r.put(c, h, tenth(0))
	r.must(c, api.BackReq{})
	r.must(c, api.CloseReq{Handle: h})
	r.define("DELETE QLOCAL(Q) PURGE")
	check(t, "memory in use", r.m.queues.memory, 0)
	for _, bad := range []string{"0", "-1", "1GB", "", "99999999999999999999"} {
		if got := r.mqsc("ALTER QMGR CUSTOM('NPMEMORY(" + bad + ")')"); !strings.Contains(got, "takes MiB") {
			t.Errorf("NPMEMORY(%s): %s", bad, got)
		}
	}
}

func TestMemory_CountsLargePropertiesOfPersistentMessages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q)", oneMiB)
	inProperty := func(req *api.PutReq) { req.Props = []mqi.Property{{Name: "p", Value: []byte(tenth(0))}} }
	c := r.connect(7, "app")
	h := r.open(c, "Q", in|out)
	for range 10 {
		r.put(c, h, "x", persistent, inProperty)
	}
	r.crash()
	h = r.open(r.connect(c, "app"), "Q", in|out)
	wantRefusal(t, r.call(c, r.putReq(h, "x", persistent, inProperty)), mqi.MQRC_Q_SPACE_NOT_AVAILABLE, "large properties")
	for range 1000 {
		r.put(c, h, "x", persistent, region("EU"))
	}
	r.must(c, getReq(h, 0))
	r.put(c, h, "x", persistent, inProperty)
	r.drain(c, h)
	check(t, "memory in use", r.m.queues.memory, 0)
}

func TestPut_RefusalNamesItsLimit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.define("DEFINE QLOCAL(Q) MAXMSGL(1000)", "ALTER QMGR MAXMSGL(60000)")
	c := r.connect(7, "app")
	h := r.open(c, "Q", in|out)
	r.put(c, h, "kept")
	wantRefusal(t, r.call(c, r.putReq(h, tenth(0))), mqi.MQRC_MSG_TOO_BIG_FOR_Q_MGR, "MAXMSGL(60000)")
	wantRefusal(t, r.call(c, r.putReq(h, longText())), mqi.MQRC_MSG_TOO_BIG_FOR_Q, "MAXMSGL(1000)")
	r.step(Space{Room: 10_000})
	inSegments := func(req *api.PutReq) { req.MD.MsgFlags = mqi.MQMF_SEGMENTATION_ALLOWED }
	wantRefusal(t, r.call(c, r.putReq(h, longText(), persistent, inSegments)), mqi.MQRC_Q_SPACE_NOT_AVAILABLE, "reserve")
	r.define("ALTER QLOCAL(Q) MAXDEPTH(1)")
	wantRefusal(t, r.call(c, r.putReq(h, "x")), mqi.MQRC_Q_FULL, "MAXDEPTH(1)")
	check(t, "get", r.get(c, h, 0), "kept")
}

// takeAll gets the messages of DCQ1 until no more arrive, and counts them.
func (n *netNode) takeAll() (count int) {
	h := n.mustOpen("DCQ1", in)
	for n.call(getReq(h, 0)).Reason == mqi.MQRC_NONE {
		count++
		n.net.pass(time.Second)
	}
	return count
}

func (n *netNode) sendTenths(to *netNode, count int) {
	h := n.openAt("DCQ1", to.name, out)
	for i := range count {
		n.mustPut(h, tenth(i), nonpersistent)
	}
}

func TestMemory_ChannelPausesAndDiscardsNothing(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	qm3.ok(oneMiB)
	qm1.sendTenths(qm3, 40)
	w.pass(7 * time.Minute) // beyond the message retries and the heartbeat's timeout
	check(t, "depth", depths("DCQ1", qm3), "11")
	check(t, "channel", qm3.show("DISPLAY CHSTATUS(TO.QM3) WHERE(RQMNAME EQ QM1)", "STATUS"), "PAUSED")
	check(t, "received", qm3.takeAll(), 40)
	check(t, "memory in use", qm1.m.queues.memory+qm3.m.queues.memory, 0)
}

func TestMemory_FullMembersStillSendToEachOther(t *testing.T) {
	t.Parallel()
	_, qm1, qm2, _ := threeMembers(t)
	qm1.ok("DEFINE QLOCAL(DCQ1)", "ALTER CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) NPMSPEED(NORMAL)")
	qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) NPMSPEED(NORMAL)")
	qm1.ok(oneMiB, "STOP CHANNEL(TO.QM2)")
	qm2.ok(oneMiB, "STOP CHANNEL(TO.QM1)")
	qm1.sendTenths(qm2, 10)
	qm2.sendTenths(qm1, 10)
	qm1.ok("START CHANNEL(TO.QM2)")
	qm2.ok("START CHANNEL(TO.QM1)")
	check(t, "received", qm1.takeAll()+qm2.takeAll(), 20)
}

func TestMemory_MoveLeavesAFullMemberAndReturnsFromOne(t *testing.T) {
	t.Parallel()
	w, qm2, qm3 := stranded(t, 0, "")
	h := qm2.openNotFixed("DCQ1")
	for i := range 30 {
		qm2.mustPut(h, tenth(i), nonpersistent)
	}
	qm2.ok(oneMiB, "ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm3.ok(oneMiB)
	check(t, "moved", len(qm2.move(api.MoveReq{}).Moved), 30)
	w.pass(time.Minute)
	check(t, "depths", depths("DCQ1", qm2, qm3), "19 11")
}

func TestChannel_FullDiskDiscardsNoFastMessage(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	qm3.step(Space{Low: true})
	qm1.sendTenths(qm3, 3)
	w.pass(time.Minute)
	check(t, "received", qm3.takeAll(), 3)
}
