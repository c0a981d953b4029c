package rulefile

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// findAction returns the first action with a verb, and its YAML node, which may be nil.
func (s *parsedSituation) findAction(verb sample.Verb) (*rule.Action, *yaml.Node) {
	lists := [2][]rule.Action{s.Actions, s.OnClear}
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
func checkLevers(a, b *parsedSituation) {
	for _, pair := range [2][2]sample.Verb{{sample.VerbPut, sample.VerbRank}, {sample.VerbRank, sample.VerbPut}} {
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
		b.doc.Fail(at, "put-and-rank", "lower a queue by only one attribute: MQ compares CLWLRANK before it checks PUT, and a disabled instance of the highest rank stops every put",
			"%s sets %s of the same queue, and this rule sets %s", subject, pair[0], pair[1])
		return
	}
}

// checkContradiction rejects two situations that set one attribute to different values and can both
// be true for the same sample.
func (w *checkBudget) checkContradiction(a, b *parsedSituation) {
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

func (s *parsedSituation) formulaLine() int {
	if s.formulaNode != nil {
		return s.formulaNode.Line
	}
	return s.Line
}

// valuesWhereBothRun describes attribute values for which both actions would run. It returns "" if it finds none.
func (w *checkBudget) valuesWhereBothRun(a *parsedSituation, x *rule.Action, b *parsedSituation, y *rule.Action) string {
	var fs []*formula.Formula
	for _, f := range []*formula.Formula{a.Formula, x.OnlyIf, b.Formula, y.OnlyIf} {
		if f != nil {
			fs = append(fs, f)
		}
	}
	length := 0
	for _, f := range fs {
		length += len(f.String())
	}
	w.remaining -= costFormulaByte * length
	p := formula.NewTestValues(fs...)
	if p == nil {
		return ""
	}
	example := ""
	p.ForEachCombination(func(row *sample.Row, choice []int) bool {
		w.remaining -= costCombination + length/4
		if w.remaining <= 0 {
			return false
		}
		for _, f := range fs {
			if f.Eval(row) != formula.True {
				return true
			}
		}
		example = p.Describe(choice)
		if example == "" {
			example = "anything"
		}
		return false
	})
	return example
}

// undoHints lists the lowering verbs that need a second action to undo them. Each entry has that action, and
// the warning for rules that lack it.
var undoHints = map[sample.Verb][2]string{
	sample.VerbPut:         {"put: ENABLED", "nothing enables the queue again when an application comes back"},
	sample.VerbRank:        {"the usual rank", "nothing raises the rank again"},
	sample.VerbPriority:    {"the usual priority", "nothing raises the priority again"},
	sample.VerbSuspend:     {"resume: true", "nothing resumes the queue manager again"},
	sample.VerbStopChannel: {"start_channel: true", "nothing starts the channel again"},
}

// checkLoweringIsUndone warns about a lowering that no rule ever undoes.
func (w *checkBudget) checkLoweringIsUndone(list []*parsedSituation, undoers *watchIndex, i int) {
	s := list[i]
	for k := range s.Actions {
		a := &s.Actions[k]
		hint, known := undoHints[a.Verb]
		isUndoneAtOnce := slices.ContainsFunc(s.Actions[k:], func(later rule.Action) bool { return a.Opposes(&later) })
		if !known || raises(a) || a.Claim || isUndoneAtOnce || mayUndoLowering(s.OnClear) {
			continue
		}
		for _, j := range undoers.candidates(s, len(list), w) {
			if w.remaining <= 0 || (j != i && w.watchesOverlap(list[j], s)) {
				return
			}
		}
		if k < len(s.actionNodes) {
			s.doc.Warn(verbPlace(s.doc, s.actionNodes[k]), "no-way-back", "write: on_clear: revert, or a situation with "+hint[0], "%s", hint[1])
		}
		return
	}
}

// checkMovesFollowLowering reports a move from an instance that its own rule has not lowered. That is a flaw unless
// another rule or a person may have done so.
func (w *checkBudget) checkMovesFollowLowering(list []*parsedSituation) {
	isMove := func(a rule.Action) bool { return a.Verb == sample.VerbRedistribute && !a.Never }
	isLowering := func(a rule.Action) bool { return a.Verb.Attr() != "" && a.Value != sample.Enabled }
	mayLower := func(a rule.Action) bool {
		return isLowering(a) || a.Verb == sample.VerbExec || a.Verb == sample.VerbMQSC
	}
	levers := sample.QueueTable.Bits(sample.AttrPut, sample.AttrRank, sample.AttrPriority)
	for _, s := range list {
		i := slices.IndexFunc(s.Actions, isMove)
		if i < 0 || s.IsAvailability() || s.hasErrors || s.Formula == nil || slices.ContainsFunc(s.Actions[:i], isLowering) {
			continue
		}
		move := &s.Actions[i]
		testsLever := rule.UsedAttrs(s.Situation)&levers != 0 || (move.OnlyIf != nil && formula.InfoOf(move.OnlyIf).UsedAttrs&levers != 0)
		isLowered := testsLever || move.Address || slices.ContainsFunc(list, func(other *parsedSituation) bool {
			mayConcern := rule.WatchedGroup(&other.Watch) != sample.GroupQueue || w.remaining <= 0 || w.situationsOverlap(other, s)
			return mayConcern && (other.hasErrors || slices.ContainsFunc(other.Actions, mayLower))
		})
		s.report(!isLowered, verbPlace(s.doc, s.actionNodes[i]), "redistribute-alone", "write before it: - priority: 0, and add on_clear: revert",
			"this rule does not lower the instance first, and messages move only off a lowered instance")
	}
}

// mayUndoLowering reports whether one of the actions may undo a lowering: a raised value, resume or
// start_channel. exec and mqsc count too, because their effect is unknown.
func mayUndoLowering(list []rule.Action) bool {
	return slices.ContainsFunc(list, func(a rule.Action) bool {
		_, isLowering := undoHints[a.Verb]
		undoes := (isLowering && raises(&a)) || a.Verb == sample.VerbResume || a.Verb == sample.VerbStartChannel
		mayDoAnything := a.Verb == sample.VerbExec || a.Verb == sample.VerbMQSC
		return undoes || mayDoAnything
	})
}
