package situations

import (
	"slices"
	"testing"
)

func TestInstances_CountByQueueManager(t *testing.T) {
	t.Parallel()
	row := &Row{InstancesKnown: true, Env: Attributes{}}
	for _, cluster := range []string{"C1", "C2"} {
		for _, qmgr := range []string{"QM1", "QM2", "QM3", "QM4"} {
			row.Instances = append(row.Instances, Instance{
				QMgr: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Readers: 1, ReadersKnown: true,
				Suspended: qmgr == "QM3" && cluster == "C1", Reachable: qmgr != "QM4",
			})
		}
	}
	var others []string
	for in := range row.OtherInstances() {
		others = append(others, in.QMgr)
	}
	e := evaluation{row: row}
	if !slices.Equal(others, []string{"QM1", "QM3", "QM4"}) || row.InstanceCount() != 4 || e.readersElsewhere() != 3 {
		t.Errorf("others %v, %d instances, %d readers", others, row.InstanceCount(), e.readersElsewhere())
	}
	if ready := ReadyElsewhere(row, Lever{Verb: VerbPut}); ready != 2 {
		t.Errorf("%d are ready, want QM1, and QM3 through C2", ready)
	}
	if ready := ReadyAmong(row, Lever{Verb: VerbPut}, func(in *Instance) bool { return in.QMgr != "QM1" }); ready != 1 {
		t.Errorf("%d are ready without QM1, want 1", ready)
	}
	for in := range row.OtherInstances() {
		if in.QMgr == "QM1" {
			break // the iterator must stop, or the runtime panics
		}
		t.Errorf("%s comes before QM1", in.QMgr)
	}
}
