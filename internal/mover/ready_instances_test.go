package mover

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/routing"
	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

// ReadyElsewhere is a fast approximation of the workload algorithm. If it counts any instances, the algorithm
// chooses only among those once the local instance is lowered. If it counts none and the lever is PUT, the
// algorithm has no healthy instance to choose.
func TestReadyElsewhere_AgreesWithWorkloadChoose(t *testing.T) {
	t.Parallel()
	statuses := []mqi.ChannelStatus{mqi.MQCHS_RUNNING, mqi.MQCHS_RUNNING, mqi.MQCHS_INACTIVE, mqi.MQCHS_RETRYING, mqi.MQCHS_STOPPED}
	testseed.Check(t, func(t *rapid.T) {
		level, often := rapid.SampledFrom([]int{0, 1, 1, 1, 2}), rapid.SampledFrom([]bool{true, true, true, false})
		lever := decide.Lever{V6: rapid.Bool().Draw(t, "v6")}
		lever.Verb = rapid.SampledFrom([]sample.Verb{sample.VerbPut, sample.VerbRank, sample.VerbPriority}).Draw(t, "lever")
		instances := make([]api.Instance, rapid.IntRange(2, 5).Draw(t, "instances"))
		for i := range instances {
			name := fmt.Sprint("QM", i)
			instances[i] = api.Instance{
				QMgr: name, QMID: name, Local: i == 0, Put: often.Draw(t, "put"), Suspended: !often.Draw(t, "resumed"),
				Rank: level.Draw(t, "rank"), Prty: level.Draw(t, "priority"), ChlRank: level.Draw(t, "channel rank"), ChlPrty: level.Draw(t, "channel priority"),
				Status: rapid.SampledFrom(statuses).Draw(t, "status"),
			}
		}
		var row sample.Row
		for i := range instances {
			converted, _ := backend.ToInstances(instances[i : i+1])
			row.Instances = append(row.Instances, converted...)
		}
		switch own := &instances[0]; lever.Verb {
		case sample.VerbRank:
			own.Rank = 0
		case sample.VerbPriority:
			own.Prty = 0
		default:
			own.Put = false
		}
		ready := readyInstances(&row, lever)
		if n := decide.ReadyElsewhere(row, lever); n != len(ready) {
			t.Fatalf("ReadyElsewhere counts %d, but %v are ready", n, ready)
		}
		shares, reason := routing.Shares(routing.Candidates(instances, nil), true, lever.V6)
		if len(ready) > 0 && len(shares) == 0 {
			t.Fatalf("%v are ready, but a put fails: %s", ready, reason)
		}
		for _, in := range row.Instances {
			healthy := lever.Verb == sample.VerbPut && in.Reachable && !in.Suspended
			if shares[in.QMgr] > 0 && (len(ready) > 0 || healthy) && !slices.Contains(ready, in.QMgr) {
				t.Fatalf("the algorithm chooses %s, but %v are ready", in.QMgr, ready)
			}
		}
	})
}
