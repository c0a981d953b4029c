package console

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/mqengine/workload"
)

func TestRouting_LateMember_HasItsReason(t *testing.T) {
	t.Parallel()
	route := &Route{Steps: []RouteStep{{Number: workload.StepConfirmations.Number(), Candidates: []RouteInstance{{QMgr: "QM2", Value: "LATE"}}}}}
	reasons := route.exclusionReasons(&snapshot{Judgement: &triage.Judgement{}})
	if want := "QM2 is excluded: its channel confirms batches slowly, so it gets one batch at a time."; len(reasons) != 1 || reasons[0].String() != want {
		t.Errorf("the reasons are %v, want %q", reasons, want)
	}
	if rows := (&RoutingView{Route: route}).Rows(); rows[0].Name != "Confirmations" {
		t.Errorf("the step is named %q", rows[0].Name)
	}
}

func TestRouting_TwoChannelsToOneInstance(t *testing.T) {
	t.Parallel()
	via := func(qmgr, channel, value string, kept bool) RouteInstance {
		return RouteInstance{QMgr: qmgr, Channel: channel, Value: value, Kept: kept}
	}
	route := &Route{From: "QM1", Share: map[string]float64{"QM3": 0.8, "QM4": 0.2}, Steps: []RouteStep{
		{Number: 5, Candidates: []RouteInstance{
			via("QM2", "C1.QM2", "DISABLED", false), via("QM2", "C2.QM2", "DISABLED", false),
			via("QM3", "A", "ENABLED", true), via("QM3", "B", "ENABLED", true), via("QM3", "C", "ENABLED", true), via("QM4", "", "ENABLED", true),
		}},
		{Number: 10, Candidates: []RouteInstance{via("QM3", "A", "STOPPED", false), via("QM3", "B", "RUNNING", true), via("QM3", "C", "RUNNING", true), via("QM4", "", "RUNNING", true)}},
		{Number: lastStep, Candidates: []RouteInstance{via("QM3", "B", "60", true), via("QM3", "C", "20", false), via("QM4", "", "20", false)}},
	}}
	var got []string
	for _, reason := range route.exclusionReasons(&snapshot{Judgement: &triage.Judgement{}}) {
		got = append(got, reason.String())
	}
	for _, cell := range (&RoutingView{Route: route}).Rows()[2].Cells[3:] {
		got = append(got, cell.Share)
	}
	if want := []string{"QM2 is excluded: put is disabled.", "QM3 over A is excluded: the channel from QM1 is STOPPED.", "60 %", "20 %", "20 %"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
