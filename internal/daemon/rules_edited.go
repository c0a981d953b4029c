package daemon

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// maxEditEffects limits the sentences of describeEditEffects.
const maxEditEffects = 50

// previewEdits returns the effects of edited rules on open items and unfinished actions. It must be called before the
// runner uses the rules. before may be nil.
func previewEdits(runner *situations.Runner, engine *actions.Engine, before, after *rule.Set) []actions.EditEffect {
	if before == nil || before.Revision == after.Revision {
		return nil
	}
	var open []rule.Key
	items := runner.Changes(time.Now(), func(s *rule.Situation) bool { return !s.Observe })
	for i := range items {
		if items[i].Acted {
			open = append(open, items[i].Key)
		}
	}
	return engine.PreviewEdits(before, after, open)
}

// describeEditEffects returns one sentence for all items of a situation with the same effect.
func describeEditEffects(effects []actions.EditEffect) (sentences []string) {
	type group struct{ situation, text string }
	var order []group
	items := map[group][]string{}
	for _, e := range effects {
		g := group{e.Key.Situation, e.Text}
		switch list := items[g]; {
		case list == nil:
			order = append(order, g)
		case list[len(list)-1] == e.Key.Queue:
			continue
		}
		items[g] = append(items[g], e.Key.Queue)
	}
	for _, g := range order[:min(len(order), maxEditEffects)] {
		sentences = append(sentences, fmt.Sprintf("%s on %s: %s", g.situation, wording.List(items[g], maxNamedItems), g.text))
	}
	if omitted := len(order) - maxEditEffects; omitted > 0 {
		sentences = append(sentences, "the edits have "+wording.Count(omitted, "more effect"))
	}
	return sentences
}

// withoutActing removes the items on which an edit causes an action.
func withoutActing(items []rule.Key, effects []actions.EditEffect) []rule.Key {
	acts := map[rule.Key]bool{}
	for _, e := range effects {
		acts[e.Key] = acts[e.Key] || e.Acts
	}
	return slices.DeleteFunc(items, func(k rule.Key) bool { return acts[k] })
}
