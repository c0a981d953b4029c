package qmgr

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/channel"
	"github.com/situationd/situationd/mqengine/mqi"
)

const (
	deadLetters  = "SYSTEM.DEAD.LETTER.QUEUE"
	gatewayAlias = "DEFINE QALIAS(ORDERS) TARGET(BACK) CLUSTER(C1) DEFBIND(NOTFIXED)"
	// beyondWindow is more messages than the gateway's channel has under way, so the answer cannot even be sent.
	beyondWindow = 3 * channel.Window * 2
)

// firstUseNet is a cluster whose gateway has not yet used the queue BACK or its host.
type firstUseNet struct {
	*clusterNet
	full, host, gateway *netNode
}

func newFirstUseNet(t *testing.T, atGateway ...string) firstUseNet {
	t.Helper()
	w := firstUseNet{clusterNet: newClusterNet(t)}
	w.full, w.host, w.gateway = w.add("FULL"), w.add("HOST"), w.add("GATE")
	w.full.ok("ALTER QMGR REPOS(C1)", "DEFINE CHANNEL(TO.FULL) CHLTYPE(CLUSRCVR) CONNAME('"+conname(w.full.addr)+"') CLUSTER(C1)")
	w.host.joinCluster(w.full, false)
	w.gateway.joinCluster(w.full, false)
	w.host.ok("DEFINE QLOCAL(BACK) CLUSTER(C1) DEFBIND(NOTFIXED)")
	w.gateway.ok("ALTER CHANNEL(TO.GATE) CHLTYPE(CLUSRCVR) BATCHSZ(2)")
	w.gateway.ok(atGateway...)
	w.pass(time.Second)
	return w
}

// queueForGateway stops a member's channel to the gateway, and puts messages that wait for it. It returns their texts.
func (n *netNode) queueForGateway(queue, qmgr string, count int) (texts []string) {
	n.ok("STOP CHANNEL(TO.GATE)")
	n.putMany(n.openAt(queue, qmgr, putNotFixed), n.name, count)
	for i := range count {
		texts = append(texts, fmt.Sprint(n.name, i))
	}
	return texts
}

func (w firstUseNet) send(queue, qmgr string, count int) []string {
	texts := w.full.queueForGateway(queue, qmgr, count)
	w.full.ok("START CHANNEL(TO.GATE)")
	return texts
}

func (w firstUseNet) expect(want []string) {
	w.t.Helper()
	if got := w.host.texts("BACK"); !slices.Equal(got, want) {
		w.t.Errorf("BACK has %v, want %v; the dead letters are %v", got, want, w.gateway.texts(deadLetters))
	}
}

func (n *netNode) deadReasons() (reasons []mqi.Reason) {
	q := n.m.catalog.localQueue(deadLetters)
	for msg := q.next(headOfQueue); msg != nil; msg = q.next(msg.position()) {
		reasons = append(reasons, msg.dead().reason)
	}
	return reasons
}

const noRetries = "ALTER CHANNEL(TO.GATE) CHLTYPE(CLUSRCVR) MRRTY(0)"

func TestGateway_FirstMessagesFromTheOnlyFullRepositoryArrive(t *testing.T) {
	for _, route := range []struct{ name, definition, queue, qmgr string }{
		{"alias", gatewayAlias, "ORDERS", ""},
		{"remote queue", "DEFINE QREMOTE(ORDERS) RNAME(BACK) RQMNAME(HOST) CLUSTER(C1)", "ORDERS", ""},
		{"remote queue anywhere", "DEFINE QREMOTE(ORDERS) RNAME(BACK) CLUSTER(C1)", "ORDERS", ""},
		{"blank queue manager alias", "DEFINE QREMOTE(ANY) RNAME(' ') RQMNAME(' ') CLUSTER(C1)", "BACK", "ANY"},
		{"reply through a queue manager alias", "DEFINE QREMOTE(FAR) RNAME(' ') RQMNAME(HOST) CLUSTER(C1)", "BACK", "FAR"},
	} {
		for _, setting := range []string{"ALTER QMGR DEADQ(" + deadLetters + ")", "ALTER QMGR DEADQ(' ')", noRetries, "ALTER QMGR DEFXMITQ(OUT)"} {
			t.Run(route.name+"/"+setting, func(t *testing.T) {
				w := newFirstUseNet(t, "DEFINE QLOCAL(OUT) USAGE(XMITQ)", route.definition, setting)
				want := w.send(route.queue, route.qmgr, beyondWindow)
				w.pass(time.Second / 2)
				w.expect(want)
			})
		}
	}
}

// An alias whose base queue is not known yet is not broken, so its messages do not go to another instance.
func TestGateway_FirstMessagesAreNotPassedToAnotherInstance(t *testing.T) {
	w := newFirstUseNet(t)
	w.host.ok("DEFINE QLOCAL(ORDERS) CLUSTER(C1)")
	w.gateway.openNotFixed("ORDERS") // the gateway learns of the other instance
	w.gateway.ok(gatewayAlias + " CLWLPRTY(5)")
	w.pass(time.Second)
	w.full.putMany(w.full.openNotFixed("ORDERS"), "m", 2)
	w.pass(time.Second / 2)
	w.expect([]string{"m0", "m1"})
}

