package situations

import (
	"encoding/json"
	"fmt"
	"strings"
)

// Limits of a formula. They also limit its cost, because a formula cannot loop.
const (
	maxFormula = 4096 // bytes
	maxNodes   = 200
)

// Formula is a compiled, checked condition in the language of expr-lang/expr.
// Immutable, and safe for use by several goroutines.
type Formula struct {
	source             string
	table              *attributeTable
	lever              Lever
	requiredAttrs      uint64 // bits of the attributes that must have a value
	usedAttrs          uint64 // bits of all attributes in the formula
	usesReadersOrKnown bool   // the formula calls READERS or known
	calculates         bool   // it does more than compare attributes, so test values cannot prove it constant
	hasWarning         bool   // lintFormula has reported a part of it
	patternSize        int    // of all its regular expressions
	eval               func(*evaluation) bool
	comparisons        []formulaComparison
	// historyCalls are its history functions, such as CHANGE and AVG, in source order.
	historyCalls []historyCall
	refs         []string  // situations that it refers to, in source order
	hostRefs     []hostRef // host and probe values that it uses, in source order
}

// formulaComparison is one comparison of a formula, for explaining a verdict.
type formulaComparison struct {
	text      string
	usedAttrs uint64
	eval      func(*evaluation) bool
}

// String is the formula as written.
func (f *Formula) String() string { return f.source }

// Eval returns True, False or Unknown for a row. A formula that needs data from outside the row is
// unknown, unless its other terms decide the result.
func (f *Formula) Eval(row *Row) Verdict { return f.evalWith(row, extraInputs{}) }

func (f *Formula) evalWith(row *Row, inputs extraInputs) Verdict {
	var e evaluation
	e.load(row, f.usedAttrs)
	e.extraInputs = inputs
	return f.evalLoaded(&e)
}

// evalLoaded evaluates the formula for the row that is loaded in e.
func (f *Formula) evalLoaded(e *evaluation) (v Verdict) {
	if !f.table.compatibleWith(e.table) {
		return Unknown // the row is of another group, whose attribute bits differ
	}
	if f.requiredAttrs&e.missing != 0 {
		return Unknown
	}
	return e.evalCondition(f.eval, f.lever)
}

// evalCondition runs one condition and turns any failure into Unknown.
func (e *evaluation) evalCondition(eval func(*evaluation) bool, lever Lever) (v Verdict) {
	defer func() {
		if recover() != nil { // a bug in this package; Unknown triggers no action
			v = Unknown
		}
	}()
	e.failed, e.lever = false, lever
	isTrue := eval(e)
	switch {
	case e.failed:
		return Unknown
	case isTrue:
		return True
	}
	return False
}

// Part is one comparison of a formula with its result.
type Part struct {
	Text   string // as written
	Values string // the same with values in place of names
	Result Verdict
}

// String returns a text such as `CURDEPTH > 100 (7 > 100) -> false`.
func (p Part) String() string {
	if p.Values == p.Text || p.Values == "" {
		return fmt.Sprintf("%s -> %s", p.Text, p.Result)
	}
	return fmt.Sprintf("%s (%s) -> %s", p.Text, p.Values, p.Result)
}

// Explain evaluates each comparison of the formula on its own.
func (f *Formula) Explain(row *Row) []Part { return f.explainWith(row, extraInputs{}) }

func (f *Formula) explainWith(row *Row, inputs extraInputs) []Part {
	var e evaluation
	e.load(row, f.usedAttrs)
	e.extraInputs = inputs
	out := make([]Part, 0, len(f.comparisons))
	for _, p := range f.comparisons {
		part := Part{Text: p.text, Result: Unknown}
		if f.table.compatibleWith(e.table) && p.usedAttrs&e.missing&f.requiredAttrs == 0 {
			part.Result = e.evalCondition(p.eval, f.lever)
		}
		e.lever = f.lever
		part.Values = e.insertValues(f, p.text)
		out = append(out, part)
	}
	return out
}

// Values returns the attributes that the formula uses, with their values. A missing value is nil.
func (f *Formula) Values(row *Row) map[string]any { return f.valuesWith(row, extraInputs{}) }

