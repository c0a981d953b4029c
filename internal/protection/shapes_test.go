package protection

import (
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations/sample"
)

// shareInC2 shares the first instances in a second cluster too. The local one comes first.
func (w *fixture) shareInC2(instances int) {
	w.row.Clusters = []string{"C1", "C2"}
	for i := range 2 {
		w.row.Instances[i].Cluster = "C1"
	}
	for _, in := range w.row.Instances[:instances] {
		in.Cluster = "C2"
		w.row.Instances = append(w.row.Instances, in)
	}
}

func TestJudge_Shapes(t *testing.T) {
	t.Parallel()
	const (
		priority    = "availability: {queue: Q, by: priority, redistribute: {address: true}}"
		put         = "availability: {queue: Q, by: put, redistribute: {address: true}}"
		formulaRule = "{name: S, watch: {queue: Q}, formula: IPPROCS == 0, on_clear: revert, actions: [{put: DISABLED}]}"
	)
	namesake := func(priority int) func(*fixture) {
		return func(w *fixture) {
			w.row.Namesakes = []sample.Instance{{QMgr: "QM5", Cluster: "C2", Put: true, Reachable: true, ClwlRank: 5, ClwlPrty: priority}}
		}
	}
	entrance := func(isClustered bool) func(*fixture) {
		return func(w *fixture) {
			w.row.Entrances = []sample.Entrance{{Name: "IN", Type: "QALIAS", Clustered: isClustered, DefBind: "NOTFIXED"}}
		}
	}
	for _, c := range []struct {
		name, rule string
		change     func(*fixture)
		state      rating.State
		text       string // a part of a gap
	}{
		{"an equal overlap", put, func(w *fixture) { w.shareInC2(2) }, rating.Protected, ""},
		{"put, the only instance of C2", put, func(w *fixture) { w.shareInC2(1) }, rating.Unprotected, "in the cluster C2, there is no other instance"},
		{"priority, the only instance of C2", priority, func(w *fixture) { w.shareInC2(1) }, rating.Partly, "applications in that cluster go on putting to this one"},
		{"put, the other member is suspended in C2", put, func(w *fixture) { w.shareInC2(2); w.row.Instances[3].Suspended = true }, rating.Unprotected, "in the cluster C2"},
		{"a namesake", priority, namesake(5), rating.Partly, "QM5 has a queue of this name in another cluster, C2"},
		{"a preferred namesake", priority, namesake(7), rating.Unprotected, "no message can move"},
		{"the other alias is broken", priority, func(w *fixture) { w.other.Peer.Fault = sample.FaultBaseMissing }, rating.Unprotected, "QM3 is an alias whose queue is missing"},
		{"a broken alias is disabled, as advised", priority, func(w *fixture) { w.row.BaseFault, w.env.PUT = sample.FaultBaseDisabled, "DISABLED" }, rating.Protected, ""},
		{"this alias is broken", priority, func(w *fixture) { w.row.BaseFault = sample.FaultBaseDisabled }, rating.Partly, "QM2 is an alias whose queue is put-disabled"},
		{"put on an alias", put, func(w *fixture) { w.row.Type = "QALIAS" }, rating.Unprotected, "cannot put to a disabled alias"},
		{"put behind a clustered alias", put, entrance(true), rating.Unprotected, "the clustered alias IN"},
		{"put behind a local alias", put, entrance(false), rating.Protected, ""},
		{"priority behind a clustered alias", priority, entrance(true), rating.Protected, ""},
		{"the other instance is a gateway", priority, func(w *fixture) { w.other.Peer.Gateway = true }, rating.Partly, "QM3 is an alias of a queue elsewhere"},
		{"a formula", formulaRule, func(*fixture) {}, rating.Protected, ""},
		{"a formula and bound senders", formulaRule, func(w *fixture) { w.env.DEFBIND = "OPEN" }, rating.Unprotected, "would refuse messages"},
		{"the other instance binds", formulaRule, func(w *fixture) { w.other.DefBind = "GROUP" }, rating.Unprotected, "DEFBIND(NOTFIXED) on QM3"},
	} {
		w := newFixture(t, c.rule)
		w.other.ReadersKnown, w.other.Readers = true, 1
		c.change(w)
		w.row.Env = w.env
		q := Judge(&w.Facts)[0]
		hasText := c.text == "" || slices.ContainsFunc(q.Gaps, func(g Gap) bool { return strings.Contains(g.Text, c.text) })
		if q.State() != c.state || !hasText {
			t.Errorf("%s: %s with %+v, want %s with %q", c.name, q.State(), q.Gaps, c.state, c.text)
		}
	}
}
