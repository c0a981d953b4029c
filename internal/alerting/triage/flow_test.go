package triage

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/sample"
)

func TestFlow_NamesTheAliasesThatStillLeadHere(t *testing.T) {
	t.Parallel()
	row := func(name, kind string, priority int) sample.Row {
		return sample.Row{
			Queue: name, Type: kind, Clusters: []string{"C1"}, InstancesKnown: true,
			Env: sample.Attributes{PUT: sample.Enabled, CLWLPRTY: priority, CLWLUSEQ: "ANY"},
			Instances: []sample.Instance{
				{QMgr: "QM2", Cluster: "C1", Local: true, Put: true, Reachable: true, ClwlPrty: priority},
				{QMgr: "QM3", Cluster: "C1", Put: true, Reachable: true, ClwlPrty: 5},
			},
		}
	}
	s := newHealthy(t)
	s.Sample.Rows = []sample.Row{row("LOWERED", "QALIAS", 0), row("OPEN", "QALIAS", 5), row("Q", "QLOCAL", 0)}
	queue := &s.Sample.Rows[2]
	for _, name := range []string{"LOWERED", "OPEN", "UNWATCHED"} {
		queue.Entrances = append(queue.Entrances, sample.Entrance{Name: name, Type: "QALIAS", Clustered: true})
	}
	if got := Judge(&s.Facts, nil).FlowOf(queue).Bypasses; !slices.Equal(got, []string{"OPEN", "UNWATCHED"}) {
		t.Errorf("messages for %v still arrive", got)
	}
}

func TestFlow_IncludesAChangeSinceTheSample(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sampled int
		set     string
		after   time.Duration
		want    string
	}{{5, "0", time.Second, "QM3"}, {0, "5", time.Second, "QM2 and QM3"}, {0, "5", -time.Second, "QM3"}} {
		s := newFixture(t, "")
		row := &s.Sample.Rows[0]
		row.InstancesKnown, row.Instances = true, []sample.Instance{
			{QMgr: "QM2", Local: true, Put: true, Reachable: true, ClwlPrty: c.sampled}, {QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5},
		}
		s.Actions.Changed = map[string]actions.Change{"PAY": {At: s.At.Add(c.after), Values: []decide.Value{{Attr: "CLWLPRTY", Value: c.set}}}}
		if got := Judge(&s.Facts, nil).FlowOf(row).Targets(); got != c.want {
			t.Errorf("%+v: new messages go to %s", c, got)
		}
	}
}
