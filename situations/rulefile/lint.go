package rulefile

import (
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// lintSituation reports the settings of one situation that are valid, but cannot or may not do what they say.
func (l *loader) lintSituation(s *parsedSituation, entries yamlfile.Entries) {
	if n := entries.Get("watch"); n != nil {
		l.lintSystemPatterns(s, n)
	}
	if s.Formula != nil && s.formulaNode != nil {
		l.lintConstant(s)
		l.lintNeverTrue(s)
		if l.group == sample.GroupQueue {
			l.lintTypes(s)
		}
	}
	if s.Formula != nil && s.Recovery != nil {
		l.lintRecovery(s)
	}
	for i := range s.Actions {
		if l.ignoresLocalSenders(&s.Actions[i]) && s.Actions[i].Lowest() {
			l.flaw(verbPlace(l.Document, s.actionNodes[i]), "useq", "write on_clear: revert, which also sets and restores CLWLUSEQ(ANY)\n"+
				"or add useq: any to this action, or useq: keep if those puts should stay local",
				"applications on this queue manager keep putting to the local instance unless CLWLUSEQ is ANY")
		}
	}
	l.lintChannelStart(s)
	l.lintSingleRun(s)
	hasActions := s.Acts() || entries.Key("actions") != nil
	hasAlert := s.Alert != nil || entries.Key("alert") != nil
	s.hasNoEffect = !hasActions && !hasAlert
	if !s.hasErrors && s.Formula != nil { // the part with the error may be the cure
		l.lintSelfClearing(s)
		l.lintWindows(s, entries.Get("maintenance"))
	}
}

// checkEffects warns about each situation that neither acts nor alerts, and that no other one needs.
func checkEffects(list []*parsedSituation) {
	needed := map[string]bool{}
	for _, s := range list {
		needed[s.Until.Situation] = true
		if s.Formula == nil {
			continue
		}
		for _, name := range rule.ReferencedSituations(s.Situation) {
			needed[name] = true
		}
	}
	for _, s := range list {
		if s.hasNoEffect && !needed[s.Name] {
			s.doc.Warn(yamlfile.Place{Line: s.Line, Column: s.Column, Length: 1}, "no-effect", "", "situation %s neither acts nor alerts", s.Name)
		}
	}
}

// raises reports whether an action's value puts an instance back into the balancing.
func raises(a *rule.Action) bool {
	return !a.Lowest()
}

// lintRecovery reports a situation that can never clear, because its recovery is false whenever its formula is false.
func (l *loader) lintRecovery(s *parsedSituation) {
	if l.warned[s.Recovery] || l.warned[s.Formula] {
		return
	}
	canClear := !formula.BlocksRecovery(s.Formula, s.Recovery)
	if p := formula.NewTestValues(s.Formula, s.Recovery); p != nil && !formula.InfoOf(s.Formula).Calculates && !formula.InfoOf(s.Recovery).Calculates {
		p.ForEachCombination(func(row *sample.Row, _ []int) bool {
			canClear = !l.used.mayTry() || (s.Formula.Eval(row) == formula.False && s.Recovery.Eval(row) == formula.True)
			return !canClear
		})
	}
	if !canClear {
		l.report(!isSwitched(s.Formula) && !isSwitched(s.Recovery), l.At(s.recoveryNode), "constant", "write the condition that ends the situation, such as CURDEPTH < 50 for the formula CURDEPTH > 100",
			"this is never true while the formula is false, so the situation would never end")
	}
}

// isSwitched reports whether a constant decides a formula on purpose, as in a heartbeat, or with a macro that is false.
func isSwitched(f *formula.Formula) bool {
	return formula.Assumption{}.Forces(f, true) || formula.Assumption{}.Forces(f, false)
}

func (l *loader) lintConstant(s *parsedSituation) {
	p := formula.NewTestValues(s.Formula)
	if p == nil || formula.InfoOf(s.Formula).Calculates || l.warned[s.Formula] {
		return
	}
	seen := map[formula.Verdict]bool{}
	p.ForEachCombination(func(row *sample.Row, _ []int) bool {
		seen[s.Formula.Eval(row)] = true
		if !l.used.mayTry() {
			seen[formula.True], seen[formula.False] = true, true
		}
		return len(seen) < 2
	})
	const help = `check each "and", "or" and "not", and the direction of each comparison`
	at := l.At(s.formulaNode)
	switch {
	case len(seen) != 1:
	case seen[formula.True] && rule.DependsOnClock(s.Situation): // the time is its condition
	case seen[formula.True]:
		l.report(!isSwitched(s.Formula), at, "constant", help, "this formula is always true")
	case seen[formula.False]:
		l.report(!isSwitched(s.Formula), at, "constant", help, "this formula is never true")
	}
}
