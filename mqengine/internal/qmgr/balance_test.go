package qmgr

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/workload"
)

// sendInTurn puts to DCQ1 and DCQ2 alternately. between runs after each pair.
func sendInTurn(t *testing.T, byQueue bool, setup, between func(qm1, qm2 *netNode)) (shares, notes string) {
	t.Helper()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm1.byQueue = byQueue
	qm1.crash()
	qm1.start()
	qm2.ok("DEFINE QLOCAL(DCQ2) CLUSTER(C1)")
	qm3.ok("DEFINE QLOCAL(DCQ2) CLUSTER(C1)")
	w.pass(time.Minute)
	setup(qm1, qm2)
	orders, mails := qm1.openNotFixed("DCQ1"), qm1.openNotFixed("DCQ2")
	for range 8 {
		qm1.putMany(orders, "o", 1)
		qm1.putMany(mails, "m", 1)
		between(qm1, qm2)
	}
	w.pass(time.Second)
	e, _ := qm1.explain(api.ExplainReq{Queue: "DCQ1"})
	return depths("DCQ1", qm2, qm3) + ", " + depths("DCQ2", qm2, qm3), strings.Join(e.Notes, "\n")
}

func TestBalance_TwoQueuesInTurn(t *testing.T) {
	t.Parallel()
	nothing := func(_, _ *netNode) {}
	weigh := func(_, qm2 *netNode) {
		qm2.ok("ALTER CHANNEL(TO.QM2) CHLTYPE(CLUSRCVR) CLWLWGHT(17)")
		qm2.net.pass(time.Second)
	}
	oneChannel := func(qm1, _ *netNode) { qm1.ok("ALTER QMGR CLWLMRUC(1)") }
	reset := func(qm1, _ *netNode) { qm1.ok("ALTER QMGR CLWLMRUC(8)", "ALTER QMGR CLWLMRUC(9)") }
	for _, c := range []struct {
		name           string
		byQueue        bool
		setup, between func(qm1, qm2 *netNode)
		want           string
	}{
		{"by channel", false, nothing, nothing, "8 0, 0 8"},
		{"by queue", true, nothing, nothing, "4 4, 4 4"},
		{"with weights", true, weigh, nothing, "2 6, 2 6"},
		{"with a reset after each pair", true, nothing, reset, "4 4, 4 4"},
		{"CLWLMRUC limits the channels of all queues", true, oneChannel, nothing, "8 0, 8 0"},
	} {
		got, notes := sendInTurn(t, c.byQueue, c.setup, c.between)
		if got != c.want {
			t.Errorf("%s: QM2 and QM3 get %s, want %s", c.name, got, c.want)
		}
		if strings.Contains(notes, "by channel") == c.byQueue {
			t.Errorf("%s: the notes are %q", c.name, notes)
		}
	}
}

func TestBalance_NewQueues_BeginAtAllMembersInBoundedMemory(t *testing.T) {
	t.Parallel()
	b, req := newBalance(true), &workload.Request{}
	cands := []workload.Candidate{{QMgr: "QM2", Channel: "TO.QM2", Put: true}, {QMgr: "QM3", Channel: "TO.QM3", Put: true}}
	var first [2]int
	for i := range maxQueueTurns + 2 {
		queue := fmt.Sprint(i)
		b.fill(queue, req, cands)
		winner, _ := workload.Choose(req, cands, nil)
		b.count(queue, &cands[winner], len(cands))
		first[winner]++
	}
	if first[0] != first[1] || len(b.queues) > maxQueueTurns {
		t.Errorf("the first messages divide into %v, and %d queues are remembered", first, len(b.queues))
	}
}

func TestBalance_LateMember_DoesNotCatchUp(t *testing.T) {
	t.Parallel()
	for _, byQueue := range []bool{false, true} {
		rs, got := resolver{balance: newBalance(byQueue)}, ""
		for n := range 16 {
			cands := []workload.Candidate{
				{QMgr: "A", Channel: "TO.A", Put: true, ChlWght: 50, Late: n < 10, Owes: true},
				{QMgr: "B", Channel: "TO.B", Put: true, ChlWght: 50},
			}
			rs.balance.fill("Q", &workload.Request{}, cands)
			winner, _ := workload.Choose(&workload.Request{}, cands, nil)
			rs.count(&routeRequest{Name: "Q"}, &cands[winner], cands)
			got += cands[winner].QMgr
		}
		if want := "BBBBBBBBBB" + "ABABAB"; got != want {
			t.Errorf("by queue %v: the messages go to %s, want %s", byQueue, got, want)
		}
	}
}
