package formula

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

// Compile compiles source, or returns all its mistakes. Package expr parses the formula and
// makes the final type check. This package evaluates it, because expr's virtual machine allocates
// for every arithmetic result, and hides a division by zero inside a true or false result.
func Compile(t *Table, source string, lever Lever) (*Formula, []Mistake) {
	f, mistakes := compileWithoutSuggestions(t, source, lever)
	addSuggestions(t, mistakes)
	return f, mistakes
}

func compileWithoutSuggestions(t *Table, source string, lever Lever) (*Formula, []Mistake) {
	end := utf8.RuneCountInString(source)
	if strings.TrimSpace(source) == "" {
		return nil, []Mistake{{To: end, Code: "missing", Message: "a formula is empty", Help: []string{"for example: " + ExampleFormula(t.Group)}}}
	}
	if len(source) > MaxLength {
		return nil, []Mistake{{To: 1, Code: "too-long",
			Message: fmt.Sprintf("a formula has at most %d bytes; this has %d", MaxLength, len(source))}}
	}
	if mistakes := findForeignSyntax(t, source); len(mistakes) > 0 {
		return nil, mistakes
	}
	tree, mistake := parseFormula(source)
	if mistake != nil {
		return nil, []Mistake{*mistake}
	}
	c := &compiler{runes: []rune(source), table: t}
	root := c.compileCondition(tree)
	if len(c.errs) > 0 {
		return nil, c.errs
	}
	// For expr, a probe's attribute PROBE hides the function of that name.
	hidesFunction := t.Group == GroupProbe && slices.ContainsFunc(c.hostRefs, func(r HostRef) bool { return r.Kind == "PROBE" })
	if mistake := c.typeCheckWithExpr(source); mistake != nil && !hidesFunction {
		return nil, []Mistake{*mistake}
	}
	f := &Formula{source: source, eval: root.boolean, comparisons: c.comparisons, info: Info{
		Table: c.table, Lever: lever,
		UsedAttrs: c.usedAttrs, RequiredAttrs: c.usedAttrs &^ c.testedWithKnown, UsesReadersOrKnown: c.usesReadersOrKnown,
		HistoryCalls: c.historyCalls, Situations: c.refs, HostRefs: c.hostRefs,
		Calculates: c.calculates, Joins: c.joins, PatternSize: c.patternSize,
	}}
	return f, nil
}

// CheckSyntax returns the first syntax error of a formula or a part of one, or nil. It checks no names or types.
func CheckSyntax(source string) *Mistake {
	_, mistake := parseFormula(source)
	return mistake
}

func parseFormula(source string) (node ast.Node, mistake *Mistake) {
	defer func() {
		if recover() != nil {
			node, mistake = nil, &Mistake{To: 1, Code: "syntax", Message: "this formula cannot be read"}
		}
	}()
	config := conf.CreateNew()
	config.MaxNodes = MaxNodes
	tree, err := parser.ParseWithConfig(source, config)
	if err != nil {
		return nil, translateParserError(source, err)
	}
	return tree.Node, nil
}

// typeCheckWithExpr compiles the formula with expr, with all optional features disabled. A formula that
// passed this package's checks must be a valid condition for expr too.
func (c *compiler) typeCheckWithExpr(source string) (mistake *Mistake) {
	defer func() {
		if recover() != nil {
			mistake = &Mistake{To: 1, Code: "syntax", Message: "this formula cannot be compiled"}
		}
	}()
	stub := func(...any) (any, error) { return 0, nil }
	_, err := expr.Compile(source, expr.Env(c.table.exprEnv()), expr.AsBool(), expr.WarnOnAny(), expr.MaxNodes(MaxNodes),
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
func (t *Table) exprEnv() any {
	if t.usesValues {
		env := map[string]any{"HOST": hostEnv{}}
		for i := range t.List {
			if env[t.List[i].Name] = 0; t.List[i].Type == TypeText {
				env[t.List[i].Name] = ""
			}
		}
		return env
	}
	switch t.Group {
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
func (t *Table) attributeStruct() any {
	switch t.Group {
	case GroupChannel:
		return ChannelAttributes{}
	case GroupQMgr:
		return QMgrAttributes{}
	default:
	}
	return Attributes{}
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
		out.From, out.To, out.Code = 0, 1, "too-long"
		out.Message = fmt.Sprintf("a formula has at most %d operands and operators; split this one into several situations", MaxNodes)
	case strings.Contains(msg, "unexpected token EOF"), strings.Contains(msg, "unexpected end"):
		out.From, out.To = max(end-1, 0), max(end, 1)
		out.Message = "the formula ends too early; something must follow here"
	case strings.Contains(msg, "unexpected token"):
		out.Message = "this does not belong here"
		if word := string([]rune(source)[out.From:out.To]); strings.TrimSpace(word) != "" {
			out.Message = word + " does not belong here; join two conditions with and or or"
		}
	case strings.Contains(msg, "unrecognized character"):
		out.Message = string([]rune(source)[from:from+1]) + " has no meaning in a formula"
	case strings.Contains(msg, "too large"), strings.Contains(msg, "out of range"):
		out.Message = "this number is too large"
	case strings.Contains(msg, "literal not terminated"):
		out.Message = "this text has no closing quote"
	default:
		out.Message = "this part of the formula cannot be read"
	}
	return out
}

// Mistake is an error or a warning about a formula or a text. From and To are offsets in characters.
type Mistake struct {
	From, To int
	Code     string
	Message  string
	Help     []string
	// correctedFormula is the whole formula with this mistake corrected. replacement is only the new text.
	// Both are empty if no correction is known.
	correctedFormula, replacement string
}
