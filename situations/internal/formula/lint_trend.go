package formula

import "cmp"

// FailsWhenLevel reports whether a formula is false at each sample at which its values have not changed, as
// CHANGE(CURDEPTH) > 0 and PUTRATE > GETRATE are. In doubt it returns false.
func FailsWhenLevel(f *Formula) bool {
	if len(f.info.HistoryCalls) == 0 {
		return false
	}
	test := &levelTest{table: f.info.Table, variables: map[*term]bool{}}
	return test.fails(termsOf(f))
}

// levelTest evaluates conditions for a sample without a change.
type levelTest struct {
	table     *Table
	variables map[*term]bool // the results for definitions, which bound the work
}

func (lt *levelTest) fails(t *term) bool {
	switch t.form {
	case formLet:
		lt.variables[t.args[0]] = lt.fails(t.args[0])
		return lt.fails(t.args[1])
	case formVariable:
		return lt.variables[t.definition]
	case formJunction:
		left, right := lt.fails(t.args[0]), lt.fails(t.args[1])
		if t.name == "and" || t.name == "&&" {
			return left || right
		}
		return left && right
	case formComparison:
		return lt.comparisonFails(t)
	default:
		return false
	}
}

func (lt *levelTest) comparisonFails(t *term) bool {
	left, right := changeIn(t.args[0]), changeIn(t.args[1])
	change := cmp.Or(left, right)
	if change == nil {
		return false
	}
	comparesChanges := left != nil && right != nil
	if isRate := rateNames[change.Name] != ""; isRate && !comparesChanges {
		return false // a lasting rate is a usual wish
	}
	a, b := lt.rangeOf(t.args[0]), lt.rangeOf(t.args[1])
	if t.name == "!=" {
		return a == valueRange{} && b == valueRange{}
	}
	return a.compare(t.name, b) == False
}

// rangeOf returns the values that a term can have at such a sample.
func (lt *levelTest) rangeOf(t *term) valueRange {
	if changeIn(t) != nil {
		return valueRange{}
	}
	return lt.table.rangeOf(t.node)
}

// changeIn returns the difference between two samples that a term stands for, or nil.
func changeIn(t *term) *HistoryCall {
	switch {
	case t.form == formVariable:
		return changeIn(t.definition)
	case t.form == formFallback:
		return changeIn(t.args[0])
	case t.form == formHistory && t.history.window == 0:
		return t.history
	}
	return nil
}
