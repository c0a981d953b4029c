package rulefile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/config/ruleversion"
	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

// noteCronDays reports a cron line that looks like "the first Sunday", and means "the first week, and every Sunday".
func (l *loader) noteCronDays(n *yaml.Node, s *rule.Schedule) {
	if rule.HasBothDayFields(s) {
		l.Note(l.At(n), "cron-days", "write * in one of the two fields",
			"this cron line has a day of the month and a weekday; it runs on every day that matches either")
	}
}

// noteNeverTrue reports a formula that is true only for values that the watched objects cannot have.
func (l *loader) noteNeverTrue(s *parsedSituation) {
	values := formula.NewTestValues(s.Formula)
	if values == nil || formula.InfoOf(s.Formula).Calculates {
		return
	}
	reason := ""
	values.ForEachCombination(func(row *formula.Row, _ []int) bool {
		if !l.used.mayTry() {
			reason = ""
			return false
		}
		if s.Formula.Eval(row) != formula.True {
			return true
		}
		reason = whyNeverSampled(s.Situation, s.Formula.Values(row))
		return reason != ""
	})
	if reason != "" {
		l.Note(l.At(s.formulaNode), "never-true", reason, "this formula is never true for the objects that the rule watches")
	}
}

// whyNeverSampled returns the reason why no watched object has these values, or "" if one may.
func whyNeverSampled(s *rule.Situation, values map[string]any) string {
	group, names := rule.WatchedGroup(&s.Watch), rule.WatchedNames(&s.Watch)
	for _, attr := range slices.Sorted(maps.Keys(values)) {
		text, _ := values[attr].(string)
		isOwnName := attr == strings.ToUpper(string(group)) && group != formula.GroupProbe
		isDown := group == formula.GroupQMgr && attr == "STATUS" && slices.Contains([]string{"DOWN", "ENDED", "STANDBY"}, text)
		isDynamic := attr == "DEFTYPE" && strings.HasSuffix(text, "DYN")
		switch {
		case isOwnName && strings.Contains(s.Formula.String(), `"`+text+`"`) && !names.Match(text):
			return fmt.Sprintf("watch does not match %q", text)
		case isDown && !ruleversion.Of(s.Version).RunsWhileDown:
			return "only a file with version: 3 is evaluated while the queue manager is down"
		case attr == "CMDSERV" && text != "RUNNING":
			return "samples come through the command server, except with a local runmqsc; the daemon alerts by itself when they fail"
		case isDynamic && len(rule.ExactNames(names)) == 0 && !slices.Contains(s.Watch.Types, rule.TypeTransmission):
			return "patterns skip dynamic queues; name the queue exactly"
		}
	}
	return ""
}

// noteVersion3 reports how version 3 would change a situation of version 2.
func (l *loader) noteVersion3(s *parsedSituation) {
	var changes []string
	add := func(applies bool, change string) {
		if applies {
			changes = append(changes, change)
		}
	}
	actions := slices.Concat(s.Actions, s.OnClear)
	triesOnce := func(a rule.Action) bool { return a.OncePerEdge(newestVersion) }
	blankable := formula.BlankableAttrs(rule.WatchedGroup(&s.Watch))
	add(dependsOnUnknownLogic(s.Situation), "one missing value would not make the whole condition unknown")
	add(rule.UsedAttrs(s.Situation)&blankable != 0, "a time that MQ leaves blank after its start would count, and not be unknown")
	add(slices.ContainsFunc(actions, triesOnce), "a failed program or channel start would be repeated only with retry, and an interrupted program never")
	add(s.Schedule.Cron != "", "one sample of the cron line would open it by default, and until and dwell would not wait for the next")
	add(rule.NeedsNoAnswer(s.Situation), "it would go on while the queue manager is down")
	add(len(rule.ImpliedTypes(s.Situation)) > 0, "its pattern would also match aliases or remote queues")
	add(wouldLowerTriggered(s), "it would also lower a triggered queue")
	if len(changes) > 0 {
		l.Note(l.At(s.nameNode), yamlfile.CodeVersion3, strings.Join(changes, "\n"), "version 3 would treat %s differently", s.Name)
	}
}

func wouldLowerTriggered(s *parsedSituation) bool {
	upgraded := *s.Situation
	upgraded.Version = newestVersion
	lowers := slices.ContainsFunc(s.Actions, func(a rule.Action) bool { return a.Lowest() })
	return lowers && rule.WatchedGroup(&s.Watch) == formula.GroupQueue && upgraded.IntentFor(rule.Key{}).IgnoresTrigger
}

// dependsOnUnknownLogic reports whether a situation combines a term that often has no value with another.
func dependsOnUnknownLogic(s *rule.Situation) bool {
	conditions := []*formula.Formula{s.Formula}
	for _, a := range slices.Concat(s.Actions, s.OnClear) {
		conditions = append(conditions, a.OnlyIf)
	}
	joinsUnknown := func(f *formula.Formula) bool { return formula.OftenUnknown(f) && formula.InfoOf(f).Joins }
	return formula.OftenUnknown(s.Recovery) || slices.ContainsFunc(conditions, joinsUnknown)
}
