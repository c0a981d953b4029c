package situations

import "slices"

// checkAcrossSituations checks the situations of a rule set against each other.
func checkAcrossSituations(rs *RuleSet, budget int) {
	checkUniqueNames(rs.Situations)
	w := &checkBudget{remaining: budget}
	w.checkUntil(rs.Situations)
	w.checkRefs(rs.Situations)
	checkProbes(rs)
	checkRenamed(rs.Situations)
	var groups []*settingGroup
	undoers := indexWatches(rs.Situations, func(s *Situation) bool {
		return !s.Observe && (mayUndoLowering(s.Actions) || mayUndoLowering(s.OnClear))
	})
	for i, s := range rs.Situations {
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
			if t := rs.Situations[j]; w.situationsOverlap(s, t) && w.remaining > 0 && !s.doc.GaveUp() {
				checkLevers(t, s)
				w.checkContradiction(t, s)
			}
		}
		w.checkLoweringIsUndone(rs.Situations, undoers, i)
		checkLevers(s, s)
		if w.remaining <= 0 {
			s.doc.Fail(s.doc.At(s.nameNode), "too-long", "use one situation for queues that are treated alike, and split files that have nothing in common",
				"too many situations watch the same queues to be checked against one another")
			break
		}
	}
	for _, s := range rs.Situations { // release the parsed files
		s.doc, s.nameNode, s.formulaNode, s.actionNodes, s.clearNodes = nil, nil, nil, nil, nil
		s.recoveryNode, s.untilNode, s.renamedNode = nil, nil, nil
	}
}

// settingGroup has the situations whose actions set the same attributes to the same values.
type settingGroup struct {
	settings []setting
	index    watchIndex
}

// setting is one value that an action gives an attribute.
type setting struct {
	verb        Verb
	attr, value string
	onClear     bool
}

func settingsOf(s *Situation) []setting {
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
			putAndRank := x.verb == VerbPut && y.verb == VerbRank || x.verb == VerbRank && y.verb == VerbPut
			if putAndRank || x.attr == y.attr && x.value != y.value && !x.onClear && !y.onClear {
				return true
			}
		}
	}
	return false
}

// joinSettingGroup adds situation number i to its group. It also returns the earlier situations that might
// conflict with it. Situations that set nothing, or the same values, need no comparison however long their lists are.
func (w *checkBudget) joinSettingGroup(groups []*settingGroup, s *Situation, i int) (_ []*settingGroup, rivals []int) {
	settings := settingsOf(s)
	if len(settings) == 0 {
		return groups, nil
	}
	var own *settingGroup
	for _, g := range groups {
		if w.remaining -= costCandidate * len(settings) * len(g.settings); mayConflict(settings, g.settings) {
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
	exact        map[Item][]int
	withPatterns []int // situations with patterns
	all          []int
}

// indexWatches indexes the enabled situations that pass a filter.
func indexWatches(list []*Situation, wanted func(*Situation) bool) *watchIndex {
	x := &watchIndex{}
	for i, s := range list {
		if s.Enabled && wanted(s) {
			x.add(s, i)
		}
	}
	return x
}

// add indexes situation number i. The numbers must ascend.
func (x *watchIndex) add(s *Situation, i int) {
	x.all = append(x.all, i)
	names := s.Watch.names()
	if names.Patterns() {
		x.withPatterns = append(x.withPatterns, i)
		return
	}
	if x.exact == nil {
		x.exact = map[Item][]int{}
	}
	for _, name := range names.exact {
		item := Item{s.Watch.group(), name}
		x.exact[item] = append(x.exact[item], i)
	}
}

// candidates returns the indexes below end of the situations that might watch the same item as s.
func (x *watchIndex) candidates(s *Situation, end int, w *checkBudget) []int {
	names, all := s.Watch.names(), elementsBelow(x.all, end)
	if names.Patterns() || w.remaining <= 0 {
		return all
	}
	out := slices.Clone(elementsBelow(x.withPatterns, end))
	var previous []int // the names of one list mostly have the same watchers
	for _, name := range names.exact {
		watchers := elementsBelow(x.exact[Item{s.Watch.group(), name}], end)
		if w.remaining -= costName + len(watchers)/8; !slices.Equal(watchers, previous) {
			out, previous = append(out, watchers...), watchers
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
