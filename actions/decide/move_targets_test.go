package decide

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// The other instance's verdict decides both whether it may get messages, and whether a lowering is undone.
func TestVerdict_DecidesTargetsAndShortage(t *testing.T) {
	t.Parallel()
	peer := func(state sample.ServiceState, known bool) sample.PeerReport {
		return sample.PeerReport{ServiceReport: sample.ServiceReport{State: state}, Known: known}
	}
	for name, tt := range map[string]struct {
		peer       sample.PeerReport
		maxWait    time.Duration
		confirm    bool
		want       string
		noneServed bool
	}{
		"keeps up":                  {peer(sample.StateKeepsUp, true), time.Minute, true, "", false},
		"behind":                    {peer(sample.StateBehind, true), time.Minute, true, "", true},
		"behind, and no pace":       {peer(sample.StateBehind, true), 0, false, allUnserved, true},
		"unserved":                  {peer(sample.StateUnserved, true), time.Minute, false, allUnserved, true},
		"remembered as unserved":    {peer(sample.StateUnserved, false), time.Minute, false, allUnserved, true},
		"no daemon":                 {peer("", false), time.Minute, false, "", false},
		"no daemon to confirm it":   {peer("", false), time.Minute, true, noReaders, false},
		"its daemon sees no reader": {peer("", true), time.Minute, false, allUnserved, false},
	} {
		row := clusterQueue(queueName, true)
		row.Instances[1].ClwlPrty, row.Instances[1].Peer = 5, tt.peer
		move := rule.Action{Verb: sample.VerbRedistribute, Confirm: tt.confirm}
		in := rule.Intent{Origin: rule.BuiltInRule, MaxWait: tt.maxWait, Actions: []rule.Action{{Verb: sample.VerbPriority, Value: "0"}, move}}
		if got := NoTargetReason(&in, &move, &row, false, false); got != tt.want || noneServed(&row) != tt.noneServed {
			t.Errorf("%s: %q, none served: %t", name, got, noneServed(&row))
		}
	}
}
