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

// itemCounts counts the open and unknown items of a situation that others refer to. warmingUp is a part of unknown.
type itemCounts struct{ open, unknown, warmingUp int }

func (c *itemCounts) add(it *item, isOpen bool) {
	switch {
	case isOpen:
		c.open++
	case it.warmsUp():
		c.unknown++
		c.warmingUp++
	case it.verdict == formula.Unknown || it.verdictSince.IsZero():
		c.unknown++
	}
}

// countReferencedItems recounts the open and unknown items of each situation that others refer to.
func (ev *evaluator) countReferencedItems(openThisTick map[*item]bool) {
	for _, s := range ev.live {
		s.counts = itemCounts{}
	}
	for _, sl := range ev.slots {
		for _, it := range sl.items {
			if it.situation.isReferenced {
				it.situation.counts.add(it, it.isOpenNow(openThisTick))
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

// countsOf returns the items of another situation that decide for this one. If that situation watches the same queue,
// only its item for that queue counts. None counts if it skips this channel only for its type. other is nil if it does not
// run here.
func (it *item) countsOf(other *liveSituation, row *sample.Row, openThisTick map[*item]bool) (counts itemCounts) {
	if other == nil {
		return counts
	}
	sameItem := it.slot.itemFor(other)
	switch {
	case sameItem != nil:
		counts.add(sameItem, sameItem.isOpenNow(openThisTick))
	case !rule.SkipsChannel(&other.Watch, row) || !other.Watch.Channel.Match(it.slot.name.Name):
		counts = other.counts
	}
	return counts
}

// appendRefs appends the verdict of each situation that the item's formulas refer to.
func (it *item) appendRefs(into []formula.Verdict, row *sample.Row, openThisTick map[*item]bool) []formula.Verdict {
	for _, other := range it.situation.refs {
		counts := it.countsOf(other, row, openThisTick)
		into = append(into, counts.verdict())
	}
	return into
}

// countUnknownRefs counts the items that leave the item's references unknown.
func (it *item) countUnknownRefs(row *sample.Row) (sum itemCounts) {
	for _, other := range it.situation.refs {
		if counts := it.countsOf(other, row, nil); counts.open == 0 {
			sum.unknown += counts.unknown
			sum.warmingUp += counts.warmingUp
		}
	}
	return sum
}

// verdict is true if any item is open.
func (c *itemCounts) verdict() formula.Verdict {
	switch {
	case c.open > 0:
		return formula.True
	case c.unknown > 0:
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
			t.refs = d.item.appendRefs(t.refs[:0], d.row, t.openThisTick)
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
