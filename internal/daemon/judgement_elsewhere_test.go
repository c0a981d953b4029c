package daemon

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations/sample"
)

func TestOtherInstances_OldQMID_IsNotUnreported(t *testing.T) {
	t.Parallel()
	f := triage.Facts{Sample: &sample.Observation{Rows: []sample.Row{{Queue: "Q", InstancesKnown: true, Instances: []sample.Instance{
		{QMgr: "QM2", QMID: "QM2_2027", Local: true}, {QMgr: "QM2", QMID: "QM2_2026"}, {QMgr: "QM3", QMID: "QM3_2026"}, {QMgr: "QM3", QMID: "QM3_2027"},
	}}}}}
	addOtherInstances(&f, nil)
	if !slices.Equal(f.Unreported, []string{"QM3"}) {
		t.Errorf("unreported: %q", f.Unreported)
	}
}
