package qmgr

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/workload"
)

// explain returns the explanation of where a message would go.
func (n *netNode) explain(req api.ExplainReq) (*api.Explanation, Reply) {
	n.net.t.Helper()
	if n.m.sessions.conns[1] == nil {
		n.connect()
	}
	r := n.call(req)
	e, _ := r.Result.(*api.Explanation)
	return e, r
}

// routingNet builds cluster C1 of five queue managers. QM1 and QM2 are full repositories, all but QM1
// host Q, and each has an alias A for Q.
func routingNet(t testing.TB, order workload.Order) *clusterNet {
	w := newClusterNet(t)
	w.order = order
	for i := range 5 {
		w.add(fmt.Sprintf("QM%d", i+1))
	}
	n := w.nodes
	n[0].joinCluster(n[1], true)
	n[1].joinCluster(n[0], true)
	for i, q := range n {
		if i > 1 {
			q.joinCluster(n[i%2], false)
		}
		if i > 0 {
			q.ok("DEFINE QLOCAL(Q) CLUSTER(C1) DEFBIND(NOTFIXED) MAXDEPTH(999999999)")
		}
		q.ok("DEFINE QALIAS(A) TARGET(Q)")
	}
	w.pass(2 * time.Second)
	return w
}

// randomChange changes a random input of the workload algorithm at a random node, and returns the command.
func randomChange(w *clusterNet, rnd *rand.Rand) string {
	i := rnd.IntN(len(w.nodes))
	n := w.nodes[i]
	host := i > 0
	command := ""
	switch kind := rnd.IntN(12); {
	case kind < 2 && host:
		command = fmt.Sprintf("ALTER QLOCAL(Q) PUT(%s)", [...]string{"ENABLED", "DISABLED"}[rnd.IntN(2)])
	case kind == 2 && host:
		command = fmt.Sprintf("ALTER QLOCAL(Q) CLWLRANK(%d)", rnd.IntN(2))
	case kind == 3 && host:
		command = fmt.Sprintf("ALTER QLOCAL(Q) CLWLPRTY(%d)", rnd.IntN(3))
	case kind == 4 && host:
		command = fmt.Sprintf("ALTER QLOCAL(Q) CLWLUSEQ(%s)", [...]string{"QMGR", "LOCAL", "ANY"}[rnd.IntN(3)])
	case kind == 5:
		command = fmt.Sprintf("ALTER QMGR CLWLUSEQ(%s) CLWLMRUC(%d)", [...]string{"LOCAL", "ANY"}[rnd.IntN(2)], 1+rnd.IntN(4))
	case kind == 6:
		command = fmt.Sprintf("ALTER CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) CLWLRANK(%d)", n.name, rnd.IntN(2))
	case kind == 7:
		command = fmt.Sprintf("ALTER CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) CLWLPRTY(%d) CLWLWGHT(%d) NETPRTY(%d)", n.name, rnd.IntN(2), 1+rnd.IntN(99), rnd.IntN(3))
	case kind == 8:
		command = "SUSPEND QMGR CLUSTER(C1)"
	case kind == 9:
		command = "RESUME QMGR CLUSTER(C1)"
	case kind == 10:
		command = fmt.Sprintf("STOP CHANNEL(TO.QM%d)", 1+rnd.IntN(5))
	default:
		command = fmt.Sprintf("START CHANNEL(TO.QM%d)", 1+rnd.IntN(5))
	}
	n.mqsc(command) // may fail, for example START of a running channel
	w.settle()
	return n.name + ": " + command
}

// An explanation predicts the next put in any cluster state, for both orders of the workload algorithm.
// Requesting it, even twice, does not affect that put.
func TestExplainIsTheNextChoice(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for _, order := range []workload.Order{workload.Modern, workload.V6} {
		t.Run(orderWord(order), func(t *testing.T) {
			t.Parallel()
			rnd := rand.New(rand.NewPCG(4, uint64(order)))
			w := routingNet(t, order)
			var did []string
			outcomes := map[string]int{}
			for range 500 {
				did = append(did, randomChange(w, rnd))
				from := w.nodes[rnd.IntN(len(w.nodes))]
				req := api.ExplainReq{Queue: [...]string{"Q", "Q", "A"}[rnd.IntN(3)]}
				options := mqi.MQOO_OUTPUT
				if rnd.IntN(3) == 0 {
					req.Bind = mqi.MQOO_BIND_ON_OPEN
				}
				e, r := from.explain(req)
				again, _ := from.explain(req)
				if diff := cmp.Diff(e, again); diff != "" {
					t.Fatalf("asked twice: %s\nafter %v", diff, did)
				}
				h, reason := from.open(req.Queue, options|req.Bind)
				var put api.PutResult
				if reason == mqi.MQRC_NONE {
					put, reason = from.put(h, "x", false)
				}
				switch {
				case reason == mqi.MQRC_NONE && (e == nil || e.Chosen == nil || *e.Chosen != put.ResolvedQMgrName):
					t.Fatalf("%s: put went to %s, explained %+v %v\nafter %v", from.name, put.ResolvedQMgrName, e, r.Reason, did)
				case reason != mqi.MQRC_NONE && (e == nil || e.Chosen != nil || e.Reason != reason.Error()):
					t.Fatalf("%s: put got %v, explained %+v %v\nafter %v", from.name, reason, e, r.Reason, did)
				}
				checkExplanation(t, e)
				outcomes[reason.Error()+" "+put.ResolvedQMgrName]++
				if h != 0 {
					from.call(api.CloseReq{Handle: h})
				}
				w.settle()
			}
			t.Logf("outcomes %v", outcomes)
			if len(outcomes) < 6 {
				t.Errorf("too few distinct outcomes: %v", outcomes)
			}
		})
	}
}

