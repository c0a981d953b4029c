package situations

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/yamlfile"
)

// lintSituation warns about settings of one situation that are valid but probably unintended.
func (l *loader) lintSituation(s *Situation, entries yamlfile.Entries) {
	if s.Formula != nil && s.formulaNode != nil {
		l.lintConstant(s)
	}
	if s.Formula != nil && s.Recovery != nil {
		l.lintRecovery(s)
	}
	lowered := false
	for i := range s.Actions {
		a := &s.Actions[i]
		lowered = lowered || a.Verb.Attr() != "" && !raises(a)
		switch {
		case a.Verb == VerbRedistribute && !a.Never && !lowered:
			l.Warn(verbPlace(l.Document, s.actionNodes[i]), "redistribute-alone", "write before it: - put: DISABLED, or - rank: 0",
				"nothing lowers this instance first, so messages could come straight back")
		case a.Verb == VerbPriority && !raises(a) && a.UseQ == "" && s.Watch.group() == GroupQueue:
			l.Warn(verbPlace(l.Document, s.actionNodes[i]), "useq", "write beside it: useq: any",
				"applications on this queue manager keep putting to the local instance unless CLWLUSEQ is ANY")
		}
	}
	if len(s.Actions) == 0 && s.Alert == nil && entries.Key("actions") == nil && entries.Key("alert") == nil && len(s.OnClear) == 0 {
		l.Warn(yamlfile.Place{Line: s.Line, Column: s.Column, Length: 1}, "no-effect", "", "situation %s neither acts nor alerts", s.Name)
	}
}

// raises reports whether an action's value puts an instance back into the balancing.
func raises(a *Action) bool {
	return !a.Lowest()
}

// lintRecovery warns about a situation that can never clear, because its recovery is false whenever
// its formula is false.
func (l *loader) lintRecovery(s *Situation) {
	p := testValuesOf(s.Formula, s.Recovery)
	if p == nil || s.Formula.calculates || s.Recovery.calculates || s.Recovery.hasWarning {
		return
	}
	canClear := false
	p.forEachCombination(func(row *Row, _ []int) bool {
		canClear = !l.used.mayTry() || s.Formula.Eval(row) == False && s.Recovery.Eval(row) == True
		return !canClear
	})
	if !canClear {
		l.Warn(l.At(s.recoveryNode), "constant", "", "this is never true while the formula is false, so the situation would never end")
	}
}

func (l *loader) lintConstant(s *Situation) {
	p := testValuesOf(s.Formula)
	if p == nil || s.Formula.calculates || s.Formula.hasWarning {
		return
	}
	seen := map[Verdict]bool{}
	p.forEachCombination(func(row *Row, _ []int) bool {
		if seen[s.Formula.Eval(row)] = true; !l.used.mayTry() {
			seen[True], seen[False] = true, true
		}
		return len(seen) < 2
	})
	at := l.At(s.formulaNode)
	switch {
	case len(seen) != 1:
	case seen[True]:
		l.Warn(at, "constant", "", "this formula is always true")
	case seen[False]:
		l.Warn(at, "constant", "", "this formula is never true")
	}
}

func checkUniqueNames(list []*Situation) {
	first := map[string]*Situation{}
	for _, s := range list {
		if s.Name == "" {
			continue
		}
		other := first[s.Name]
		if other == nil {
			first[s.Name] = s
			continue
		}
		where := fmt.Sprintf("on line %d", other.Line)
		if other.File != s.File {
			where += " of " + other.File
		}
		at := s.doc.At(s.nameNode)
		if s.Availability != "" {
			s.doc.Fail(at, "twice", "give one of them a name of its own", "another situation is called %s already, %s", s.Name, where)
			continue
		}
		s.doc.Fail(at, "twice", "", "another situation is called %s already, %s", s.Name, where)
	}
}

// findAction returns the first action with a verb, and its YAML node, which may be nil.
func (s *Situation) findAction(verb Verb) (*Action, *yaml.Node) {
	lists := [2][]Action{s.Actions, s.OnClear}
	nodes := [2][]*yaml.Node{s.actionNodes, s.clearNodes}
	for k, list := range lists {
		for i := range list {
			if list[i].Verb != verb {
				continue
			}
			if i < len(nodes[k]) {
				return &list[i], nodes[k][i]
			}
			return &list[i], nil
		}
	}
	return nil, nil
}

// verbPlace returns the position of an action's verb, where findings about the action are shown.
func verbPlace(d *yamlfile.Document, n *yaml.Node) yamlfile.Place {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if slices.Contains(actionVerbs, n.Content[i].Value) {
			return d.At(n.Content[i])
		}
	}
	return d.At(n)
}

