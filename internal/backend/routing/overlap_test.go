package routing

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/workload"
	"github.com/situationd/situationd/situations/sample"
)

// gateway returns QM2, which has Q in C1 and C2. QM1 is only in C1, QM3 is in both, and QM4 has Q in C2.
func gateway(statusOfQM4 string) QueueManager {
	record := func(qmgr, cluster, kind, status string) map[string]string {
		return map[string]string{"CLUSQMGR": qmgr, "QMID": qmgr, "CLUSTER": cluster, "CHANNEL": cluster + "." + qmgr, "QMTYPE": kind, "STATUS": status}
	}
	return QueueManager{
		Sampled: func(string) ([]sample.Instance, bool) { return nil, false },
		Display: func(_ context.Context, noun, name string) ([]map[string]string, error) {
			own := []map[string]string{record("QM2", "C1", "NORMAL", ""), record("QM2", "C2", "NORMAL", ""), record("QM4", "C2", "REPOS", statusOfQM4)}
			return map[string][]map[string]string{
				"QMGR ":      {{"QMNAME": "QM2", "QMID": "QM2", "CLWLUSEQ": "ANY"}},
				"QUEUE Q":    {{"TYPE": "QLOCAL", "CLUSNL": "BOTH"}},
				"QCLUSTER Q": own,
				"CLUSQMGR *": append(own, record("QM1", "C1", "REPOS", "RUNNING"), record("QM3", "C1", "NORMAL", "RUNNING"), record("QM3", "C2", "NORMAL", "RUNNING")),
			}[noun+" "+name], nil
		},
	}
}

func TestExplain_OverlappingClusters(t *testing.T) {
	t.Parallel()
	for from, want := range map[string]string{"QM1": "QM2 100 %", "QM2": "QM2 50 %, QM4 50 %", "QM3": "QM2 66.7 %, QM4 33.3 %"} {
		x, err := gateway("RUNNING").Explain(t.Context(), from, api.ExplainReq{Queue: "Q"})
		if err != nil {
			t.Fatal(err)
		}
		if got := workload.Shares(x.Share); got != want || strings.Contains(fmt.Sprint(x.Notes), "repository") {
			t.Errorf("from %s: %s with %q, want %s", from, got, x.Notes, want)
		}
	}
}

func TestExplain_NamesALostRepository(t *testing.T) {
	t.Parallel()
	const want = "no full repository of C2 can be reached (C2.QM4 is RETRYING)"
	q := gateway("RETRYING")
	if x, err := q.Explain(t.Context(), "QM2", api.ExplainReq{Queue: "Q"}); err != nil || !strings.Contains(fmt.Sprint(x.Notes), want) {
		t.Errorf("a known queue: %+v, %v", x, err)
	}
	if _, err := q.Explain(t.Context(), "QM2", api.ExplainReq{Queue: "OTHER"}); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("an unknown queue: %v", err)
	}
}
