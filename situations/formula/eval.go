package formula

import (
	"errors"

	"github.com/expr-lang/expr/vm"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// Evaluation contains the inputs of a formula's terms. It is reused from row to row.
type Evaluation struct {
	sample.Loaded
	Inputs

	// undecided is set if EvalWithout met an unknown operand that it may not leave out.
	undecided bool
	logic     logic
	leftOut   uint64 // see EvalWithout

	machine         vm.VM
	stepsLeft       int
	hadUnknownRound []bool // for each running loop
	err             error  // the last error of the last run
}

// Inputs are the inputs of a formula that do not come from its row.
type Inputs struct {
	History    []Series    // one series for each history function, updated to this sample
	Situations []Verdict   // for each referenced situation, whether it is open
	HostValues []HostValue // host and probe values
}

// Eval evaluates a formula for the loaded row.
func (e *Evaluation) Eval(f *Formula) Verdict {
	if !f.info.Table.CompatibleWith(e.Table) {
		return Unknown // the row is of another group, whose attribute bits differ
	}
	if f.logic == unknownSpreads && f.info.RequiredAttrs&e.Missing != 0 {
		return Unknown
	}
	if !e.Lacks(f.info.UsedAttrs) {
		return e.evalCondition(f.complete, f.info.Lever, f.logic)
	}
	return e.evalCondition(f.guarded, f.info.Lever, f.logic)
}

// evalCondition runs one condition and turns any failure into Unknown.
func (e *Evaluation) evalCondition(program *vm.Program, lever sample.Lever, l logic) Verdict {
	e.Lever = lever
	e.logic = l
	e.undecided = false
	if isTrue, ok := e.run(program, maxSteps).(bool); ok && !e.undecided {
		return verdictOf(isTrue)
	}
	return Unknown
}

// run returns the value of a program, or nil.
func (e *Evaluation) run(program *vm.Program, steps int) any {
	e.stepsLeft = steps
	e.err = nil
	e.hadUnknownRound = e.hadUnknownRound[:0]
	value, err := e.machine.Run(program, e)
	if err != nil {
		e.err = err
	}
	return value
}

var errNoCondition = errors.New("a value that must be true or false is neither")

// requireCondition makes any value unknown that is not true or false.
func (e *Evaluation) requireCondition(v any) any {
	if _, ok := v.(bool); ok {
		return v
	}
	e.err = errNoCondition
	return nil
}

// maxShownLength bounds a calculated value or an error in a text for people.
const maxShownLength = 160

// failure returns the error of the last run, which may quote a long text.
func (e *Evaluation) failure() string { return wording.Plain(e.err.Error(), maxShownLength) }
