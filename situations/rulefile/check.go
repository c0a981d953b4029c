package rulefile

import (
	"fmt"
	"slices"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// checkAcrossSituations checks the situations of a rule set against each other.
func checkAcrossSituations(list []*parsedSituation, probes []rule.Probe, budget int) {
	checkUniqueNames(list)
	w := &checkBudget{remaining: budget}
	w.checkUntil(list)
	w.checkRefs(list)
	checkEffects(list)
	checkProbes(list, probes)
	checkRenamed(list)
	var groups []*settingGroup
	undoers := indexWatches(list, func(s *parsedSituation) bool {
		return !s.Observe && (mayUndoLowering(s.Actions) || mayUndoLowering(s.OnClear))
	})
	w.checkMovesFollowLowering(list)
	for i, s := range list {
		if !s.Enabled || s.doc.GaveUp() {
			continue
		}
		if s.Observe { // it changes nothing, so it conflicts with no other rule
			checkLevers(s, s)
			continue
		}
		var rivals []int
		groups, rivals = w.joinSettingGroup(groups, s, i)
		for _, j := range rivals {
			if t := list[j]; w.situationsOverlap(s, t) && w.remaining > 0 && !s.doc.GaveUp() {
				checkLevers(t, s)
				w.checkContradiction(t, s)
			}
		}
		w.checkLoweringIsUndone(list, undoers, i)
		checkLevers(s, s)
		if w.remaining <= 0 {
			s.doc.Fail(s.doc.At(s.nameNode), "too-long", "use one situation for queues that are treated alike, and split files that have nothing in common",
				"too many situations watch the same queues to be checked against one another")
			break
		}
	}
}

// settingGroup has the situations whose actions set the same attributes to the same values.
type settingGroup struct {
	settings []setting
	index    watchIndex
}

// setting is one value that an action gives an attribute.
type setting struct {
	verb        sample.Verb
	attr, value string
	onClear     bool
}

func settingsOf(s *parsedSituation) []setting {
	var out []setting
	for i, a := range slices.Concat(s.Actions, s.OnClear) {
		if set := (setting{a.Verb, a.Verb.Attr(), a.Wanted(), i >= len(s.Actions)}); set.attr != "" && !slices.Contains(out, set) {
			out = append(out, set)
		}
	}
	return out
}

// mayConflict reports whether checkLevers or checkContradiction can object to two situations with these settings.
func mayConflict(a, b []setting) bool {
	for _, x := range a {
		for _, y := range b {
			isPutThenRank := x.verb == sample.VerbPut && y.verb == sample.VerbRank
			isRankThenPut := x.verb == sample.VerbRank && y.verb == sample.VerbPut
			putAndRank := isPutThenRank || isRankThenPut
			setOtherValues := x.attr == y.attr && x.value != y.value && !x.onClear && !y.onClear
			if putAndRank || setOtherValues {
				return true
			}
		}
	}
	return false
}

// joinSettingGroup adds situation number i to its group. It also returns the earlier situations that might
// conflict with it. Situations that set nothing, or the same values, need no comparison however long their lists are.
func (w *checkBudget) joinSettingGroup(groups []*settingGroup, s *parsedSituation, i int) (_ []*settingGroup, rivals []int) {
	settings := settingsOf(s)
	if len(settings) == 0 {
		return groups, nil
	}
	var own *settingGroup
	for _, g := range groups {
		w.remaining -= costCandidate * len(settings) * len(g.settings)
		if mayConflict(settings, g.settings) {
			rivals = append(rivals, g.index.candidates(s, i, w)...)
		}
		if slices.Equal(settings, g.settings) {
			own = g
		}
	}
	if own == nil {
		own = &settingGroup{settings: settings}
		groups = append(groups, own)
	}
	own.index.add(s, i)
	slices.Sort(rivals)
	return groups, rivals
}

// watchIndex finds the situations that might watch the same queues, without comparing every pair.
// Its lists are in the order of the situations.
type watchIndex struct {
	exact        map[sample.Item][]int
	withPatterns []int // situations with patterns
	all          []int
}

// indexWatches indexes the enabled situations that pass a filter.
func indexWatches(list []*parsedSituation, wanted func(*parsedSituation) bool) *watchIndex {
	x := &watchIndex{}
	for i, s := range list {
		if s.Enabled && wanted(s) {
			x.add(s, i)
		}
	}
	return x
}

// add indexes situation number i. The numbers must ascend.
func (x *watchIndex) add(s *parsedSituation, i int) {
	x.all = append(x.all, i)
	names := rule.WatchedNames(&s.Watch)
	if names.Patterns() {
		x.withPatterns = append(x.withPatterns, i)
		return
	}
	if x.exact == nil {
		x.exact = map[sample.Item][]int{}
	}
	for _, name := range rule.ExactNames(names) {
		item := sample.Item{Group: rule.WatchedGroup(&s.Watch), Name: name}
		x.exact[item] = append(x.exact[item], i)
	}
}

// candidates returns the indexes below end of the situations that might watch the same item as s.
func (x *watchIndex) candidates(s *parsedSituation, end int, w *checkBudget) []int {
	names, all := rule.WatchedNames(&s.Watch), elementsBelow(x.all, end)
	if names.Patterns() || w.remaining <= 0 {
		return all
	}
	out := slices.Clone(elementsBelow(x.withPatterns, end))
	var previous []int // the names of one list mostly have the same watchers
	for _, name := range rule.ExactNames(names) {
		watchers := elementsBelow(x.exact[sample.Item{Group: rule.WatchedGroup(&s.Watch), Name: name}], end)
		w.remaining -= costName + len(watchers)/8
		if !slices.Equal(watchers, previous) {
			out = append(out, watchers...)
			previous = watchers
		}
	}
	w.remaining -= costCandidate * len(out)
	slices.Sort(out)
	return slices.Compact(out)
}

// elementsBelow returns the elements of an ascending list that are less than end.
func elementsBelow(list []int, end int) []int {
	n, _ := slices.BinarySearch(list, end)
	return list[:n]
}

func checkUniqueNames(list []*parsedSituation) {
	first := map[string]*parsedSituation{}
	for _, s := range list {
		if s.Name == "" {
			continue
		}
		other := first[s.Name]
		if other == nil {
			first[s.Name] = s
			continue
		}
		where := fmt.Sprintf("on line %d", other.Line)
		if other.File != s.File {
			where += " of " + other.File
		}
		at := s.placeOfName()
		if s.Availability != "" {
			s.doc.Fail(at, "twice", "give one of them a name of its own", "another situation is called %s already, %s", s.Name, where)
			continue
		}
		s.doc.Fail(at, "twice", "", "another situation is called %s already, %s", s.Name, where)
	}
}

// checkRenamed rejects invalid uses of renamed_from. A situation's state can move to only one successor.
func checkRenamed(list []*parsedSituation) {
	names, successorOf := map[string]bool{}, map[string]*parsedSituation{}
	for _, s := range list {
		names[s.Name] = true
	}
	for _, s := range list {
		if s.RenamedFrom == "" {
			continue
		}
		at := s.doc.At(s.renamedNode)
		switch other := successorOf[s.RenamedFrom]; {
		case s.RenamedFrom == s.Name:
			s.doc.Fail(at, "name", "write the old name", "renamed_from names %s, which is the rule's current name", s.Name)
		case names[s.RenamedFrom]:
			s.doc.Fail(at, "twice", "", "renamed_from names %s, but a situation of that name still exists", s.RenamedFrom)
		case other != nil:
			s.doc.Fail(at, "twice", "", "%s has the same old name, %s", other.Name, s.RenamedFrom)
		}
		successorOf[s.RenamedFrom] = s
	}
}
