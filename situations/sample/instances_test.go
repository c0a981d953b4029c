package sample

import (
	"slices"
	"testing"
)

func TestReadyElsewhere(t *testing.T) {
	t.Parallel()
	ours := Instance{QMgr: "QM2", Local: true, Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 1}
	other := Instance{QMgr: "QM3", Put: true, Reachable: true, ClwlRank: 9, ClwlPrty: 1}
	with := func(change func(*Instance)) Instance {
		i := other
		change(&i)
		return i
	}
	put, rank, priority := Lever{Verb: VerbPut}, Lever{Verb: VerbRank}, Lever{Verb: VerbPriority}
	cases := []struct {
		name  string
		lever Lever
		other Instance
		want  int
	}{
		{"same settings as ours", put, other, 1},
		{"put disabled", put, with(func(i *Instance) { i.Put = false }), 0},
		{"suspended", put, with(func(i *Instance) { i.Suspended = true }), 0},
		{"channel retrying", put, with(func(i *Instance) { i.Reachable = false }), 0},
		{"lower rank: every put would fail with 2268", put, with(func(i *Instance) { i.ClwlRank = 5 }), 0},
		{"higher rank", put, with(func(i *Instance) { i.ClwlRank = 10 }), 1},
		{"lower priority can still be chosen", put, with(func(i *Instance) { i.ClwlPrty = 0 }), 1},
		{"rank: above ours after lowering", rank, other, 1},
		{"rank: as low as ours will be", rank, with(func(i *Instance) { i.ClwlRank = 0 }), 0},
		{"priority: above ours after lowering", priority, other, 1},
		{"priority: as low as ours will be", priority, with(func(i *Instance) { i.ClwlPrty = 0 }), 0},
		{"the channel's rank counts first", put, with(func(i *Instance) { i.ChannelRank = 1; i.ClwlRank = 0 }), 1},
		{"the channel's priority counts first", priority, with(func(i *Instance) { i.ChannelPrty = 1; i.ClwlPrty = 0 }), 1},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			row := Row{Instances: []Instance{ours, c.other}}
			if got := ReadyElsewhere(&row, c.lever); got != c.want {
				t.Errorf("%d, want %d", got, c.want)
			}
			row.V6 = true
			want := c.want
			if c.lever.Verb == VerbPut && c.other.ClwlRank < ours.ClwlRank && c.other.Put {
				want = 1 // MQ 6 drops our put-disabled instance before it compares ranks
			}
			if got := ReadyElsewhere(&row, c.lever); got != want {
				t.Errorf("in the order of MQ 6: %d, want %d", got, want)
			}
		})
	}
}

func TestInstances_CountByQueueManager(t *testing.T) {
	t.Parallel()
	row := &Row{InstancesKnown: true, Env: Attributes{}}
	for _, cluster := range []string{"C1", "C2"} {
		for _, qmgr := range []string{"QM1", "QM2", "QM3", "QM4"} {
			row.Instances = append(row.Instances, Instance{
				QMgr: qmgr, Cluster: cluster, Local: qmgr == "QM2", Put: true, Readers: 1, ReadersKnown: true,
				Suspended: qmgr == "QM3" && cluster == "C1", Reachable: qmgr != "QM4",
			})
		}
	}
	var others []string
	for in := range row.OtherInstances() {
		others = append(others, in.QMgr)
	}
	e := Loaded{Row: row}
	if !slices.Equal(others, []string{"QM1", "QM3", "QM4"}) || row.InstanceCount() != 4 || e.readersElsewhere() != 3 {
		t.Errorf("others %v, %d instances, %d readers", others, row.InstanceCount(), e.readersElsewhere())
	}
	if ready := ReadyElsewhere(row, Lever{Verb: VerbPut}); ready != 2 {
		t.Errorf("%d are ready, want QM1, and QM3 through C2", ready)
	}
	if ready := ReadyAmong(row, Lever{Verb: VerbPut}, func(in *Instance) bool { return in.QMgr != "QM1" }); ready != 1 {
		t.Errorf("%d are ready without QM1, want 1", ready)
	}
	for in := range row.OtherInstances() {
		if in.QMgr == "QM1" {
			break // the iterator must stop, or the runtime panics
		}
		t.Errorf("%s comes before QM1", in.QMgr)
	}
}

func TestInstance_ServiceStateOfEarlierReleases(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		report  ServiceReport
		readers int
		want    ServiceState
	}{
		{ServiceReport{Service: ServiceServed}, 1, StateKeepsUp},
		{ServiceReport{Service: ServiceServed, Growing: true}, 1, StateBusy},
		{ServiceReport{Service: ServiceBehind}, 1, StateBehind},
		{ServiceReport{Service: ServiceBehind}, 0, StateUnserved},
		{ServiceReport{Service: ServiceUnserved}, 0, StateUnserved},
		{ServiceReport{Service: ServiceUnserved}, 1, StateUnserved},
		{ServiceReport{Service: ServiceBehind, Growing: true}, 1, StateBehind},
		{ServiceReport{}, 0, StateBusy},
	} {
		in := Instance{Readers: tc.readers, ReadersKnown: true, Peer: PeerReport{ServiceReport: tc.report, Known: true}}
		if got := in.ServiceState(); got != tc.want {
			t.Errorf("%+v with %d readers is %s, want %s", tc.report, tc.readers, got, tc.want)
		}
	}
}

// The sample logs of c6d1481 have only the readers of other instances.
func TestInstance_ServiceStateFromReaders(t *testing.T) {
	t.Parallel()
	for readers, want := range []ServiceState{StateUnserved, StateBusy} {
		if got := (&Instance{Readers: readers, ReadersKnown: true}).ServiceState(); got != want {
			t.Errorf("%d readers: %s", readers, got)
		}
	}
}
