package formula

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/file"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/sample"
)

// Mistake is an error or a warning about a formula or a text. From and To are offsets in characters.
type Mistake struct {
	From, To int
	Code     string
	Message  string
	Help     []string
	// IsFlaw is set by the lints if the rule can never do what the text says. Their other findings are warnings.
	IsFlaw bool
	// correctedFormula is the whole formula with this mistake corrected. replacement is only the new text.
	// Both are empty if no correction is known.
	correctedFormula, replacement string
}

// reporter collects the mistakes of one formula, with their places. Its methods return an invalid term.
type reporter struct {
	runes []rune
	table *sample.Table
	errs  []Mistake
}

func (r *reporter) fail(n ast.Node, code, help, format string, args ...any) *term {
	from, to := r.span(n)
	return r.failAt(from, to, code, help, format, args...)
}

func (r *reporter) failAt(from, to int, code, help, format string, args ...any) *term {
	e := Mistake{From: from, To: to, Code: code, Message: fmt.Sprintf(format, args...)}
	if help != "" {
		e.Help = []string{help}
	}
	r.errs = append(r.errs, e)
	return &term{}
}

// source is the text of a node.
func (r *reporter) source(n ast.Node) string {
	from, to := r.span(n)
	return string(r.runes[from:to])
}

// span returns the character range of a node in the source.
func (r *reporter) span(n ast.Node) (from, to int) { return r.balance(r.tokenSpan(n)) }

// tokenSpan returns the range from the first to the last token of a node, without grouping parentheses.
func (r *reporter) tokenSpan(n ast.Node) (from, to int) {
	loc := n.Location()
	from, to = loc.From, max(loc.To, loc.From+1)
	grow := func(list ...ast.Node) {
		for _, sub := range list {
			if sub != nil {
				f, t := r.tokenSpan(sub)
				from, to = min(from, f), max(to, t)
			}
		}
	}
	switch n := n.(type) {
	case *ast.UnaryNode:
		grow(n.Node)
	case *ast.BinaryNode:
		grow(n.Left, n.Right)
	case *ast.BuiltinNode:
		grow(n.Arguments...)
		to = r.endOfBracket(to, ')')
	case *ast.ConditionalNode: // its own location is that of the next token
		from, to = r.tokenSpan(n.Cond)
		grow(n.Exp2)
	case *ast.VariableDeclaratorNode:
		grow(n.Expr)
	case *ast.PredicateNode:
		grow(n.Node)
	case *ast.MapNode:
		grow(n.Pairs...)
	case *ast.PairNode:
		grow(n.Value)
	case *ast.SliceNode:
		grow(n.Node, n.From, n.To)
	case *ast.CallNode:
		grow(n.Callee)
		grow(n.Arguments...)
		to = r.endOfBracket(to, ')')
	case *ast.ArrayNode:
		grow(n.Nodes...)
		to = r.endOfBracket(to, ']')
	case *ast.MemberNode:
		grow(n.Node, n.Property)
	case *ast.ChainNode:
		grow(n.Node)
	}
	from = min(max(from, 0), len(r.runes))
	return from, min(max(to, from), len(r.runes))
}

// endOfBracket returns the position after the next closing bracket. It skips only white space, commas and
// opening brackets.
func (r *reporter) endOfBracket(i int, closing rune) int {
	for j := i; j < len(r.runes); j++ {
		switch r.runes[j] {
		case closing:
			return j + 1
		case ' ', '\t', '\n', '\r', ',', '(', '[':
		default:
			return i
		}
	}
	return i
}

// balance widens a range of the source to the brackets that it opens or closes. The parser's nodes do not
// include their parentheses.
func (r *reporter) balance(from, to int) (int, int) {
	depth, lowest := 0, 0
	for _, t := range Scan(string(r.runes[from:to])) {
		switch t.Text {
		case "(", "[", "{":
			depth++
		case ")", "]", "}":
			depth--
			lowest = min(lowest, depth)
		}
	}
	for i, unopened := from-1, -lowest; i >= 0 && unopened > 0; i-- {
		if r.runes[i] == '(' {
			from, unopened = i, unopened-1
		}
	}
	for i, unclosed := to, depth-lowest; i < len(r.runes) && unclosed > 0; i++ {
		if strings.ContainsRune(")]}", r.runes[i]) {
			to, unclosed = i+1, unclosed-1
		}
	}
	return from, to
}

// attributeAt returns the attribute that a node names, or nil.
func (r *reporter) attributeAt(n ast.Node) *sample.Attribute {
	if id, ok := n.(*ast.IdentifierNode); ok {
		return r.table.Lookup(id.Value)
	}
	return nil
}

func (r *reporter) attributesIn(n ast.Node) (uses uint64) {
	walk(n, func(n ast.Node) {
		if id, ok := n.(*ast.IdentifierNode); ok && r.table.Lookup(id.Value) != nil {
			uses |= r.table.Bits(id.Value)
		}
	})
	return uses
}

