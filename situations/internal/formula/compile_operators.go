package formula

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/yamlfile"
)

// compileBinary compiles a binary operator.
func (c *compiler) compileBinary(n *ast.BinaryNode) term {
	if failed, reported := c.reportNotWithoutBrackets(n); reported {
		return failed
	}
	switch n.Operator {
	case "in":
		return c.recordComparison(n, c.compileIn(n))
	case "and", "&&", "or", "||":
		return c.compileAndOr(n)
	}
	if failed, reported := c.reportUnquotedValue(n); reported {
		return failed
	}
	left, right := c.compile(n.Left), c.compile(n.Right)
	if left.kind == kindInvalid || right.kind == kindInvalid {
		return term{}
	}
	switch n.Operator {
	case "==", "!=", "<", "<=", ">", ">=":
		return c.recordComparison(n, c.compileComparison(n, left, right))
	case "contains", "startsWith", "endsWith", "matches":
		return c.recordComparison(n, c.compileTextTest(n, left, right))
	case "+", "-", "*", "/", "%":
		return c.compileArithmetic(n, left, right)
	}
	return c.failAt(n.Location().From, n.Location().To, "syntax", "", "%s has no meaning in a formula", n.Operator)
}

// reportNotWithoutBrackets reports `not CURDEPTH > 5`, which is read as `(not CURDEPTH) > 5`.
func (c *compiler) reportNotWithoutBrackets(n *ast.BinaryNode) (term, bool) {
	if !slices.Contains([]string{"==", "!=", "<", "<=", ">", ">=", "in", "contains", "startsWith", "endsWith", "matches"}, n.Operator) {
		return term{}, false
	}
	left := n.Left
	for {
		sum, ok := left.(*ast.BinaryNode)
		if !ok || !isValue(left) {
			break
		}
		left = sum.Left
	}
	negation, ok := left.(*ast.UnaryNode)
	if !ok || negation.Operator != "not" && negation.Operator != "!" || !isValue(negation.Node) {
		return term{}, false
	}
	c.fail(negation, "type", "", "%s applies to %s alone here; the comparison belongs in ( )", negation.Operator, c.source(negation.Node))
	comparison, isFirst := strings.CutPrefix(c.source(n), negation.Operator)
	if !isFirst { // (not A) > 5
		return term{}, true
	}
	return c.suggest(n, negation.Operator+" ("+strings.TrimSpace(comparison)+")"), true
}

// isValue reports whether a node is a number or a text by its form, not a condition.
func isValue(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IdentifierNode, *ast.IntegerNode, *ast.FloatNode, *ast.StringNode:
		return true
	case *ast.UnaryNode:
		return n.Operator == "-" || n.Operator == "+"
	case *ast.BinaryNode:
		return slices.Contains([]string{"+", "-", "*", "/", "%"}, n.Operator)
	case *ast.CallNode:
		id, ok := n.Callee.(*ast.IdentifierNode)
		return ok && id.Value != "known" && id.Value != "SITUATION" && id.Value != "PROBE"
	}
	return false
}

// recordComparison records a comparison for Formula.Explain.
func (c *compiler) recordComparison(n ast.Node, t term) term {
	if t.kind == kindBool {
		c.comparisons = append(c.comparisons, formulaComparison{text: c.source(n), usedAttrs: c.attributesIn(n), eval: t.boolean})
	}
	return t
}

func (c *compiler) attributesIn(n ast.Node) uint64 {
	v := &nameVisitor{table: c.table}
	ast.Walk(&n, v)
	return v.uses
}

type nameVisitor struct {
	table *Table
	uses  uint64
}

func (v *nameVisitor) Visit(n *ast.Node) {
	if id, ok := (*n).(*ast.IdentifierNode); ok {
		if a := v.table.Lookup(id.Value); a != nil {
			v.uses |= a.bit
		}
	}
}

// compileAndOr compiles the operators "and" and "or". Both operands must be conditions.
func (c *compiler) compileAndOr(n *ast.BinaryNode) term {
	left, leftAttrs := c.compileOperand(n.Left)
	right, rightAttrs := c.compileOperand(n.Right)
	for i, side := range []term{left, right} {
		if side.kind != kindInvalid && side.kind != kindBool {
			c.fail(side.node, "type", "", "%s joins conditions; %s is %s", n.Operator, c.source(side.node), side.kind)
			if c.mayShareComparison(side, []ast.Node{n.Right, n.Left}[i]) {
				return term{}
			}
			return c.suggestNonZero(side)
		}
	}
	if left.kind == kindInvalid || right.kind == kindInvalid {
		return term{}
	}
	c.joins = true
	j := &junction{
		operands: [2]operand{{left.boolean, leftAttrs}, {right.boolean, rightAttrs}},
		decisive: n.Operator == "or" || n.Operator == "||",
	}
	return term{kind: kindBool, boolean: j.eval}
}

