package routing

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/mqengine/api"
)

func TestWorkloadShares_FollowWeightsAndNetworkPriority(t *testing.T) {
	t.Parallel()
	instances := []api.Instance{{QMgr: "QM1", QMID: "1", Local: true}, {QMgr: "QM2", QMID: "2", Put: true}, {QMgr: "QM3", QMID: "3", Put: true}}
	members := []map[string]string{
		{"QMID": "2", "CHANNEL": "SLOW", "CLWLWGHT": "50", "NETPRTY": "0"},
		{"QMID": "2", "CHANNEL": "FAST", "CLWLWGHT": "90", "NETPRTY": "1"},
		{"QMID": "3", "CHANNEL": "TO.QM3", "CLWLWGHT": "10"},
	}
	got, _ := Shares(Candidates(instances, members), false, false)
	if diff := cmp.Diff(map[string]float64{"QM2": 0.9, "QM3": 0.1}, got); diff != "" {
		t.Error(diff)
	}
}
