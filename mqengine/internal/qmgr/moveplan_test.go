package qmgr

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/mqengine/api"
)

func TestMoveFollowsItsPlan(t *testing.T) {
	t.Parallel()
	w, qm1, qm2, qm3 := threeMembers(t)
	qm1.ok("DEFINE QLOCAL(DCQ1) CLUSTER(C1) DEFBIND(NOTFIXED)")
	w.pass(3 * time.Second)
	h := qm2.mustOpen("DCQ1", out)
	for range 14 {
		qm2.mustPut(h, "x", nil)
	}
	qm2.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	qm2.move(api.MoveReq{Max: 4}) // starts both channels, so that the workload algorithm treats them alike
	w.pass(3 * time.Second)
	before1, before3 := len(qm1.texts("DCQ1")), len(qm3.texts("DCQ1"))

	plan := qm2.move(api.MoveReq{Max: 6, DryRun: true, Plan: true})
	if len(plan.Moved) != 6 || plan.Depth != 10 {
		t.Fatalf("the plan lists %d messages, and leaves %d", len(plan.Moved), plan.Depth)
	}
	res := qm2.move(api.MoveReq{Only: plan.Moved})
	if !slices.Equal(res.Moved, plan.Moved) || !res.More || res.Stopped != "" {
		t.Errorf("planned %v, but the unit is %+v", plan.Moved, res)
	}
	if again := qm2.move(api.MoveReq{Only: plan.Moved}); len(again.Moved) != 0 || again.Depth != 4 {
		t.Errorf("messages outside the plan moved: %+v", again)
	}
	w.pass(time.Second)
	if to1, to3 := len(qm1.texts("DCQ1"))-before1, len(qm3.texts("DCQ1"))-before3; to1 != 3 || to3 != 3 {
		t.Errorf("QM1 got %d messages and QM3 %d, want 3 each", to1, to3)
	}
}

func TestMoveLeavesAPlannedTargetThatIsDisabled(t *testing.T) {
	t.Parallel()
	w, qm2, qm3 := stranded(t, 3, "PUT(DISABLED)")
	plan := qm2.move(api.MoveReq{DryRun: true, Plan: true})
	qm3.ok("ALTER QLOCAL(DCQ1) PUT(DISABLED)")
	w.pass(time.Second)
	if res := qm2.move(api.MoveReq{Only: plan.Moved}); len(plan.Moved) != 3 || len(res.Moved) != 0 || res.Stopped != stoppedNoInstance {
		t.Errorf("planned %v, and the unit is %+v", plan.Moved, res)
	}
}
