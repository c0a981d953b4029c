package situations

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/yamlfile"
)

// compileSituationRef compiles SITUATION("name").
func (c *compiler) compileSituationRef(n *ast.CallNode) term {
	const help = `for example: SITUATION("HostSaturated") and CURDEPTH > 100`
	if len(n.Arguments) != 1 {
		return c.fail(n, "type", help, "SITUATION needs the name of one situation, in quotes")
	}
	name, ok := n.Arguments[0].(*ast.StringNode)
	if !ok || name.Value == "" {
		return c.fail(n, "type", help, "SITUATION needs the name of one situation, in quotes")
	}
	c.calculates = true
	i := len(c.refs)
	c.refs = append(c.refs, name.Value)
	return c.recordComparison(n, term{kind: kindBool, boolean: func(e *evaluation) bool {
		if i >= len(e.refs) || e.refs[i] == Unknown {
			e.failed = true
			return false
		}
		return e.refs[i] == True
	}})
}

// referencedNames returns the situations that the formula and the recovery refer to.
func (s *Situation) referencedNames() []string {
	list := s.Formula.refs
	if s.Recovery != nil {
		list = append(list[:len(list):len(list)], s.Recovery.refs...)
	}
	return list
}

// maxLoopSearches bounds the cycles that are described. It exceeds the references of one situation, so the
// first cycle is always found.
const maxLoopSearches = maxNodes + 1

// checkRefs rejects a reference to an unknown situation, and a cycle of references.
func (w *checkBudget) checkRefs(list []*Situation) {
	byName := map[string]*Situation{}
	names := make([]string, 0, len(list))
	for _, s := range list {
		byName[s.Name] = s
		names = append(names, s.Name)
	}
	inLoop, searches := loopEnds(list, byName), 0
	for _, s := range list {
		if s.Formula == nil {
			continue
		}
		for _, name := range s.referencedNames() {
			if s.doc.GaveUp() {
				break
			}
			at := yamlfile.Place{Line: s.Line, Column: s.Column, Length: 1}
			if s.formulaNode != nil {
				at = s.doc.At(s.formulaNode)
			}
			other := byName[name]
			if other == nil {
				hint := ""
				if similar := yamlfile.Nearest(name, names); similar != "" {
					hint = "; did you mean " + similar + "?"
				}
				s.doc.Fail(at, "name", "", "no situation is called %s%s", name, hint)
				continue
			}
			var chain []string
			if inLoop[s] && searches < maxLoopSearches {
				searches++
				chain = findRefChain(other, s, byName, map[*Situation]bool{})
				slices.Reverse(chain)
			}
			if chain != nil {
				s.doc.Fail(at, "loop", "", "this formula leads back to its own situation: %s", strings.Join(append([]string{s.Name}, chain...), " asks for "))
				continue
			}
			if !other.Enabled || !w.namesOverlap(&other.Distribution, &s.Distribution) {
				s.doc.Warn(at, "situation-unknown", "", "%s does not run where %s does, so the formula is unknown", name, s.Name)
			}
		}
	}
}

// loopEnds returns at least one situation of each cycle of references. It visits each reference once.
func loopEnds(list []*Situation, byName map[string]*Situation) map[*Situation]bool {
	ends, started, finished := map[*Situation]bool{}, map[*Situation]bool{}, map[*Situation]bool{}
	var visit func(s *Situation)
	visit = func(s *Situation) {
		if s == nil || s.Formula == nil || started[s] {
			return
		}
		started[s] = true
		for _, name := range s.referencedNames() {
			next := byName[name]
			if started[next] && !finished[next] {
				ends[s], ends[next] = true, true
			}
			visit(next)
		}
		finished[s] = true
	}
	for _, s := range list {
		visit(s)
	}
	return ends
}

// findRefChain returns a chain of references from one situation to another in reverse order, or nil.
func findRefChain(from, to *Situation, byName map[string]*Situation, seen map[*Situation]bool) []string {
	if from == to {
		return []string{from.Name}
	}
	if seen[from] || from.Formula == nil {
		return nil
	}
	seen[from] = true
	for _, name := range from.referencedNames() {
		if next := byName[name]; next != nil {
			if chain := findRefChain(next, to, byName, seen); chain != nil {
				return append(chain, from.Name)
			}
		}
	}
	return nil
}

// linkRefs resolves the references of each situation and sets its level. A level is evaluated after
// all lower levels, so that one sample decides a whole chain.
func linkRefs(live []*liveSituation) (levels int) {
	byName := make(map[string]*liveSituation, len(live))
	for _, s := range live {
		byName[s.Name] = s
		s.refs, s.isReferenced, s.level = nil, false, 0
	}
	for _, s := range live {
		for _, name := range s.Situation.referencedNames() {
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
			} else if it.verdict == Unknown || it.verdictSince.IsZero() {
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
func (it *item) appendRefs(into []Verdict, openThisTick map[*item]bool) []Verdict {
	for _, other := range it.situation.refs {
		v := Unknown
		if other != nil {
			if sameItem := it.slot.itemFor(other); sameItem != nil {
				v = refVerdict(sameItem.isOpenNow(openThisTick), sameItem.verdict == Unknown || sameItem.verdictSince.IsZero())
			} else {
				v = refVerdict(other.counts.open > 0, other.counts.unknown > 0)
			}
		}
		into = append(into, v)
	}
	return into
}

func refVerdict(open, unknown bool) Verdict {
	switch {
	case open:
		return True
	case unknown:
		return Unknown
	}
	return False
}

// deferredItem is an item that must wait until the situations that it refers to are evaluated.
type deferredItem struct {
	slot *slot
	item *item
	row  *Row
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
			t.eval.load(d.row, t.usedAttrs[d.slot.name.Group.index()])
			t.updateHistory(d.item)
			t.refs = d.item.appendRefs(t.refs[:0], t.openThisTick)
			t.applyVerdict(d.slot, d.item, d.item.evaluate(&t.eval, t.refs), d.row)
		}
	}
	for i := range t.deferred {
		t.deferred[i].slot.removeEnded()
		t.deferred[i] = deferredItem{}
	}
	t.deferred = t.deferred[:0]
}
