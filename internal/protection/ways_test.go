package protection

import (
	"fmt"
	"testing"

	"github.com/situationd/situationd/internal/protection/rating"
)

func TestWays_AndTheGapOfAClosedOne(t *testing.T) {
	t.Parallel()
	const moves = "availability: {queue: Q, by: priority, redistribute: true}"
	const idle, down = "[{TO.QM3 QM3 C1 false false}]", "[{TO.QM3 QM3 C1 false true}]"
	for name, c := range map[string]struct {
		rule   string
		change func(*fixture)
		ways   string
		hasGap bool
	}{
		"two queues":   {moves, func(w *fixture) { w.Sample.Rows = append(w.Sample.Rows, *w.row) }, idle, true},
		"no peers":     {moves, (*fixture).noPeers, idle, true},
		"silent peer":  {moves, (*fixture).dropPeerReport, down, true},
		"retries":      {moves, func(w *fixture) { w.other.Reachable = false }, down, true},
		"runs":         {moves, func(w *fixture) { w.other.Running = true }, "[{TO.QM3 QM3 C1 true false}]", false},
		"suspended":    {moves, func(w *fixture) { w.other.Suspended = true }, "[]", false},
		"a lower rank": {moves, func(w *fixture) { w.other.ClwlRank = 0 }, "[]", false},
		"runmqsc":      {moves, (*fixture).useRunMQSC, "[]", false},
		"no move":      {"availability: {queue: Q, by: priority, redistribute: never}", func(*fixture) {}, "[]", false},
	} {
		w := newFixture(t, c.rule)
		w.row.Env, w.other.Channel, w.other.Cluster = w.env, "TO.QM3", "C1"
		w.ClosedWays = map[string]string{"TO.QM3": "refused"}
		c.change(w)
		if ways, q := fmt.Sprint(Ways(&w.Facts)), Judge(&w.Facts)[0]; ways != c.ways || q.hasGap(rating.ClosedWay) != c.hasGap {
			t.Errorf("%s: the ways are %s, and the gaps %v", name, ways, q.Gaps)
		}
	}
}
