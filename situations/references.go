package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// linkRefs resolves the references of each situation and sets its level. A level is evaluated after
// all lower levels, so that one sample decides a whole chain.
func linkRefs(live []*liveSituation) (levels int) {
	byName := make(map[string]*liveSituation, len(live))
	for _, s := range live {
		byName[s.Name] = s
		s.refs = nil
		s.isReferenced = false
		s.level = 0
	}
	for _, s := range live {
		for _, name := range rule.ReferencedSituations(s.Situation) {
			other := byName[name] // nil if it does not run here
			s.refs = append(s.refs, other)
			if other != nil {
				other.isReferenced = true
			}
		}
	}
	for range live { // ends early: the rules have no loops
		changed := false
		for _, s := range live {
			level := s.level
			for _, other := range s.refs {
				level = max(level, 1) // only deferred items get the verdicts of their references
				if other != nil {
					level = max(level, other.level+1)
				}
			}
			if s.endedBy != nil {
				level = max(level, s.endedBy.level)
			}
			if level != s.level {
				s.level, changed = level, true
				levels = max(levels, level)
			}
		}
		if !changed {
			break
		}
	}
	return levels
}

// itemCounts counts the open and unknown items of a situation that others refer to.
type itemCounts struct{ open, unknown int }

// countReferencedItems recounts the open and unknown items of each situation that others refer to.
func (ev *evaluator) countReferencedItems(openThisTick map[*item]bool) {
	for _, s := range ev.live {
		s.counts = itemCounts{}
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if !it.situation.isReferenced {
				continue
			}
			if it.isOpenNow(openThisTick) {
				it.situation.counts.open++
			} else if it.verdict == formula.Unknown || it.verdictSince.IsZero() {
				it.situation.counts.unknown++
			}
		}
	}
}

// isOpenNow reports whether an item is open, taking this tick into account if it was already evaluated.
func (it *item) isOpenNow(openThisTick map[*item]bool) bool {
	if open, evaluated := openThisTick[it]; evaluated {
		return open
	}
	return it.state != nil && it.state.isOpen()
}

// appendRefs appends the verdict of each situation that the item's formulas refer to. If the referenced
// situation watches the same queue, only its state for that queue counts. Otherwise the verdict is true if it
// is open for any item.
func (it *item) appendRefs(into []formula.Verdict, openThisTick map[*item]bool) []formula.Verdict {
	for _, other := range it.situation.refs {
		v := formula.False // a situation that does not run here is not open
		if other != nil {
			if sameItem := it.slot.itemFor(other); sameItem != nil {
				v = refVerdict(sameItem.isOpenNow(openThisTick), sameItem.verdict == formula.Unknown || sameItem.verdictSince.IsZero())
			} else {
				v = refVerdict(other.counts.open > 0, other.counts.unknown > 0)
			}
		}
		into = append(into, v)
	}
	return into
}

func refVerdict(open, unknown bool) formula.Verdict {
	switch {
	case open:
		return formula.True
	case unknown:
		return formula.Unknown
	}
	return formula.False
}

// deferredItem is an item that must wait until the situations that it refers to are evaluated.
type deferredItem struct {
	slot *slot
	item *item
	row  *sample.Row
}

// evaluateDeferred evaluates the items that refer to other situations, level by level.
func (t *tickRun) evaluateDeferred() {
	for level := 1; level <= t.maxRefLevel && len(t.deferred) > 0; level++ {
		t.countReferencedItems(t.openThisTick)
		for i := range t.deferred {
			d := &t.deferred[i]
			if d.item.situation.level != level || d.item.ended {
				continue
			}
			t.eval.Load(d.row, t.usedAttrs[sample.GroupIndex(d.slot.name.Group)])
			t.refs = d.item.appendRefs(t.refs[:0], t.openThisTick)
			t.evaluateItem(d.item, d.row, t.refs)
		}
	}
	for i := range t.deferred {
		t.deferred[i].slot.removeEnded()
		t.deferred[i] = deferredItem{}
	}
	t.deferred = t.deferred[:0]
}

// linkUntil links each situation to the one that ends it, and returns the evaluation order. A
// situation comes after the one that may end it, so that both react to the same sample.
func linkUntil(live []*liveSituation) []*liveSituation {
	byName := make(map[string]*liveSituation, len(live))
	for _, s := range live {
		byName[s.Name] = s
		s.endedBy, s.endsAnother = nil, false
	}
	linked := false
	for _, s := range live {
		if other := byName[s.Until.Situation]; other != nil {
			s.endedBy = other
			other.endsAnother = true
			linked = true
		}
	}
	if !linked {
		return live
	}
	depth := func(s *liveSituation) int {
		n := 0
		for at := s.endedBy; at != nil && n < len(live); at = at.endedBy {
			n++
		}
		return n
	}
	order := slices.Clone(live)
	slices.SortStableFunc(order, func(a, b *liveSituation) int { return depth(a) - depth(b) })
	return order
}
