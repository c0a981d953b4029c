package formula

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm/runtime"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

func (c *checker) checkUnary(n *ast.UnaryNode) *term {
	t := c.check(n.Node)
	if t.kind == kindInvalid {
		return t
	}
	switch n.Operator {
	case "not", "!":
		t = asCondition(t)
		if t.kind != kindBool {
			c.fail(n, "type", "", "%q needs a condition, but %s is %s", n.Operator, c.source(n.Node), t.kind)
			if t.kind.isNumeric() {
				from, to := c.span(n)
				return c.suggestCondition(n, strings.TrimSpace(string(c.runes[from+len(n.Operator):to]))+" == 0")
			}
			return &term{}
		}
	case "-", "+":
		if !t.kind.mayBeNumeric() {
			return c.fail(n, "type", "", "%s is %s, not a number", c.source(n.Node), t.kind)
		}
	}
	if isConstant(n) {
		return literal(runtime.Negate(t.literal))
	}
	return newTerm(formUnary, t.kind, n.Operator, t)
}

// checkBinary checks a binary operator.
func (c *checker) checkBinary(n *ast.BinaryNode) *term {
	if failed, reported := c.reportNotWithoutBrackets(n); reported {
		return failed
	}
	switch n.Operator {
	case "in":
		return c.checkIn(n)
	case "and", "&&", "or", "||":
		return c.checkAndOr(n)
	case "..":
		return c.checkOperands(n, formRange, n.Operator, n.Left, n.Right)
	case "??":
		return c.checkAlternatives(c.checkOperands(n, formFallback, n.Operator, n.Left, n.Right))
	}
	if operand := comparedWithNil(n); operand != nil {
		return newTerm(formNilTest, kindBool, n.Operator, c.check(operand))
	}
	if failed, reported := c.reportCountAsFlag(n); reported {
		return failed
	}
	if failed, reported := c.reportUnquotedValue(n); reported {
		return failed
	}
	left, right := c.check(n.Left), c.check(n.Right)
	if left.kind == kindInvalid || right.kind == kindInvalid {
		return &term{}
	}
	switch n.Operator {
	case "==", "!=", "<", "<=", ">", ">=":
		return c.checkComparison(n, left, right)
	case "contains", "startsWith", "endsWith", "matches":
		return c.checkTextTest(n, left, right)
	}
	return c.checkArithmetic(n, left, right)
}

// comparedWithNil returns the a of `a == nil` or `a != nil`, and nil for any other node.
func comparedWithNil(n *ast.BinaryNode) ast.Node {
	for _, p := range [][2]ast.Node{{n.Left, n.Right}, {n.Right, n.Left}} {
		if _, ok := p[1].(*ast.NilNode); ok && (n.Operator == "==" || n.Operator == "!=") {
			return p[0]
		}
	}
	return nil
}

// checkAndOr checks the operators "and" and "or". Both operands must be conditions.
func (c *checker) checkAndOr(n *ast.BinaryNode) *term {
	left, right := asCondition(c.check(n.Left)), asCondition(c.check(n.Right))
	for i, side := range []*term{left, right} {
		if side.kind != kindInvalid && side.kind != kindBool {
			c.fail(side.node, "type", "", "%q needs a condition on each side, but %s is %s", n.Operator, c.source(side.node), side.kind)
			if c.mayShareComparison(side, []ast.Node{n.Right, n.Left}[i]) {
				return &term{}
			}
			return c.suggestNonZero(side)
		}
	}
	return newTerm(formJunction, kindBool, n.Operator, left, right)
}

// reportCountAsFlag reports UNCOM == "YES". MQSC may show such a count as YES or NO, but a formula has the number.
func (c *checker) reportCountAsFlag(n *ast.BinaryNode) (*term, bool) {
	a := c.attributeAt(n.Left)
	isCount := a != nil && a.Type == sample.TypeNumber && a.Unit != ""
	isEquality := n.Operator == "==" || n.Operator == "!="
	if !isCount || !isEquality {
		return nil, false
	}
	word := strings.ToUpper(strings.Trim(n.Right.String(), `"`))
	_, isText := n.Right.(*ast.StringNode)
	isFlag := (word == sample.Yes || word == sample.No) && (isText || c.isUnquotedWord(n.Right))
	if !isFlag {
		return nil, false
	}
	c.fail(n, "type", "", "%s is a number of %s, not YES or NO", a.Name, a.Unit)
	if meansAny := (word == sample.Yes) == (n.Operator == "=="); meansAny {
		return c.suggest(n, a.Name+" > 0"), true
	}
	return c.suggest(n, a.Name+" == 0"), true
}

