package decide

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations"
)

// sharedQueue returns the queue Q of QM2. Each word is a queue manager and one cluster of its instance, as in QM3/C1.
func sharedQueue(entries string) situations.Row {
	row := situations.Row{Queue: "Q", InstancesKnown: true, Env: situations.Attributes{}}
	for entry := range strings.FieldsSeq(entries) {
		qmgr, cluster, _ := strings.Cut(entry, "/")
		in := situations.Instance{QMgr: qmgr, QMID: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Reachable: true, ClwlRank: 5, ClwlPrty: 5}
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
	last := func(row *situations.Row) *situations.Instance { return &row.Instances[len(row.Instances)-1] }
	disableLast := func(row *situations.Row) { last(row).Put = false }
	breakLast := func(priorities ...int) func(*situations.Row) {
		return func(row *situations.Row) {
			last(row).Peer.Fault = situations.FaultBaseDisabled
			for i, priority := range priorities {
				row.Instances[i].ClwlPrty = priority
			}
		}
	}
	for _, c := range []struct {
		name, entries string
		verb          situations.Verb
		change        func(*situations.Row)
		want          string // a part of the reason against the lowering, or ""
	}{
		{"put, the only instance of C2", lopsided, situations.VerbPut, nil, "could be chosen in the cluster C2"},
		{"rank, the only instance of C2", lopsided, situations.VerbRank, nil, ""},
		{"priority, the only instance of C2", lopsided, situations.VerbPriority, nil, ""},
		{"put, an equal overlap", equal, situations.VerbPut, nil, ""},
		{"rank, the other instance of C2 is disabled", lopsided + " QM5/C2", situations.VerbRank, disableLast, "in the cluster C2"},
		{"priority, the other instance of C2 is disabled", lopsided + " QM5/C2", situations.VerbPriority, disableLast, ""},
		{"put, the other member is suspended in this cluster only", "QM2/C1 QM3/C2 QM3/C1", situations.VerbPut, func(row *situations.Row) { last(row).Suspended = true }, "in the cluster C1"},
		{"priority, only a broken alias", "QM2/C1 QM3/C1", situations.VerbPriority, breakLast(5, 2), "QM3, which is an alias whose queue is put-disabled"},
		{"priority, a broken alias is the better reserve", three, situations.VerbPriority, breakLast(5, 2, 3), "QM4"},
		{"put, a broken alias is one of two reserves", three, situations.VerbPut, breakLast(5, 2, 2), "QM4"},
		{"put, a broken alias stays a reserve", three, situations.VerbPut, breakLast(5, 5, 2), ""},
		{"put, a broken alias has messages anyway", three, situations.VerbPut, breakLast(), ""},
		{"rank, a disabled namesake would rank highest", "QM2/C1 QM3/C1", situations.VerbRank, func(row *situations.Row) {
			last(row).ClwlRank = 3
			row.Namesakes = []situations.Instance{{QMgr: "QM5", Cluster: "C2", ClwlRank: 4}}
		}, "another cluster would have the highest rank"},
	} {
		row := sharedQueue(c.entries)
		if c.change != nil {
			c.change(&row)
		}
		in := &situations.Intent{Key: situations.Key{Queue: "Q"}, Actions: []situations.Action{{Verb: c.verb, Value: "0"}}}
		held := ""
		for _, h := range lastInstanceHolds(&Facts{Target: TargetOf(in), Row: row}, &in.Actions[0], leverOf(&in.Actions[0], false), in) {
			held += h.Text
		}
		putBack := LoweringCheck{Intent: in, Row: &row, Sample: &situations.Observation{}}.Shortage().Reason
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
	f.Queues = []situations.Row{sharedQueue("QM2/C1 QM2/C2 QM3/C1")}
	for cluster, wantsHold := range map[string]bool{"C1": false, "C2": true} {
		a := &situations.Action{Verb: situations.VerbSuspend, Clusters: []string{cluster}}
		if holds := lastInstanceHolds(f, a, leverOf(a, false).forTarget(f.Target), &situations.Intent{}); (len(holds) > 0) != wantsHold {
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
