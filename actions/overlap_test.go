package actions

import (
	"slices"
	"testing"

	"github.com/situationd/situationd/situations"
)

// overlapping returns a row with instances on QM1, QM2 and QM3, each in two clusters. QM2 is the local one.
func overlapping() *situations.Row {
	row := &situations.Row{Queue: queueName, Clusters: []string{"C1", "C2"}, InstancesKnown: true}
	for _, cluster := range row.Clusters {
		for _, qmgr := range []string{"QM1", "QM2", "QM3"} {
			row.Instances = append(row.Instances, situations.Instance{
				QMgr: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Reachable: true, Readers: 1, ReadersKnown: true,
			})
		}
	}
	return row
}

func TestGuards_OverlappingClusters_CountEachInstanceOnce(t *testing.T) {
	t.Parallel()
	row, lower := overlapping(), put(disabled)
	lever := leverOf(&lower, false)
	half := situations.GuardLimits{AvailableSet: true, Available: 50, Percent: true}
	if need := requiredInstances(&lower, &half, row, lever); need != 2 {
		t.Errorf("half of three instances are %d", need)
	}
	if holdIfTooFew(row, 2, lever) != nil || holdIfTooFew(row, 3, lever) == nil || readersElsewhere(row) != 2 {
		t.Errorf("%d instances are ready, with %d readers", ReadyElsewhere(*row, lever), readersElsewhere(row))
	}
	reports := []PeerInstance{{QMgr: "QM1", Put: true}, {QMgr: "QM3", Put: true}}
	for answers, want := range map[int]peerDecision{2: peersAllow, 1: peersWithdraw} {
		got, why := decideByWitnesses(&witnessQuery{row: row, lever: lever, need: 2}, &PeerLook{Instances: slices.Clone(reports[:answers])})
		if got != want {
			t.Errorf("%d peers answer: decision %d, %s", answers, got, why)
		}
	}
}

func TestWitnesses_OldWorkloadAlgorithm_IgnoresTheRankOfTheDisabledInstance(t *testing.T) {
	t.Parallel()
	row, lower := overlapping(), put(disabled)
	row.Instances[1].ClwlRank = 9
	got, why := decideByWitnesses(&witnessQuery{row: row, lever: leverOf(&lower, true), need: 1}, &PeerLook{Instances: []PeerInstance{{QMgr: "QM1", Put: true}}})
	if got != peersAllow {
		t.Errorf("decision %d: %s", got, why)
	}
}