// checkLevers rejects two situations that change PUT and CLWLRANK of the same queue. MQ compares ranks before
// it checks PUT, so a disabled instance of the highest rank makes every put fail.
func checkLevers(a, b *Situation) {
	for _, pair := range [2][2]Verb{{VerbPut, VerbRank}, {VerbRank, VerbPut}} {
		x, _ := a.findAction(pair[0])
		y, node := b.findAction(pair[1])
		if x == nil || y == nil {
			continue
		}
		at := b.doc.At(b.nameNode)
		if node != nil {
			at = verbPlace(b.doc, node)
		}
		subject := "this situation"
		if a != b {
			subject = "situation " + a.Name
		}
		b.doc.Fail(at, "put-and-rank", "use one lever for a queue: rank is weighed before PUT, and a disabled instance of the highest rank stops every put",
			"%s sets %s of the same queue, this sets %s", subject, pair[0], pair[1])
		return
	}
}

// checkContradiction rejects two situations that set one attribute to different values and can both
// be true for the same sample.
func (w *checkBudget) checkContradiction(a, b *Situation) {
	if a.Formula == nil || b.Formula == nil {
		return
	}
	for i := range a.Actions {
		for j := range b.Actions {
			x, y := &a.Actions[i], &b.Actions[j]
			if !x.Opposes(y) {
				continue
			}
			if example := w.valuesWhereBothRun(a, x, b, y); example != "" {
				at := b.doc.At(b.nameNode)
				if b.formulaNode != nil {
					at = b.doc.At(b.formulaNode)
				}
				where := fmt.Sprintf("on line %d", a.formulaLine())
				if a.File != b.File {
					where += " of " + a.File
				}
				b.doc.Fail(at, "contradiction", fmt.Sprintf("the other formula is %s: %s", where, a.Formula),
					"%s (%s) and %s (%s) are both true when %s", a.Name, x, b.Name, y, example)
				return
			}
		}
	}
}

func (s *Situation) formulaLine() int {
	if s.formulaNode != nil {
		return s.formulaNode.Line
	}
	return s.Line
}

// valuesWhereBothRun describes attribute values for which both actions would run. It returns "" if it finds none.
func (w *checkBudget) valuesWhereBothRun(a *Situation, x *Action, b *Situation, y *Action) string {
	var fs []*Formula
	for _, f := range []*Formula{a.Formula, x.OnlyIf, b.Formula, y.OnlyIf} {
		if f != nil {
			fs = append(fs, f)
		}
	}
	length := 0
	for _, f := range fs {
		length += len(f.source)
	}
	w.remaining -= costFormulaByte * length
	p := testValuesOf(fs...)
	if p == nil {
		return ""
	}
	example := ""
	p.forEachCombination(func(row *Row, choice []int) bool {
		if w.remaining -= costCombination + length/4; w.remaining <= 0 {
			return false
		}
		for _, f := range fs {
			if f.Eval(row) != True {
				return true
			}
		}
		example = p.describe(choice)
		if example == "" {
			example = "anything"
		}
		return false
	})
	return example
}

// undoHints lists the lowering verbs that need a second action to undo them. Each entry has that action, and
// the warning for rules that lack it.
var undoHints = map[Verb][2]string{
	VerbPut:         {"put: ENABLED", "nothing enables the queue again when an application comes back"},
	VerbSuspend:     {"resume: true", "nothing resumes the queue manager again"},
	VerbStopChannel: {"start_channel: true", "nothing starts the channel again"},
}

// checkLoweringIsUndone warns about a lowering that no rule ever undoes.
func (w *checkBudget) checkLoweringIsUndone(list []*Situation, undoers *watchIndex, i int) {
	s := list[i]
	for k := range s.Actions {
		a := &s.Actions[k]
		hint, known := undoHints[a.Verb]
		if !known || raises(a) || a.Claim || mayUndoLowering(s.OnClear) {
			continue
		}
		for _, j := range undoers.candidates(s, len(list), w) {
			if w.remaining <= 0 || j != i && w.watchesOverlap(list[j], s) {
				return
			}
		}
		if k < len(s.actionNodes) {
			s.doc.Warn(verbPlace(s.doc, s.actionNodes[k]), "no-way-back", "write: on_clear: revert, or a situation with "+hint[0], "%s", hint[1])
		}
		return
	}
}

// mayUndoLowering reports whether one of the actions may undo a lowering: put: ENABLED, resume or
// start_channel. exec and mqsc count too, because their effect is unknown.
func mayUndoLowering(list []Action) bool {
	return slices.ContainsFunc(list, func(a Action) bool {
		_, isLowering := undoHints[a.Verb]
		return isLowering && raises(&a) || a.Verb == VerbResume || a.Verb == VerbStartChannel ||
			a.Verb == VerbExec || a.Verb == VerbMQSC
	})
}
