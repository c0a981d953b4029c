package formula

import (
	"math"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// valueRange contains every value that a numeric term can have. It may be wider than necessary.
type valueRange struct {
	low, high float64
	// power is the power of MAXDEPTH that low and high are multiples of. CURDEPTH is 0 to 1 times MAXDEPTH, so
	// that CURDEPTH / MAXDEPTH is 0 to 1.
	power int
}

var (
	anyNumber   = valueRange{low: math.Inf(-1), high: math.Inf(1)}
	notNegative = valueRange{high: math.Inf(1)}
)

// attributeRange returns the values that an attribute has in practice.
func attributeRange(a *sample.Attribute) valueRange {
	switch {
	case a.Group == sample.GroupProbe && a.Name != "TIME":
		return anyNumber
	case a.Name == "CURDEPTH":
		return valueRange{0, 1, 1}
	case a.Name == "MAXDEPTH":
		return valueRange{1, 1, 1}
	case a.Name == sample.AttrRank, a.Name == sample.AttrPriority, a.Name == "DEFPRTY":
		return valueRange{high: 9}
	case a.Name == sample.AttrWeight:
		return valueRange{low: sample.MinWeight, high: sample.MaxWeight}
	case a.Unit == "percent":
		return valueRange{high: 100}
	}
	return notNegative
}

// rangeOf returns the range of a node. It is anyNumber for a node that is not a number.
func rangeOf(t *sample.Table, n ast.Node) valueRange {
	switch n := n.(type) {
	case *ast.IntegerNode:
		return valueRange{low: float64(n.Value), high: float64(n.Value)}
	case *ast.FloatNode:
		return valueRange{low: n.Value, high: n.Value}
	case *ast.IdentifierNode:
		if a := t.Lookup(n.Value); a != nil && a.Type == sample.TypeNumber {
			return attributeRange(a)
		} else if a == nil && rateNames[n.Value] != "" {
			return notNegative
		}
	case *ast.MemberNode:
		if n.Node.String() == "HOST" {
			return valueRange{high: 100}
		}
	case *ast.UnaryNode:
		if n.Operator == "-" {
			return rangeOf(t, n.Node).negated()
		}
	case *ast.BinaryNode:
		if len(n.Operator) == 1 && strings.Contains("+-*/%", n.Operator) {
			return rangeOf(t, n.Left).apply(n.Operator, rangeOf(t, n.Right))
		}
	case *ast.CallNode:
		return rangeOfCall(t, n)
	}
	return anyNumber
}

// rangeOfCall returns the range of a call that has compiled.
func rangeOfCall(t *sample.Table, n *ast.CallNode) valueRange {
	switch n.Callee.String() {
	case "READERS", "PROCESSES":
		return notNegative
	case "AVG", "MIN", "MAX":
		return rangeOf(t, n.Arguments[0])
	case "percent":
		return rangeOf(t, n.Arguments[0]).percentOf(rangeOf(t, n.Arguments[1]))
	case "CHANGE", "PCTCHANGE":
		if t.Lookup(n.Arguments[0].String()).IsCounter() {
			return notNegative
		}
	}
	return anyNumber
}

func (r valueRange) percentOf(whole valueRange) valueRange {
	return valueRange{low: 100, high: 100}.apply("*", r).apply("/", whole)
}

func (r valueRange) union(o valueRange) valueRange {
	r, o = r.absolute(), o.absolute()
	return valueRange{low: min(r.low, o.low), high: max(r.high, o.high)}
}

func (r valueRange) isZero() bool { return r.low == 0 && r.high == 0 }

func (r valueRange) negated() valueRange { return valueRange{-r.high, -r.low, r.power} }

// absolute returns the range for any MAXDEPTH.
func (r valueRange) absolute() valueRange {
	if r.power == 0 {
		return r
	}
	return valueRange{low: r.low, high: r.high}.apply("*", notNegative)
}

// apply returns the range of an arithmetic operation.
func (r valueRange) apply(operator string, o valueRange) valueRange {
	switch operator {
	case "+":
		switch {
		case r.isZero():
			return o
		case r.power != o.power && !o.isZero():
			r, o = r.absolute(), o.absolute()
		}
		return valueRange{r.low + o.low, r.high + o.high, r.power}
	case "-":
		return r.apply("+", o.negated())
	case "*":
		return r.corners(o, r.power+o.power, func(x, y float64) float64 { return x * y })
	case "/":
		if r.isZero() {
			return r
		}
		if o.low >= 0 {
			o.low, o.high = math.Abs(o.low), math.Abs(o.high) // not -0
			return r.corners(o, r.power-o.power, func(x, y float64) float64 { return x / y })
		}
	case "%":
		o = o.absolute()
		if r.low >= 0 && o.low >= 0 {
			return valueRange{high: max(o.high-1, 0)}
		}
	}
	return anyNumber
}

// corners returns the range of a product or quotient, whose extremes lie at the ends of both ranges.
func (r valueRange) corners(o valueRange, power int, operation func(x, y float64) float64) valueRange {
	out := valueRange{math.Inf(1), math.Inf(-1), power}
	for _, x := range []float64{r.low, r.high} {
		for _, y := range []float64{o.low, o.high} {
			v := operation(x, y)
			if math.IsNaN(v) { // 0 times infinity, or the like; a neighbouring corner has the other extreme
				v = 0
			}
			out.low, out.high = min(out.low, v), max(out.high, v)
		}
	}
	return out
}

// touches reports whether two ranges are at most 1 apart at one of their ends.
func (r valueRange) touches(o valueRange) bool {
	d := r.apply("-", o)
	return min(math.Abs(d.low), math.Abs(d.high)) <= 1 && (d.power == 0 || d.low == 0 || d.high == 0)
}

// compare returns True or False if a comparison has that result for all values of two ranges.
func (r valueRange) compare(operator string, o valueRange) Verdict {
	if r.power != o.power { // MAXDEPTH itself may be 0
		r, o = r.absolute(), o.absolute()
	}
	d := r.apply("-", o)
	var never, always bool
	switch operator {
	case ">":
		never, always = d.high <= 0, d.low > 0
	case ">=":
		never, always = d.high < 0, d.low >= 0
	case "<":
		never, always = d.low >= 0, d.high < 0
	case "<=":
		never, always = d.low > 0, d.high <= 0
	case "==":
		never, always = d.low > 0 || d.high < 0, d.isZero()
	case "!=":
		never, always = d.isZero(), d.low > 0 || d.high < 0
	}
	switch {
	case never:
		return False
	case always:
		return True
	}
	return Unknown
}
