package formula

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// lintMicroseconds reports a limit for a time in microseconds that looks like seconds or milliseconds.
func (l *formulaLinter) lintMicroseconds(t *term) {
	if t.form != formComparison && t.form != formInRange {
		return
	}
	for _, side := range t.args {
		a := measuredBy(side)
		if a == nil || a.Unit != "microseconds" {
			continue
		}
		leastPossible, leastUsual, step := 100.0, 1000.0, 0.0
		if a.Name == "QTIME" {
			step = 100_000 // it is rounded up to this
			leastPossible, leastUsual = step, step
		}
		for _, limit := range constantsIn(l.table, t.args) {
			if n := rangeOf(l.table, limit.node).low; 0 < n && n < leastUsual {
				l.report(n < leastPossible, limit.node, "unit", microsecondsHelp(n, step), "%s is in microseconds", a.Name)
				return
			}
		}
	}
}

// microsecondsHelp returns the cures for a limit. step is the attribute's precision, or 0.
func microsecondsHelp(limit, step float64) string {
	const (
		leastMilliseconds = 100 // a smaller limit probably means seconds
		mostSeconds       = 3600
	)
	var cures []string
	if step > 0 {
		cures = append(cures, fmt.Sprintf("the value is rounded up to %g s, so the lowest useful limit is %.0f", step/1e6, step))
	}
	if limit <= mostSeconds && limit*1e6 >= step {
		cures = append(cures, fmt.Sprintf("for %g s, write %.0f", limit, limit*1e6))
	}
	if limit >= leastMilliseconds {
		cures = append(cures, fmt.Sprintf("for %g ms, write %.0f", limit, limit*1e3))
	}
	return strings.Join(cures, "; ")
}

// measuredBy returns the attribute in whose unit a term has its value, or nil.
func measuredBy(t *term) *sample.Attribute {
	switch {
	case t.form == formVariable:
		return measuredBy(t.definition)
	case t.form == formFallback:
		return measuredBy(t.args[0])
	case t.form == formHistory && t.history.Name != "PCTCHANGE":
		return t.history.attr
	}
	return t.attr
}

// constantsIn returns the constant numbers that some terms may stand for. It follows variables, ternaries and tables.
func constantsIn(table *sample.Table, terms []*term) (constants []*term) {
	pending, seen := slices.Clone(terms), map[*term]bool{}
	for len(pending) > 0 {
		t := pending[0]
		pending = pending[1:]
		if seen[t] {
			continue
		}
		seen[t] = true
		switch r := rangeOf(table, t.node); {
		case t.form == formVariable:
			pending = append(pending, t.definition)
		case t.form == formConditional, t.form == formFallback && measuredBy(t) == nil:
			pending = append(pending, t.args[len(t.args)-2:]...)
		case t.form == formLookup:
			pending = append(pending, t.args[0].valuesAt(t.args[1])...)
		case r.low == r.high && r.power == 0:
			constants = append(constants, t)
		}
	}
	return constants
}
