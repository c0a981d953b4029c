package decide

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// None is the index of an action that a list lacks.
const None = -1

// Listed is one action of a rule's text, reduced to the facts that identify it after an edit.
type Listed struct {
	Verb sample.Verb `json:"verb"`
	// Effect is a digest of the verb and its arguments, without options such as retry.
	Effect string `json:"effect"`
	// Steers is set for a lowering at an opening, and for its undoing at a clearing.
	Steers bool `json:"steers,omitempty"`
	// Index is the action's place in the intent. It is None if the action waits for the next edge.
	Index int `json:"index"`
}

// List describes a rule's actions for the edge of an intent. Each Index is the action's place in the list.
func List(in *rule.Intent, actions []rule.Action) []Listed {
	out := make([]Listed, len(actions))
	for i := range actions {
		a := &actions[i]
		out[i] = Listed{Verb: a.Verb, Effect: EffectOf(a), Steers: Lowers(a, &in.Row), Index: i}
		if in.Edge == rule.EdgeClear {
			out[i].Steers = AltersAttributes(a) && !a.Lowest()
		}
	}
	return out
}

// EffectOf returns Listed.Effect.
func EffectOf(a *rule.Action) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %q %q %q", a.Verb, a.Value, a.Args, a.Clusters))
	return hex.EncodeToString(sum[:8])
}

// Lowers reports whether an action sets its attribute to the lowest value, or below the value in the row.
func Lowers(a *rule.Action, row *sample.Row) bool {
	value, known := SampledValue(row, a.Verb.Attr())
	return a.Lowest() || (known && DirectionOf(a.Verb.Attr(), value, a.Wanted()) == Down)
}

// Predecessors returns for each action of an edited text its place in the old text, or None if it was added.
//
// Actions match by verb, in order. Unchanged ones match first, or reordering two programs would repeat the finished
// one. Finally a lowering matches a lowering with another verb.
func Predecessors(old, edited []Listed) []int {
	out := slices.Repeat([]int{None}, len(edited))
	taken := make([]bool, len(old))
	for _, matches := range []func(a, b Listed) bool{
		func(a, b Listed) bool { return a.Effect == b.Effect },
		func(a, b Listed) bool { return a.Verb == b.Verb },
		func(a, b Listed) bool { return a.Steers && b.Steers },
	} {
		for i := range edited {
			for j := 0; j < len(old) && out[i] == None; j++ {
				if !taken[j] && matches(old[j], edited[i]) {
					out[i], taken[j] = j, true
				}
			}
		}
	}
	return out
}
