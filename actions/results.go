package actions

import (
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
)

// Finished is an action that has run, or had nothing to do.
type Finished struct {
	Action string // as the journal spells it, with its values
	// Skipped is the reason why the action did nothing, or "".
	Skipped string
}

// results has the finished actions of each open item of a custom rule, by their index in the rule. It is not stored.
// Snapshots share the lists, so they are never modified. The engine's lock guards the map.
type results map[rule.Key][]Finished

// add records the journal line that ends an action.
func (r results) add(s *step, line *journal.Entry) {
	in := &s.entry.intent
	isOfCustomRule := !decide.ByBuiltInRule(in) && in.By == ""
	if !isOfCustomRule || in.Edge == rule.EdgeClear || s.kind == stepPutBack {
		return
	}
	if line.Reason == reasonNoRunLeft { // the program did run in this opening
		return
	}
	done := Finished{Action: line.Action}
	if line.Result == journal.NoChange {
		done.Skipped = line.Reason
	}
	list := make([]Finished, max(len(in.Actions), len(r[in.Key])))
	copy(list, r[in.Key])
	repeatsInVain := done.Skipped != "" && slices.Contains(list, Finished{Action: line.Action})
	switch {
	case repeatsInVain:
	case s.entry.progress.Edited != nil: // the indexes have changed
		isReplaced := func(f Finished) bool { return f.Action == "" || f.Action == done.Action }
		list = append(slices.DeleteFunc(list, isReplaced), done)
		r[in.Key] = list[max(len(list)-maxEditedResults, 0):]
	default:
		list[s.index] = done
		r[in.Key] = list
	}
}

// maxEditedResults limits the results of an item whose rule was edited. The oldest are forgotten.
const maxEditedResults = 64

// forgetValue removes the action that has set a value, because the value is being restored.
func (r results) forgetValue(k rule.Key, v *decide.Out) {
	verb := string(decide.VerbOf(v.Attr, v.After))
	list := slices.Clone(r[k])
	for i := range list {
		if first, _, _ := strings.Cut(list[i].Action, " "); first == verb && v.Attr != decide.AttrUseQ {
			list[i] = Finished{}
			r[k] = list
		}
	}
}

// dropClosed forgets the items that have closed.
func (r results) dropClosed(items Items) {
	maps.DeleteFunc(r, func(k rule.Key, _ []Finished) bool { return !items.IsOpen(k) })
}
