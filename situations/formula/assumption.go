package formula

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Assumption describes a kind of sample, such as that of an empty queue. The checks of a rule use it to find out
// what a formula must yield there, whatever its other inputs are.
type Assumption struct {
	// Values has the attributes with a fixed value: an int or a string.
	Values map[string]any
	// Deciding has the attributes whose comparisons count as having any result that the caller asks for.
	Deciding uint64
	// Level has the attributes that have not changed for the period LevelFor, or else since the last sample.
	Level    uint64
	LevelFor time.Duration
}

// With returns a copy of the assumption with one more fixed value.
func (a Assumption) With(name string, value any) Assumption {
	values := map[string]any{}
	maps.Copy(values, a.Values)
	values[name] = value
	a.Values = values
	return a
}

// Forces reports whether a formula must have a result under the assumption. In doubt it returns false.
func (a Assumption) Forces(f *Formula, result bool) bool {
	return a.prover().forces(termsOf(f), result)
}

// EndsBranch reports whether an alternative of a formula may be true under one assumption, and is false under the next.
// It skips the alternatives that depend on nothing but the ignored attributes.
func EndsBranch(f *Formula, before, after Assumption, ignored uint64) bool {
	was, is := before.prover(), after.prover()
	return slices.ContainsFunc(alternatives(termsOf(f)), func(t *term) bool {
		hasCause := t.attrs&^ignored != 0 || t.has(formHost, formSituation)
		return hasCause && is.forces(t, false) && !was.forces(t, false)
	})
}

// alternatives returns the operands of the outermost "or" operators.
func alternatives(t *term) []*term {
	switch {
	case t.form == formLet:
		return alternatives(t.args[1])
	case t.isOr():
		return append(alternatives(t.args[0]), alternatives(t.args[1])...)
	}
	return []*term{t}
}

// prover decides the terms of one formula under an assumption. It remembers its results, which bounds its work.
type prover struct {
	Assumption
	claims map[claim]bool
	ranges map[*term]valueRange
	// ratesAreZero is set inside a comparison of PUTRATE with GETRATE, which tests the change of a level depth.
	ratesAreZero bool
}

// claim states that a condition has a result.
type claim struct {
	condition *term
	result    bool
}

func (a Assumption) prover() *prover {
	return &prover{Assumption: a, claims: map[claim]bool{}, ranges: map[*term]valueRange{}}
}

func (p *prover) forces(t *term, result bool) bool {
	c := claim{t, result}
	if _, isDecided := p.claims[c]; !isDecided {
		p.claims[c] = p.prove(t, result)
	}
	return p.claims[c]
}

func (p *prover) prove(t *term, result bool) bool {
	switch t.form {
	case formLiteral:
		return t.literal == result
	case formLet:
		return p.forces(t.args[1], result)
	case formVariable:
		return p.forces(t.definition, result)
	case formUnary:
		return p.forces(t.args[0], !result)
	case formJunction:
		if t.isOr() == result { // one operand decides
			return p.forces(t.args[0], result) || p.forces(t.args[1], result)
		}
		return p.forces(t.args[0], result) && p.forces(t.args[1], result)
	case formConditional:
		firstFits := p.forces(t.args[0], false) || p.forces(t.args[1], result)
		return firstFits && (p.forces(t.args[0], true) || p.forces(t.args[2], result))
	default:
	}
	if v := p.compare(t); v != Unknown {
		return v == verdictOf(result)
	}
	return t.attrs&p.Deciding != 0
}

// compare returns the result of a comparison, or Unknown.
func (p *prover) compare(t *term) Verdict {
	if t.form == formInRange && p.rangeOf(t.args[0]).compare("<", p.rangeOf(t.args[1])) == True {
		return False
	}
	if t.form != formComparison && t.form != formInLiterals {
		return Unknown
	}
	if t.args[0].kind.isNumeric() && t.form == formComparison {
		p.ratesAreZero = p.Level != 0 && t.callsHistory("PUTRATE") && t.callsHistory("GETRATE")
		return p.rangeOf(t.args[0]).compare(t.name, p.rangeOf(t.args[1]))
	}
	values := make([]any, len(t.args))
	for i, arg := range t.args {
		values[i] = arg.literal
		if arg.attr != nil {
			values[i] = p.Values[arg.attr.Name]
		}
	}
	isEqualityTest := t.form == formInLiterals || t.name == "==" || t.name == "!="
	if !isEqualityTest || t.args[0].kind != kindText || slices.Contains(values, nil) {
		return Unknown
	}
	return verdictOf(slices.Contains(values[1:], values[0]) == (t.name != "!="))
}

func (p *prover) rangeOf(t *term) valueRange {
	switch t.form {
	case formLiteral:
		return rangeOf(sample.QueueTable, t.node)
	case formAttribute:
		return p.rangeOfAttribute(t.attr)
	case formReaders:
		return valueRange{high: p.rangeOfAttribute(sample.QueueTable.Lookup("IPPROCS")).high}
	case formHistory:
		return p.rangeOfHistory(t.history)
	case formVariable:
		if _, isKnown := p.ranges[t.definition]; !isKnown {
			p.ranges[t.definition] = p.rangeOf(t.definition)
		}
		return p.ranges[t.definition]
	case formArithmetic:
		return p.rangeOf(t.args[0]).apply(t.name, p.rangeOf(t.args[1]))
	case formPercent:
		return p.rangeOf(t.args[0]).percentOf(p.rangeOf(t.args[1]))
	case formConditional:
		return p.rangeOfAny(t.args[1:])
	case formLookup:
		if _, isKnown := p.ranges[t]; !isKnown {
			p.ranges[t] = p.rangeOfAny(t.args[0].valuesAt(t.args[1]))
		}
		return p.ranges[t]
	case formFallback:
		first := p.rangeOf(t.args[0])
		if first.isZero() && t.args[0].form != formLookup { // the assumption has given it a value
			return first
		}
		return first.union(p.rangeOf(t.args[1]))
	case formUnary, formFunction:
		keepsZero := t.form == formUnary || slices.Contains([]string{"abs", "int", "float", "round", "floor", "ceil"}, t.name)
		if keepsZero && p.rangeOf(t.args[0]).isZero() {
			return valueRange{}
		}
	default:
	}
	return anyNumber
}

// rangeOfAny returns the range of a choice among terms. An empty list stands for unknown choices.
func (p *prover) rangeOfAny(choices []*term) valueRange {
	if len(choices) == 0 {
		return anyNumber
	}
	r := p.rangeOf(choices[0])
	for _, choice := range choices[1:] {
		r = r.union(p.rangeOf(choice))
	}
	return r
}

func (p *prover) rangeOfAttribute(a *sample.Attribute) valueRange {
	if n, isFixed := p.Values[a.Name].(int); isFixed {
		return valueRange{low: float64(n), high: float64(n)}
	}
	if p.Values["CURDEPTH"] != nil && (a.Name == "MAXDEPTH" || a.Name == "QDEPTHHI") { // 0 would be useless
		return valueRange{low: 1, high: math.Inf(1)}
	}
	return attributeRange(a)
}

func (p *prover) rangeOfHistory(call *HistoryCall) valueRange {
	_, isFixed := p.Values[call.attr.Name]
	isLevel := isFixed || (call.attr.Bit&p.Level != 0 && call.window <= p.LevelFor)
	switch {
	case rateNames[call.Name] != "" && !p.ratesAreZero && !isFixed:
		return notNegative
	case rateNames[call.Name] != "", call.isChange() && isLevel:
		return valueRange{}
	case call.isChange():
		return anyNumber
	}
	return p.rangeOfAttribute(call.attr)
}
