package formula

import (
	"encoding/json"
	"fmt"

	"github.com/expr-lang/expr/vm"

	"github.com/situationd/situationd/situations/sample"
)

// Limits of a formula. For those of its cost, see maxSteps.
const (
	MaxLength = 32768 // bytes
	MaxNodes  = 400   // names and operators; constants do not count
)

// Formula is a compiled, checked condition in the language of expr-lang/expr.
// Immutable, and safe for use by several goroutines.
type Formula struct {
	source      string
	info        Info
	guarded     *vm.Program         // for any row
	complete    *vm.Program         // faster, for a row that has all the attributes
	comparisons func() []comparison // nil in a StandIn
	logic       logic
}

// Info describes the inputs and the cost of a formula, as the compiler found them.
type Info struct {
	Table *sample.Table // attributes of the formula's group
	Lever sample.Lever  // the lowering that READY_ELSEWHERE assumes

	UsedAttrs          uint64 // bits of all attributes in the formula
	RequiredAttrs      uint64 // bits of the attributes that are not tested with known(), ?? or == nil
	UsesReaders        bool   // the formula calls READERS
	UsesReadersOrKnown bool   // the formula calls READERS or known

	// These three lists are in source order.
	HistoryCalls []HistoryCall // history functions, such as CHANGE and AVG
	Situations   []string      // names of the situations that the formula refers to
	HostRefs     []HostRef     // host and probe values

	Calculates  bool // the formula does more than compare attributes, so TestValues cannot prove it constant
	PatternSize int  // estimated size of all its regular expressions
	LoadSteps   int  // size of the lists and texts that were built when it was compiled
	mayBeSlow   bool // it may use up its steps
}

// InfoOf returns the description of a formula. The caller must not modify it.
func InfoOf(f *Formula) *Info { return &f.info }

// String is the formula as written.
func (f *Formula) String() string { return f.source }

// Eval returns True, False or Unknown for a row. A formula that needs data from outside the row is
// unknown, unless its other terms decide the result.
func (f *Formula) Eval(row *sample.Row) Verdict { return EvalWith(f, row, Inputs{}) }

// EvalWith is Formula.Eval with the inputs from outside the row.
func EvalWith(f *Formula, row *sample.Row, inputs Inputs) Verdict {
	var e Evaluation
	e.Load(row, f.info.UsedAttrs)
	e.Inputs = inputs
	return e.Eval(f)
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
func (f *Formula) Explain(row *sample.Row) []Part { return ExplainWith(f, row, Inputs{}) }

// Values returns the attributes that the formula uses, with their values. A missing value is nil.
func (f *Formula) Values(row *sample.Row) map[string]any { return ValuesWith(f, row, Inputs{}) }

// ValuesWith is Formula.Values with the inputs from outside the row.
func ValuesWith(f *Formula, row *sample.Row, inputs Inputs) map[string]any {
	var e Evaluation
	e.Load(row, f.info.UsedAttrs)
	e.Inputs = inputs
	e.Lever = f.info.Lever
	out := make(map[string]any)
	if !f.info.Table.CompatibleWith(e.Table) {
		return out
	}
	for i := range f.info.Table.List {
		if a := &f.info.Table.List[i]; f.info.UsedAttrs&a.Bit != 0 {
			out[a.Name] = e.Value(a)
		}
	}
	for i := range f.info.HistoryCalls {
		out[f.info.HistoryCalls[i].text] = e.historyDisplayValue(i)
	}
	for i := range f.info.HostRefs {
		out[f.info.HostRefs[i].text] = e.hostDisplayValue(f, i)
	}
	return out
}

// storedFormula is the stored form of a Formula in an intent. It is compiled again when read.
type storedFormula struct {
	Source string       `json:"source"`
	Verb   sample.Verb  `json:"lever,omitempty"`
	Value  int          `json:"value,omitempty"`
	Group  sample.Group `json:"group,omitempty"` // the group of its attributes; empty for queues
	// Attributes are the declared attributes of a probe's items. A text attribute has the suffix :text.
	Attributes       []string `json:"attributes,omitempty"`
	KnownSideDecides bool     `json:"known_side_decides,omitempty"`
}

// MarshalJSON stores the formula's text.
func (f *Formula) MarshalJSON() ([]byte, error) {
	s := storedFormula{Source: f.source, Verb: f.info.Lever.Verb, Value: f.info.Lever.Value, KnownSideDecides: f.logic == knownSideDecides}
	if f.info.Table.Group != sample.GroupQueue {
		s.Group = f.info.Table.Group
	}
	if f.info.Table.Group == sample.GroupProbe {
		s.Attributes = f.info.Table.DeclaredAttributes()
	}
	return json.Marshal(s)
}

// UnmarshalJSON compiles a stored formula.
func (f *Formula) UnmarshalJSON(b []byte) error {
	var s storedFormula
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("stored formula: %w", err)
	}
	table := sample.TableOf(s.Group)
	if len(s.Attributes) > 0 {
		table = sample.NewProbeTable(s.Attributes)
	}
	got, mistakes := Compile(table, s.Source, sample.Lever{Verb: s.Verb, Value: s.Value})
	if len(mistakes) > 0 {
		return fmt.Errorf("stored formula %q: %s", s.Source, mistakes[0].Message)
	}
	if s.KnownSideDecides {
		got = WithKnownSideDeciding(got)
	}
	*f = *got
	return nil
}

// StandIn returns a copy of f for a condition that is decided in Go. The copy prints as text, has no comparisons
// to explain, and also uses the given attributes.
func StandIn(f *Formula, text string, attrs uint64) *Formula {
	out := *f
	out.source, out.comparisons = text, nil
	out.info.UsedAttrs |= attrs
	return &out
}

// Verdict is the result of one sample for one item of one situation.
type Verdict uint8

// The verdicts. Unknown is the zero value, so an unset verdict is unknown.
const (
	Unknown Verdict = iota
	True
	False
	Hold // neither the formula nor its recovery is true, so the item neither opens nor clears
	Gone // the queue does not exist any more
)

// String returns the verdict as status output shows it.
func (v Verdict) String() string {
	switch v {
	case True:
		return "true"
	case False:
		return "false"
	case Hold:
		return "hold"
	case Gone:
		return "gone"
	case Unknown:
	}
	return "unknown"
}
