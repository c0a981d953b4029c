package rule

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

func sampleRow() sample.Row {
	return sample.Row{
		Queue: "DCQ1", Clusters: []string{"C1"}, InstancesKnown: true, Missing: []string{"MSGAGE", "LGETAGE", "LPUTAGE"},
		Env: sample.Attributes{
			QUEUE: "DCQ1", QMGR: "QM2", CLUSTER: "C1", TYPE: "QLOCAL", IPPROCS: 2, OPPROCS: 0, CURDEPTH: 4100, MAXDEPTH: 5000,
			PUT: "ENABLED", GET: "ENABLED", CLWLRANK: 9, CLWLUSEQ: "QMGR", DEFBIND: "NOTFIXED", TRIGGER: "", MONQ: "OFF",
		},
		Readers: []sample.Reader{{ApplTag: "ORDERS"}, {ApplTag: "ORDERS.BATCH"}},
		Instances: []sample.Instance{
			{QMgr: "QM2", Local: true, Put: true, Reachable: true},
			{QMgr: "QM3", Put: true, Reachable: true, Readers: 3, ReadersKnown: true},
		},
	}
}

func TestIntent_SurvivesJSON(t *testing.T) {
	t.Parallel()
	f, mistakes := formula.Compile(sample.QueueTable, "READY_ELSEWHERE > 0", sample.Lever{Verb: sample.VerbRank, Value: 3})
	if len(mistakes) > 0 {
		t.Fatal(mistakes)
	}
	in := Intent{
		ID: "QM2:DCQ1:idle:1.1", Key: Key{"idle", "QM2", "DCQ1"}, Edge: EdgeOpen, At: time.Unix(2_000_000_000, 0).UTC(),
		Actions: []Action{{Verb: sample.VerbRank, Value: "3", Claim: true, ClaimName: "DCQ1"}, {Verb: sample.VerbRedistribute, OnlyIf: f}},
		Row:     sampleRow(), Interval: time.Minute,
	}
	b, err := json.Marshal(in)
	if err != nil {
		t.Fatal(err)
	}
	var got Intent
	if err := json.Unmarshal(b, &got); err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(in, got, cmp.Comparer(func(a, b *formula.Formula) bool {
		return a == nil && b == nil || a != nil && b != nil && a.String() == b.String() && formula.InfoOf(a).Lever == formula.InfoOf(b).Lever
	})); d != "" {
		t.Errorf("(-want +got)\n%s", d)
	}
	if got.Actions[1].OnlyIf.Eval(&got.Row) != in.Actions[1].OnlyIf.Eval(&in.Row) {
		t.Error("the decoded formula gives a different verdict")
	}
}
