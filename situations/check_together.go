package situations

import "slices"

// Estimated costs of comparisons, in units of a few nanoseconds, and the budget of one rule set.
// Without a budget, comparing every situation with every other could keep check or a reload busy
// for hours.
const (
	costPair        = 30
	costPattern     = 30 // comparing one pattern with another
	costCombination = 200
	maxCheckCost    = 60_000_000
)

// checkBudget is the remaining budget for comparisons.
type checkBudget struct{ remaining int }

// watchesOverlap reports whether two situations may watch an item with the same name.
func (w *checkBudget) watchesOverlap(a, b *Situation) bool {
	w.remaining -= costPair
	if a.Watch.group() != b.Watch.group() {
		return false
	}
	w.remaining -= a.Watch.names().overlapCost(b.Watch.names()) + a.Watch.Cluster.overlapCost(&b.Watch.Cluster)
	return a.Watch.overlaps(&b.Watch)
}

// situationsOverlap reports whether two situations may watch the same item on the same queue manager.
func (w *checkBudget) situationsOverlap(a, b *Situation) bool {
	w.remaining -= a.Distribution.overlapCost(&b.Distribution)
	return w.watchesOverlap(a, b) && a.Distribution.overlaps(&b.Distribution)
}

// overlapCost estimates the cost of calling overlaps.
func (n *Names) overlapCost(o *Names) int {
	patterns, others := len(n.patterns)+len(n.excluded), len(o.patterns)+len(o.excluded)
	return len(n.exact)*len(o.exact) + costPattern*(patterns*others+patterns*len(o.exact)+others*len(n.exact))
}

// checkAcrossSituations checks the situations of a rule set against each other.
func checkAcrossSituations(rs *RuleSet, budget int) {
	checkUniqueNames(rs.Situations)
	checkUntil(rs.Situations)
	checkRefs(rs.Situations)
	checkProbes(rs)
	checkRenamed(rs.Situations)
	w := &checkBudget{remaining: budget}
	idx := indexWatches(rs.Situations, func(s *Situation) bool { return !s.Observe })
	undoers := indexWatches(rs.Situations, func(s *Situation) bool {
		return !s.Observe && (mayUndoLowering(s.Actions) || mayUndoLowering(s.OnClear))
	})
	for i, s := range rs.Situations {
		if !s.Enabled {
			continue
		}
		if s.Observe { // it changes nothing, so it conflicts with no other rule
			checkLevers(s, s)
			continue
		}
		for _, j := range idx.candidates(s, i) {
			if t := rs.Situations[j]; w.remaining > 0 && w.situationsOverlap(s, t) {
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

// watchIndex finds the situations that might watch the same queues, without comparing every pair.
// Its lists are in the order of the situations.
type watchIndex struct {
	exact        map[string][]int
	withPatterns []int // situations with patterns
	all          []int
}

// indexWatches indexes the enabled situations that pass a filter.
func indexWatches(list []*Situation, wanted func(*Situation) bool) *watchIndex {
	x := &watchIndex{exact: map[string][]int{}}
	for i, s := range list {
		if !s.Enabled || !wanted(s) {
			continue
		}
		x.all = append(x.all, i)
		names := s.Watch.names()
		if names.all || len(names.patterns) > 0 {
			x.withPatterns = append(x.withPatterns, i)
			continue
		}
		for _, name := range names.exact {
			name = Item{s.Watch.group(), name}.String()
			x.exact[name] = append(x.exact[name], i)
		}
	}
	return x
}

// candidates returns the indexes below end of the situations that might watch the same item as s.
func (x *watchIndex) candidates(s *Situation, end int) []int {
	names := s.Watch.names()
	if names.all || len(names.patterns) > 0 {
		return elementsBelow(x.all, end)
	}
	out := slices.Clone(elementsBelow(x.withPatterns, end))
	for _, name := range names.exact {
		out = append(out, elementsBelow(x.exact[Item{s.Watch.group(), name}.String()], end)...)
	}
	if len(names.exact) > 1 || len(x.withPatterns) > 0 {
		slices.Sort(out)
	}
	return slices.Compact(out)
}

// elementsBelow returns the elements of an ascending list that are less than end.
func elementsBelow(list []int, end int) []int {
	n, _ := slices.BinarySearch(list, end)
	return list[:n]
}
