package decide

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// sharedQueue returns the queue Q of QM2. Each word is a queue manager and one cluster of its instance, as in QM3/C1.
func sharedQueue(entries string) sample.Row {
	row := sample.Row{Queue: "Q", InstancesKnown: true, Env: sample.Attributes{}}
	for entry := range strings.FieldsSeq(entries) {
		qmgr, cluster, _ := strings.Cut(entry, "/")
		in := sample.Instance{QMgr: qmgr, QMID: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Reachable: true, ClwlRank: 5, ClwlPrty: 5}
		if in.Local {
			row.Clusters = append(row.Clusters, cluster)
		}
		row.Instances = append(row.Instances, in)
	}
	return row
}

func TestLowering_NeedsAnotherInstanceForEverySender(t *testing.T) {
	t.Parallel()
	const lopsided, equal, three = "QM2/C1 QM2/C2 QM3/C1", "QM2/C1 QM2/C2 QM3/C1 QM3/C2", "QM2/C1 QM3/C1 QM4/C1"
	last := func(row *sample.Row) *sample.Instance { return &row.Instances[len(row.Instances)-1] }
	disableLast := func(row *sample.Row) { last(row).Put = false }
	breakLast := func(priorities ...int) func(*sample.Row) {
		return func(row *sample.Row) {
			last(row).Peer.Fault = sample.FaultBaseDisabled
			for i, priority := range priorities {
				row.Instances[i].ClwlPrty = priority
			}
		}
	}
	for _, c := range []struct {
		name, entries string
		verb          sample.Verb
		change        func(*sample.Row)
		want          string // a part of the reason against the lowering, or ""
	}{
		{"put, the only instance of C2", lopsided, sample.VerbPut, nil, "could be chosen in the cluster C2"},
		{"rank, the only instance of C2", lopsided, sample.VerbRank, nil, ""},
		{"priority, the only instance of C2", lopsided, sample.VerbPriority, nil, ""},
		{"put, an equal overlap", equal, sample.VerbPut, nil, ""},
		{"rank, the other instance of C2 is disabled", lopsided + " QM5/C2", sample.VerbRank, disableLast, "in the cluster C2"},
		{"priority, the other instance of C2 is disabled", lopsided + " QM5/C2", sample.VerbPriority, disableLast, ""},
		{"put, the other member is suspended in this cluster only", "QM2/C1 QM3/C2 QM3/C1", sample.VerbPut, func(row *sample.Row) { last(row).Suspended = true }, "in the cluster C1"},
		{"priority, only a broken alias", "QM2/C1 QM3/C1", sample.VerbPriority, breakLast(5, 2), "QM3, which is an alias whose queue is put-disabled"},
		{"priority, a broken alias is the better reserve", three, sample.VerbPriority, breakLast(5, 2, 3), "QM4"},
		{"put, a broken alias is one of two reserves", three, sample.VerbPut, breakLast(5, 2, 2), "QM4"},
		{"put, a broken alias stays a reserve", three, sample.VerbPut, breakLast(5, 5, 2), ""},
		{"put, a broken alias has messages anyway", three, sample.VerbPut, breakLast(), ""},
		{"rank, a disabled namesake would rank highest", "QM2/C1 QM3/C1", sample.VerbRank, func(row *sample.Row) {
			last(row).ClwlRank = 3
			row.Namesakes = []sample.Instance{{QMgr: "QM5", Cluster: "C2", ClwlRank: 4}}
		}, "another cluster would have the highest rank"},
	} {
		row := sharedQueue(c.entries)
		if c.change != nil {
			c.change(&row)
		}
		in := &rule.Intent{Key: rule.Key{Queue: "Q"}, Actions: []rule.Action{{Verb: c.verb, Value: "0"}}}
		held := ""
		for _, h := range lastInstanceHolds(&Facts{Target: TargetOf(in), Row: row}, &in.Actions[0], leverOf(&in.Actions[0], false), in) {
			held += h.Text
		}
		putBack := LoweringCheck{Intent: in, Row: &row, Sample: &sample.Observation{}}.Shortage().Reason
		for _, got := range []string{held, putBack} {
			if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
				t.Errorf("%s: %q, want %q", c.name, got, c.want)
			}
		}
	}
}

func TestSuspend_ConcernsOnlyItsCluster(t *testing.T) {
	t.Parallel()
	f := managerFacts([]string{"C1", "C2"}, nil)
	f.Queues = []sample.Row{sharedQueue("QM2/C1 QM2/C2 QM3/C1")}
	for cluster, wantsHold := range map[string]bool{"C1": false, "C2": true} {
		a := &rule.Action{Verb: sample.VerbSuspend, Clusters: []string{cluster}}
		if holds := lastInstanceHolds(f, a, leverOf(a, false).forTarget(f.Target), &rule.Intent{}); (len(holds) > 0) != wantsHold {
			t.Errorf("suspend from %s: %v", cluster, holds)
		}
	}
}

func TestWitness_WithdrawnFromOneClusterCountsInTheOther(t *testing.T) {
	t.Parallel()
	row := sharedQueue("QM2/C1 QM2/C2 QM3/C1 QM3/C2")
	reply := &PeerLook{Instances: []PeerInstance{{QMgr: "QM3", Put: true, ClwlRank: 5, Withdrawn: true, WithdrawnFrom: []string{"C1"}}}}
	for _, view := range row.SenderViews() {
		result, why := ByWitnesses(&WitnessQuery{Row: view, Need: 1}, reply)
		if (result == PeersAllow) != (view.View == "C2") {
			t.Errorf("in %s: %v, %q", view.View, result, why)
		}
	}
}
