package enginetest

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// The checkers must detect each injected bug.
func TestSimulation_BrokenShell_IsFound(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, test := range map[string]struct {
		broken sabotage
		first  uint64   // a seed that has detected the bug before; the search starts there
		want   []string // a failure must contain one of these
	}{
		"answers before the disk":   {sabotage{answersEarly: true}, 25, []string{"is lost"}},
		"loses a synced message":    {sabotage{losesHeader: true}, 3, []string{"is lost"}},
		"writes commit record late": {sabotage{delaysCommitRecord: true}, 72, []string{"which was read before", "in its unit of work", "was read 2 times"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const seeds = 100
			for seed := test.first; seed < test.first+seeds; seed++ {
				for _, f := range run(seed, nil, test.broken).Failures {
					for _, want := range test.want {
						if strings.Contains(f, want) {
							t.Logf("seed %d: %s", seed, f)
							return
						}
					}
				}
			}
			t.Errorf("the bug was not detected in %d seeds", seeds)
		})
	}
}

// A run that depends on more than its seed produces different hashes.
func TestSimulation_HiddenRandomness_ChangesTheHash(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for seed := range uint64(20) {
		once, again := run(seed, nil, sabotage{unseededDelays: true}), run(seed, nil, sabotage{unseededDelays: true})
		if once.Hash != again.Hash {
			return
		}
	}
	t.Error("all 20 seeds repeated their hash despite unseeded delays")
}

func TestSimulation_OtherSeed_OtherRun(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	if a, b := Run(1, nil), Run(2, nil); a.Hash == b.Hash {
		t.Errorf("seeds 1 and 2 have the same hash %016x", a.Hash)
	}
}
