package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
)

const helpSum = "a formula sees one object at a time; alert on a total in Prometheus, for example: sum(ibmmq_queue_depth) > 1000"

// explainSums adds helpSum to the first mistake of a refused formula that seems to add up several objects.
func (r *reporter) explainSums(tree ast.Node) {
	if len(r.errs) == 0 {
		return
	}
	found := false
	walk(tree, func(n ast.Node) { found = found || r.sumsObjects(n) })
	if found {
		r.errs[0].Help = append(r.errs[0].Help, helpSum)
	}
}

// sumsObjects recognizes sum(CURDEPTH), SUM(CURDEPTH) and sum("PAY.*", CURDEPTH).
func (r *reporter) sumsObjects(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.CallNode:
		return slices.Contains([]string{"sum", "total", "count"}, strings.ToLower(n.Callee.String()))
	case *ast.BuiltinNode:
		if n.Name == "sum" || n.Name == "count" {
			from, to := r.span(n.Arguments[0])
			return slices.ContainsFunc(r.errs, func(e Mistake) bool { return from <= e.From && e.From < to })
		}
	}
	return false
}
