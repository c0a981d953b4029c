package formula

import (
	"slices"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"
)

const (
	helpSum   = "a formula sees one object at a time; alert on a total in Prometheus, for example: sum(ibmmq_queue_depth) > 1000"
	helpCount = "a formula cannot count events over time; test the state itself; a rule that often opens and clears raises the alert Flapping"
)

// explainSums adds help to the first mistake of a refused formula that seems to add up several objects, or several samples.
func (r *reporter) explainSums(tree ast.Node) {
	if len(r.errs) == 0 {
		return
	}
	r.explainOtherObject(tree)
	help := ""
	walk(tree, func(n ast.Node) {
		switch {
		case !r.sumsObjects(n):
		case endsWithDuration(n):
			help = helpCount
		default:
			help = helpSum
		}
	})
	if help != "" {
		r.errs[0].Help = append(r.errs[0].Help, help)
	}
}

// endsWithDuration recognizes COUNT(STATUS != "RUNNING", "15m").
func endsWithDuration(node ast.Node) bool {
	call, isCall := node.(*ast.CallNode)
	if !isCall || len(call.Arguments) == 0 {
		return false
	}
	text, isText := call.Arguments[len(call.Arguments)-1].(*ast.StringNode)
	if !isText {
		return false
	}
	_, err := time.ParseDuration(text.Value)
	return err == nil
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