// checkExplanation checks that each step starts with the candidates that the previous one kept,
// that the chosen queue manager has a share, and that the shares add up to one.
func checkExplanation(t *testing.T, e *api.Explanation) {
	t.Helper()
	var kept []string
	for i, s := range e.Steps {
		var here, stay []string
		for _, v := range s.Candidates {
			here = append(here, v.QMgr+v.Channel)
			if v.Kept {
				stay = append(stay, v.QMgr+v.Channel)
			}
		}
		if i > 0 && strings.Join(here, " ") != strings.Join(kept, " ") {
			t.Fatalf("step %d begins with %v, the one before it left %v", s.Number, here, kept)
		}
		kept = stay
	}
	sum := 0.0
	for _, s := range e.Share {
		sum += s
	}
	switch {
	case e.Chosen == nil && (len(e.Share) != 0 || e.Reason == ""):
		t.Fatalf("no choice, but shares or no reason: %+v", e)
	case e.Chosen != nil && (e.Share[*e.Chosen] == 0 || sum < 0.999 || sum > 1.001):
		t.Fatalf("shares %v, chosen %s", e.Share, *e.Chosen)
	}
}

// Like MQOPEN, an explanation queries the full repositories for unknown queues and queue managers.
func TestExplainAsksTheRepository(t *testing.T) {
	t.Parallel()
	w, qm1, _, _ := threeMembers(t)
	qm4 := w.add("QM4")
	qm4.joinCluster(qm1, false)
	for i := 5; i <= 7; i++ {
		w.add(fmt.Sprintf("QM%d", i)).joinCluster(qm1, false)
	}
	w.pass(time.Second)
	before := w.now
	if e, r := qm4.explain(api.ExplainReq{Queue: "DCQ1"}); r.Reason != mqi.MQRC_NONE || len(e.Share) != 2 {
		t.Errorf("first explanation: %+v %v", e, r.Reason)
	}
	if e, r := qm4.explain(api.ExplainReq{Queue: "ANY", QMgr: "QM3"}); r.Reason != mqi.MQRC_NONE || *e.Chosen != "QM3" || e.Bind != "open" {
		t.Errorf("addressed: %+v %v %s", e, r.Reason, r.Detail)
	}
	if e, r := qm4.explain(api.ExplainReq{Queue: "ANY", QMgr: "QM5"}); r.Reason != mqi.MQRC_NONE || *e.Chosen != "QM5" {
		t.Errorf("addressed to one that was not known: %+v %v %s", e, r.Reason, r.Detail)
	}
	if r := qm4.call(api.OpenReq{OD: mqi.OD{ObjectName: "ANY", ObjectQMgrName: "QM6"}, Options: mqi.MQOO_OUTPUT}); r.Reason != mqi.MQRC_NONE {
		t.Errorf("open at a queue manager that was not known: %v", r.Reason)
	}
	if r := qm4.call(api.PutReq{OD: mqi.OD{ObjectName: "ANY", ObjectQMgrName: "QM7"}, MD: mqi.NewMD()}); r.Reason != mqi.MQRC_NONE {
		t.Errorf("put to a queue manager that was not known: %v", r.Reason)
	}
	if !w.now.Equal(before) {
		t.Errorf("the answers took %v", w.now.Sub(before))
	}
	for _, n := range w.nodes[:2] {
		n.crash()
	}
	w.pass(time.Second)
	before = w.now
	if _, r := qm4.explain(api.ExplainReq{Queue: "OTHER"}); r.Reason != mqi.MQRC_CLUSTER_RESOLUTION_ERROR || r.Detail == "" {
		t.Errorf("without a reachable repository: %v %q", r.Reason, r.Detail)
	}
	if waited := w.now.Sub(before); waited < repositoryWait {
		t.Errorf("gave up after %v", waited)
	}
	if e, _ := qm4.explain(api.ExplainReq{Queue: "DCQ1"}); !strings.Contains(strings.Join(e.Notes, " "), "no full repository of C1 can be reached") {
		t.Errorf("notes %q", e.Notes)
	}
}

// The notes warn about handles that are bound to an instance.
func TestExplainReportsBoundHandles(t *testing.T) {
	t.Parallel()
	_, qm1, _, _ := threeMembers(t)
	for range 2 {
		if _, reason := qm1.open("DCQ1", mqi.MQOO_OUTPUT|mqi.MQOO_BIND_ON_OPEN); reason != mqi.MQRC_NONE {
			t.Fatal(reason)
		}
	}
	e, _ := qm1.explain(api.ExplainReq{Queue: "DCQ1"})
	if !strings.Contains(strings.Join(e.Notes, " "), "2 open handles on QM1 are bound") {
		t.Errorf("notes %q", e.Notes)
	}
}
