package sample

import "testing"

// READY_ELSEWHERE counts as the local workload algorithm does, while the decisions leave out namesakes and faulty instances.
func TestReadyElsewhere_OfAFormulaCountsAllClusters(t *testing.T) {
	t.Parallel()
	sound := Instance{QMgr: "QM3", Cluster: "C1", Put: true, Reachable: true}
	faulty, namesake := sound, sound
	faulty.QMgr, faulty.Peer.Fault = "QM4", FaultBaseDisabled
	namesake.QMgr, namesake.Cluster = "QM5", "C2"
	row := &Row{Instances: []Instance{{QMgr: "QM2", Cluster: "C1", Local: true}, sound, faulty}, Namesakes: []Instance{namesake}}
	if ofFormula, ofDecisions := (&Loaded{Row: row}).readyElsewhere(), ReadyElsewhere(row, Lever{}); ofFormula != 3 || ofDecisions != 1 {
		t.Errorf("a formula counts %d, and the decisions %d; want 3 and 1", ofFormula, ofDecisions)
	}
}

// The namesake has a lower priority, so it gets no message until QM2 is lowered. A move from there would reach it.
func TestLocalFault_ANamesakeOfAHigherRank(t *testing.T) {
	t.Parallel()
	for rank, want := range map[int]InstanceFault{3: "", 5: FaultForwards} {
		row := &Row{
			Instances: []Instance{
				{QMgr: "QM3", Cluster: "C1", Local: true, Put: true, Reachable: true, ClwlRank: 3},
				{QMgr: "QM2", Cluster: "C1", Put: true, Reachable: true, ClwlRank: 5, ClwlPrty: 5},
			},
			Namesakes: []Instance{{QMgr: "QM4", Cluster: "C2", Put: true, Reachable: true, ClwlRank: rank}},
		}
		if got := row.LocalFault(); got != want {
			t.Errorf("beside a namesake of rank %d: %q, want %q", rank, got, want)
		}
	}
}

func TestBypasses(t *testing.T) {
	t.Parallel()
	entrances := []Entrance{{Name: "LOCAL", Type: "QALIAS"}, {Name: "ALIAS", Type: "QALIAS", Clustered: true}, {Name: "GATE", Type: "QREMOTE", Clustered: true}}
	for lever, c := range map[string]struct {
		local Instance
		want  int
	}{
		"priority": {Instance{Put: true, ClwlRank: 5}, 2},
		"rank":     {Instance{Put: true, ClwlPrty: 5}, 1},
		"put":      {Instance{ClwlRank: 5, ClwlPrty: 5}, 1},
	} {
		c.local.Local, c.local.Reachable = true, true
		row := Row{Entrances: entrances, Instances: []Instance{c.local, {QMgr: "QM3", Put: true, Reachable: true, ClwlRank: 5, ClwlPrty: 5}}}
		if got := row.Bypasses(); len(got) != c.want || got[0] != "ALIAS" {
			t.Errorf("lowered by %s: %v", lever, got)
		}
	}
}
