package daemon

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations/sample"
)

func TestLoweredPlaces_CountsOnlyValuesThatDivertMessages(t *testing.T) {
	t.Parallel()
	receiver := sample.ChannelItem("TO.QM1").String()
	for _, c := range []struct{ item, attr, before, after, want string }{
		{"Q", "CLWLPRTY", "5", "0", "map[Q:true] map[]"},
		{"Q", "CLWLRANK", "5", "4", "map[Q:true] map[]"},
		{"Q", "PUT", "ENABLED", "DISABLED", "map[Q:true] map[]"},
		{receiver, "CLWLRANK", "5", "0", "map[] map[C1:true]"},
		{receiver, "CLWLWGHT", "50", "10", "map[] map[]"},
		{"Q", "CLWLPRTY", "5", "9", "map[] map[]"},
		{"Q", "PUT", "DISABLED", "ENABLED", "map[] map[]"},
		{"Q", "CLWLUSEQ", "QMGR", "ANY", "map[] map[]"},
	} {
		value := decide.Standing{Out: decide.Out{Target: decide.Target{Queue: c.item}, Attr: c.attr, Before: c.before, After: c.after}}
		got := fmt.Sprint(loweredPlaces([]decide.Standing{value}, []sample.Row{{Queue: receiver, Clusters: []string{"C1"}}}))
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestMetrics_OfLowerings_AreNeitherSimulatedNorOutdated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSharedQMgr(t, true)
		s.mqsc("ALTER QMGR REPOS(C1)") // without a repository, a safety check would block the action
		s.mqsc("DEFINE CHANNEL(TO.QM1) CHLTYPE(CLUSRCVR) CLUSTER(C1) CONNAME('QM1')")
		s.mqsc("ALTER QLOCAL(Q) CLUSTER(C1)")
		rules := plainRules("name: Off, " + disables)
		expect := func(d *runningDaemon, want string) {
			t.Helper()
			s.waitSamples(3)
			got := map[string]float64{}
			for _, f := range d.metricFamilies() {
				isOfLowerings := f.Name == "situationd_queue_lowered" || f.Name == "situationd_cluster_queue_put_enabled"
				if isOfLowerings && len(f.Points) > 0 {
					got[f.Name] = f.Points[0].Value
				}
			}
			if fmt.Sprint(got) != want {
				t.Errorf("got %v, want %s", got, want)
			}
		}
		expect(s.start("b", rules, true), "map[situationd_cluster_queue_put_enabled:1 situationd_queue_lowered:0]")
		a := s.start("a", rules, false)
		expect(a, "map[situationd_cluster_queue_put_enabled:0 situationd_queue_lowered:1]")
		s.disconnect("a", mqi.MQRC_STANDBY_Q_MGR)
		expect(a, "map[]")
	})
}
