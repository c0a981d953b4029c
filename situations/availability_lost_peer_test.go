package situations

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestAvailability_LostPeerEndsTheWaitOfAServedInstance(t *testing.T) {
	t.Parallel()
	for _, keys := range []string{"clear_for: 5m", "clear_for: 5m, redistribute: {backlog: true, early: true, to_idle: true}"} {
		b := newOutageBench(t, "alert: never, "+keys)
		b.play("1/0 0/0x5")
		b.want("1/0x3", ".x3") // only the other daemon is down
		b.other.Peer.MayBeLost = true
		b.want("1/0", "R")
	}
}

func TestAvailability_LostPeerChangesNoOtherDecision(t *testing.T) {
	t.Parallel()
	overloaded := sample.Instance{QMgr: "QM4", Put: true, Reachable: true, ClwlPrty: 5, Peer: reporting(sample.StateBehind)}
	for name, tc := range map[string]struct {
		samples string
		more    []sample.Instance
	}{
		"a dead reader":                     {"1/0 0/1x8", nil},
		"a hanging reader":                  {"1/0 1/1/10 1/2/20 1/3/30 1/4/40 1/5/50", nil},
		"a slow reader":                     {"1/9/30g 1/9/40g 1/9/70g", nil},
		"a trial beside an overloaded peer": {"0/0/0x8", []sample.Instance{overloaded}},
	} {
		play := func(mayBeLost bool) string {
			b := newOutageBench(t, "redistribute: true")
			b.other.Peer.MayBeLost = mayBeLost
			b.edit = func(row *sample.Row) { row.Instances = append(row.Instances, tc.more...) }
			return b.play(tc.samples)
		}
		if got, want := play(true), play(false); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
