package qmgr

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/amqp/call"
	"github.com/situationd/situationd/mqengine/mqi"
)

const oneDay = 24 * time.Hour

// jump sets a node's clock forward. The engine's clock keeps such an error until the next start.
func (n *netNode) jump(days int) {
	n.skew += time.Duration(days) * oneDay
	n.step(Tick{})
}

// restartOnTime restarts a node with a correct clock.
func (n *netNode) restartOnTime() {
	n.crash()
	n.skew = 0
	n.start()
}

// putTo puts one persistent message to a queue, and closes it again.
func (n *netNode) putTo(queue string) mqi.Reason {
	h, reason := n.open(queue, mqi.MQOO_OUTPUT)
	if reason == mqi.MQRC_NONE {
		_, reason = n.put(h, "text", true)
		n.call(api.CloseReq{Handle: h})
	}
	return reason
}

// The only full repository is QM1. QM4 puts to a queue on QM2 that nobody alters, and follows the changes of one on QM3.
func TestCluster_WorksFor120Days(t *testing.T) {
	t.Parallel()
	w := newClusterNet(t)
	qm1, qm2, qm3, qm4 := w.add("QM1"), w.add("QM2"), w.add("QM3"), w.add("QM4")
	qm1.ok("ALTER QMGR REPOS(C1)", fmt.Sprintf("DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CONNAME('%s') CLUSTER(C1)", conname(qm1.addr)))
	for _, n := range []*netNode{qm2, qm3, qm4} {
		n.joinCluster(qm1, false)
	}
	qm2.ok("DEFINE QLOCAL(QUIET) CLUSTER(C1)")
	qm3.ok("DEFINE QLOCAL(BUSY) CLUSTER(C1)")
	events := map[int]func(){
		2: func() { qm3.jump(200) }, 3: qm3.restartOnTime,
		26: qm1.crash, 31: qm1.start,
		35: func() { qm4.jump(5) }, 40: func() { qm4.jump(200) }, 41: qm4.restartOnTime,
		62: func() { qm1.jump(20) }, 110: func() { qm1.jump(400) }, 115: qm1.restartOnTime,
	}
	for day := range 120 {
		if event := events[day]; event != nil {
			event()
		}
		w.pass(time.Minute)
		check(t, fmt.Sprint("late reply on day ", day), qm4.putTo(fmt.Sprint(call.TemporaryPrefix, day)), mqi.MQRC_NONE)
		check(t, fmt.Sprint("put on day ", day), qm4.putTo("QUIET"), mqi.MQRC_NONE)
		check(t, fmt.Sprint("put to the other queue on day ", day), qm4.putTo("BUSY"), mqi.MQRC_NONE)
		qm3.ok(fmt.Sprintf("ALTER QLOCAL(BUSY) CLWLPRTY(%d)", day%10))
		w.pass(time.Hour)
		check(t, fmt.Sprint("messages on day ", day), len(qm2.texts("QUIET")), day+1)
		if qm1.up {
			check(t, fmt.Sprint("priority on day ", day), qm4.show("DISPLAY QCLUSTER(BUSY) CLWLPRTY", "CLWLPRTY"), fmt.Sprint(day%10))
		}
		w.pass(oneDay - time.Hour - time.Minute)
	}
	for _, n := range w.nodes {
		for key := range n.disk.records {
			if strings.Contains(key, call.TemporaryPrefix) {
				t.Fatalf("%s has stored %s", n.name, key)
			}
		}
	}
}
