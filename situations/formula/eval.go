package formula

import (
	"errors"
	"math/bits"
	"slices"

	"github.com/expr-lang/expr/vm"

	"github.com/situationd/situationd/internal/util/wording"
)

// Evaluation contains the inputs of a formula's terms. It is reused from row to row.
type Evaluation struct {
	table   *Table
	Attrs   *Attributes
	channel *ChannelAttributes
	qmgr    *QMgrAttributes
	values  *Values
	Row     *Row
	lever   Lever
	missing uint64 // bits of attributes without a value
	// undecided is set if EvalWithout met an unknown operand that it may not leave out.
	undecided bool
	logic     logic
	leftOut   uint64 // see EvalWithout
	Inputs

	machine         vm.VM
	stepsLeft       int
	hadUnknownRound []bool // for each running loop
	err             error  // the last error of the last run

	// The pointers above point into these fields, so that loading a row allocates nothing.
	queueStore   Attributes
	channelStore ChannelAttributes
	qmgrStore    QMgrAttributes
	valuesStore  Values
}

// Inputs are the inputs of a formula that do not come from its row.
type Inputs struct {
	History    []Series    // one series for each history function, updated to this sample
	Situations []Verdict   // for each referenced situation, whether it is open
	HostValues []HostValue // host and probe values
}

var (
	readyBit   = QueueTable.Lookup("READY_ELSEWHERE").bit
	readersBit = QueueTable.Lookup("READERS_ELSEWHERE").bit
)

// Load prepares the evaluation of one row. It checks only the attributes whose bits are set in uses.
func (e *Evaluation) Load(row *Row, uses uint64) {
	e.Row, e.missing = row, 0
	e.Attrs = &e.queueStore
	e.channel = &e.channelStore
	e.qmgr = &e.qmgrStore
	switch a := row.Env.(type) {
	case Attributes:
		e.table, e.queueStore = QueueTable, a
	case *Attributes:
		e.table, e.Attrs = QueueTable, a
	case ChannelAttributes:
		e.table, e.channelStore = ChannelTable, a
	case QMgrAttributes:
		e.table, e.qmgrStore = QMgrTable, a
	case Values:
		e.table, e.valuesStore = a.table, a
		e.values = &e.valuesStore
	default:
		e.table, e.missing = TableOf(row.Item().Group), ^uint64(0) // no sample, no values
		return
	}
	for _, name := range row.Missing {
		if a := e.table.Lookup(name); a != nil {
			e.missing |= a.bit
		}
	}
	if e.table == QueueTable {
		e.markMissingInstanceCounts(row, uses)
	}
	e.markBlanksMissing(uses)
}

// Lacks reports whether one of the given attributes has no value in the loaded row.
func (e *Evaluation) Lacks(attrs uint64) bool { return e.missing&attrs != 0 }

// Lacking returns those of the given attributes that have no value in the loaded row.
func (e *Evaluation) Lacking(attrs uint64) uint64 { return e.missing & attrs }

// markMissingInstanceCounts determines whether READY_ELSEWHERE and READERS_ELSEWHERE have values. They are
// counted from the row's instances, not sampled.
func (e *Evaluation) markMissingInstanceCounts(row *Row, uses uint64) {
	e.missing &^= readyBit | readersBit
	if !row.InstancesKnown {
		e.missing |= readyBit | readersBit
	}
	if uses&readersBit != 0 && !readersKnown(row.WithNamesakes().Instances) {
		e.missing |= readersBit
	}
}

// markBlanksMissing marks keyword attributes with a blank text as missing. A queue manager returns a blank for
// data that it does not collect.
func (e *Evaluation) markBlanksMissing(uses uint64) {
	for rest := uses & e.table.keywordBits; rest != 0; rest &= rest - 1 {
		if a := &e.table.List[bits.TrailingZeros64(rest)]; a.text(e) == "" {
			e.missing |= a.bit
		}
	}
}

func readersKnown(list []Instance) bool {
	for i := range list {
		if !list[i].Local && !list[i].ReadersKnown {
			return false
		}
	}
	return true
}

// readyElsewhere counts as this queue manager's workload algorithm does, which takes namesakes and knows no faults.
func (e *Evaluation) readyElsewhere() int {
	row := e.Row.WithNamesakes()
	if slices.ContainsFunc(row.Instances, func(x Instance) bool { return x.Peer.Fault != "" }) {
		row = &Row{Instances: slices.Clone(row.Instances), V6: row.V6}
		for i := range row.Instances {
			row.Instances[i].Peer.Fault = ""
		}
	}
	return ReadyElsewhere(row, e.lever)
}

func (e *Evaluation) readersElsewhere() int {
	n := 0
	for x := range e.Row.WithNamesakes().OtherInstances() {
		n += x.Readers
	}
	return n
}

// countReaders counts the handles whose APPLTAG matches a pattern.
func (e *Evaluation) countReaders(pattern string) int {
	n := 0
	for i := range e.Row.Readers {
		if Glob(pattern, e.Row.Readers[i].ApplTag) {
			n++
		}
	}
	return n
}

// Eval evaluates a formula for the loaded row.
func (e *Evaluation) Eval(f *Formula) Verdict {
	if !f.info.Table.compatibleWith(e.table) {
		return Unknown // the row is of another group, whose attribute bits differ
	}
	if f.logic == unknownSpreads && f.info.RequiredAttrs&e.missing != 0 {
		return Unknown
	}
	if !e.Lacks(f.info.UsedAttrs) {
		return e.evalCondition(f.complete, f.info.Lever, f.logic)
	}
	return e.evalCondition(f.guarded, f.info.Lever, f.logic)
}

// evalCondition runs one condition and turns any failure into Unknown.
func (e *Evaluation) evalCondition(program *vm.Program, lever Lever, l logic) Verdict {
	e.lever = lever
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