// compileOperand compiles a node, and returns the attributes that it uses.
func (c *compiler) compileOperand(n ast.Node) (t term, attrs uint64) {
	before := c.usedAttrs
	c.usedAttrs = 0
	t = c.compile(n)
	attrs = c.usedAttrs
	c.usedAttrs |= before
	return t, attrs
}

// reportUnquotedValue reports PUT == ENABLED and QUEUE == DCQ1, where the quotes are missing.
func (c *compiler) reportUnquotedValue(n *ast.BinaryNode) (term, bool) {
	pairs := [][2]ast.Node{{n.Left, n.Right}, {n.Right, n.Left}}
	for _, p := range pairs {
		name, ok := p[0].(*ast.IdentifierNode)
		if !ok || !c.isUnquotedWord(p[1]) {
			continue
		}
		a, value := c.table.Lookup(name.Value), c.source(p[1])
		if a == nil || a.Type != TypeText {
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
			return term{}, true
		}
		c.fail(p[1], "quote-value", "", "%s is a value of %s, so it needs quotes", value, a.Name)
		return c.suggest(p[1], strconv.Quote(strings.ToUpper(value))), true
	}
	return term{}, false
}

// reportUnquotedText suggests quotes for a word, unless the word stands for the absence of a text.
func (c *compiler) reportUnquotedText(n ast.Node) term {
	word := c.source(n)
	if yamlfile.Listed(word, []string{"NULL", "NIL", "NONE", "EMPTY", "BLANK", "MISSING", "UNKNOWN", "SET"}) != "" {
		return c.fail(n, "quote-value", `an empty text is ""; known(NAME) is false for an attribute without a value`, "%s has no meaning in a formula", word)
	}
	c.fail(n, "quote-value", "", "%s is a text, so it needs quotes", word)
	return c.suggest(n, strconv.Quote(word))
}

// isUnquotedWord reports whether a node is an unquoted word, possibly with dots, that is not a known name.
func (c *compiler) isUnquotedWord(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.IdentifierNode:
		return c.table.Lookup(n.Value) == nil && rateNames[n.Value] == ""
	case *ast.MemberNode:
		text := c.source(n)
		return !strings.Contains(text, "Queue_Data.") && IsMQName(text) && !strings.HasPrefix(strings.ToUpper(text), "HOST.")
	}
	return false
}

func (c *compiler) compileComparison(n *ast.BinaryNode, left, right term) term {
	switch {
	case left.kind.isNumeric() && right.kind.isNumeric():
		return compareNumbers(n.Operator, left, right)
	case left.kind == kindText && right.kind == kindText:
		if !c.checkPossibleValue(left, right) || !c.checkPossibleValue(right, left) {
			return term{}
		}
		return compareTexts(n.Operator, left, right)
	case left.kind == kindBool && right.kind == kindBool && (n.Operator == "==" || n.Operator == "!="):
		l, r, wantEqual := left.boolean, right.boolean, n.Operator == "=="
		return term{kind: kindBool, boolean: func(e *Evaluation) bool { return (l(e) == r(e)) == wantEqual }}
	}
	at := n.Location().From
	if left.kind.isNumeric() && right.kind == kindText || left.kind == kindText && right.kind.isNumeric() {
		c.failAt(at, at+1, "type", c.numberHelp(left, right), "a number is compared with text")
		return c.suggestUnquoting(left, right)
	}
	return c.failAt(at, at+1, "type", "", "%s is compared with %s", left.kind, right.kind)
}

// numberHelp returns a hint for a comparison of a number with a text.
func (c *compiler) numberHelp(left, right term) string {
	for _, side := range []term{left, right} {
		if side.kind == kindText && side.attr != nil {
			return fmt.Sprintf("%s is a text: write the other side in quotes", side.attr.Name)
		}
	}
	return ""
}

// suggestUnquoting suggests removing the quotes around a number or a duration.
func (c *compiler) suggestUnquoting(left, right term) term {
	literal, other := right, left
	if left.kind == kindText {
		literal, other = left, right
	}
	s, ok := literal.node.(*ast.StringNode)
	if !ok {
		return term{}
	}
	if isNumber(s.Value) {
		return c.suggest(literal.node, s.Value)
	}
	if n, ok := durationInUnits(s.Value, other.attr); ok {
		return c.suggest(literal.node, n)
	}
	return term{}
}

