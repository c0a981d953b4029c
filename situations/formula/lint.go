package formula

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// formulaLinter finds the parts of a valid formula that probably do not mean what their author meant.
type formulaLinter struct {
	reporter
	root ast.Node
	// inChain has the junctions that are checked with the junction above them.
	inChain map[ast.Node]bool
}

// Lint returns the flaws and warnings of a formula, in source order. Each check sees every subexpression.
func Lint(f *Formula) []Mistake {
	root, _ := parseFormula(f.source) // it has compiled
	l := &formulaLinter{reporter: reporter{runes: []rune(f.source), table: f.info.Table}, root: root, inChain: map[ast.Node]bool{}}
	walk(root, l.markChain)
	walk(root, l.visit)
	if mayHaveTermMistakes(f) {
		terms := termsOf(f)
		terms.each(l.lintPatterns)
		terms.each(l.lintMicroseconds)
		l.lintForecast(terms)
	}
	slices.SortStableFunc(l.errs, func(a, b Mistake) int { return a.From - b.From })
	return slices.CompactFunc(l.errs, func(a, b Mistake) bool { return a.From == b.From && a.Message == b.Message })
}

// mayHaveTermMistakes saves most formulas a second type check.
func mayHaveTermMistakes(f *Formula) bool {
	isInMicroseconds := func(a *sample.Attribute) bool { return a.Unit == "microseconds" }
	return sample.IsPattern(f.source) || len(f.info.HistoryCalls) > 0 || slices.ContainsFunc(f.info.Table.Select(f.info.UsedAttrs), isInMicroseconds)
}

// report adds a flaw or a warning.
func (l *formulaLinter) report(isFlaw bool, n ast.Node, code, help, format string, args ...any) {
	l.fail(n, code, help, format, args...)
	l.errs[len(l.errs)-1].IsFlaw = isFlaw
}

// reportConstant reports a condition that always has one result.
func (l *formulaLinter) reportConstant(isFlaw bool, n ast.Node, result Verdict, help string) {
	subject := l.source(n)
	if n == l.root {
		subject = "this formula"
	}
	l.report(isFlaw, n, "constant", help, "%s is %s true", subject, map[Verdict]string{True: "always", False: "never"}[result])
}

// markChain records the operands of a junction that continue it, as the first "and" of `A and B and C` does.
func (l *formulaLinter) markChain(n ast.Node) {
	join, ok := n.(*ast.BinaryNode)
	if !ok || !isJunction(join) {
		return
	}
	for _, operand := range []ast.Node{join.Left, join.Right} {
		l.inChain[operand] = continuesChain(operand, isAnd(join))
	}
}

// visit checks one node, after its operands.
func (l *formulaLinter) visit(node ast.Node) {
	n, ok := node.(*ast.BinaryNode)
	if !ok || l.inChain[n] {
		return
	}
	switch n.Operator {
	case "and", "&&", "or", "||":
		l.lintChain(n)
	case "==", "!=", "<", "<=", ">", ">=":
		l.lintComparison(n)
	case "contains", "startsWith", "endsWith":
		l.lintKeywordPart(n)
	}
}

// hasWarned reports whether a part of a node has a warning already.
func (l *formulaLinter) hasWarned(n ast.Node) bool {
	if len(l.errs) == 0 {
		return false
	}
	from, to := l.span(n)
	return slices.ContainsFunc(l.errs, func(e Mistake) bool { return from <= e.From && e.From < to })
}

func (l *formulaLinter) lintComparison(n *ast.BinaryNode) {
	left, right := rangeOf(l.table, n.Left), rangeOf(l.table, n.Right)
	switch result := left.compare(n.Operator, right); {
	case isConstant(n.Left) && isConstant(n.Right): // a macro may switch a rule on or off
	case n.Left.String() == n.Right.String():
		l.reportConstant(true, n, verdictOf(strings.Contains(n.Operator, "=") && n.Operator != "!="), "both sides are the same")
	case result == False && l.usesBothDepths(n) && left.touches(right):
		l.report(false, n, "constant", "for a full queue, write: CURDEPTH >= MAXDEPTH", "while CURDEPTH is at most MAXDEPTH, %s is never true", l.source(n))
	case result != Unknown:
		isRedundant := result == True && left.touches(right) // such as CURDEPTH >= 0
		l.reportConstant(!isRedundant, n, result, l.describeRanges(n))
	default:
		l.lintPercentSign(n.Left)
		l.lintPercentSign(n.Right)
	}
}

func verdictOf(isTrue bool) Verdict {
	if isTrue {
		return True
	}
	return False
}

// describeRanges explains why a comparison of numbers is constant.
func (l *formulaLinter) describeRanges(n *ast.BinaryNode) string {
	side := n.Left
	if isConstant(side) {
		side = n.Right
	}
	help := ""
	switch r := rangeOf(l.table, side).absolute(); {
	case !math.IsInf(r.low, 0) && !math.IsInf(r.high, 0):
		help = fmt.Sprintf("%s is between %g and %g", l.source(side), r.low+0, r.high+0)
	case rangeOf(l.table, n.Left).power != 0 && rangeOf(l.table, n.Right).power != 0:
		help = "CURDEPTH is at most MAXDEPTH, unless MAXDEPTH is reduced"
	case strings.HasPrefix(side.String(), "CHANGE("):
		help = "the change of a counter is unknown when it falls; to find a restart, write CHANGE(CHSTAAGE) < 0, or for the queue manager CHANGE(UPTIME) < 0"
	case r.low == 0:
		help = l.source(side) + " is never negative"
	}
	if l.usesBothDepths(n) {
		help = strings.TrimSpace(help + "\nfor a depth in percent, use for example: percent(CURDEPTH, MAXDEPTH) > 80")
	}
	return help
}

