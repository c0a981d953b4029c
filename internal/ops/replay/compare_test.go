package replay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// decide builds decisions from words such as A+ (A opens) and A- (A clears).
func decide(words string) []situations.Decision {
	var out []situations.Decision
	for w := range strings.FieldsSeq(words) {
		edge := rule.EdgeOpen
		if w[1] == '-' {
			edge = rule.EdgeClear
		}
		out = append(out, situations.Decision{Key: rule.Key{Situation: w[:1]}, Edge: edge, Actions: strings.Fields(w[2:])})
	}
	return out
}

func TestComparison(t *testing.T) {
	t.Parallel()
	c := Comparison{}
	for i, step := range []struct{ live, replayed, want string }{
		{"", "A+", ""}, // open since before the recording began
		{"B+", "B+", "same B open"},
		{"A-", "A-", "same A clear"},
		{"A+", "", "removed A open"},
		{"", "A+", "added A open"},
		{"C+x", "C+y", "removed C open, added C open"},
		{"D-", "", "removed D clear"}, // it was open only in the live run
		{"", "D+", "added D open"},
	} {
		r := &Record{Sampled: situations.Sampled{Observation: &sample.Observation{At: time.Unix(int64(i), 0)}, Decisions: decide(step.live)}}
		r.Open = []rule.Key{{Situation: "A"}, {Situation: "D"}}
		var got []string
		for _, e := range c.Step(r, decide(step.replayed)) {
			got = append(got, fmt.Sprint(e.Change, " ", e.Situation, " ", e.Edge))
		}
		if text := strings.Join(got, ", "); text != step.want {
			t.Errorf("step %d: %q, want %q", i, text, step.want)
		}
	}
}
