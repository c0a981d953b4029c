package formula

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/vm/runtime"
)

// operation builds a term from the values of its operands, which are all known.
func (g *generator) operation(t *term, v []ast.Node) ast.Node {
	switch t.form {
	case formUnary:
		return markKnown(&ast.UnaryNode{Operator: t.name, Node: v[0]})
	case formComparison:
		if t.args[0].kind == kindOther && t.args[1].kind == kindOther { // two lists may be long
			return binary(t.name, paid(v[0]), v[1])
		}
		return binary(t.name, v[0], v[1])
	case formTextTest:
		return g.textTest(t, v[0], v[1])
	case formArithmetic:
		return g.arithmetic(t, v[0], v[1])
	case formPercent:
		return g.arithmetic(t, binary("*", constant(100.0), v[0]), v[1])
	case formAsCondition:
		return through((*Evaluation).requireCondition, v[0])
	case formIn, formInLiterals:
		return g.membership(t, v)
	case formInRange:
		return g.bind(v[0], func(x ast.Node) ast.Node {
			isWhole := binary("==", x, &ast.BuiltinNode{Name: "floor", Arguments: []ast.Node{x}})
			return binary("and", isWhole, binary("and", binary(">=", x, v[1]), binary("<=", x, v[2])))
		})
	case formRange:
		return &ast.SequenceNode{Nodes: []ast.Node{through((*Evaluation).payForRange, listOf(v)), binary("..", v[0], v[1])}}
	case formList:
		return paid(listOf(v))
	case formSlice:
		return paid(&ast.SliceNode{Node: v[0], From: v[1], To: v[2]})
	case formMethod:
		return paid(&ast.CallNode{Callee: &ast.MemberNode{Node: v[0], Property: v[1]}, Arguments: v[2:]})
	default:
		return builtinCall(t.name, v...)
	}
}

func builtinCall(name string, args ...ast.Node) ast.Node {
	f := builtin.Builtins[builtin.Index[name]]
	run := func(v ...any) any { return v[0].(*Evaluation).callBuiltin(f, v[1:]) }
	return call(run, append([]ast.Node{environment()}, args...)...)
}

func paid(n ast.Node) ast.Node { return through((*Evaluation).pay, n) }

func tableOf(keysAndValues []ast.Node) ast.Node {
	table := &ast.MapNode{}
	for pair := range slices.Chunk(keysAndValues, 2) {
		table.Pairs = append(table.Pairs, &ast.PairNode{Key: pair[0], Value: pair[1]})
	}
	return table
}

// arithmetic builds an arithmetic operator, or the division of percent.
func (g *generator) arithmetic(t *term, left, right ast.Node) ast.Node {
	operator := cmp.Or(t.name, "/")
	if operator != "%" && operator != "/" {
		return paid(binary(operator, left, right))
	}
	return g.bindAll([]ast.Node{left, right}, func(v []ast.Node) ast.Node {
		byZero := constant(nil)
		if operator == "/" && !t.hasDefault {
			byZero = call(func(n any) any { return dividedByZero(runtime.ToFloat64(n)) }, v[0])
		}
		return choose(binary("==", v[1], constant(0)), byZero, paid(binary(operator, v[0], v[1])))
	})
}

// dividedByZero returns a number beyond any limit, with the sign of n. So CURDEPTH / IPPROCS > 100 is true when the last
// reader has left messages behind. The number is finite, so that further arithmetic works.
func dividedByZero(n float64) float64 {
	const beyondAnyLimit = 1e15
	return beyondAnyLimit * float64(cmp.Compare(n, 0))
}

// textTest pays for a search, unless the size of the formula already bounds its cost.
func (g *generator) textTest(t *term, text, part ast.Node) ast.Node {
	weight := 1
	if t.pattern != nil {
		weight += t.pattern.size / patternSizePerStep
	}
	searches := t.name == "contains" || t.name == "matches"
	quoted, isLiteral := t.args[0].literal.(string)
	isShort := t.args[0].attr != nil || (isLiteral && len(quoted) <= maxFreeSearch)
	isBounded := g.loops == 0 && isShort
	if searches && !isBounded {
		text = through(func(e *Evaluation, v any) any {
			e.spendBytes(runtime.Len(v), weight)
			return v
		}, text)
	}
	if t.pattern != nil { // expr would compile the pattern again for each program
		return markKnown(call(t.pattern.MatchString, text))
	}
	return binary(t.name, text, part)
}

// membership builds `in`. A constant list of numbers and texts becomes a set, so its length costs nothing.
func (g *generator) membership(t *term, v []ast.Node) ast.Node {
	key := v[1]
	if _, isBuilt := g.sets[key]; !isBuilt {
		g.sets[key] = newValueSet(v[1:], t.form == formInLiterals)
	}
	if set := g.sets[key]; set != nil {
		return markKnown(call(set.has, v[0]))
	}
	return binary("in", v[0], through((*Evaluation).payForScan, v[1]))
}

// valueSet is a set of numbers and texts.
type valueSet map[any]bool

// newValueSet returns the set of some literals, or else of the elements of one list. It returns nil unless they are
// all constant numbers or texts.
func newValueSet(codes []ast.Node, areLiterals bool) valueSet {
	values := make([]any, len(codes))
	for i, code := range codes {
		values[i], _ = constantOf(code)
	}
	list := reflect.ValueOf(values)
	if !areLiterals {
		list = reflect.ValueOf(values[0])
	}
	if list.Kind() != reflect.Slice {
		return nil
	}
	set := valueSet{}
	for i := range list.Len() {
		set[setKey(list.Index(i).Interface())] = true
	}
	if set[nil] {
		return nil
	}
	return set
}

func (s valueSet) has(v any) bool { return s[setKey(v)] }

// setKey makes 1 and 1.0 the same key. It returns nil for a value that is neither a number nor a text.
func setKey(v any) any {
	switch v.(type) {
	case string, float64:
		return v
	case int, int64, uint8:
		return runtime.ToFloat64(v)
	}
	return nil
}