func (l *formulaLinter) usesBothDepths(n ast.Node) bool {
	depths := sample.QueueTable.Bits("CURDEPTH", "MAXDEPTH")
	return l.table == sample.QueueTable && l.attributesIn(n)&depths == depths
}

// lintPercentSign reports `80% MAXDEPTH`, which is valid and mostly equals 80.
func (l *formulaLinter) lintPercentSign(n ast.Node) {
	if b, ok := n.(*ast.BinaryNode); ok && b.Operator == "%" && isConstant(b.Left) && !isConstant(b.Right) {
		l.report(true, n, "remainder", "for a depth in percent, use for example: percent(CURDEPTH, MAXDEPTH) > 80",
			"%% gives the remainder of a division, not a share of %s", l.source(b.Right))
	}
}

// lintKeywordPart reports a text that no keyword of the attribute on the left contains.
func (l *formulaLinter) lintKeywordPart(n *ast.BinaryNode) {
	a := l.attributeAt(n.Left)
	text, isText := n.Right.(*ast.StringNode)
	if a == nil || len(a.Values) == 0 || !isText {
		return
	}
	contains := map[string]func(s, part string) bool{"contains": strings.Contains, "startsWith": strings.HasPrefix, "endsWith": strings.HasSuffix}[n.Operator]
	if !slices.ContainsFunc(a.Values, func(v string) bool { return contains(v, text.Value) }) {
		l.reportConstant(true, n, False, a.Name+" is one of "+strings.Join(a.Values, ", "))
	}
}

// lintChain checks conditions that are joined by the same operator: `A > 5 and A < 3` is never true, and
// `A != 1 or A != 2` always is.
func (l *formulaLinter) lintChain(n *ast.BinaryNode) {
	var subjects []string
	bounds := map[string][]bound{}
	for _, part := range chainOf(n, isAnd(n)) {
		if subject, b, ok := boundOf(part); ok {
			if bounds[subject] == nil {
				subjects = append(subjects, subject)
			}
			bounds[subject] = append(bounds[subject], b)
		}
	}
	for _, subject := range subjects {
		switch {
		case canAllBe(bounds[subject], isAnd(n)) || l.hasWarned(n):
		case isAnd(n):
			l.reportConstant(true, n, False, "no value of "+subject+` meets all its comparisons; did you mean "or"?`)
		default:
			l.reportConstant(true, n, True, "every value of "+subject+` meets one of its comparisons; did you mean "and"?`)
		}
	}
}

func isAnd(n *ast.BinaryNode) bool { return n.Operator == "and" || n.Operator == "&&" }

func isJunction(n *ast.BinaryNode) bool { return isAnd(n) || n.Operator == "or" || n.Operator == "||" }

// continuesChain reports whether a node is an "and", or else whether it is an "or".
func continuesChain(n ast.Node, and bool) bool {
	b, ok := n.(*ast.BinaryNode)
	return ok && isJunction(b) && isAnd(b) == and
}

// chainOf returns the operands of nested "and" operators, or else of nested "or" operators.
func chainOf(n ast.Node, and bool) []ast.Node {
	if !continuesChain(n, and) {
		return []ast.Node{n}
	}
	b := n.(*ast.BinaryNode)
	return append(chainOf(b.Left, and), chainOf(b.Right, and)...)
}

// bound is a comparison of some term with a constant.
type bound struct {
	operator string
	number   float64
	text     string
}

// boundOf splits a comparison with a constant on its right. Texts count only in tests for equality.
func boundOf(n ast.Node) (subject string, b bound, ok bool) {
	c, ok := n.(*ast.BinaryNode)
	if !ok || !slices.Contains([]string{"==", "!=", "<", "<=", ">", ">="}, c.Operator) {
		return "", b, false
	}
	b.operator = c.Operator
	switch value := c.Right.(type) {
	case *ast.IntegerNode:
		b.number = float64(value.Value)
	case *ast.FloatNode:
		b.number = value.Value
	case *ast.StringNode:
		b.text, ok = value.Value, c.Operator == "==" || c.Operator == "!="
	default:
		ok = false
	}
	return c.Left.String(), b, ok
}

// BlocksRecovery reports whether a formula is true whenever its recovery is. It decides that only for equal texts, and
// for two limits of one term.
func BlocksRecovery(f, recovery *Formula) bool {
	open, _ := parseFormula(f.source) // both have compiled
	end, _ := parseFormula(recovery.source)
	subject, opening, isBound := boundOf(open)
	endSubject, ending, endIsBound := boundOf(end)
	if !isBound || !endIsBound || subject != endSubject {
		return open.String() == end.String()
	}
	opening.operator = map[string]string{"==": "!=", "!=": "==", "<": ">=", "<=": ">", ">": "<=", ">=": "<"}[opening.operator]
	return !canAllBe([]bound{opening, ending}, true)
}

// canAllBe reports whether some value gives all bounds the wanted result. It tries each constant and its
// closest neighbours.
func canAllBe(bounds []bound, want bool) bool {
	for _, at := range bounds {
		for _, number := range []float64{at.number, math.Nextafter(at.number, math.Inf(-1)), math.Nextafter(at.number, math.Inf(1))} {
			if !slices.ContainsFunc(bounds, func(b bound) bool { return b.accepts(number, at.text) != want }) {
				return true
			}
		}
	}
	return false
}

func (b bound) accepts(number float64, text string) bool {
	if text != b.text {
		return b.operator == "!="
	}
	switch {
	case b.operator == "!=":
		return number != b.number
	case number < b.number:
		return b.operator[0] == '<'
	case number > b.number:
		return b.operator[0] == '>'
	}
	return strings.HasSuffix(b.operator, "=")
}
