package decide

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

// The other instance's verdict decides both whether it may get messages, and whether a lowering is undone.
func TestVerdict_DecidesTargetsAndShortage(t *testing.T) {
	t.Parallel()
	peer := func(state situations.ServiceState, known bool) situations.PeerReport {
		return situations.PeerReport{ServiceReport: situations.ServiceReport{State: state}, Known: known}
	}
	for name, tt := range map[string]struct {
		peer       situations.PeerReport
		maxWait    time.Duration
		confirm    bool
		want       string
		noneServed bool
	}{
		"keeps up":                  {peer(situations.StateKeepsUp, true), time.Minute, true, "", false},
		"behind":                    {peer(situations.StateBehind, true), time.Minute, true, "", true},
		"behind, and no pace":       {peer(situations.StateBehind, true), 0, false, allUnserved, true},
		"unserved":                  {peer(situations.StateUnserved, true), time.Minute, false, allUnserved, true},
		"remembered as unserved":    {peer(situations.StateUnserved, false), time.Minute, false, allUnserved, true},
		"no daemon":                 {peer("", false), time.Minute, false, "", false},
		"no daemon to confirm it":   {peer("", false), time.Minute, true, noReaders, false},
		"its daemon sees no reader": {peer("", true), time.Minute, false, allUnserved, false},
	} {
		row := clusterQueue(queueName, true)
		row.Instances[1].ClwlPrty, row.Instances[1].Peer = 5, tt.peer
		move := situations.Action{Verb: situations.VerbRedistribute, Confirm: tt.confirm}
		in := situations.Intent{Origin: situations.BuiltInRule, MaxWait: tt.maxWait, Actions: []situations.Action{{Verb: situations.VerbPriority, Value: "0"}, move}}
		if got := NoTargetReason(&in, &move, &row, false, false); got != tt.want || noneServed(&row) != tt.noneServed {
			t.Errorf("%s: %q, none served: %t", name, got, noneServed(&row))
		}
	}
}
