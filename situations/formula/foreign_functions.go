package formula

import (
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
)

const helpOtherObject = `a formula sees one object at a time; write a second rule that watches the other object, and test it here with SITUATION("Name")`

// growthFunctions are the names that other products have for CHANGE.
var growthFunctions = []string{"RATE", "IRATE", "DELTA", "IDELTA", "INCREASE", "DERIV", "DERIVATIVE", "DIFF", "GROWTH", "TREND"}

// foreignFunctionHelp returns the cure for a function of another product, or "".
func (r *reporter) foreignFunctionHelp(n ast.Node, name string) string {
	call, isCall := n.(*ast.CallNode)
	if !isCall || len(call.Arguments) == 0 || !slices.Contains(growthFunctions, strings.ToUpper(name)) {
		return ""
	}
	attr := "CURDEPTH"
	if a := r.table.Lookup(call.Arguments[0].String()); a != nil {
		attr = a.Name
	}
	return fmt.Sprintf(`for the growth within a period, write: CHANGE(%s, "10m")`, attr)
}

// explainOtherObject replaces the mistakes of a formula that names an object, as QUEUE("X").CURDEPTH does.
func (r *reporter) explainOtherObject(tree ast.Node) {
	walk(tree, func(n ast.Node) {
		call, isCall := n.(*ast.CallNode)
		if !isCall || len(call.Arguments) == 0 {
			return
		}
		name := call.Callee.String()
		_, isNamed := call.Arguments[0].(*ast.StringNode)
		if isNamed && slices.Contains([]string{"QUEUE", "CHANNEL", "QMGR"}, strings.ToUpper(name)) {
			r.errs = nil
			r.fail(call, "unknown-function", helpOtherObject, "a formula cannot read the values of another object with %s( )", name)
		}
	})
}
