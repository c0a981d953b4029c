package apitype

import (
	"testing"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
)

func TestConstants_MatchTheNamesOfPhasesAndVerdicts(t *testing.T) {
	t.Parallel()
	for phase, want := range map[situations.Phase]ItemState{
		situations.Inactive: StateInactive, situations.Pending: StatePending, situations.Open: StateOpen, situations.Recovering: StateRecovering,
	} {
		if got := ItemStateOf(phase); got != want {
			t.Errorf("phase %d is %q, want %q", phase, got, want)
		}
	}
	for verdict, want := range map[formula.Verdict]Verdict{
		formula.True: VerdictTrue, formula.False: VerdictFalse, formula.Hold: VerdictHold, formula.Unknown: VerdictUnknown, formula.Gone: VerdictGone,
	} {
		if got := VerdictOf(verdict); got != want {
			t.Errorf("verdict %d is %q, want %q", verdict, got, want)
		}
	}
}
