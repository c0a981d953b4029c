package triage

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// The rule clears at once if no other instance keeps up, although the reader has not been connected for long.
func TestComeback_FirstReaderAfterAllHadDied(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.fail("QM2", 0, 0, 99)
	s.rescue("QM2", 0, 5, 0)
	job := &s.facts["QM2"].Actions.Jobs[0]
	job.State, job.Remaining = actions.RunMoving, 45
	back := s.fail("QM3", 0, 1, 55)
	*back = situations.ItemStatus{Key: back.Key, Verdict: formula.False, Doubtful: true}
	back.Service = situations.ServiceStatus{State: sample.StateBusy, WorksOff: true}

	screen := s.screen()
	for text, wanted := range map[string]bool{"recovering on QM3": true, "A move is running": true, "cannot help": false, "wait for a reader": false} {
		if strings.Contains(screen, text) != wanted {
			t.Errorf("%q should appear: %v\n%s", text, wanted, screen)
		}
	}
}
