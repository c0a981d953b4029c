package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm"
)

// purpose selects one of the programs of a formula.
type purpose uint8

const (
	forAnyRow      purpose = iota
	forCompleteRow         // no attribute is missing, so most guards are left out
	forCostTrial           // every branch runs
)

// generator turns checked terms into guarded code.
type generator struct {
	*reporter
	binder
	purpose   purpose
	variables map[*term]ast.Node // by their definitions
	constants map[*term]ast.Node // shared by all programs of the formula
	sets      map[ast.Node]valueSet
	loops     int     // around the current term
	loadSteps int     // spent on constants
	running   []*term // in the cost trial, the terms that have begun and not ended
	scratch   Evaluation
}

func newGenerator(r *reporter) *generator {
	return &generator{reporter: r, variables: map[*term]ast.Node{}, constants: map[*term]ast.Node{}, sets: map[ast.Node]valueSet{}}
}

func (g *generator) program(root *term, p purpose) *vm.Program {
	g.purpose = p
	return g.assemble(g.generate(root))
}

func (g *generator) assemble(code ast.Node) *vm.Program {
	program, err := assemble(code)
	if err != nil && len(g.errs) == 0 {
		g.failAt(0, 1, "syntax", "", "this formula cannot be compiled")
	}
	return program
}

// tryCost refuses a formula that runs out of steps on an example row.
func (g *generator) tryCost(root *term) {
	program := g.program(root, forCostTrial)
	if len(g.errs) > 0 {
		return
	}
	const longestName = 48
	row := g.table.ExampleRow(strings.Repeat("X", longestName))
	e := &g.scratch
	e.Load(&row, 0)
	e.run(program, maxSteps)
	if e.stepsLeft < 0 {
		g.fail(g.running[len(g.running)-1].node, "too-costly", `to look a name up, use the operator "in" or a table`, "%v", e.err)
	}
}

func (g *generator) generate(t *term) ast.Node {
	if code := g.constants[t]; code != nil {
		return code
	}
	code := g.generateForm(t)
	if !varies(code) {
		g.constants[t] = code
	} else if g.purpose == forCostTrial && len(t.args) > 0 {
		return g.tracked(t, code)
	}
	return code
}

// tracked keeps g.running up to date while the code of a term runs.
func (g *generator) tracked(t *term, code ast.Node) ast.Node {
	enter := func() any {
		g.running = append(g.running, t)
		return nil
	}
	leave := func(_, v any) any {
		g.running = g.running[:len(g.running)-1]
		return v
	}
	return call(leave, call(enter), code)
}

func (g *generator) generateAll(terms []*term) []ast.Node {
	codes := make([]ast.Node, len(terms))
	for i, t := range terms {
		codes[i] = g.generate(t)
	}
	return codes
}

func (g *generator) generateForm(t *term) ast.Node {
	switch t.form {
	case formLiteral:
		return constant(t.literal)
	case formAttribute, formReaders, formKnown:
		if g.purpose == forCompleteRow {
			return markKnown(input(readerOf(t)))
		}
		return input(readerOf(t))
	case formHistory, formHost, formSituation:
		return input(readerOf(t))
	case formLet:
		return g.define(t.args[:1], func() ast.Node { return g.generate(t.args[1]) })
	case formVariable:
		return g.variables[t.definition]
	case formPointer:
		return &ast.PointerNode{Name: t.name}
	case formLoop:
		return g.loop(t)
	default:
	}
	operands := g.generateAll(t.args)
	switch t.form {
	case formJunction, formFallback, formConditional:
		if g.purpose == forCostTrial {
			return g.bindAll(operands, func(v []ast.Node) ast.Node { return g.branch(t, v) })
		}
		return g.branch(t, operands)
	case formNilTest:
		return binary(t.name, isUnknown(operands[0]), constant(true))
	case formTable: // unlike a list, a table may hold unknown values
		return g.fold(t, operands, paid(tableOf(operands)))
	default:
		return g.fold(t, operands, g.guard(operands, func(v []ast.Node) ast.Node { return g.operation(t, v) }))
	}
}

// define evaluates the definitions of some variables, for a body that may use them.
func (g *generator) define(definitions []*term, body func() ast.Node) ast.Node {
	if len(definitions) == 0 {
		return body()
	}
	return g.bind(g.generate(definitions[0]), func(v ast.Node) ast.Node {
		g.variables[definitions[0]] = v
		return g.define(definitions[1:], body)
	})
}

// branch builds a term that may not need all its operands.
func (g *generator) branch(t *term, v []ast.Node) ast.Node {
	switch {
	case t.form == formFallback:
		return orElse(v[0], v[1])
	case t.form == formConditional:
		return g.guard(v[:1], func(condition []ast.Node) ast.Node { return choose(condition[0], v[1], v[2]) })
	case !slices.ContainsFunc(v, mayBeUnknown):
		return binary(t.name, v[0], v[1])
	}
	j := junction{t.args[0].attrs, t.args[1].attrs, t.isOr()}
	return g.bind(v[0], func(left ast.Node) ast.Node {
		undecided := g.bind(v[1], func(right ast.Node) ast.Node {
			return choose(isUnknown(left), through(j.withoutLeft, right), orElse(right, through(j.withoutRight, left)))
		})
		return choose(binary("==", left, constant(j.decisive)), left, undecided)
	})
}

// fold replaces code by its value if its operands are constants. So a table is built once, and not for each row.
func (g *generator) fold(t *term, operands []ast.Node, code ast.Node) ast.Node {
	if len(g.errs) > 0 {
		return code
	}
	if slices.ContainsFunc(operands, varies) {
		g.refuseIfOnlyForConstants(t)
		return code
	}
	e := &g.scratch
	value := e.run(g.assemble(code), maxLoadSteps-g.loadSteps)
	g.loadSteps = maxLoadSteps - e.stepsLeft
	if e.stepsLeft < 0 {
		g.fail(t.node, "too-costly", "", "this list or text is too large")
	} else if e.err != nil {
		g.fail(t.node, "value", "", "this has no value: %s", e.failure())
	}
	return constant(value)
}

// refuseIfOnlyForConstants checks a term whose operands vary. A range can have any size, and a time zone is read
// from a file.
func (g *generator) refuseIfOnlyForConstants(t *term) {
	switch {
	case t.form == formRange:
		g.fail(t.node, "too-costly", "", `a range needs constants at both ends, unless it follows the operator "in"`)
	case t.form == formFunction && (t.name == "date" || t.name == "timezone"):
		g.fail(t.node, "too-costly", "", "%s takes only constants", t.name)
	}
}
