package situations

import (
	"regexp"
	"testing"

	"github.com/situationd/situationd/situations/rule"
)

const (
	onlyAlerts  = "version: 3\nsituations:\n  - {name: S, watch: {queue: DCQ1}, formula: IPPROCS == 0, for: 1 sample, severity: warning"
	alsoLowers  = onlyAlerts + ", actions: [{rank: 0}, {event: down}], on_clear: revert"
	endOfRule   = "}\n"
	gainedRank0 = "rank 0"
)

// gainedAt plays samples, and returns the actions that they dispatch because of an edit.
func (b *evaluatorBench) gainedAt(letters string) (actions string) {
	for _, letter := range letters {
		b.sent = nil
		b.tick(letter)
		for _, in := range b.sent {
			for _, a := range in.Actions {
				if in.Reason == ReasonGained {
					actions += a.String()
				}
			}
		}
	}
	return actions
}

func TestGainedActions(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, more    string
		before        func(*evaluatorBench)
		samples, want string
	}{
		{name: "only once", samples: "TTT", want: gainedRank0},
		{name: "a failed sample only delays it", samples: "UT", want: gainedRank0},
		{name: "not while the item recovers", more: ", clear_for: 3 samples", samples: "FF"},
		{name: "at a relapse", more: ", clear_for: 3 samples", samples: "FT", want: gainedRank0},
		{name: "not for the state of an earlier release", samples: "TT", before: func(b *evaluatorBench) {
			for k, data := range b.store {
				b.store[k] = regexp.MustCompile(`,"dispatched":"[^"]*"`).ReplaceAll(data, nil)
			}
		}},
	} {
		b := newEvaluatorBench(t, onlyAlerts+endOfRule)
		b.tick('T')
		if tc.before != nil {
			tc.before(b)
		}
		b.rules = mustLoad(t, alsoLowers+tc.more+endOfRule)
		b.restart()
		if got := b.gainedAt(tc.samples); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestGainedActions_OutlastAFailedCommit(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, onlyAlerts+endOfRule)
	b.tick('T')
	b.evaluator.reload(mustLoad(t, alsoLowers+endOfRule), b.at)
	b.evaluator.applyWithoutEdges(new(b.evaluate(b.observation('T'))))
	if got := b.gainedAt("T"); got != gainedRank0 {
		t.Errorf("got %q", got)
	}
}

func TestActAgain_WaitsForTheNextOutageAfterARevert(t *testing.T) {
	t.Parallel()
	for actions, want := range map[string]string{
		"[{put: DISABLED}], on_clear: revert": "R open, R clear, R open, R repeat",
		"[{exec: [/bin/true]}]":               "R open, R repeat, R repeat, R clear, R open, R repeat",
	} {
		b := newEvaluatorBench(t, "version: 3\nsituations:\n  - {name: R, watch: {queue: DCQ1}, formula: IPPROCS == 0, sample: 5m, for: 1 sample, "+
			"clear_for: 1 sample, act_again: every_sample, actions: "+actions+"}\n")
		b.tick('T')
		(&Runner{evaluator: b.evaluator}).Overrule([]rule.Key{{QMgr: "QM2", Queue: "DCQ1"}})
		for _, letter := range "TTFTT" {
			b.tick(letter)
		}
		if got := b.edges(); got != want {
			t.Errorf("%s: the edges are %s, want %s", actions, got, want)
		}
	}
}
