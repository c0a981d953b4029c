package rulefile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// lintSystemPatterns reports a pattern of an acting rule that is meant for SYSTEM objects, and skips them.
func (l *loader) lintSystemPatterns(s *parsedSituation, n *yaml.Node) {
	if !s.Acts() {
		return
	}
	for _, name := range rule.SystemPatterns(&s.Watch) {
		row := sample.Row{Queue: name, System: true, Transmission: isMeantForTransmission(name)}
		isOtherType := len(s.Watch.Types) > 0 && !slices.Contains(s.Watch.Types, rule.TypeOf(&row))
		isSkipped := !sample.IsPattern(name) && !isOtherType && s.Watch.Cluster.Empty() && !s.Watch.Match(&row)
		coversTransmission := slices.Contains(s.Watch.Types, rule.TypeTransmission)
		switch {
		case row.Transmission && l.group == sample.GroupQueue && !coversTransmission && (sample.IsPattern(name) || isSkipped):
			l.flaw(l.At(n), "system-pattern", transmissionCure(&s.Watch),
				"the patterns of a rule with actions skip transmission queues, so this rule does not watch %s", name)
		case sample.IsPattern(name) && !coversTransmission:
			l.flaw(l.At(n), "system-pattern", "name each "+string(l.group)+" exactly", "the patterns of a rule with actions skip SYSTEM %ss, so %s finds none", l.group, name)
		case isSkipped:
			l.flaw(l.At(n), "system-pattern", fmt.Sprintf(`add %s to the list, or leave it out with "!SYSTEM.*"`, name),
				"the patterns of a rule with actions skip SYSTEM queues, so this rule does not watch %s", name)
		}
	}
}

// isMeantForTransmission reports whether a name or pattern stands for the cluster's transmission queues, and for no
// other queue of MQ. Those come and go with the members, so nobody can name each.
func isMeantForTransmission(name string) bool {
	return strings.HasPrefix(name, "SYSTEM.CLUSTER.T") || strings.Contains(name, "TRANSMIT") || strings.Contains(name, "XMIT")
}

// transmissionCure keeps the other queues of a watch, which the type transmission alone would leave out.
func transmissionCure(w *rule.Watch) string {
	if len(w.Queue.Included()) > 1 {
		return "move the pattern to a rule of its own, and write in its watch: type: transmission"
	}
	return "write in watch: type: transmission"
}

// lintTypes reports a formula that does not fit the types of the watched queues.
func (l *loader) lintTypes(s *parsedSituation) {
	w, at := &s.Watch, l.At(s.formulaNode)
	mayHold := func(queueType string) bool { return rule.MayHoldFor(s.Formula, queueType) }
	lacking := sample.QueueTable.Select(rule.LackedByRemotes(s.Formula))
	if slices.Contains(w.Types, rule.TypeRemote) && len(lacking) > 0 && !mayHold(rule.TypeRemote) {
		l.flaw(at, "never-true", "its messages wait on a transmission queue; write: type: transmission",
			"a remote queue has no %s, so this formula is never true there", lacking[0].Name)
		return
	}
	if formula.InfoOf(s.Formula).UsedAttrs&sample.QueueTable.Bits("TYPE", "USAGE") != 0 {
		fitting := slices.DeleteFunc(rule.QueueTypes(), func(t string) bool { return !mayHold(t) })
		if len(fitting) > 0 && !slices.ContainsFunc(fitting, func(t string) bool { return mayWatch(w, t) }) {
			l.flaw(at, "never-true", "write in watch: type: "+fitting[0],
				"this formula is true only for queues of the type %s, and the rule watches none", yamlfile.OrList(fitting))
			return
		}
	}
	for _, t := range rule.SoughtTypes(s.Situation) {
		if !rule.PatternsCover(w, t) {
			l.Warn(at, "skips-type", "name those queues exactly, or list the types in watch, such as type: [local, "+t+"]",
				"the patterns of a rule with actions skip queues of the type %s, for which this formula can be true", t)
		}
	}
}

// mayWatch reports whether a watch can match a queue of a type.
func mayWatch(w *rule.Watch, queueType string) bool {
	switch {
	case len(w.Types) > 0:
		return slices.Contains(w.Types, queueType)
	case queueType == rule.TypeTransmission, queueType == rule.TypeRemote:
		return len(rule.ExactNames(&w.Queue))+len(rule.SystemPatterns(w)) > 0 || rule.PatternsCover(w, queueType)
	}
	return true
}

// lintNeverTrue reports a formula that is true only for values that the watched objects cannot have.
func (l *loader) lintNeverTrue(s *parsedSituation) {
	values := formula.NewTestValues(s.Formula)
	if values == nil || formula.InfoOf(s.Formula).Calculates {
		return
	}
	reason, isFlaw := "", true
	values.ForEachCombination(func(row *sample.Row, _ []int) bool {
		if !l.used.mayTry() {
			reason = ""
			return false
		}
		if s.Formula.Eval(row) != formula.True {
			return true
		}
		sample := s.Formula.Values(row)
		reason = whyNeverSampled(s.Situation, sample)
		isFlaw = isFlaw && sample["CMDSERV"] == nil // a local runmqsc needs no command server
		return reason != ""
	})
	if reason != "" {
		l.report(isFlaw, l.At(s.formulaNode), "never-true", reason, "this formula is never true for the objects that the rule watches")
	}
}

// whyNeverSampled returns the reason why no watched object has these values, or "" if one may.
func whyNeverSampled(s *rule.Situation, values map[string]any) string {
	group, names := rule.WatchedGroup(&s.Watch), rule.WatchedNames(&s.Watch)
	for _, attr := range slices.Sorted(maps.Keys(values)) {
		text, _ := values[attr].(string)
		isOwnName := attr == strings.ToUpper(string(group)) && group != sample.GroupProbe
		isDynamic := attr == "DEFTYPE" && strings.HasSuffix(text, "DYN")
		switch {
		case isOwnName && strings.Contains(s.Formula.String(), `"`+text+`"`) && !mayMatch(&s.Watch, text):
			return fmt.Sprintf("watch does not match %q; add that name to it", text)
		case attr == "CMDSERV" && text != "RUNNING":
			return "samples come through the command server, except with a local runmqsc; the daemon alerts by itself when they fail"
		case isDynamic && len(rule.ExactNames(names)) == 0 && !slices.Contains(s.Watch.Types, rule.TypeTransmission):
			return "patterns skip dynamic queues; name the queue exactly"
		}
	}
	return ""
}

// mayMatch reports whether a watch can select an object of this name.
func mayMatch(w *rule.Watch, name string) bool {
	names := rule.WatchedNames(w)
	mayCoverSystem := names.Exactly(name) || len(rule.SystemPatterns(w)) > 0 || rule.PatternsCover(w, rule.TypeTransmission)
	return names.Match(name) && (mayCoverSystem || !strings.HasPrefix(name, "SYSTEM."))
}