// durationInUnits converts a duration to the time unit of an attribute, if the result is a whole number.
func durationInUnits(text string, a *Attribute) (string, bool) {
	d, err := time.ParseDuration(text)
	if err != nil || a == nil {
		return "", false
	}
	unit := map[string]time.Duration{"seconds": time.Second, "microseconds": time.Microsecond}[a.Unit]
	if unit == 0 || d <= 0 || d%unit != 0 {
		return "", false
	}
	return strconv.FormatInt(int64(d/unit), 10), true
}

// checkPossibleValue checks that a text constant is one of the values of the attribute that it is compared with.
func (c *compiler) checkPossibleValue(name, value term) bool {
	s, ok := value.node.(*ast.StringNode)
	if !ok || name.attr == nil || len(name.attr.Values) == 0 || slices.Contains(name.attr.Values, s.Value) {
		return true
	}
	hint := ""
	if similar := yamlfile.Nearest(s.Value, name.attr.Values); similar != "" && !strings.EqualFold(s.Value, "ON") { // ON is close to NO
		hint = "; did you mean " + similar + "?"
	}
	c.fail(value.node, "unknown-value", "", "%s is never %q; it is %s%s", name.attr.Name, s.Value, yamlfile.OrList(name.attr.Values), hint)
	return false
}

func compareNumbers(op string, left, right term) term {
	if left.kind == kindInt && right.kind == kindInt {
		return term{kind: kindBool, boolean: compare(op, left.integer, right.integer)}
	}
	return term{kind: kindBool, boolean: compare(op, left.float, right.float)}
}

func compareTexts(op string, left, right term) term {
	return term{kind: kindBool, boolean: compare(op, left.text, right.text)}
}

func compare[T int | float64 | string](op string, l, r func(*Evaluation) T) func(*Evaluation) bool {
	switch op {
	case "==":
		return func(e *Evaluation) bool { return l(e) == r(e) }
	case "!=":
		return func(e *Evaluation) bool { return l(e) != r(e) }
	case "<":
		return func(e *Evaluation) bool { return l(e) < r(e) }
	case "<=":
		return func(e *Evaluation) bool { return l(e) <= r(e) }
	case ">":
		return func(e *Evaluation) bool { return l(e) > r(e) }
	}
	return func(e *Evaluation) bool { return l(e) >= r(e) }
}

// compileTextTest compiles contains, startsWith, endsWith and matches.
func (c *compiler) compileTextTest(n *ast.BinaryNode, left, right term) term {
	c.calculates = true
	if left.kind != kindText || right.kind != kindText {
		return c.failAt(n.Location().From, n.Location().To, "type", "", "%s compares texts; here it is used between %s and %s", n.Operator, left.kind, right.kind)
	}
	l, r := left.text, right.text
	switch n.Operator {
	case "contains":
		return term{kind: kindBool, boolean: func(e *Evaluation) bool { return strings.Contains(l(e), r(e)) }}
	case "startsWith":
		return term{kind: kindBool, boolean: func(e *Evaluation) bool { return strings.HasPrefix(l(e), r(e)) }}
	case "endsWith":
		return term{kind: kindBool, boolean: func(e *Evaluation) bool { return strings.HasSuffix(l(e), r(e)) }}
	}
	pattern, ok := n.Right.(*ast.StringNode)
	if !ok {
		return c.fail(n.Right, "type", "", "the pattern after matches must be a text in quotes")
	}
	re, err := c.compileRegexp(pattern.Value)
	if err != nil {
		return c.fail(n.Right, "pattern", "", "%v", err)
	}
	return term{kind: kindBool, boolean: func(e *Evaluation) bool { return re.MatchString(l(e)) }}
}

func (c *compiler) compileArithmetic(n *ast.BinaryNode, left, right term) term {
	c.calculates = true
	if !left.kind.isNumeric() || !right.kind.isNumeric() {
		nonNumber := left
		if left.kind.isNumeric() {
			nonNumber = right
		}
		return c.fail(nonNumber.node, "type", "", "%s is %s, not a number", c.source(nonNumber.node), nonNumber.kind)
	}
	if lit, ok := n.Right.(*ast.IntegerNode); ok && lit.Value == 0 && (n.Operator == "/" || n.Operator == "%") {
		return c.fail(n.Right, "division", "", "a division by 0 has no result")
	}
	if n.Operator == "/" {
		l, r := left.float, right.float
		return term{kind: kindFloat, float: func(e *Evaluation) float64 { return e.requireFinite(l(e) / r(e)) }}
	}
	if left.kind == kindInt && right.kind == kindInt {
		return intArithmetic(n.Operator, left.integer, right.integer)
	}
	l, r := left.float, right.float
	switch n.Operator {
	case "+":
		return term{kind: kindFloat, float: func(e *Evaluation) float64 { return e.requireFinite(l(e) + r(e)) }}
	case "-":
		return term{kind: kindFloat, float: func(e *Evaluation) float64 { return e.requireFinite(l(e) - r(e)) }}
	case "*":
		return term{kind: kindFloat, float: func(e *Evaluation) float64 { return e.requireFinite(l(e) * r(e)) }}
	}
	return c.fail(n, "type", "", "%% needs whole numbers")
}