func TestGateway_FirstMessagesFromBothFullRepositoriesArrive(t *testing.T) {
	w := newFirstUseNet(t, gatewayAlias, noRetries)
	second := w.add("SECOND")
	second.joinCluster(w.full, true)
	w.full.ok("DEFINE CHANNEL(TO.SECOND) CHLTYPE(CLUSSDR) CONNAME('" + conname(second.addr) + "') CLUSTER(C1)")
	w.pass(time.Second)
	want := slices.Concat(w.full.queueForGateway("ORDERS", "", beyondWindow), second.queueForGateway("ORDERS", "", beyondWindow))
	w.full.ok("START CHANNEL(TO.GATE)")
	second.ok("START CHANNEL(TO.GATE)")
	w.pass(time.Second / 2)
	got := w.host.texts("BACK")
	slices.SortStableFunc(got, func(a, b string) int { return int(a[0]) - int(b[0]) }) // by sender
	if !slices.Equal(got, want) {
		t.Errorf("BACK has %v", got)
	}
}

// The full repository's channel is paused for a full queue, and another member sends the first messages.
func TestGateway_AnswerPassesAnotherPausedChannel(t *testing.T) {
	w := newFirstUseNet(t, gatewayAlias, "DEFINE QLOCAL(SMALL) MAXDEPTH(0) CLUSTER(C1)")
	w.send("SMALL", "", beyondWindow)
	w.host.putMany(w.host.openNotFixed("ORDERS"), "m", 2)
	w.pass(time.Second / 2)
	w.expect([]string{"m0", "m1"})
}

func TestGateway_FirstMessagesSurviveACrashDuringTheWait(t *testing.T) {
	w := newFirstUseNet(t, gatewayAlias, noRetries)
	want := w.send("ORDERS", "", beyondWindow)
	w.gateway.crash()
	w.pass(time.Minute)
	w.gateway.start()
	w.pass(2 * time.Minute)
	w.expect(want)
}

func TestGateway_FirstMessageGetsItsArrivalReport(t *testing.T) {
	w := newFirstUseNet(t, "DEFINE QLOCAL(ORDERS) CLUSTER(C1)")
	md := mqi.NewMD()
	md.Report, md.ReplyToQ, md.ReplyToQMgr = mqi.MQRO_COA, "BACK", "HOST"
	w.full.call(api.PutReq{Handle: w.full.openNotFixed("ORDERS"), MD: md})
	w.pass(2 * time.Second)
	w.expect([]string{""})
}

// The way back of a refused move is the first use of its source queue manager.
func TestMove_FirstRefusedMessagesReturnWithoutRetries(t *testing.T) {
	w := newFirstUseNet(t, noRetries, "DEFINE QLOCAL(WORK) MAXDEPTH(0) DEFBIND(NOTFIXED)")
	w.host.ok("DEFINE QLOCAL(WORK) DEFBIND(NOTFIXED)")
	w.host.putMany(w.host.openNotFixed("WORK"), "m", 2)
	w.gateway.ok("DEFINE QALIAS(ORDERS) TARGET(WORK) CLUSTER(C1) DEFBIND(NOTFIXED)")
	w.host.openNotFixed("ORDERS")
	w.host.moveAll(api.MoveReq{From: "WORK", To: "ORDERS", Run: 1})
	w.pass(time.Second)
	if got := w.host.texts("WORK"); len(got) != 2 || w.host.fate("WORK", 1).Refused != 2 {
		t.Errorf("WORK has %v after %+v", got, w.host.fate("WORK", 1))
	}
}

func TestGateway_MissingTargetMakesDeadLettersAtOnce(t *testing.T) {
	w := newFirstUseNet(t, "DEFINE QALIAS(ORDERS) TARGET(NONE) CLUSTER(C1)", "DEFINE QREMOTE(ANY) RNAME(' ') RQMNAME(' ') CLUSTER(C1)",
		"DEFINE QREMOTE(FAR) RNAME(' ') RQMNAME(NOBODY) CLUSTER(C1)")
	w.send("MISSING", "ANY", 1)
	w.send("ORDERS", "", 1)
	w.send("BACK", "FAR", 1)
	w.pass(time.Second / 2)
	want := []mqi.Reason{mqi.MQRC_UNKNOWN_OBJECT_NAME, mqi.MQRC_UNKNOWN_ALIAS_BASE_Q, mqi.MQRC_UNKNOWN_REMOTE_Q_MGR}
	if got := w.gateway.deadReasons(); !slices.Equal(got, want) {
		t.Errorf("dead letters with %v", got)
	}
}

// Only the first message for a name waits for a full repository that is down.
func TestGateway_WaitForTheRepositoryEnds(t *testing.T) {
	w := newFirstUseNet(t, gatewayAlias, noRetries)
	h := w.host.openNotFixed("ORDERS")
	w.full.crash()
	w.host.putMany(h, "m", 3)
	w.pass(repositoryWait - time.Second)
	if got := w.gateway.deadReasons(); len(got) > 0 {
		t.Errorf("dead letters during the wait: %v", got)
	}
	w.pass(2 * time.Second)
	if got := w.gateway.deadReasons(); !slices.Equal(got, slices.Repeat([]mqi.Reason{mqi.MQRC_CLUSTER_RESOLUTION_ERROR}, 3)) {
		t.Errorf("dead letters with %v", got)
	}
}
