package situations

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// drawNames draws a list of queues for watch.
func drawNames(t *rapid.T, label string) []string {
	return rapid.SliceOfN(rapid.SampledFrom([]string{"A", "B", "C", "SYSTEM.X", "A*", "*", "!B", "all"}), 1, 3).Draw(t, label)
}

// However situations name their queues, a queue meets exactly those that watch it, and
// the selector says whether there is one.
func TestWatchers_FindAllThatMatch(t *testing.T) {
	t.Parallel()
	formula, err := NewFormula("CURDEPTH > 5", Lever{})
	if err != nil {
		t.Fatal(err)
	}
	testseed.Check(t, func(t *rapid.T) {
		rules := &RuleSet{}
		for i := range rapid.IntRange(0, 8).Draw(t, "situations") {
			s := &Situation{Name: fmt.Sprint("S", i), Enabled: true, Distribution: NewNames("all"), Formula: formula, Watch: Watch{Queue: NewNames(drawNames(t, "names")...)}}
			if rapid.Bool().Draw(t, "cluster") {
				s.Watch.Cluster = NewNames("C1")
			}
			rules.Situations = append(rules.Situations, s)
		}
		b := newEvaluator("QM1", rules, testStart)
		selects := rules.Selector("QM1")
		for range 4 {
			name := rapid.SampledFrom([]string{"A", "B", "AB", "SYSTEM.X"}).Draw(t, "queue")
			row := Row{Queue: name, System: name == "SYSTEM.X", Env: Attributes{QUEUE: name}}
			if rapid.Bool().Draw(t, "clustered") {
				row.Clusters = []string{"C1"}
			}
			sl := b.ensureSlot(row.Item())
			b.matchSituations(sl, &row, testStart)
			for _, s := range b.live {
				if want := s.Watch.Match(&row); want != (sl.itemFor(s) != nil) {
					t.Fatalf("%s %v: %s has an item: %v, want %v", name, row.Clusters, s.Name, !want, want)
				}
			}
			if want := slices.ContainsFunc(b.live, func(s *liveSituation) bool { return s.Watch.Match(&row) }); selects(&row) != want {
				t.Fatalf("%s %v: selected %v, want %v", name, row.Clusters, !want, want)
			}
		}
	})
}

// BenchmarkReload_OneSituationForEachQueue must not cost situations times queues.
func BenchmarkReload_OneSituationForEachQueue(b *testing.B) {
	const n = 5000
	rules := [2]*RuleSet{{}, {}}
	var rows []Row
	formula, err := NewFormula("CURDEPTH > 5", Lever{})
	if err != nil {
		b.Fatal(err)
	}
	for i := range n {
		name := fmt.Sprintf("Q%04d", i)
		for _, r := range rules {
			r.Situations = append(r.Situations, &Situation{Name: name, Enabled: true, Distribution: NewNames("all"), Watch: Watch{Queue: NewNames(name)}, Formula: formula})
		}
		rows = append(rows, Row{Queue: name, Env: Attributes{QUEUE: name}})
	}
	k := newEvaluator("QM1", rules[0], testStart)
	for i := 0; b.Loop(); i++ {
		k.reload(rules[i%2], testStart)
		for _, s := range k.live {
			s.extra = true
		}
		out := k.tick(&Observation{QMgr: "QM1", At: testStart, Complete: true, Rows: rows}, testStart)
		k.apply(&out)
		if items := k.slots[n-1].items; len(k.slots) != n || len(items) != 1 {
			b.Fatalf("%d queues, the last with %d items", len(k.slots), len(items))
		}
	}
}
