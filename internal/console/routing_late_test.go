package console

import (
	"testing"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/mqengine/workload"
)

func TestRouting_LateMember_HasItsReason(t *testing.T) {
	t.Parallel()
	route := &Route{Steps: []RouteStep{{Number: workload.StepConfirmations.Number(), Candidates: []RouteInstance{{QMgr: "QM2", Value: "LATE"}}}}}
	reasons := route.exclusionReasons(&snapshot{Judgement: &triage.Judgement{}})
	if want := "QM2 is out: it confirms late, so it gets one batch at a time."; len(reasons) != 1 || reasons[0].String() != want {
		t.Errorf("the reasons are %v, want %q", reasons, want)
	}
	if rows := (&RoutingView{Route: route}).Rows(); rows[0].Name != "Confirmations" {
		t.Errorf("the step is named %q", rows[0].Name)
	}
}
