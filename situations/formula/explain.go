package formula

import (
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// comparison is one part of a formula, for explaining a verdict.
type comparison struct {
	text      string
	usedAttrs uint64
	program   *vm.Program
	// sides is set if the values of the names do not explain the result. It returns both operands of operator.
	sides    *vm.Program
	operator string
}

// derivingForms have values that a reader cannot easily work out from the values of the attributes.
var derivingForms = []form{formVariable, formFallback, formConditional, formLookup, formSlice, formMethod, formFunction, formLoop}

// compileComparisons compiles each comparison of a valid formula on its own. That can cost far more than the formula,
// so it waits for the first explanation.
func compileComparisons(table *sample.Table, source string) (out []comparison) {
	r := &reporter{runes: []rune(source), table: table}
	root, _ := analyze(r, source)
	g := newGenerator(r)
	eachComparison(root, nil, func(t *term, definitions []*term) {
		c := comparison{text: wording.Formula(r.source(t.node)), usedAttrs: r.attributesIn(t.node), operator: t.name}
		c.program = g.assemble(g.define(definitions, func() ast.Node { return g.generate(t) }))
		test := t
		if isInfixNot(t) {
			test = t.args[0]
			c.operator = "not " + test.name
		}
		if (test.form == formComparison || test.form == formTextTest) && test.has(derivingForms...) {
			c.sides = g.assemble(g.define(definitions, func() ast.Node { return listOf(g.generateAll(test.args)) }))
		}
		out = append(out, c)
	})
	return out
}

// eachComparison visits the comparisons outside loops, each with the definitions of the variables in its scope.
func eachComparison(t *term, definitions []*term, visit func(t *term, definitions []*term)) {
	if isInfixNot(t) { // the test below it has the same text and the opposite result, so it is no part of its own
		for _, arg := range t.args[0].args {
			eachComparison(arg, definitions, visit)
		}
		visit(t, definitions)
		return
	}
	switch t.form {
	case formLet:
		eachComparison(t.args[0], definitions, visit)
		eachComparison(t.args[1], append(definitions, t.args[0]), visit)
	case formLoop:
		eachComparison(t.args[0], definitions, visit)
	default:
		for _, arg := range t.args {
			eachComparison(arg, definitions, visit)
		}
	}
	switch t.form {
	case formLiteral, formKnown, formUnary, formJunction, formLet, formVariable, formConditional, formFallback:
	default:
		if t.kind == kindBool {
			visit(t, definitions)
		}
	}
}

// isInfixNot reports whether a term is the "not" of `A not in B` or `A not matches B`, which the parser turns into
// `not (A in B)`.
func isInfixNot(t *term) bool {
	if t.form != formUnary {
		return false
	}
	test, ok := t.args[0].node.(*ast.BinaryNode)
	return ok && t.node.Location().From > test.Left.Location().From
}

// ExplainWith is Formula.Explain with the inputs from outside the row.
func ExplainWith(f *Formula, row *sample.Row, inputs Inputs) []Part {
	out := []Part{}
	if f.comparisons == nil {
		return out
	}
	var e Evaluation
	e.Load(row, f.info.UsedAttrs)
	e.Inputs, e.Lever = inputs, f.info.Lever
	for _, c := range f.comparisons() {
		out = append(out, e.explain(f, c))
	}
	// The whole formula can fail although no comparison does, for example by running out of steps.
	e.err = nil
	if e.Eval(f) == Unknown && e.err != nil {
		reason := e.failure()
		if !slices.ContainsFunc(out, func(p Part) bool { return strings.HasSuffix(p.Values, reason) }) {
			out = append(out, Part{Text: "the whole formula", Values: reason, Result: Unknown})
		}
	}
	return out
}

func (e *Evaluation) explain(f *Formula, c comparison) Part {
	part := Part{Text: c.text, Values: e.insertValues(f, c.text), Result: Unknown}
	lacksRequired := f.logic == unknownSpreads && e.Lacks(c.usedAttrs&f.info.RequiredAttrs)
	if lacksRequired || !f.info.Table.CompatibleWith(e.Table) {
		return part
	}
	part.Result = e.evalCondition(c.program, f.info.Lever, f.logic)
	switch {
	case part.Result == Unknown && e.err != nil:
		part.Values += ": " + e.failure()
	case c.sides != nil:
		if v, ok := e.run(c.sides, maxSteps).([]any); ok {
			part.Values = fmt.Sprintf("%s %s %s", showCalculated(v[0]), c.operator, showCalculated(v[1]))
		}
	}
	return part
}

func showCalculated(v any) string { return wording.Clip(showValue(v), maxShownLength) }

// insertValues replaces the names in a piece of formula by their values.
func (e *Evaluation) insertValues(f *Formula, src string) string {
	var b strings.Builder
	toks := Scan(src)
	for i := 0; i < len(toks); i++ {
		t := toks[i]
		if value, used, ok := e.displayValueAt(f, toks[i:]); ok {
			b.WriteString(value)
			i += used - 1
			continue
		}
		a := e.Table.Lookup(t.Text)
		if t.Kind != TokenWord || a == nil {
			b.WriteString(t.Text)
			continue
		}
		b.WriteString(showValue(e.Value(a)))
	}
	return b.String()
}

func showValue(v any) string {
	switch v.(type) {
	case nil:
		return "?"
	case string:
		return fmt.Sprintf("%q", v)
	}
	return fmt.Sprint(v)
}
