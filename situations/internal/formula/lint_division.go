package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
)

// UnguardedDivisions returns a warning for each division whose divisor can be 0, unless the formula provides for that.
// The result is then unknown, so CURDEPTH / IPPROCS > 100 stays silent just when the last reader has gone.
func UnguardedDivisions(f *Formula) []Mistake {
	root, _ := parseFormula(f.source) // it has compiled
	d := &divisionFinder{table: f.info.Table, zeroTests: map[string]int{}, hasDefault: map[ast.Node]bool{}, variables: map[string]ast.Node{}}
	walk(root, d.collectGuards)
	r := &reporter{runes: []rune(f.source), table: f.info.Table}
	walk(root, func(n ast.Node) {
		if divisor := divisorOf(n); divisor != nil && !d.hasDefault[n] && d.canBeZero(divisor) {
			name := OneLine(r.source(divisor))
			r.fail(divisor, "zero-divisor", "divide by max("+name+", 1), or decide that case first: "+name+" == 0 or ...",
				"%s can be 0; the division is then unknown, and the rule may neither open nor clear", name)
		}
	})
	return r.errs
}

// divisionFinder holds the provisions that a formula makes for a divisor of 0.
type divisionFinder struct {
	table      *Table
	zeroTests  map[string]int    // by term, the comparisons that may decide the formula when the term is 0
	hasDefault map[ast.Node]bool // the nodes on the left of ??
	variables  map[string]ast.Node
}

func (d *divisionFinder) collectGuards(node ast.Node) {
	if let, ok := node.(*ast.VariableDeclaratorNode); ok {
		d.variables[let.Name] = let.Value
	}
	n, ok := node.(*ast.BinaryNode)
	if !ok {
		return
	}
	switch n.Operator {
	case "??":
		walk(n.Left, func(part ast.Node) { d.hasDefault[part] = true })
	case "==", "!=", "<", "<=", ">", ">=":
		d.zeroTests[n.Left.String()]++
		d.zeroTests[n.Right.String()]++
	case "and", "&&", "or", "||":
		d.discountOpenTest(n, n.Left, n.Right)
		d.discountOpenTest(n, n.Right, n.Left)
	}
}

// discountOpenTest takes back a comparison that leaves the result at 0 to a division, as IPPROCS < 5 does before "and".
func (d *divisionFinder) discountOpenTest(join *ast.BinaryNode, test, other ast.Node) {
	subject, b, ok := boundOf(test)
	if !ok || b.accepts(0, "") != isAnd(join) {
		return
	}
	divides := false
	walk(other, func(n ast.Node) { divides = divides || divisorOf(n) != nil })
	if divides {
		d.zeroTests[subject]--
	}
}

// divisorOf returns nil for a node that does not divide.
func divisorOf(node ast.Node) ast.Node {
	switch n := node.(type) {
	case *ast.BinaryNode:
		if n.Operator == "/" || n.Operator == "%" {
			return n.Right
		}
	case *ast.CallNode:
		if n.Callee.String() == "percent" {
			return n.Arguments[1]
		}
	}
	return nil
}

// canBeZero reports whether ordinary values of attributes make an untested term 0. In doubt it returns false.
func (d *divisionFinder) canBeZero(node ast.Node) bool {
	if d.zeroTests[node.String()] > 0 {
		return false
	}
	switch n := node.(type) {
	case *ast.IdentifierNode:
		return d.nameCanBeZero(n)
	case *ast.CallNode:
		return d.table.rangeOf(n).low <= 0
	case *ast.BuiltinNode:
		return slices.Contains([]string{"float", "int", "abs", "min"}, n.Name) && slices.ContainsFunc(n.Arguments, d.canBeZero)
	case *ast.BinaryNode:
		switch n.Operator {
		case "+":
			return d.canBeZero(n.Left) && d.canBeZero(n.Right)
		case "*", "-":
			return d.canBeZero(n.Left) || d.canBeZero(n.Right)
		case "/", "??":
			return d.canBeZero(n.Left)
		}
	}
	return false
}

func (d *divisionFinder) nameCanBeZero(n *ast.IdentifierNode) bool {
	if value := d.variables[n.Value]; value != nil {
		delete(d.variables, n.Value) // one visit bounds the work, and one warning is enough
		return d.canBeZero(value)
	}
	isAttribute := d.table.Lookup(n.Value) != nil || rateNames[n.Value] != ""
	isLimit := strings.HasPrefix(n.Value, "MAX") // 0 would make the object useless
	return isAttribute && !isLimit && d.table.rangeOf(n).low <= 0
}