// reportUnquotedValue reports PUT == ENABLED and QUEUE == DCQ1, where the quotes are missing.
func (c *checker) reportUnquotedValue(n *ast.BinaryNode) (*term, bool) {
	pairs := [][2]ast.Node{{n.Left, n.Right}, {n.Right, n.Left}}
	for _, p := range pairs {
		name, ok := p[0].(*ast.IdentifierNode)
		if !ok || !c.isUnquotedWord(p[1]) {
			continue
		}
		a, value := c.table.Lookup(name.Value), c.source(p[1])
		if a == nil || a.Type != sample.TypeText {
			continue
		}
		if len(a.Values) == 0 {
			if yamlfile.Nearest(value, c.table.Names()) != "" {
				continue // more likely the misspelt name of an attribute
			}
			return c.reportUnquotedText(p[1]), true
		}
		if !slices.Contains(a.Values, strings.ToUpper(value)) {
			c.fail(p[1], "unknown-value", "", "%s is never %s; it is %s", a.Name, value, yamlfile.OrList(a.Values))
			// Only an unfinished word is completed. A similar one may mean the opposite: ON is close to NO.
			if similar := yamlfile.Nearest(value, a.Values); strings.HasPrefix(similar, strings.ToUpper(value)) && len(value) > 3 {
				return c.suggest(p[1], strconv.Quote(similar)), true
			}
			return &term{}, true
		}
		c.fail(p[1], "quote-value", "", "%s is a value of %s, so it needs quotes", value, a.Name)
		return c.suggest(p[1], strconv.Quote(strings.ToUpper(value))), true
	}
	return &term{}, false
}

// isUnquotedWord reports whether a node is an unquoted word, possibly with dots, that is not a known name.
func (c *checker) isUnquotedWord(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IdentifierNode:
		return c.table.Lookup(n.Value) == nil && rateNames[n.Value] == "" && c.variables[n.Value] == nil
	case *ast.MemberNode:
		text := c.source(n)
		if first, _, _ := strings.Cut(text, "."); first == "" || c.variables[first] != nil {
			return false
		}
		return !strings.Contains(text, "Queue_Data.") && sample.IsMQName(text) && !strings.HasPrefix(strings.ToUpper(text), "HOST.")
	}
	return false
}

func (c *checker) checkComparison(n *ast.BinaryNode, left, right *term) *term {
	isEquality := n.Operator == "==" || n.Operator == "!="
	switch {
	case left.kind.isNumeric() && n.Right.Type() == reflect.TypeFor[time.Duration]():
		return c.fail(n.Right, "type", `for example: MSGAGE > duration("5m").Seconds()`, "a number is compared with a duration")
	case !c.checkKeywords(left, right):
		return &term{}
	case left.kind == kindOther, right.kind == kindOther, left.kind.isLike(right.kind) && (left.kind != kindBool || isEquality):
		return newTerm(formComparison, kindBool, n.Operator, left, right)
	}
	at := n.Location().From
	isNumberAndText := left.kind.isNumeric() && right.kind == kindText
	isTextAndNumber := left.kind == kindText && right.kind.isNumeric()
	if isNumberAndText || isTextAndNumber {
		c.failAt(at, at+1, "type", numberHelp(left, right), "a number is compared with text")
		return c.suggestUnquoting(left, right)
	}
	return c.failAt(at, at+1, "type", "", "%s is compared with %s", left.kind, right.kind)
}

// checkTextTest checks contains, startsWith, endsWith and matches.
func (c *checker) checkTextTest(n *ast.BinaryNode, left, right *term) *term {
	leftMayBeText := left.kind == kindText || left.kind == kindOther
	rightMayBeText := right.kind == kindText || right.kind == kindOther
	if !leftMayBeText || !rightMayBeText {
		return c.failAt(n.Location().From, n.Location().To, "type", "", "%q compares only texts, not %s and %s", n.Operator, left.kind, right.kind)
	}
	t := newTerm(formTextTest, kindBool, n.Operator, left, right)
	t.pattern = c.patterns.byNode[n.Right]
	if n.Operator == "matches" && t.pattern == nil {
		return c.fail(n.Right, "type", "", `the pattern after "matches" must be a text in quotes`)
	}
	return t
}

