package rulefile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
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
		isDynamic := attr == "DEFTYPE" && strings.HasSuffix(text, "DYN")
		switch {
		case isOwnName && strings.Contains(s.Formula.String(), `"`+text+`"`) && !names.Match(text):
			return fmt.Sprintf("watch does not match %q", text)
		case attr == "CMDSERV" && text != "RUNNING":
			return "samples come through the command server, except with a local runmqsc; the daemon alerts by itself when they fail"
		case isDynamic && len(rule.ExactNames(names)) == 0 && !slices.Contains(s.Watch.Types, rule.TypeTransmission):
			return "patterns skip dynamic queues; name the queue exactly"
		}
	}
	return ""
}
