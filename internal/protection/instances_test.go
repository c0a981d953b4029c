package protection

import (
	"testing"

	"github.com/situationd/situationd/internal/protection/setup"
)

func TestOutline_OthersUp(t *testing.T) {
	t.Parallel()
	disabledAndLowered := func(by string, priority int) func(*fixture) {
		return func(w *fixture) {
			w.Stored = map[string]*setup.Rule{"Q": {By: by}}
			w.other.Put, w.other.Peer.Lowered, w.other.Peer.Priority = false, true, priority
		}
	}
	for name, tt := range map[string]struct {
		change func(*fixture)
		want   bool
	}{
		"put-disabled":                  {func(w *fixture) { w.other.Put = false }, true},
		"of a lower rank":               {func(w *fixture) { w.other.ClwlRank = 0 }, true},
		"disabled by hand, and lowered": {disabledAndLowered("priority", 0), true},
		"the same, before its next sample": {func(w *fixture) {
			disabledAndLowered("priority", 5)(w)
			w.other.ClwlPrty = 0
		}, true},
		"disabled by the stored rule": {disabledAndLowered("put", 0), false},
		"disabled by another rule":    {disabledAndLowered("priority", 5), false},
		"not yet known":               {func(w *fixture) { w.row.Instances = w.row.Instances[:1] }, false},
		"unreachable":                 {func(w *fixture) { w.other.Reachable = false }, false},
		"suspended":                   {func(w *fixture) { w.other.Suspended = true }, false},
		"withdrawn":                   {func(w *fixture) { w.other.Peer.Withdrawn = true }, false},
		"possibly lowered":            {func(w *fixture) { w.other.Peer.MayBeLowered = true }, false},
		"without a report":            {(*fixture).dropPeerReport, false},
	} {
		w := newFixture(t, "availability: {queue: Q, by: priority}")
		w.row.Env = w.env
		tt.change(w)
		if instances, _ := Outline(&w.Facts); instances[0].OthersUp != tt.want {
			t.Errorf("the other instance is %s: OthersUp is %t", name, !tt.want)
		}
	}
}