func (c *checker) checkArithmetic(n *ast.BinaryNode, left, right *term) *term {
	result := max(left.kind, right.kind)
	joinsTexts := n.Operator == "+" && left.kind == kindText && right.kind == kindText
	if result != kindOther && !joinsTexts && (!left.kind.isNumeric() || !right.kind.isNumeric()) {
		nonNumber := left
		if left.kind.isNumeric() {
			nonNumber = right
		}
		return c.fail(nonNumber.node, "type", "", "%s is %s, not a number", c.source(nonNumber.node), nonNumber.kind)
	}
	if lit, ok := n.Right.(*ast.IntegerNode); ok && lit.Value == 0 && (n.Operator == "/" || n.Operator == "%") {
		return c.fail(n.Right, "division", "", "a division by 0 has no result")
	}
	switch n.Operator {
	case "/", "**", "^":
		result = kindFloat
	case "%":
		if result == kindFloat {
			return c.fail(n, "type", "", "the operator %% needs whole numbers")
		}
	}
	return newTerm(formArithmetic, result, n.Operator, left, right)
}

// checkIn checks a membership test. A list of constants gets closer checks.
func (c *checker) checkIn(n *ast.BinaryNode) *term {
	list, ok := n.Right.(*ast.ArrayNode)
	isCalculated := func(item ast.Node) bool { return !isConstant(item) && !c.isUnquotedWord(item) }
	if !ok || slices.ContainsFunc(list.Nodes, isCalculated) || kindOf(n.Left.Type()) == kindOther {
		return c.checkMembership(n)
	}
	left := c.check(n.Left)
	if left.kind == kindInvalid {
		return &term{}
	}
	if len(list.Nodes) == 0 {
		return c.fail(n.Right, "syntax", "", `the list after "in" is empty`)
	}
	args := []*term{left}
	for _, item := range list.Nodes {
		if left.kind == kindText && c.isUnquotedWord(item) {
			return c.reportUnquotedText(item)
		}
		t := c.check(item)
		if t.kind == kindInvalid {
			return &term{}
		}
		if (t.kind == kindText) != (left.kind == kindText) {
			return c.fail(item, "type", "", `the list after "in" needs constants of the same type as %s`, c.source(n.Left))
		}
		if !c.checkKeywords(left, t) {
			return &term{}
		}
		args = append(args, t)
	}
	if left.kind == kindBool {
		return c.fail(n.Left, "type", "", `the operator "in" needs a number or a text on its left; %s is %s`, c.source(n.Left), left.kind)
	}
	return newTerm(formInLiterals, kindBool, n.Operator, args...)
}

// checkMembership checks `in` with a range, a table or a calculated list.
func (c *checker) checkMembership(n *ast.BinaryNode) *term {
	if r, ok := n.Right.(*ast.BinaryNode); ok && r.Operator == ".." {
		if kindOf(n.Left.Type()) == kindFloat && !isRounded(n.Left) {
			return c.fail(n.Left, "type", "compare with both ends: 80 <= X <= 90", "a range has only whole numbers, and %s may be a fraction", c.source(n.Left))
		}
		return newTerm(formInRange, kindBool, n.Operator, c.check(n.Left), c.check(r.Left), c.check(r.Right))
	}
	if kindOf(n.Right.Type()) != kindOther {
		return c.fail(n.Right, "syntax", `for example: PUT in ["ENABLED", "DISABLED"]`, `"in" must be followed by a list in [ ]`)
	}
	left, right := c.check(n.Left), c.check(n.Right)
	if !c.checkKeywords(left, anyMember(right)) {
		return &term{}
	}
	return newTerm(formIn, kindBool, n.Operator, left, right)
}

func isRounded(n ast.Node) bool {
	call, ok := n.(*ast.BuiltinNode)
	return ok && slices.Contains([]string{"round", "floor", "ceil"}, call.Name)
}

func isConstant(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IntegerNode, *ast.FloatNode, *ast.StringNode:
		return true
	case *ast.UnaryNode:
		return n.Operator == "-" && isConstant(n.Node)
	}
	return false
}