func (f *Formula) valuesWith(row *Row, inputs extraInputs) map[string]any {
	var e evaluation
	e.load(row, f.usedAttrs)
	e.extraInputs = inputs
	e.lever = f.lever
	out := make(map[string]any)
	if !f.table.compatibleWith(e.table) {
		return out
	}
	for i := range f.table.list {
		if a := &f.table.list[i]; f.usedAttrs&a.bit != 0 {
			out[a.Name] = e.value(a)
		}
	}
	for i := range f.historyCalls {
		out[f.historyCalls[i].text] = e.historyDisplayValue(i)
	}
	for i := range f.hostRefs {
		out[f.hostRefs[i].text] = e.hostDisplayValue(f, i)
	}
	return out
}

// ValuesOf returns the named attributes of a row. A missing value is nil.
func ValuesOf(row *Row, names ...string) map[string]any {
	var e evaluation
	e.load(row, ^uint64(0))
	out := make(map[string]any, len(names))
	for _, name := range names {
		out[name] = nil
		if a := e.table.lookup(name); a != nil {
			out[name] = e.value(a)
		}
	}
	return out
}

// value returns an attribute's value as an int or a string, or nil if it is missing.
func (e *evaluation) value(a *Attribute) any {
	switch {
	case e.missing&a.bit != 0:
		return nil
	case a.text != nil:
		return a.text(e)
	}
	return a.number(e)
}

// insertValues replaces the names in a piece of formula by their values.
func (e *evaluation) insertValues(f *Formula, src string) string {
	var b strings.Builder
	toks := scanFormula(src)
	for i := 0; i < len(toks); i++ {
		t := toks[i]
		if value, used, ok := e.displayValueAt(f, toks[i:]); ok {
			b.WriteString(value)
			i += used - 1
			continue
		}
		a := e.table.lookup(t.text)
		if t.kind != tokenWord || a == nil {
			b.WriteString(t.text)
			continue
		}
		switch v := e.value(a).(type) {
		case nil:
			b.WriteByte('?')
		case string:
			fmt.Fprintf(&b, "%q", v)
		default:
			fmt.Fprint(&b, v)
		}
	}
	return b.String()
}

// storedFormula is the stored form of a Formula in an intent. It is compiled again when read.
type storedFormula struct {
	Source string `json:"source"`
	Verb   Verb   `json:"lever,omitempty"`
	Value  int    `json:"value,omitempty"`
	Group  Group  `json:"group,omitempty"` // the group of its attributes; empty for queues
	// Attributes are the declared attributes of a probe's items. A text attribute has the suffix :text.
	Attributes []string `json:"attributes,omitempty"`
}

// MarshalJSON stores the formula's text.
func (f *Formula) MarshalJSON() ([]byte, error) {
	s := storedFormula{Source: f.source, Verb: f.lever.Verb, Value: f.lever.Value}
	if f.table.group != GroupQueue {
		s.Group = f.table.group
	}
	if f.table.group == GroupProbe {
		s.Attributes = f.table.declaredAttributes()
	}
	return json.Marshal(s)
}

// UnmarshalJSON compiles a stored formula.
func (f *Formula) UnmarshalJSON(b []byte) error {
	var s storedFormula
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("stored formula: %w", err)
	}
	table := tableOf(s.Group)
	if len(s.Attributes) > 0 {
		table = probeTableOf(s.Attributes)
	}
	got, mistakes := compileFormula(table, s.Source, Lever{Verb: s.Verb, Value: s.Value})
	if len(mistakes) > 0 {
		return fmt.Errorf("stored formula %q: %s", s.Source, mistakes[0].message)
	}
	*f = *got
	return nil
}

// NewFormula compiles a formula over queues. The error names its first mistake.
func NewFormula(source string, lever Lever) (*Formula, error) {
	return NewFormulaOf(GroupQueue, source, lever)
}

// NewFormulaOf compiles a formula over rows of a group.
func NewFormulaOf(g Group, source string, lever Lever) (*Formula, error) {
	f, mistakes := compileFormula(tableOf(g), source, lever)
	if len(mistakes) > 0 {
		return nil, fmt.Errorf("column %d: %s", mistakes[0].from+1, mistakes[0].message)
	}
	return f, nil
}

// formulaError is a mistake in a formula. from and to are offsets in characters.
type formulaError struct {
	from, to int
	code     string
	message  string
	help     []string
	// correctedFormula is the whole formula with this mistake corrected. replacement is only the new text.
	// Both are empty if no correction is known.
	correctedFormula, replacement string
}
