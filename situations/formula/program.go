package formula

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/compiler"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm"
)

// This file has the building blocks of the code that expr compiles and runs. In that code an unknown value is nil,
// and a guard keeps it from every operator: to expr, nil != 5 is true.

// knownValue is the static type of code whose value is never nil. Such code needs no guard, and expr omits its own
// test for pointers. Code never carries its true type, because expr's types can be wrong, as for max(1, 2.5).
type knownValue bool

func markKnown(n ast.Node) ast.Node {
	n.SetType(reflect.TypeFor[knownValue]())
	return n
}

func mayBeUnknown(n ast.Node) bool { return n.Type() != reflect.TypeFor[knownValue]() }

func constant(v any) ast.Node {
	if v == nil {
		return &ast.ConstantNode{}
	}
	return markKnown(&ast.ConstantNode{Value: v})
}

func constantOf(n ast.Node) (any, bool) {
	if k, ok := n.(*ast.ConstantNode); ok {
		return k.Value, true
	}
	return nil, false
}

func varies(n ast.Node) bool {
	_, isFixed := constantOf(n)
	return !isFixed
}

// binary applies an operator to two known values.
func binary(operator string, left, right ast.Node) ast.Node {
	return markKnown(&ast.BinaryNode{Operator: operator, Left: left, Right: right})
}

func orElse(value, fallback ast.Node) ast.Node {
	return &ast.BinaryNode{Operator: "??", Left: value, Right: fallback}
}

func choose(condition, yes, no ast.Node) ast.Node {
	return &ast.ConditionalNode{Cond: condition, Exp1: yes, Exp2: no}
}

func listOf(v []ast.Node) ast.Node { return &ast.ArrayNode{Nodes: v} }

// call calls a Go function. The machine needs no reflection if it has one or two parameters of type any.
func call(function any, args ...ast.Node) ast.Node {
	callee := constant(function)
	callee.SetType(reflect.TypeOf(function))
	return &ast.CallNode{Callee: callee, Arguments: args}
}

func isUnknown(n ast.Node) ast.Node { return markKnown(call(func(v any) bool { return v == nil }, n)) }

// environment is the Evaluation that runs the code.
func environment() ast.Node { return &ast.IdentifierNode{Value: "$env"} }

// input reads a value from the Evaluation.
func input(read func(*Evaluation) any) ast.Node {
	return call(func(e any) any { return read(e.(*Evaluation)) }, environment())
}

// through passes a value through a function.
func through(f func(*Evaluation, any) any, n ast.Node) ast.Node {
	return call(func(v, e any) any { return f(e.(*Evaluation), v) }, n, environment())
}

// binder hands out the variables of a program. Their names are numbers, so they hide no other name.
type binder struct{ count int }

// bind evaluates a value once, for a body that may use it often.
func (b *binder) bind(value ast.Node, body func(ast.Node) ast.Node) ast.Node {
	if _, isVariable := value.(*ast.IdentifierNode); isVariable || !varies(value) {
		return body(value)
	}
	b.count++
	variable := &ast.IdentifierNode{Value: strconv.Itoa(b.count)}
	if !mayBeUnknown(value) {
		markKnown(variable)
	}
	return &ast.VariableDeclaratorNode{Name: variable.Value, Value: value, Expr: body(variable)}
}

// bindAll is bind for several values.
func (b *binder) bindAll(values []ast.Node, body func([]ast.Node) ast.Node, bound ...ast.Node) ast.Node {
	if len(values) == 0 {
		return body(bound)
	}
	return b.bind(values[0], func(v ast.Node) ast.Node { return b.bindAll(values[1:], body, append(bound, v)...) })
}

// guard builds an operation that is unknown if one of its operands is. An operation that uses an operand twice must
// bind it.
func (b *binder) guard(operands []ast.Node, build func(v []ast.Node) ast.Node) ast.Node {
	if !slices.ContainsFunc(operands, mayBeUnknown) {
		return build(operands)
	}
	return b.bindAll(operands, func(values []ast.Node) ast.Node {
		code := build(values)
		for _, v := range values {
			if mayBeUnknown(v) {
				code = choose(isUnknown(v), constant(nil), code)
			}
		}
		return code
	})
}

// assemble makes a program of code. It drops the tree and the data for debugging, which are many times its size.
// expr's table of functions goes too, so code must use builtinCall for a function that is neither a loop nor Fast.
func assemble(code ast.Node) (*vm.Program, error) {
	p, err := compiler.Compile(&parser.Tree{Node: code}, &conf.Config{ShortCircuit: true})
	if err != nil {
		return nil, err
	}
	variables := 0
	for i, op := range p.Bytecode {
		if op == vm.OpStore {
			variables = max(variables, p.Arguments[i]+1)
		}
	}
	constants, arguments := slices.Clone(p.Constants), slices.Clone(p.Arguments) // without spare capacity
	return vm.NewProgram(file.Source{}, nil, nil, variables, constants, p.Bytecode, arguments, nil, nil, nil), nil
}
