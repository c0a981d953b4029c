package protection

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations"
)

func TestJudge_AdvisesNoEditOfAStoredRule(t *testing.T) {
	t.Parallel()
	const moves = "redistribute: true"
	for _, c := range []struct {
		code   rating.Code
		keys   string
		change func(*fixture)
		want   string
	}{
		{rating.NoMove, "", func(*fixture) {}, "protect Q --move "},
		{rating.Observe, "observe: true", func(*fixture) {}, "protect Q --observe=false "},
		{rating.Alias, moves, func(w *fixture) { w.row.Type = "QALIAS" }, "protect Q --move "},
		{rating.Immovable, moves, func(w *fixture) { w.Immovable = map[string]string{"Q": "NOSHARE"} }, "protect Q --move=false "},
		{rating.CannotMove, moves, (*fixture).useRunMQSC, "protect Q --move=false "},
		{rating.PollsTooSeldom, moves, local(situations.ServiceStatus{PollsTooSeldom: true, Period: time.Minute}), "protect Q --max-wait 120s "},
		{rating.UnknownTarget, moves, (*fixture).dropPeerReport, "run a daemon"},
	} {
		for file, isStored := range map[string]bool{"data/" + config.StoredRules: true, "rules.yaml": false} {
			w := newFixture(t, "availability: {queue: Q, by: priority, "+c.keys+"}")
			w.Rules.Situations[0].File = file
			c.change(w)
			w.row.Env = w.env
			gaps := Judge(&w.Facts)[0].Gaps
			i := slices.IndexFunc(gaps, func(g Gap) bool { return g.Code == c.code })
			if i < 0 || strings.Contains(gaps[i].Fix, c.want) != isStored {
				t.Errorf("%s in %s: %+v, want %q for a stored rule only", c.code, file, gaps, c.want)
			}
		}
	}
}