func (r *reporter) reportUnknownName(n *ast.IdentifierNode) *term {
	name := n.Value
	if upper := strings.ToUpper(name); r.table.Lookup(upper) != nil {
		r.fail(n, "unknown-attribute", "", "%s is not an attribute; MQSC names are in capitals", name)
		return r.suggest(n, upper)
	}
	if list := attributesWithValue(r.table, name); len(list) > 0 {
		names := make([]string, len(list))
		for i, a := range list {
			names[i] = a.Name
		}
		r.fail(n, "quote-value", "", "%s is a value of %s and not a condition by itself", name, yamlfile.OrList(names))
		if len(list) == 1 { // only an example: OPEN or HIGH may have been meant for something else
			r.errs[len(r.errs)-1].Help = []string{fmt.Sprintf("for example: %s == %q", names[0], name)}
		}
		return &term{}
	}
	message, help := UnknownNameError(r.table, strings.ToUpper(name), name)
	return r.fail(n, "unknown-attribute", help, "%s", message)
}

func (r *reporter) reportUnknownFunction(n ast.Node, name string) *term {
	from := n.Location().From
	to := from + len([]rune(name))
	if rateNames[name] != "" {
		r.failAt(from, to, "unknown-function", "", "%s must be written without ( )", name)
		if call, ok := n.(*ast.CallNode); ok && len(call.Arguments) == 0 {
			return r.suggest(n, name)
		}
		return &term{}
	}
	if help := r.foreignFunctionHelp(n, name); help != "" {
		return r.failAt(from, to, "unknown-function", help, "%s is not a function here", name)
	}
	names := slices.Clone(FunctionNames)
	if i, ok := builtin.Index[strings.ToLower(name)]; ok && !builtin.Builtins[i].Predicate { // SUM and COUNT mean samples, not a list
		names = append(names, builtin.Builtins[i].Name)
	}
	for _, f := range names {
		if strings.EqualFold(f, name) {
			r.failAt(from, to, "unknown-function", "", "the function is spelled %s", f)
			r.errs[len(r.errs)-1].correctedFormula, r.errs[len(r.errs)-1].replacement = replaceRange(string(r.runes), from, to, f), f
			return &term{}
		}
	}
	return r.failAt(from, to, "unknown-function", "", "%s is not a function here; write %s, or a function of the expr language", name, strings.Join(FunctionNames, ", "))
}

// reportNotWithoutBrackets reports `not CURDEPTH > 5`, which is read as `(not CURDEPTH) > 5`.
func (r *reporter) reportNotWithoutBrackets(n *ast.BinaryNode) (*term, bool) {
	if !slices.Contains([]string{"==", "!=", "<", "<=", ">", ">=", "in", "contains", "startsWith", "endsWith", "matches"}, n.Operator) {
		return &term{}, false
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
	isNegation := ok && (negation.Operator == "not" || negation.Operator == "!")
	if !isNegation || !isValue(negation.Node) {
		return &term{}, false
	}
	r.fail(negation, "type", "", "%s applies to %s alone here; the comparison belongs in ( )", negation.Operator, r.source(negation.Node))
	comparison, isFirst := strings.CutPrefix(r.source(n), negation.Operator)
	if !isFirst { // (not A) > 5
		return &term{}, true
	}
	return r.suggest(n, negation.Operator+" ("+strings.TrimSpace(comparison)+")"), true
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

// reportUnquotedText suggests quotes for a word, unless the word stands for the absence of a text.
func (r *reporter) reportUnquotedText(n ast.Node) *term {
	word := r.source(n)
	if yamlfile.Listed(word, []string{"NULL", "NIL", "NONE", "EMPTY", "BLANK", "MISSING", "UNKNOWN", "SET"}) != "" {
		return r.fail(n, "quote-value", `an empty text is ""; known(NAME) is false for an attribute without a value`, "%s has no meaning in a formula", word)
	}
	r.fail(n, "quote-value", "", "%s is a text, so it needs quotes", word)
	return r.suggest(n, strconv.Quote(word))
}

// translateParserError converts a parser error to a Mistake with a plain message and a position.
func translateParserError(source string, err error) *Mistake {
	var fe *file.Error
	if !errors.As(err, &fe) {
		return &Mistake{To: 1, Code: "syntax", Message: "this formula cannot be read"}
	}
	end := utf8.RuneCountInString(source)
	from := min(max(fe.From, 0), max(end-1, 0))
	out := &Mistake{From: from, To: min(max(fe.To, from+1), max(end, 1)), Code: "syntax"}
	switch msg := fe.Message; {
	case strings.Contains(msg, "exceeds maximum allowed nodes"):
		out.From = 0
		out.To = 1
		out.Code = "too-long"
		out.Message = fmt.Sprintf("a formula may have at most %d names and operators; split this one into several situations", MaxNodes)
	case strings.Contains(msg, "unexpected token EOF"), strings.Contains(msg, "unexpected end"):
		out.From, out.To = max(end-1, 0), max(end, 1)
		out.Message = "the formula ends too early; something must follow here"
	case strings.Contains(msg, "unexpected token"):
		out.Message = "this does not belong here"
		if word := string([]rune(source)[out.From:out.To]); strings.TrimSpace(word) != "" {
			out.Message = word + ` does not belong here; join two conditions with "and" or "or"`
		}
	case strings.Contains(msg, "unrecognized character"):
		out.Message = string([]rune(source)[from:from+1]) + " has no meaning in a formula"
	case strings.Contains(msg, "too large"), strings.Contains(msg, "out of range"):
		out.Message = "this number is too large"
	case strings.Contains(msg, "cannot be mixed"):
		out.Message = "?? needs ( ) here, as in (MSGAGE ?? 0) > 60"
	case strings.Contains(msg, "literal not terminated"):
		out.Message = "this text has no closing quote"
	default:
		out.Message = "this part of the formula cannot be read"
	}
	return out
}