func intArithmetic(op string, l, r func(*Evaluation) int) term {
	switch op {
	case "+":
		return intTerm(func(e *Evaluation) int { return l(e) + r(e) })
	case "-":
		return intTerm(func(e *Evaluation) int { return l(e) - r(e) })
	case "*":
		return intTerm(func(e *Evaluation) int { return l(e) * r(e) })
	}
	return intTerm(func(e *Evaluation) int {
		d := r(e)
		if d == 0 {
			e.failed = true
			return 0
		}
		return l(e) % d
	})
}

// compileIn compiles a membership test against a list of constants.
func (c *compiler) compileIn(n *ast.BinaryNode) term {
	left := c.compile(n.Left)
	list, ok := n.Right.(*ast.ArrayNode)
	if !ok {
		return c.fail(n.Right, "syntax", `for example: PUT in ["ENABLED", "DISABLED"]`, "in must be followed by a list in [ ]")
	}
	if left.kind == kindInvalid {
		return term{}
	}
	if len(list.Nodes) == 0 {
		return c.fail(n.Right, "syntax", "", "the list after in is empty")
	}
	var texts []string
	var numbers []float64
	for _, item := range list.Nodes {
		if left.kind == kindText && c.isUnquotedWord(item) {
			return c.reportUnquotedText(item)
		}
		t := c.compile(item)
		if t.kind == kindInvalid {
			return term{}
		}
		if !isConstant(item) || t.kind == kindBool || (t.kind == kindText) != (left.kind == kindText) {
			return c.fail(item, "type", "", "the list after in needs constants of the same type as %s", c.source(n.Left))
		}
		if t.kind == kindText {
			if !c.checkPossibleValue(left, t) {
				return term{}
			}
			texts = append(texts, t.text(nil))
			continue
		}
		numbers = append(numbers, t.float(nil))
	}
	if left.kind == kindText {
		l := left.text
		return term{kind: kindBool, boolean: func(e *Evaluation) bool { return slices.Contains(texts, l(e)) }}
	}
	if !left.kind.isNumeric() {
		return c.fail(n.Left, "type", "", "in looks a number or a text up in a list; %s is %s", c.source(n.Left), left.kind)
	}
	l := left.float
	return term{kind: kindBool, boolean: func(e *Evaluation) bool { return slices.Contains(numbers, l(e)) }}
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

// maxPatternSize bounds the regular expressions of one formula; see patternSize.
const maxPatternSize = 20_000

var errPatternTooLarge = errors.New("the regular expressions of this formula are too large; use smaller counts in { } and narrower ranges")

// wideRange finds the end of a character range far beyond ASCII.
var wideRange = regexp.MustCompile(`-(\\x\{|[^\x00-\x{1fff}])`)

// compileRegexp compiles a pattern, unless that would take too much time or memory.
func (c *compiler) compileRegexp(pattern string) (*regexp.Regexp, error) {
	if strings.Contains(pattern, "(?") { // with the flag i, the parser visits each character of a range
		c.patternSize += maxPatternSize / 2 * len(wideRange.FindAllStringIndex(pattern, -1))
	}
	if c.patternSize > maxPatternSize {
		return nil, errPatternTooLarge
	}
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if fault := new(*syntax.Error); errors.As(err, fault) && (*fault).Code == syntax.ErrInvalidRepeatSize {
		return nil, errors.New("the counts in { } are at most 1000, also when nested counts are multiplied")
	} else if err != nil {
		return nil, fmt.Errorf("%q is not a regular expression", pattern)
	}
	if c.patternSize += patternSize(tree); c.patternSize > maxPatternSize {
		return nil, errPatternTooLarge
	}
	return regexp.Compile(pattern)
}

// patternSize estimates the instructions of a compiled pattern, in which x{1000} is a thousand copies of x.
// The parser limits the product of nested counts to 1000.
func patternSize(re *syntax.Regexp) int {
	switch re.Op {
	case syntax.OpLiteral:
		return len(re.Rune)
	case syntax.OpCharClass:
		return 1 + len(re.Rune)/8
	case syntax.OpRepeat:
		optional := max(re.Max-re.Min, 0)
		return max(re.Min+optional, 1)*patternSize(re.Sub[0]) + optional
	default:
	}
	size := 2
	for _, sub := range re.Sub {
		size += patternSize(sub)
	}
	return size
}
