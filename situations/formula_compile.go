package situations

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"
)

// compileFormula compiles source, or returns all its mistakes. Package expr parses the formula and
// makes the final type check. This package evaluates it, because expr's virtual machine allocates
// for every arithmetic result, and hides a division by zero inside a true or false result.
func compileFormula(t *attributeTable, source string, lever Lever) (*Formula, []formulaError) {
	f, mistakes := compileWithoutSuggestions(t, source, lever)
	addSuggestions(t, mistakes)
	return f, mistakes
}

func compileWithoutSuggestions(t *attributeTable, source string, lever Lever) (*Formula, []formulaError) {
	end := utf8.RuneCountInString(source)
	if strings.TrimSpace(source) == "" {
		return nil, []formulaError{{to: end, code: "missing", message: "a formula is empty", help: []string{"for example: " + t.group.exampleFormula()}}}
	}
	if len(source) > maxFormula {
		return nil, []formulaError{{to: 1, code: "too-long",
			message: fmt.Sprintf("a formula has at most %d bytes; this has %d", maxFormula, len(source))}}
	}
	if mistakes := findForeignSyntax(t, source); len(mistakes) > 0 {
		return nil, mistakes
	}
	tree, mistake := parseFormula(source)
	if mistake != nil {
		return nil, []formulaError{*mistake}
	}
	c := &compiler{runes: []rune(source), table: t}
	root := c.compileCondition(tree)
	if len(c.errs) > 0 {
		return nil, c.errs
	}
	// For expr, a probe's attribute PROBE hides the function of that name.
	hidesFunction := t.group == GroupProbe && slices.ContainsFunc(c.hostRefs, func(r hostRef) bool { return r.kind == "PROBE" })
	if mistake := c.typeCheckWithExpr(source); mistake != nil && !hidesFunction {
		return nil, []formulaError{*mistake}
	}
	f := &Formula{source: source, table: c.table, lever: lever, usedAttrs: c.usedAttrs, requiredAttrs: c.usedAttrs &^ c.testedWithKnown, usesReadersOrKnown: c.usesReadersOrKnown, calculates: c.calculates,
		eval: root.boolean, comparisons: c.comparisons, historyCalls: c.historyCalls, refs: c.refs, hostRefs: c.hostRefs, patternSize: c.patternSize}
	return f, nil
}

func parseFormula(source string) (node ast.Node, mistake *formulaError) {
	defer func() {
		if recover() != nil {
			node, mistake = nil, &formulaError{to: 1, code: "syntax", message: "this formula cannot be read"}
		}
	}()
	config := conf.CreateNew()
	config.MaxNodes = maxNodes
	tree, err := parser.ParseWithConfig(source, config)
	if err != nil {
		return nil, translateParserError(source, err)
	}
	return tree.Node, nil
}

// typeCheckWithExpr compiles the formula with expr, with all optional features disabled. A formula that
// passed this package's checks must be a valid condition for expr too.
func (c *compiler) typeCheckWithExpr(source string) (mistake *formulaError) {
	defer func() {
		if recover() != nil {
			mistake = &formulaError{to: 1, code: "syntax", message: "this formula cannot be compiled"}
		}
	}()
	stub := func(...any) (any, error) { return 0, nil }
	_, err := expr.Compile(source, expr.Env(c.table.exprEnv()), expr.AsBool(), expr.WarnOnAny(), expr.MaxNodes(maxNodes),
		expr.DisableAllBuiltins(), expr.Optimize(false),
		expr.Function("READERS", stub, new(func(string) int)),
		expr.Function("CHANGE", stub, new(func(int) int)), expr.Function("PCTCHANGE", stub, new(func(int) float64)),
		expr.Function("AVG", stub, new(func(int, string) float64)),
		expr.Function("MIN", stub, new(func(int, string) int)), expr.Function("MAX", stub, new(func(int, string) int)),
		expr.Function("percent", stub, new(func(float64, float64) float64), new(func(int, int) float64),
			new(func(int, float64) float64), new(func(float64, int) float64)),
		expr.Function("SITUATION", stub, new(func(string) bool)),
		expr.Function("PROCESSES", stub, new(func(string) int)), expr.Function("PROBE", stub, new(func(string) bool)),
		expr.Function("known", stub, new(func(string) bool), new(func(int) bool)))
	if err != nil {
		return translateParserError(source, err)
	}
	return nil
}

// hostEnv is the type of HOST in expr's type check.
type hostEnv struct{ CPU, MEMORY, DISK float64 }

// exprEnv returns the environment for expr's type check: the group's attributes, and the names that are not
// attributes.
func (t *attributeTable) exprEnv() any {
	if t.usesValues {
		env := map[string]any{"HOST": hostEnv{}}
		for i := range t.list {
			if env[t.list[i].Name] = 0; t.list[i].Type == typeText {
				env[t.list[i].Name] = ""
			}
		}
		return env
	}
	switch t.group {
	case GroupChannel:
		return struct {
			ChannelAttributes
			HOST hostEnv
		}{}
	case GroupQMgr:
		return struct {
			QMgrAttributes
			HOST hostEnv
		}{}
	default:
	}
	return struct {
		Attributes
		GETRATE, PUTRATE float64
		HOST             hostEnv
	}{}
}

// attributeStruct returns the struct whose fields are the attributes of the group.
func (t *attributeTable) attributeStruct() any {
	switch t.group {
	case GroupChannel:
		return ChannelAttributes{}
	case GroupQMgr:
		return QMgrAttributes{}
	default:
	}
	return Attributes{}
}

// translateParserError converts a parser error to a formulaError with a plain message and a position.
func translateParserError(source string, err error) *formulaError {
	var fe *file.Error
	if !errors.As(err, &fe) {
		return &formulaError{to: 1, code: "syntax", message: "this formula cannot be read"}
	}
	end := utf8.RuneCountInString(source)
	from := min(max(fe.From, 0), max(end-1, 0))
	out := &formulaError{from: from, to: min(max(fe.To, from+1), max(end, 1)), code: "syntax"}
	switch msg := fe.Message; {
	case strings.Contains(msg, "exceeds maximum allowed nodes"):
		out.from, out.to, out.code = 0, 1, "too-long"
		out.message = fmt.Sprintf("a formula has at most %d operands and operators; split this one into several situations", maxNodes)
	case strings.Contains(msg, "unexpected token EOF"), strings.Contains(msg, "unexpected end"):
		out.from, out.to = max(end-1, 0), max(end, 1)
		out.message = "the formula ends too early; something must follow here"
	case strings.Contains(msg, "unexpected token"):
		out.message = "this does not belong here"
		if word := string([]rune(source)[out.from:out.to]); strings.TrimSpace(word) != "" {
			out.message = word + " does not belong here; join two conditions with and or or"
		}
	case strings.Contains(msg, "unrecognized character"):
		out.message = string([]rune(source)[from:from+1]) + " has no meaning in a formula"
	case strings.Contains(msg, "too large"), strings.Contains(msg, "out of range"):
		out.message = "this number is too large"
	case strings.Contains(msg, "literal not terminated"):
		out.message = "this text has no closing quote"
	default:
		out.message = "this part of the formula cannot be read"
	}
	return out
}
