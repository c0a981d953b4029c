package qmgr

import (
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
)

func (n *netNode) seenBy(queue string) string {
	res := n.call(api.InstancesReq{Queues: []string{queue}, Heard: true}).Result.(*api.InstancesResult)
	return fmt.Sprintf("seen by %s, not yet by %s", res.SeenBy, res.NotYet)
}

// A queue manager knows which members have received its change, even while one is unreachable and
// after a restart.
func TestSeenBy_OneMemberIsUnreachable(t *testing.T) {
	t.Parallel()
	w, _, qm2, qm3 := threeMembers(t)
	want := func(when string, n *netNode, want string) {
		t.Helper()
		if got := n.seenBy("DCQ1"); got != want {
			t.Errorf("%s, %s: %s, want %s", when, n.name, got, want)
		}
	}
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	want("all are there", qm2, "seen by [QM1 QM3], not yet by []")
	qm2.ok("STOP CHANNEL(TO.QM1) MODE(FORCE)", "ALTER QLOCAL(DCQ1) PUT(ENABLED)")
	w.pass(time.Second)
	want("QM1 is cut off", qm2, "seen by [QM3], not yet by [QM1]")
	qm2.crash()
	qm2.start()
	qm2.connect()
	w.pass(time.Second)
	want("after a restart", qm2, "seen by [QM3], not yet by [QM1]")
	qm2.ok("START CHANNEL(TO.QM1)")
	w.pass(time.Minute)
	want("it is back", qm2, "seen by [QM1 QM3], not yet by []")
	qm3.ok("ALTER QLOCAL(DCQ1) CLWLRANK(1)") // a partial repository publishes to the full repositories
	want("a partial repository", qm3, "seen by [QM1 QM2], not yet by []")
	for _, n := range w.nodes {
		if got := n.seenBy("NONE"); got != "seen by [], not yet by []" || len(n.m.queues.commandsTo) > 0 {
			t.Errorf("%s of no queue: %s; %v", n.name, got, n.m.queues.commandsTo)
		}
	}
}
