package rulefile

import "github.com/situationd/situationd/situations/rule"

// Estimated costs of comparisons, in units of a few nanoseconds, and the budget of one rule set.
// Without a budget, comparing every situation with every other could keep check or a reload busy
// for hours.
const (
	costCandidate   = 4
	costPair        = 10
	costName        = 25 // looking a name up in a list
	costPattern     = 8  // comparing a pattern with a name, or with the ends of another pattern
	costCombination = 800
	costFormulaByte = 30
	maxCheckCost    = 600_000_000
)

// checkBudget is the remaining budget for comparisons. Once it is spent, the results of its methods mean nothing.
type checkBudget struct{ remaining int }

// situationsOverlap reports whether two situations may watch the same item on the same queue manager.
func (w *checkBudget) situationsOverlap(a, b *parsedSituation) bool {
	return w.watchesOverlap(a, b) && w.namesOverlap(&a.Distribution, &b.Distribution)
}

// watchesOverlap reports whether two situations may watch an item with the same name.
func (w *checkBudget) watchesOverlap(a, b *parsedSituation) bool {
	w.remaining -= costPair
	x, y := &a.Watch, &b.Watch
	return rule.WatchedGroup(x) == rule.WatchedGroup(y) && w.namesOverlap(rule.WatchedNames(x), rule.WatchedNames(y)) &&
		(x.Cluster.Empty() || y.Cluster.Empty() || w.namesOverlap(&x.Cluster, &y.Cluster))
}

// namesOverlap reports whether some name could match both lists. It applies excludes only to exact names.
func (w *checkBudget) namesOverlap(a, b *rule.Names) bool {
	aCoversB := rule.IncludesAll(a) && b.Patterns()
	bCoversA := rule.IncludesAll(b) && a.Patterns()
	if aCoversB || bCoversA || w.matchesExactName(a, b) || w.matchesExactName(b, a) {
		return true
	}
	for _, x := range rule.Patterns(a) {
		for _, y := range rule.Patterns(b) {
			w.remaining -= costPattern
			if endsDiffer(x, y) {
				continue
			}
			w.remaining -= len(x) * len(y)
			if w.remaining <= 0 || globsOverlap(x, y) {
				return true
			}
		}
	}
	return w.remaining <= 0
}

// matchesExactName reports whether a list matches one of the exact names of another list.
func (w *checkBudget) matchesExactName(list, other *rule.Names) bool {
	cost := costName + costPattern*(len(rule.Patterns(list))+len(rule.Exclusions(list))+len(rule.Exclusions(other)))
	for _, name := range rule.ExactNames(other) {
		w.remaining -= cost
		if w.remaining <= 0 || (list.Match(name) && !rule.Excludes(other, name)) {
			return true
		}
	}
	return false
}

// endsDiffer reports whether two patterns differ before their first wildcard or after their last one. That
// rules out most pairs quickly.
func endsDiffer(a, b string) bool {
	literal := func(c byte) bool { return c != '*' && c != '?' }
	for i := 0; i < min(len(a), len(b)) && literal(a[i]) && literal(b[i]); i++ {
		if a[i] != b[i] {
			return true
		}
	}
	for i, j := len(a)-1, len(b)-1; min(i, j) >= 0 && literal(a[i]) && literal(b[j]); i, j = i-1, j-1 {
		if a[i] != b[j] {
			return true
		}
	}
	return false
}

// globsOverlap reports whether some name matches both patterns.
func globsOverlap(a, b string) bool {
	// row[j] is true if some name matches both a[i:] and b[j:]. The table is filled from the ends.
	next, row := make([]bool, len(b)+1), make([]bool, len(b)+1)
	for i := len(a); i >= 0; i-- {
		clear(row)
		for j := len(b); j >= 0; j-- {
			switch {
			case i == len(a) && j == len(b):
				row[j] = true
			case i < len(a) && a[i] == '*':
				row[j] = next[j] || (j < len(b) && row[j+1])
			case j < len(b) && b[j] == '*':
				row[j] = row[j+1] || (i < len(a) && next[j])
			case i < len(a) && j < len(b):
				row[j] = (a[i] == '?' || b[j] == '?' || a[i] == b[j]) && next[j+1]
			}
		}
		next, row = row, next
	}
	return next[0]
}
