package actions

import (
	"slices"
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

func TestGuard_TriggeredQueues(t *testing.T) {
	t.Parallel()
	canFire := situations.Row{OnDemand: true}
	cannotFire := situations.Row{OnDemand: true, TriggerFault: "it has no INITQ"}
	belowDepth := situations.Row{OnDemand: true, BelowTriggerDepth: true}
	for name, c := range map[string]struct {
		intent situations.Intent
		held   [3]bool // for canFire, cannotFire and belowDepth
	}{
		"version 1":       {situations.Intent{}, [3]bool{true, true, true}},
		"a formula":       {situations.Intent{Version: 2}, [3]bool{true, true, true}},
		"an availability": {situations.Intent{Version: 2, MaxWait: time.Minute}, [3]bool{false, false, true}},
		"a person":        {situations.Intent{By: "anna"}, [3]bool{true, false, true}},
	} {
		for i, row := range []situations.Row{canFire, cannotFire, belowDepth} {
			for k, a := range map[kind]situations.Action{kindLowering: put(disabled), kindNeutral: moving} {
				codes := Codes(guardHolds(&Facts{Row: row}, k, &a, Lever{}, &c.intent))
				if slices.Contains(codes, string(HoldTrigger)) != c.held[i] {
					t.Errorf("%s, %s of %+v: held by %v", name, a.Verb, row, codes)
				}
			}
		}
	}
}
