package situations

import (
	"strings"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// evaluateItem evaluates the formulas of an item on the loaded row, and applies the verdict.
func (t *tickRun) evaluateItem(it *item, row *sample.Row, refs []formula.Verdict) {
	if it.situation.goesByReadings(it, row) {
		t.evaluateReading(it, row, refs)
		return
	}
	t.evaluateValues(it, row, refs)
}

func (t *tickRun) evaluateValues(it *item, row *sample.Row, refs []formula.Verdict) {
	if it.trackBlankAges(row, t.at, t.qmgrStarted) {
		t.evaluateWithBlankAges(it, row, refs)
		return
	}
	t.updateHistory(it)
	t.applyVerdict(it.slot, it, it.evaluate(&t.eval, refs), row)
}

// evaluate combines the formula, the recovery and the hours into one verdict.
func (it *item) evaluate(e *formula.Evaluation, refs []formula.Verdict) formula.Verdict {
	return it.situation.applyHours(it.evaluateFormulas(e, refs))
}

// applyHours applies the keys during and served to a verdict.
func (s *liveSituation) applyHours(v formula.Verdict) formula.Verdict {
	switch {
	case s.outsideHours:
		return formula.False
	case v == formula.True && !s.readersExpected:
		return formula.Hold // an open item stays open, and a closed one does not open
	}
	return v
}

// evaluateFormulas combines the formula and the recovery. An item must not open if a missing value would keep it
// from clearing. So an item that may open without a value also clears without it.
func (it *item) evaluateFormulas(e *formula.Evaluation, refs []formula.Verdict) formula.Verdict {
	s := it.situation
	lacking := s.lackingAttrs(it.state)
	formulaSeries, recoverySeries := it.historySeries()
	e.Inputs = formula.Inputs{History: formulaSeries, Situations: refs, HostValues: s.hostValues}
	missing := e.Missing
	e.Missing |= rule.Withheld(&s.Watch, e.Row)
	v := e.Eval(s.Formula)
	if v == formula.Unknown && lacking != 0 && e.EvalWithout(s.Formula, lacking, formula.Unknown) == formula.False {
		v = formula.False
	}
	if v == formula.Unknown && rule.DecidesWithout(s.Situation, &e.Loaded) {
		v = formula.False
	}
	e.Missing = missing
	if v != formula.False || s.Recovery == nil {
		return v
	}
	e.Inputs = s.recoveryInputs(recoverySeries, refs)
	recovered := e.Eval(s.Recovery)
	if recovered == formula.Unknown && lacking != 0 {
		recovered = e.EvalWithout(s.Recovery, lacking, formula.True)
	}
	switch {
	case recovered == formula.True:
		return formula.False
	case recovered == formula.False:
		return formula.Hold
	case !it.isOpenNow(nil):
		return formula.False // a closed item needs no recovery
	}
	return formula.Unknown
}

// lackingAttrs returns the bits of State.lacking. st may be nil.
func (s *liveSituation) lackingAttrs(st *State) uint64 {
	if st == nil || st.lacking == "" {
		return 0
	}
	var bits uint64
	table := formula.InfoOf(s.Formula).Table
	for name := range strings.FieldsSeq(st.lacking) {
		if table.Lookup(name) != nil { // an edit may have removed a probe's attribute
			bits |= table.Bits(name)
		}
	}
	return bits
}

// stillLacking returns the next value of State.lacking, after the loaded row got the verdict v.
func (t *tickRun) stillLacking(s *liveSituation, before *State, v formula.Verdict) string {
	candidates := s.lackingAttrs(before)
	if v == formula.True && !before.isOpen() {
		candidates = rule.UsedAttrs(s.Situation)
	}
	var names []string
	for _, a := range formula.InfoOf(s.Formula).Table.Select(t.eval.Lacking(candidates)) {
		names = append(names, a.Name)
	}
	return strings.Join(names, " ")
}

// recoveryInputs returns the inputs of the recovery formula. In refs and s.hostValues, its entries follow those of
// the formula.
func (s *liveSituation) recoveryInputs(history []formula.Series, refs []formula.Verdict) formula.Inputs {
	first := formula.InfoOf(s.Formula)
	return formula.Inputs{
		History:    history,
		Situations: refs[min(len(first.Situations), len(refs)):],
		HostValues: s.hostValues[min(len(first.HostRefs), len(s.hostValues)):],
	}
}
