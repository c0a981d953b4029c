package formula

import (
	"slices"
	"strings"
)

// lintForecast reports a time until a limit, such as (MAXDEPTH - CURDEPTH) / CHANGE(CURDEPTH) < 30, unless the
// formula also tests the growth. That time is negative while the queue shrinks, and so is below any limit.
func (l *formulaLinter) lintForecast(root *term) {
	var growth *term
	isGuarded := false
	root.each(func(t *term) {
		if t.form != formComparison {
			return
		}
		lesser, greater := t.args[0].value(), t.args[1].value()
		if strings.HasPrefix(t.name, ">") {
			lesser, greater = greater, lesser
		}
		if divisor := growthDivisor(lesser); divisor != nil && strings.ContainsAny(t.name, "<>") {
			growth = divisor
			return
		}
		isGuarded = isGuarded || slices.ContainsFunc([]*term{lesser, greater}, func(side *term) bool { return side.has(formHistory) || growthDivisor(side) != nil })
	})
	if growth != nil && !isGuarded {
		l.report(true, growth.node, "negative", "add to the formula: and "+OneLine(l.source(growth.node))+" > 0",
			"this is negative while the value falls, so the quotient is then below any limit")
	}
}

// value returns the definition of a variable, or else the term itself.
func (t *term) value() *term {
	for t.form == formVariable {
		t = t.definition
	}
	return t
}

// scaled returns the left operand of a product or quotient, or nil.
func (t *term) scaled() *term {
	if t.form == formArithmetic && (t.name == "*" || t.name == "/") {
		return t.args[0].value()
	}
	return nil
}

// growthDivisor returns the growth by which a term divides, or nil.
func growthDivisor(t *term) *term {
	for ; t.scaled() != nil; t = t.scaled() {
		if divisor := t.args[1]; t.name == "/" && isGrowth(divisor.value()) && t.scaled().form != formUnary {
			return divisor
		}
	}
	return nil
}

// isGrowth reports whether a term is a multiple of a change that can be negative.
func isGrowth(t *term) bool {
	for t.scaled() != nil {
		t = t.scaled()
	}
	isNetRate := t.form == formArithmetic && t.name == "-" && t.args[0].value().callsHistory("PUTRATE") && t.args[1].value().callsHistory("GETRATE")
	return isNetRate || (t.form == formHistory && t.history.isChange() && !t.history.attr.IsCounter())
}
