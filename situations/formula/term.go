package formula

import (
	"reflect"
	"slices"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/sample"
)

// kind is the type of a term.
type kind uint8

const (
	kindInvalid kind = iota // an error was reported
	kindBool
	kindInt
	kindFloat
	kindText
	kindOther // a list, a table, a time, or a type that shows only when the formula runs
)

func kindOf(t reflect.Type) kind {
	switch t {
	case reflect.TypeFor[bool]():
		return kindBool
	case reflect.TypeFor[int]():
		return kindInt
	case reflect.TypeFor[float64]():
		return kindFloat
	case reflect.TypeFor[string]():
		return kindText
	}
	return kindOther
}

func (k kind) String() string {
	switch k {
	case kindBool:
		return "a condition"
	case kindInt, kindFloat:
		return "a number"
	case kindText:
		return "a text"
	case kindOther:
		return "a list, a table or a time"
	case kindInvalid:
	}
	return "unknown"
}

func (k kind) isNumeric() bool { return k == kindInt || k == kindFloat }

func (k kind) isLike(o kind) bool { return k == o || (k.isNumeric() && o.isNumeric()) }

func (k kind) mayBeNumeric() bool { return k.isNumeric() || k == kindOther }

// convert returns a measurement as a value of the kind.
func (k kind) convert(v float64) any {
	switch k {
	case kindInt:
		return int(v)
	case kindBool:
		return v != 0
	default:
		return v
	}
}

// form is the construct of the language that a term stands for.
type form uint8

const (
	formLiteral form = iota
	formAttribute
	formReaders // name is the pattern
	formKnown
	formHistory
	formHost
	formSituation
	formLet // args: the value and the body
	formVariable
	formPointer // #, #index or #acc
	formUnary
	formComparison
	formTextTest
	formArithmetic
	formPercent
	formJunction
	formFallback // a ?? b
	formNilTest
	formConditional
	formAsCondition // a value whose type shows only when the formula runs, used as a condition
	formIn
	formInLiterals // args: the value, and then the literals
	formInRange    // args: the value and both ends
	formRange
	formList
	formTable // args: keys and values in turn
	formLookup
	formSlice
	formMethod // args: the receiver, the name and the arguments
	formFunction
	formLoop
)

// term is a checked part of a formula. Unlike the parser's nodes, which are shared in 1 < X < 3, terms form a tree.
type term struct {
	form form
	kind kind
	name string // of the operator, function or situation
	args []*term
	node ast.Node

	attr  *sample.Attribute // set if the term is a plain attribute name
	attrs uint64            // bits of all attributes that its value depends on
	// passesOn lists the terms whose value this one may pass on unchanged, such as both branches of a ternary.
	passesOn []*term

	literal    any
	definition *term // the value of a variable
	pattern    *pattern
	history    *HistoryCall
	host       *HostRef
	// These two are set by collectInputs.
	input      int  // the index in its list of Inputs
	hasDefault bool // ?? or a test for nil provides for an unknown value
}

// newTerm returns a term with operands. It is invalid if one of them is.
func newTerm(f form, k kind, name string, args ...*term) *term {
	t := &term{form: f, kind: k, name: name, args: args}
	for _, arg := range args {
		if arg.kind == kindInvalid {
			return &term{}
		}
		t.attrs |= arg.attrs
	}
	return t
}

// each visits the operands of a term in source order, and then the term.
func (t *term) each(visit func(*term)) {
	for _, arg := range t.args {
		arg.each(visit)
	}
	visit(t)
}

// has reports whether a term or one of its operands has one of the forms.
func (t *term) has(forms ...form) bool {
	return slices.Contains(forms, t.form) || slices.ContainsFunc(t.args, func(arg *term) bool { return arg.has(forms...) })
}

func (t *term) isOr() bool { return t.form == formJunction && (t.name == "or" || t.name == "||") }

// callsHistory reports whether a term or one of its operands is a certain history function or rate.
func (t *term) callsHistory(name string) bool {
	return (t.history != nil && t.history.Name == name) || slices.ContainsFunc(t.args, func(arg *term) bool { return arg.callsHistory(name) })
}

// markDefault sets hasDefault in a term, its operands and the definitions of its variables.
func (t *term) markDefault() {
	if t == nil || t.hasDefault {
		return
	}
	t.hasDefault = true
	t.definition.markDefault()
	for _, arg := range t.args {
		arg.markDefault()
	}
}

// spendsSteps reports whether a term has a function, a list or a calculated text. Others cannot run out of steps.
func (t *term) spendsSteps() bool {
	isCalculatedText := t.kind == kindText && t.form != formLiteral && t.form != formAttribute
	if isCalculatedText || t.kind == kindOther || t.form == formFunction {
		return true
	}
	return slices.ContainsFunc(t.args, (*term).spendsSteps)
}

// origins returns the terms that can produce the value of t.
func (t *term) origins() []*term {
	if len(t.passesOn) == 0 {
		return []*term{t}
	}
	return t.passesOn
}

// oneOf records that t has the value of one of the choices. If they are all alike, t gets their kind, which expr
// often does not know.
func (t *term) oneOf(choices ...*term) *term {
	if t.kind == kindInvalid || len(choices) == 0 {
		return t
	}
	common, areAlike := choices[0].kind, true
	for _, choice := range choices {
		areAlike = areAlike && choice.kind.isLike(common)
		common = max(common, choice.kind)
	}
	if areAlike && common != kindOther {
		t.kind = common
	}
	if t.kind.isNumeric() || t.kind == kindBool {
		return t // no check follows these to their origins
	}
	seen := map[*term]bool{}
	for _, choice := range choices {
		if len(choice.passesOn) == 0 {
			t.passesOn = append(t.passesOn, choice)
		}
		for _, origin := range choice.passesOn {
			if !seen[origin] {
				seen[origin] = true
				t.passesOn = append(t.passesOn, origin)
			}
		}
	}
	return t
}

// members returns the elements of a list, or the keys of a table. It returns nil unless the formula spells them out.
func (t *term) members() (out []*term) {
	for _, origin := range t.origins() {
		switch origin.form {
		case formList:
			out = append(out, origin.args...)
		case formTable:
			for pair := range slices.Chunk(origin.args, 2) {
				out = append(out, pair[0])
			}
		default:
			return nil
		}
	}
	return out
}

// valuesAt returns the values that a table may have for a key. It returns nil unless the formula spells them out.
func (t *term) valuesAt(key *term) (out []*term) {
	wanted, isFixed := key.literal.(string)
	for _, table := range t.origins() {
		if table.form != formTable {
			return nil
		}
		for pair := range slices.Chunk(table.args, 2) {
			if !isFixed || pair[0].form != formLiteral || pair[0].literal == wanted {
				out = append(out, pair[1])
			}
		}
	}
	return out
}
