package qmgr

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

const ownXmitQOfQM3 = ownTransmitPrefix + "TO.QM3"

func (n *netNode) restartChannel(name string) {
	n.net.t.Helper()
	n.ok("STOP CHANNEL("+name+")", "START CHANNEL("+name+")")
}

func (n *netNode) wantTexts(queue string, want ...string) {
	n.net.t.Helper()
	if got := n.texts(queue); !slices.Equal(got, want) {
		n.net.t.Errorf("%s at %s holds %q, want %q", queue, n.name, got, want)
	}
}

// boundToQM3 opens a queue that only QM3 hosts.
func boundToQM3(t *testing.T, qm1, qm3 *netNode) uint32 {
	t.Helper()
	qm3.ok("DEFINE QLOCAL(ONLY) CLUSTER(C1) DEFBIND(OPEN)")
	h, reason := qm1.open("ONLY", mqi.MQOO_OUTPUT)
	if reason != mqi.MQRC_NONE {
		t.Fatal(reason)
	}
	return h
}

// putRequest returns a persistent put, for tests that need options or must not deliver frames.
func (n *netNode) putRequest(h uint32, text string, options int32) api.PutReq {
	n.lastBody++
	n.bodies[n.lastBody] = []byte(text)
	md := mqi.NewMD()
	md.Persistence = mqi.MQPER_PERSISTENT
	return api.PutReq{Handle: h, MD: md, PMO: mqi.PMO{Options: options}, Body: BodyRef{ID: n.lastBody, Len: len(text)}}
}

func TestSwitch_FollowsTheDefinitionsAtTheNextStart(t *testing.T) {
	t.Parallel()
	_, qm1, _, qm3 := threeMembers(t)
	h := boundToQM3(t, qm1, qm3)
	before := sharedTransmitQ
	for i, step := range []struct{ command, want string }{
		{"ALTER QMGR DEFCLXQ(CHANNEL)", ownXmitQOfQM3},
		{"DEFINE QLOCAL(ANY) USAGE(XMITQ) CLCHNAME('*')", "ANY"},
		{"DEFINE QLOCAL(TAIL) USAGE(XMITQ) CLCHNAME('*.Q*3')", "TAIL"},
		{"DEFINE QLOCAL(HEAD) USAGE(XMITQ) CLCHNAME('TO.*')", "HEAD"},
		{"DEFINE QLOCAL(OTHER) USAGE(XMITQ) CLCHNAME('TO.QM*2')", "HEAD"},
		{"DEFINE QLOCAL(EXACT) CLCHNAME('TO.QM3')", "HEAD"},
		{"ALTER QLOCAL(EXACT) USAGE(XMITQ)", "EXACT"},
		{"DEFINE QLOCAL(LONGER) USAGE(XMITQ) CLCHNAME('TO.QM3*')", "EXACT"},
		{"ALTER QLOCAL(EXACT) CLCHNAME(' ')", "LONGER"},
	} {
		qm1.ok(step.command)
		check(t, "before the start, "+step.command, qm1.show("DISPLAY CHSTATUS(TO.QM3)", "XMITQ"), before)
		qm1.restartChannel("TO.QM3")
		check(t, step.command, qm1.show("DISPLAY CHSTATUS(TO.QM3)", "STATUS", "XMITQ"), "RUNNING "+step.want)
		check(t, "CLUSQMGR", qm1.show("DISPLAY CLUSQMGR(QM3) XMITQ", "XMITQ"), step.want)
		qm1.put(h, "m", true)
		check(t, "delivered", len(qm3.texts("ONLY")), i+1)
		before = step.want
	}
}

func TestSwitch_MovesWaitingAndUncommittedMessagesInOrder(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	h := boundToQM3(t, qm1, qm3)
	qm1.ok("STOP CHANNEL(TO.QM3)", "ALTER QMGR DEFCLXQ(CHANNEL)")
	qm3.crash()
	qm1.put(h, "1", true)
	qm1.call(qm1.putRequest(h, "2", mqi.MQPMO_SYNCPOINT))
	qm1.ok("START CHANNEL(TO.QM3)")
	qm1.call(qm1.putRequest(h, "3", mqi.MQPMO_SYNCPOINT))
	qm1.call(api.CommitReq{})
	qm1.wantTexts(ownXmitQOfQM3, "1", "2", "3")
	qm1.wantTexts(sharedTransmitQ)

	// After a crash the channel finds its messages, and moves them back to the shared queue.
	qm1.ok("STOP CHANNEL(TO.QM3)", "ALTER QMGR DEFCLXQ(SCTQ)")
	qm1.crash()
	qm1.start()
	check(t, "after the crash", qm1.show("DISPLAY CHSTATUS(TO.QM3)", "XMITQ"), ownXmitQOfQM3)
	qm1.ok("START CHANNEL(TO.QM3)", "DELETE QLOCAL("+ownXmitQOfQM3+")")
	qm3.start()
	w.pass(5 * time.Minute)
	qm3.wantTexts("ONLY", "1", "2", "3")
}

