package formula

import (
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm/runtime"
)

// loop builds any, filter and the like.
func (g *generator) loop(t *term) ast.Node {
	list := g.generate(t.args[0])
	g.loops++
	rest := g.generateAll(t.args[1:])
	g.loops--
	l := loopGuard{name: t.name, stepsPerRound: max(g.countSteps(t.args[1:]), 1)}
	if len(rest) > 0 {
		rest[0] = orElse(rest[0], input(l.skipRound))
	}
	run := func(name string, list ast.Node) ast.Node {
		return through(l.end, &ast.BuiltinNode{Name: name, Arguments: append([]ast.Node{list}, rest...)})
	}
	return g.guard([]ast.Node{list}, func(v []ast.Node) ast.Node {
		return g.bind(through(l.begin, v[0]), func(list ast.Node) ast.Node {
			// The backward loops of expr 1.17.8 leave values on the stack, where other operators would find them.
			reversed := builtinCall("reverse", list)
			switch t.name {
			case "findLast":
				return run("find", reversed)
			case "findLastIndex":
				return call(indexFromEnd, list, run("findIndex", reversed))
			}
			return run(t.name, list)
		})
	})
}

func indexFromEnd(list, index any) any {
	if i, ok := index.(int); ok {
		return runtime.Len(list) - 1 - i
	}
	return nil
}

// countSteps returns the cost of running some generated terms once. A constant of any size is one step.
func (g *generator) countSteps(terms []*term) (steps int) {
	for _, t := range terms {
		steps++
		switch {
		case g.constants[t] != nil:
		case t.form == formInLiterals:
			steps += g.countSteps(t.args[:1])
		case t.form == formMethod:
			steps += g.countSteps(t.args) + stepsPerMethod
		default:
			steps += g.countSteps(t.args)
		}
	}
	return steps
}

// loopGuard bounds the cost of a loop, and handles its unknown rounds.
type loopGuard struct {
	name          string
	stepsPerRound int
}

// begin pays for all rounds.
func (l loopGuard) begin(e *Evaluation, list any) any {
	e.spend(runtime.Len(list) * l.stepsPerRound)
	e.hadUnknownRound = append(e.hadUnknownRound, false)
	return list
}

// skipRound marks the loop, and returns a value with which it can go on.
func (l loopGuard) skipRound(e *Evaluation) any {
	e.hadUnknownRound[len(e.hadUnknownRound)-1] = true
	switch l.name {
	case "reduce":
		return nil
	case "sum", "sortBy":
		return 0
	}
	return l.name == "all"
}

// decisiveResults are the results of loops that no unknown round could have changed.
var decisiveResults = map[string]any{"any": true, "all": false, "none": false}

func (l loopGuard) end(e *Evaluation, result any) any {
	last := len(e.hadUnknownRound) - 1
	isUnknown := e.hadUnknownRound[last] && result != decisiveResults[l.name]
	e.hadUnknownRound = e.hadUnknownRound[:last]
	if isUnknown {
		return nil
	}
	return e.pay(result)
}
