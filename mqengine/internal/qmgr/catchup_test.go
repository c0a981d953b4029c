package qmgr

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/repository"
	"github.com/situationd/situationd/mqengine/mqi"
)

// putAtOnce starts an MQPUT1 before any frame is delivered. The returned function reports the chosen
// queue manager, or "waits".
func (n *netNode) putAtOnce(queue string) func() string {
	n.step(Connect{Conn: 2, Appl: api.Appl{Tag: "early"}})
	n.tag++
	tag := n.tag
	n.step(Call{Conn: 2, Tag: tag, Request: api.PutReq{OD: mqi.OD{ObjectName: queue}, MD: mqi.NewMD()}})
	return func() string {
		r, ok := n.replies[tag]
		if !ok {
			return "waits"
		}
		if res, ok := r.Result.(api.PutResult); ok {
			return res.ResolvedQMgrName
		}
		return r.Reason.String()
	}
}

// upToDate reports whether the repository is up to date, which the watchdog requires before it lowers an instance.
func (n *netNode) upToDate() bool {
	return n.m.resolver.instances(&Effects{now: n.net.now}, api.InstancesReq{Queues: []string{"DCQ1"}}).Repository
}

// withPutter adds QM4, a partial repository that knows DCQ1 and prefers QM2's instance.
func withPutter(t *testing.T) (w *clusterNet, qm1, qm2, qm3, qm4 *netNode) {
	t.Helper()
	w, qm1, qm2, qm3 = threeMembers(t)
	qm2.ok("ALTER QLOCAL(DCQ1) CLWLRANK(1)")
	qm4 = w.add("QM4")
	qm4.joinCluster(qm1, false)
	qm4.open("DCQ1", out)
	w.pass(3 * time.Second)
	return w, qm1, qm2, qm3, qm4
}

func TestCatchUp_BeforeRouting(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ away, back []int }{ // numbers of the nodes to crash and to restart; the last one restarted puts
		"partial repository":                 {[]int{4}, []int{4}},
		"full repository":                    {[]int{1}, []int{1}},
		"one full repository is down":        {[]int{1, 4}, []int{4}},
		"only a member knows the change":     {[]int{1, 2}, []int{1}},
		"the full repository is behind, too": {[]int{1, 2, 4}, []int{1, 4}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _, _, qm3, n := withPutter(t)
			for _, i := range c.away {
				w.nodes[i-1].crash()
			}
			qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(2)")
			w.pass(20 * time.Second)
			for _, i := range c.back {
				n = w.nodes[i-1]
				n.start()
			}
			put := n.putAtOnce("DCQ1")
			check(t, "the put at the start", put(), "waits")
			check(t, "up to date at the start", n.upToDate(), false)
			w.pass(time.Second)
			check(t, "the put", put(), "QM3")
			check(t, "up to date", n.upToDate(), true)
		})
	}
}

func TestCatchUp_NoRepository_RoutesByTheOldView(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, _, qm4 := withPutter(t)
	qm1.crash()
	qm2.crash()
	qm4.crash()
	qm4.start()
	check(t, "the put", qm4.putAtOnce("DCQ1")(), "QM2")
	check(t, "up to date", qm4.upToDate(), false)
	qm1.start()
	w.pass(time.Second)
	check(t, "up to date once a repository is back", qm4.upToDate(), true)
}

func TestCatchUp_NoReply_RoutesButStaysOutOfDate(t *testing.T) {
	t.Parallel()
	w, _, _, _, qm4 := withPutter(t)
	qm4.crash()
	w.cut["QM1>QM4"], w.cut["QM2>QM4"] = true, true
	qm4.start()
	w.pass(repository.CatchUpWait - time.Second)
	put := qm4.putAtOnce("DCQ1")
	check(t, "the put within the limit", put(), "waits")
	w.pass(time.Second)
	check(t, "the put at the limit", put(), "QM2")
	check(t, "up to date", qm4.upToDate(), false)
	clear(w.cut)
	w.pass(2 * time.Minute)
	check(t, "up to date after the reply", qm4.upToDate(), true)
}

func TestCatchUp_RepositoriesChangedMeanwhile(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3, qm4 := withPutter(t)
	qm4.crash()
	qm3.ok("ALTER QMGR REPOS(C1)")
	qm1.ok("ALTER QMGR REPOS(' ')")
	qm2.ok("ALTER QMGR REPOS(' ')")
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(2)")
	qm4.start()
	put := qm4.putAtOnce("DCQ1")
	w.pass(time.Second)
	check(t, "the put", put(), "QM3")
	check(t, "up to date", qm4.upToDate(), true)
}

func TestCatchUp_RestoredFullRepository(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3, _ := withPutter(t)
	backup := diskState{maps.Clone(qm1.disk.records), maps.Clone(qm1.disk.messages), maps.Clone(qm1.disk.bodies)}
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(2)")
	qm1.crash()
	qm1.disk = backup
	qm1.start()
	w.pass(repository.CatchUpWait)
	qm1.ok("REFRESH CLUSTER(C1)")
	w.pass(2 * time.Minute)
	check(t, "the put", qm1.putAtOnce("DCQ1")(), "QM3")
	check(t, "the log has the change", strings.Contains(qm1.show("DISPLAY CLUSLOG(C1)", "CHGATTRS"), "CLWLRANK(2)"), true)
}

func TestClusLog_ListsMembersThatSawAChange(t *testing.T) {
	t.Parallel()
	w, qm1, _, qm3, qm4 := withPutter(t)
	last := func() string {
		changes := qm1.m.member.changes(false)
		c := changes[len(changes)-1]
		return fmt.Sprintf("%d %s %s %s %v %v", c.Number, c.QMgr, c.What, c.Detail, c.SeenBy, c.UnseenBy)
	}
	qm4.crash()
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm1.crash()
	qm1.start()
	w.pass(time.Second)
	check(t, "while QM4 is away", last(), "8 QM3 ALTERED PUT(DISABLED) [QM1 QM2 QM3] [QM4]")
	check(t, "unseen", qm1.show("DISPLAY CLUSLOG(C1) UNSEEN", "CHGNO", "UNSEENBY"), "8 QM4")
	qm4.start()
	w.pass(time.Second)
	check(t, "when it is back", last(), "8 QM3 ALTERED PUT(DISABLED) [QM1 QM2 QM3 QM4] []")
	check(t, "unseen", qm1.show("DISPLAY CLUSLOG(C1) UNSEEN", "CHGNO"), "")
	qm4.crash()
	qm1.ok("ALTER QLOCAL(SYSTEM.CLUSTER.TRANSMIT.QUEUE) PUT(DISABLED)", "RESET CLUSTER(C1) ACTION(FORCEREMOVE) QMNAME(QM4)")
	check(t, "a removal that cannot be sent", last(), "9 QM4 REMOVED  [QM1] [QM2 QM3]")
}

func TestCommand_NoRepository_ReportsThatNobodyIsInformed(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, _, qm4 := withPutter(t)
	remarks := func(command string) bool {
		return strings.Contains(fmt.Sprint(qm4.mqsc(command)), "local change done, 0 of 3 peers informed")
	}
	qm1.crash()
	w.pass(time.Second)
	check(t, "with one repository", remarks("DEFINE QLOCAL(A) CLUSTER(C1)"), false)
	qm2.crash()
	w.pass(time.Second)
	check(t, "with none", remarks("ALTER QLOCAL(A) PUT(DISABLED)"), true)
	check(t, "outside the cluster", remarks("DEFINE QLOCAL(B)"), false)
}
