package decide

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// The other instance's verdict decides both whether it may get messages, and whether a lowering is undone.
func TestVerdict_DecidesTargetsAndShortage(t *testing.T) {
	t.Parallel()
	peer := func(state formula.ServiceState, known bool) formula.PeerReport {
		return formula.PeerReport{ServiceReport: formula.ServiceReport{State: state}, Known: known}
	}
	for name, tt := range map[string]struct {
		peer       formula.PeerReport
		maxWait    time.Duration
		confirm    bool
		want       string
		noneServed bool
	}{
		"keeps up":                  {peer(formula.StateKeepsUp, true), time.Minute, true, "", false},
		"behind":                    {peer(formula.StateBehind, true), time.Minute, true, "", true},
		"behind, and no pace":       {peer(formula.StateBehind, true), 0, false, allUnserved, true},
		"unserved":                  {peer(formula.StateUnserved, true), time.Minute, false, allUnserved, true},
		"remembered as unserved":    {peer(formula.StateUnserved, false), time.Minute, false, allUnserved, true},
		"no daemon":                 {peer("", false), time.Minute, false, "", false},
		"no daemon to confirm it":   {peer("", false), time.Minute, true, noReaders, false},
		"its daemon sees no reader": {peer("", true), time.Minute, false, allUnserved, false},
	} {
		row := clusterQueue(queueName, true)
		row.Instances[1].ClwlPrty, row.Instances[1].Peer = 5, tt.peer
		move := rule.Action{Verb: formula.VerbRedistribute, Confirm: tt.confirm}
		in := rule.Intent{Origin: rule.BuiltInRule, MaxWait: tt.maxWait, Actions: []rule.Action{{Verb: formula.VerbPriority, Value: "0"}, move}}
		if got := NoTargetReason(&in, &move, &row, false, false); got != tt.want || noneServed(&row) != tt.noneServed {
			t.Errorf("%s: %q, none served: %t", name, got, noneServed(&row))
		}
	}
}
