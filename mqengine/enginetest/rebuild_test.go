package enginetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

const rebuildSeeds = 12

// rebuildOnly simulates a small cluster whose only fault is a rebuild.
func rebuildOnly(seed uint64, broken sabotage) *sim {
	s := newSim(seed, nil, broken)
	s.cfg.members = min(s.cfg.members, 4)
	s.build()
	s.faultsOff = true
	s.rebuild()
	return s
}

func TestRebuild_WithAndWithoutMessagesInDoubt(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	var total Counts
	byItself := 0
	for seed := range uint64(rebuildSeeds) {
		s := rebuildOnly(seed, sabotage{})
		for _, failure := range s.failure {
			t.Errorf("seed %d: %s", seed, failure)
		}
		AddCounts(&total, &s.counts)
		if s.counts.Rebuilds > 0 && s.counts.Resolves == 0 {
			byItself++
		}
	}
	if byItself == 0 || total.Resolves == 0 {
		t.Errorf("%d members have rejoined by themselves, and %d channels were resolved; want some of each", byItself, total.Resolves)
	}
}

// The partners take a member with the old QMID for a restored one, and send their batches again.
func TestRebuild_MessageSentTwice_IsFound(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	isFound := func(failure string) bool { return strings.Contains(failure, "twice without a RESOLVE") }
	for seed := range uint64(rebuildSeeds) {
		if slices.ContainsFunc(rebuildOnly(seed, sabotage{keepsQMID: true}).failure, isFound) {
			return
		}
	}
	t.Errorf("the fault was not found in %d seeds", rebuildSeeds)
}