// This also covers an upgrade from a release that ignored DEFCLXQ and left messages in doubt on the shared queue.
func TestSwitch_WaitsForMessagesInDoubt(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3 := threeMembers(t)
	h := boundToQM3(t, qm1, qm3)
	qm1.ok("ALTER QMGR DEFCLXQ(CHANNEL)")
	qm1.step(Call{Conn: 1, Tag: 1 << 20, Request: qm1.putRequest(h, "once", 0)})
	for len(qm3.texts("ONLY")) == 0 {
		w.deliver(w.ends()[0])
	}
	qm1.crash() // before the confirmation arrives
	qm3.crash()
	qm1.start()
	w.pass(time.Minute)
	check(t, "in doubt", qm1.show("DISPLAY CHSTATUS(TO.QM3) ALL", "INDOUBT", "XMITQ"), "YES "+sharedTransmitQ)
	qm3.start()
	w.pass(5 * time.Minute)
	check(t, "resolved", qm1.show("DISPLAY CHSTATUS(TO.QM3) ALL", "INDOUBT", "XMITQ"), "NO "+ownXmitQOfQM3)
	qm3.wantTexts("ONLY", "once")
}

func TestSwitch_ReallocationCrossesTransmissionQueues(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm1.ok("ALTER QMGR DEFCLXQ(CHANNEL)")
	qm1.restartChannel("TO.QM2")
	qm1.restartChannel("TO.QM3")
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm1.ok("STOP CHANNEL(TO.QM3)")
	h, _ := qm1.open("DCQ1", putNotFixed)
	qm1.put(h, "1", true)
	qm1.put(h, "2", true)
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	w.pass(3 * time.Second)
	qm2.wantTexts("DCQ1", "1", "2")
	qm1.crash()
	qm1.start()
	qm1.ok("START CHANNEL(TO.QM3)")
	w.pass(time.Minute)
	qm3.wantTexts("DCQ1")
}

func TestSwitch_AFullQueueBlocksNoOtherChannelsCommands(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm1.ok("DEFINE QLOCAL(SHOWN) CLUSTER(C1)", "DEFINE QLOCAL(XQ) USAGE(XMITQ) CLCHNAME('TO.QM3')")
	qm3.open("SHOWN", putNotFixed)
	qm1.restartChannel("TO.QM3")
	qm1.ok("ALTER QLOCAL(XQ) MAXDEPTH(0)")
	for _, priority := range []string{"1", "2"} {
		qm1.ok("ALTER QLOCAL(SHOWN) CLWLPRTY(" + priority + ")")
		w.pass(3 * time.Second)
		check(t, "at QM2", qm2.show("DISPLAY QCLUSTER(SHOWN) ALL", "CLWLPRTY"), priority)
	}
	if len(qm1.m.member.unsent) == 0 {
		t.Fatal("no command waits for the full queue")
	}
	qm1.ok("ALTER QLOCAL(XQ) MAXDEPTH(100)")
	w.pass(3 * time.Second)
	check(t, "commands that wait", len(qm1.m.member.unsent), 0)
}

func TestSwitch_UnsuitableModelLeavesTheChannelRunning(t *testing.T) {
	t.Parallel()
	_, qm1, _, _ := threeMembers(t)
	qm1.ok("ALTER QMODEL("+transmitModel+") DEFTYPE(TEMPDYN)", "ALTER QMGR DEFCLXQ(CHANNEL)")
	qm1.restartChannel("TO.QM3")
	check(t, "status", qm1.show("DISPLAY CHSTATUS(TO.QM3)", "STATUS", "XMITQ"), "RUNNING "+sharedTransmitQ)
	if log := strings.Join(qm1.log, "\n"); !strings.Contains(log, "AMQ9531E") {
		t.Errorf("the log does not name the model:\n%s", log)
	}
}
