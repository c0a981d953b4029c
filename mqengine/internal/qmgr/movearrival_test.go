package qmgr

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
)

// An instance that would refuse part of a moved group gets either the whole group or none of it.
func TestMove_GroupArrivesWholeOrReturns(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 5000)
	for name, test := range map[string]struct {
		target string
		texts  []string
		there  int
	}{
		"full after the first":  {"MAXDEPTH(1)", []string{"a", "b", "c"}, 3},
		"full before the first": {"MAXDEPTH(0)", []string{"a", "b", "c"}, 0},
		"first too long":        {"MAXMSGL(4000)", []string{long, "b", "c"}, 0},
		"second too long":       {"MAXMSGL(4000)", []string{"a", long, "c"}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _, qm2, qm3 := threeMembers(t)
			h := qm2.mustOpen("DCQ1", out|mqi.MQOO_BIND_NOT_FIXED)
			for i, flags := range []int32{mqi.MQMF_MSG_IN_GROUP, mqi.MQMF_MSG_IN_GROUP, mqi.MQMF_LAST_MSG_IN_GROUP} {
				qm2.mustPut(h, test.texts[i], func(p *api.PutReq) {
					p.MD.MsgFlags, p.MD.Persistence, p.PMO.Options = flags, mqi.MQPER_PERSISTENT, mqi.MQPMO_LOGICAL_ORDER
				})
			}
			qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
			w.pass(time.Second)
			qm2.ok("STOP CHANNEL(TO.QM3)") // so that QM3 changes while the messages are in transit
			check(t, "in transit", qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 7}).Fate.Transit, 3)
			qm3.ok("ALTER QLOCAL(DCQ1) " + test.target)
			qm2.ok("START CHANNEL(TO.QM3)")
			w.pass(time.Second)
			check(t, "at the target", len(qm3.texts("DCQ1")), test.there)
			check(t, "back at the source", len(qm2.texts("DCQ1")), 3-test.there)
			check(t, "counted as arrived", qm2.fate("DCQ1", 7).Arrived, test.there)

			// An earlier refusal does not affect the next attempt.
			qm3.ok("ALTER QLOCAL(DCQ1) MAXDEPTH(10) MAXMSGL(10000)", "DISPLAY CHSTATUS(*) SAVED")
			w.pass(time.Second)
			qm2.moveAll(api.MoveReq{From: "DCQ1", Run: 8})
			w.pass(time.Second)
			check(t, "at the target in the end", len(qm3.texts("DCQ1")), 3)
		})
	}
}

func TestMove_LeavesTheLastTenthOfTheTarget(t *testing.T) {
	t.Parallel()
	w, qm2, qm3 := stranded(t, 25, "PUT(DISABLED)")
	qm3.mqsc("ALTER QLOCAL(DCQ1) MAXDEPTH(20)")
	qm2.move(api.MoveReq{})
	w.pass(time.Minute)
	check(t, "depths", depths("DCQ1", qm2, qm3), "7 18")
}
