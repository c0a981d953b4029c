package situations

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// SkippedClear names the on_clear actions that will not run, because new rules drop open items of a situation.
type SkippedClear struct {
	Situation      string
	Items, Actions []string
}

// SkippedClears compares two sets of rules. It reads the stored state, so it also works before Run, for rules that
// were edited while no runner existed.
func (r *Runner) SkippedClears(before, after *rule.Set) ([]SkippedClear, error) {
	if !slices.ContainsFunc(before.Situations, func(s *rule.Situation) bool { return len(ownClearActions(s)) > 0 }) {
		return nil, nil
	}
	open, err := storedOpenItems(r.opts.Store, r.opts.QMgr)
	if err != nil {
		return nil, fmt.Errorf("load the state of %s: %w", r.opts.QMgr, err)
	}
	successors := map[string]*rule.Situation{}
	for _, s := range after.Situations {
		successors[s.Name] = s
	}
	renamed := renamedSituations(after)
	var out []SkippedClear
	for _, s := range before.Situations {
		next := successors[currentName(renamed, s.Name)]
		dropped := slices.DeleteFunc(open[s.Name], func(item string) bool { return keepsItem(next, r.opts.QMgr, sample.ParseItem(item)) })
		if actions := ownClearActions(s); len(dropped) > 0 && len(actions) > 0 {
			slices.Sort(dropped)
			out = append(out, SkippedClear{Situation: s.Name, Items: dropped, Actions: actions})
		}
	}
	return out, nil
}

// storedOpenItems returns the open items of each acting situation.
func storedOpenItems(store StateStore, qmgr string) (map[string][]string, error) {
	records, err := store.Load()
	if err != nil {
		return nil, err
	}
	open := map[string][]string{}
	for _, record := range records {
		st, err := decodeState(record.Data)
		if err != nil {
			return nil, err
		}
		if record.Key.QMgr == qmgr && st.isOpen() && st.observer == "" {
			open[record.Key.Situation] = append(open[record.Key.Situation], record.Key.Queue)
		}
	}
	return open, nil
}

// keepsItem reports whether a situation, which may be nil, takes over the state of an item. A disabled one does.
func keepsItem(s *rule.Situation, qmgr string, item sample.Item) bool {
	switch {
	case s == nil:
		return false
	case !s.Enabled:
		return true
	case !s.Runs(qmgr):
		return false
	case item.Group == sample.GroupQueue:
		return s.Watch.Queue.Match(item.Name)
	case item.Group == sample.GroupChannel:
		return s.Watch.Channel.Match(item.Name)
	}
	return true
}

// ownClearActions returns the on_clear actions except restores, which also run for a removed situation.
func ownClearActions(s *rule.Situation) (actions []string) {
	for i := range s.OnClear {
		if a := &s.OnClear[i]; s.Availability == "" && a.Verb != sample.VerbRevert {
			actions = append(actions, a.String())
		}
	}
	return actions
}
