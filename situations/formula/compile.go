package formula

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	exprchecker "github.com/expr-lang/expr/checker"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"

	"github.com/situationd/situationd/situations/sample"
)

// Compile compiles source, or returns all its mistakes. Package expr parses, type-checks and runs the
// formula. This package finds its inputs, words its mistakes, and adds the guards for unknown values.
func Compile(t *sample.Table, source string, lever sample.Lever) (*Formula, []Mistake) {
	f, mistakes := compileWithoutSuggestions(t, source, lever)
	addSuggestions(t, mistakes)
	return f, mistakes
}

// maxStepsForTwoPrograms saves memory: a larger formula gets no faster program for complete rows.
const maxStepsForTwoPrograms = 100

func compileWithoutSuggestions(t *sample.Table, source string, lever sample.Lever) (*Formula, []Mistake) {
	r := &reporter{runes: []rune(source), table: t}
	root, info := analyze(r, source)
	if len(r.errs) > 0 {
		return nil, r.errs
	}
	g := newGenerator(r)
	f := &Formula{source: source, info: info, guarded: g.program(root, forAnyRow)}
	f.complete = f.guarded
	if g.countSteps([]*term{root}) <= maxStepsForTwoPrograms {
		f.complete = g.program(root, forCompleteRow)
	}
	if root.spendsSteps() {
		g.tryCost(root)
	}
	if len(r.errs) > 0 {
		return nil, r.errs
	}
	f.info.Lever, f.info.LoadSteps = lever, g.loadSteps
	f.comparisons = sync.OnceValue(func() []comparison { return compileComparisons(t, source) })
	return f, nil
}

// analyze parses and checks a formula, and collects its inputs. The results are valid unless r has a mistake.
func analyze(r *reporter, source string) (*term, Info) {
	r.errs = checkText(r.table, source)
	if len(r.errs) > 0 {
		return nil, Info{}
	}
	tree, mistake := parseFormula(source)
	if mistake != nil {
		r.errs = []Mistake{*mistake}
		return nil, Info{}
	}
	c := &checker{reporter: r, patterns: compilePatterns(r, tree), variables: map[string]*term{}}
	if len(r.errs) > 0 {
		return nil, Info{}
	}
	mistake = typeCheckWithExpr(r.table, source, tree)
	root := c.checkCondition(tree)
	if mistake != nil && len(r.errs) == 0 { // the checker has the plainer words
		r.errs = []Mistake{*mistake}
	}
	r.explainSums(tree)
	info := collectInputs(root)
	info.Table, info.PatternSize = r.table, c.patterns.size
	return root, info
}

// termsOf returns the checked tree of a formula. A Formula does not keep it, which saves memory.
func termsOf(f *Formula) *term {
	root, _ := analyze(&reporter{runes: []rune(f.source), table: f.info.Table}, f.source)
	return root
}

// checkText returns the mistakes that show without parsing.
func checkText(t *sample.Table, source string) []Mistake {
	if strings.TrimSpace(source) == "" {
		end := utf8.RuneCountInString(source)
		return []Mistake{{To: end, Code: "missing", Message: "the formula is empty", Help: []string{"for example: " + sample.ExampleFormula(t.Group)}}}
	}
	if len(source) > MaxLength {
		return []Mistake{{To: 1, Code: "too-long", Message: fmt.Sprintf("a formula may have at most %d bytes; this has %d", MaxLength, len(source))}}
	}
	return findForeignSyntax(t, source)
}

// CheckSyntax returns the first syntax error of a formula or a part of one, or nil. It checks no names or types.
func CheckSyntax(source string) *Mistake {
	_, mistake := parseFormula(source)
	return mistake
}

func parseFormula(source string) (node ast.Node, mistake *Mistake) {
	defer func() {
		if r := recover(); r != nil {
			err, _ := r.(error)
			node, mistake = nil, translateParserError(source, err)
		}
	}()
	tree, err := parser.ParseWithConfig(source, conf.CreateNew())
	if err != nil {
		return nil, translateParserError(source, err)
	}
	nodes := 0
	walk(tree.Node, func(n ast.Node) {
		if isNameOrOperator(n) {
			nodes++
		}
		if nodes > MaxNodes { // only a panic ends a walk
			panic(&file.Error{Message: "exceeds maximum allowed nodes"})
		}
	})
	return tree.Node, nil
}

// isNameOrOperator reports whether a node counts towards MaxNodes.
func isNameOrOperator(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.PairNode, *ast.BoolNode:
		return false
	case *ast.UnaryNode:
		if _, isRepeated := n.Node.(*ast.UnaryNode); isRepeated {
			return true
		}
	}
	return !isConstant(n)
}

type visitor func(ast.Node)

func (v visitor) Visit(n *ast.Node) { v(*n) }

func walk(n ast.Node, v visitor) { ast.Walk(&n, v) }

// resultExamples gives the types of the functions whose arguments only this package checks.
var resultExamples = map[string]any{
	"READERS": 0, "CHANGE": 0, "MIN": 0, "MAX": 0, "PROCESSES": 0, "PCTCHANGE": 0.0, "AVG": 0.0,
	"known": false, "SITUATION": false, "PROBE": false,
}

// typeCheckWithExpr gives each node its type, and returns the first mistake that expr finds.
func typeCheckWithExpr(t *sample.Table, source string, root ast.Node) (mistake *Mistake) {
	defer func() {
		if recover() != nil {
			mistake = &Mistake{To: 1, Code: "syntax", Message: "this formula cannot be compiled"}
		}
	}()
	walk(root, func(n ast.Node) {
		if call, ok := n.(*ast.CallNode); ok && resultExamples[call.Callee.String()] != nil {
			n.SetType(reflect.TypeOf(resultExamples[call.Callee.String()]))
		}
	})
	config := conf.New(exprEnv(t))
	expr.Function("percent", nil, new(func(any, any) float64))(config)
	_, err := exprchecker.Check(&parser.Tree{Node: root}, config)
	if fe := new(*file.Error); errors.As(err, fe) {
		mistake = translateParserError(source, err)
		mistake.Code, mistake.Message = "type", (*fe).Message
	}
	return mistake
}

// hostEnv is the type of HOST in expr's type check.
type hostEnv struct{ CPU, MEMORY, DISK float64 }

// exprEnv returns the environment for expr's type check: the group's attributes, and the names that are not
// attributes.
func exprEnv(t *sample.Table) any {
	if t.UsesValues {
		env := map[string]any{"HOST": hostEnv{}}
		for i := range t.List {
			env[t.List[i].Name] = 0
			if t.List[i].Type == sample.TypeText {
				env[t.List[i].Name] = ""
			}
		}
		return env
	}
	switch t.Group {
	case sample.GroupChannel:
		return struct {
			sample.ChannelAttributes
			HOST hostEnv
		}{}
	case sample.GroupQMgr:
		return struct {
			sample.QMgrAttributes
			HOST hostEnv
		}{}
	default:
	}
	return struct {
		sample.Attributes
		GETRATE, PUTRATE float64
		HOST             hostEnv
	}{}
}
