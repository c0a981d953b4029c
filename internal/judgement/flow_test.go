package judgement

import (
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
)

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
		row.InstancesKnown, row.Instances = true, []situations.Instance{
			{QMgr: "QM2", Local: true, Put: true, Reachable: true, ClwlPrty: c.sampled}, {QMgr: "QM3", Put: true, Reachable: true, ClwlPrty: 5},
		}
		s.Actions.Changed = map[string]actions.Change{"PAY": {At: s.At.Add(c.after), Values: []actions.Value{{Attr: "CLWLPRTY", Value: c.set}}}}
		if got := Judge(&s.Facts, nil).FlowOf(row).Targets(); got != c.want {
			t.Errorf("%+v: new messages go to %s", c, got)
		}
	}
}
