package availability

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func reporting(state sample.ServiceState) sample.PeerReport {
	a := Assessment{State: state}
	return sample.PeerReport{ServiceReport: a.Report(&minute), Known: true, CurDepth: 1}
}

func TestStanding_IsOutdoneBy(t *testing.T) {
	t.Parallel()
	waiting := func(seconds time.Duration) sample.PeerReport {
		report := reporting(behind)
		report.Wait = seconds * time.Second
		return report
	}
	holding := func(state sample.ServiceState, depth int) sample.PeerReport {
		report := reporting(state)
		report.CurDepth = depth
		return report
	}
	var silent sample.PeerReport
	dead := localInstance{state: unserved, wait: time.Minute}
	stalled := localInstance{state: unserved, wait: time.Minute, newStall: true}
	slow := localInstance{state: behind, wait: time.Minute}
	filling := localInstance{state: behind, fillDepth: 100}
	looping := localInstance{state: behind, wait: time.Minute, crashLoop: true}
	for _, tc := range []struct {
		name  string
		local localInstance
		other sample.PeerReport
		want  bool
	}{
		{"dead beside one that keeps up", dead, reporting(keepsUp), true},
		{"dead beside a busy one", dead, reporting(busy), true},
		{"dead beside a silent one", dead, silent, true},
		{"dead beside a short backlog", dead, waiting(30), true},
		{"dead beside a long backlog", dead, waiting(31), false},
		{"dead beside an unserved one", dead, reporting(unserved), false},
		{"stalled beside one that keeps up", stalled, reporting(keepsUp), true},
		{"stalled beside one that may stall too", stalled, holding(busy, 1), false},
		{"stalled beside an empty one", stalled, holding(busy, 0), true},
		{"slow beside one that keeps up", slow, reporting(keepsUp), true},
		{"slow beside a busy one", slow, reporting(busy), false},
		{"slow beside a silent one", slow, silent, false},
		{"half full beside a quarter of its depth", filling, holding(keepsUp, 25), true},
		{"half full beside one that fills too", filling, holding(keepsUp, 26), false},
		{"half full beside a busy one", filling, holding(busy, 0), false},
		{"a crash loop beside a silent one", looping, silent, true},
		{"a crash loop beside a busy one", looping, reporting(busy), false},
	} {
		if got := tc.local.isWorseThan(&sample.Instance{Peer: tc.other}); got != tc.want {
			t.Errorf("%s: outdone is %t", tc.name, got)
		}
	}
}

func TestHasBetterInstance_IgnoresInstancesThatGetNoMessages(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(*sample.Instance){
		"put is disabled": func(x *sample.Instance) { x.Put = false },
		"suspended":       func(x *sample.Instance) { x.Suspended = true },
		"withdrawn":       func(x *sample.Instance) { x.Peer.Withdrawn = true },
		"lost":            func(x *sample.Instance) { x.Reachable, x.Peer = false, sample.PeerReport{} },
		"local":           func(x *sample.Instance) { x.Local = true },
	} {
		row := sample.Row{Instances: []sample.Instance{{Put: true, Reachable: true, Peer: reporting(unserved)}, {Put: true, Peer: reporting(keepsUp)}}}
		hasBetter := func(state sample.ServiceState) bool {
			return localInstance{state: state}.hasBetterInstance(&row, sample.Lever{})
		}
		if !hasBetter(unserved) {
			t.Fatal("an instance whose daemon reports must count, even if the channel to it is down")
		}
		if row.Instances[1].Reachable, row.Instances[1].Peer = true, (sample.PeerReport{}); !hasBetter(unserved) {
			t.Fatal("a reachable instance without a report must count")
		}
		if edit(&row.Instances[1]); hasBetter(unserved) {
			t.Errorf("%s: the instance counts as better", name)
		}
		if row.Instances = row.Instances[1:]; !isLastInstance(&row) || hasBetter(behind) {
			t.Errorf("%s: the local instance must count as the last one", name)
		}
	}
}
