package rulefile

import (
	"slices"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

// readTypes reads the key type of a watch for queues.
func (l *loader) readTypes(g formula.Group, entries yamlfile.Entries) (types []string) {
	n := entries.Get("type")
	if n == nil || g != formula.GroupQueue {
		return nil
	}
	for _, item := range l.List(n, "type") {
		word := l.OneOf(item, "type", rule.QueueTypes())
		if word == "" {
			return nil
		}
		if !slices.Contains(types, word) {
			types = append(types, word)
		}
	}
	return types
}

// noteTypes reports a formula that does not fit the types of the watched queues.
func (l *loader) noteTypes(s *parsedSituation) {
	message, help := l.neverTrueForTypes(s.Situation)
	if message != "" {
		l.Note(l.At(s.formulaNode), "never-true", help, "%s", message)
		return
	}
	l.noteSkippedRemotes(s)
}

// neverTrueForTypes returns a message and its fix if the formula cannot be true for a queue that the situation watches,
// although it can for others. Otherwise both are blank.
func (l *loader) neverTrueForTypes(s *rule.Situation) (message, help string) {
	if s.Formula == nil || rule.WatchedGroup(&s.Watch) != formula.GroupQueue {
		return "", ""
	}
	lacking := formula.QueueTable.Select(formula.InfoOf(s.Formula).RequiredAttrs &^ formula.RemoteAttrs)
	if slices.Contains(s.Watch.Types, rule.TypeRemote) && len(lacking) > 0 {
		return "a remote queue has no " + lacking[0].Name + ", so a comparison with it is never true there",
			"its messages wait on a transmission queue; write: type: transmission"
	}
	types := l.typesThatSatisfy(s.Formula)
	if len(types) == 0 || slices.ContainsFunc(types, func(t string) bool { return mayWatch(s, t) }) {
		return "", ""
	}
	help = "write in watch: type: " + types[0]
	return "this formula is true only for queues of the type " + yamlfile.OrList(types) + ", and the rule watches none", help
}

// mayWatch reports whether a situation can match a queue of a type.
func mayWatch(s *rule.Situation, queueType string) bool {
	hasExactName := len(rule.ExactNames(&s.Watch.Queue)) > 0
	switch {
	case len(s.Watch.Types) > 0:
		return slices.Contains(s.Watch.Types, queueType)
	case queueType == rule.TypeTransmission:
		return hasExactName
	case queueType == rule.TypeRemote:
		return hasExactName || slices.Contains(rule.ImpliedTypes(s), queueType)
	}
	return true
}

// typesThatSatisfy returns the types whose TYPE and USAGE allow a formula to be true, or nil if that cannot be decided.
func (l *loader) typesThatSatisfy(f *formula.Formula) []string {
	info := formula.InfoOf(f)
	if info.Calculates || info.UsedAttrs&formula.QueueTable.Bits("TYPE", "USAGE") == 0 {
		return nil
	}
	values := formula.NewTestValues(f)
	if values == nil {
		return nil
	}
	satisfies, hasBudget := map[string]bool{}, true
	values.ForEachCombination(func(row *formula.Row, _ []int) bool {
		if a, _ := row.Env.(formula.Attributes); f.Eval(row) == formula.True {
			for _, t := range typesWith(&a) {
				satisfies[t] = true
			}
		}
		hasBudget = l.used.mayTry()
		return hasBudget
	})
	return slices.DeleteFunc(rule.QueueTypes(), func(t string) bool { return !hasBudget || !satisfies[t] })
}

// typesWith returns the types of the queues with this TYPE and USAGE. One of the two may be blank.
func typesWith(a *formula.Attributes) []string {
	switch {
	case a.TYPE == "QLOCAL" && a.USAGE == "":
		return []string{rule.TypeLocal, rule.TypeTransmission}
	case a.TYPE == "" && a.USAGE == "NORMAL":
		return []string{rule.TypeLocal, rule.TypeAlias}
	}
	return []string{rule.TypeOf(&formula.Row{Type: a.TYPE, Transmission: a.USAGE == "XMITQ"})}
}
