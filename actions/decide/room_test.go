package decide

import (
	"testing"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestRoomCheck(t *testing.T) {
	t.Parallel()
	const reserve = -1 // an empty instance of a lower priority
	after := roomCheck{margin: restoreMargin}
	for name, c := range map[string]struct {
		check    roomCheck
		local    int
		others   []int
		lacksAny bool
	}{
		"room":                                {roomCheck{}, 0, []int{49}, false},
		"half full":                           {roomCheck{}, 0, []int{50}, true},
		"equal instances do not take turns":   {roomCheck{}, 64, []int{60}, true},
		"the local one is clearly fuller":     {roomCheck{}, 65, []int{60}, false},
		"one of two is half full":             {roomCheck{}, 0, []int{74, 0}, false},
		"one of two is nearly full":           {roomCheck{}, 0, []int{75, 0}, true},
		"two nearly full ones may both yield": {roomCheck{}, 76, []int{76, 0}, false},
		"a reserve takes nothing over":        {roomCheck{}, 0, []int{50, reserve}, true},
		"a move has filled it":                {after, 0, []int{54}, false},
		"new messages have filled it":         {after, 0, []int{55}, true},
		"the lowered one is still as full":    {after, 60, []int{60}, false},
		"a move by hand has filled it":        {roomCheck{restoreMargin, map[string]int{"A": 80}}, 0, []int{84}, false},
		"new messages follow a move by hand":  {roomCheck{restoreMargin, map[string]int{"A": 80}}, 0, []int{85}, true},
	} {
		row := sample.Row{Env: sample.Attributes{CURDEPTH: c.local, MAXDEPTH: 100}, InstancesKnown: true}
		row.Instances = []sample.Instance{{Local: true, Put: true, Reachable: true, ClwlPrty: 5}}
		for i, depth := range c.others {
			in := sample.Instance{QMgr: string(rune('A' + i)), Put: true, Reachable: true, ClwlPrty: 5}
			if depth == reserve {
				in.ClwlPrty = 2
			}
			in.Peer = sample.PeerReport{Known: true, CurDepth: max(depth, 0), MaxDepth: 100}
			row.Instances = append(row.Instances, in)
		}
		lever := leverOf(&rule.Action{Verb: sample.VerbPriority, Value: "0"}, false)
		if why := c.check.whyNoRoom(&row, nil, lever); (why != "") != c.lacksAny {
			t.Errorf("%s: %q", name, why)
		}
	}
}
