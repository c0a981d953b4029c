package rulefile

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// lintTimes checks the times of a situation against its formulas and actions.
func (l *loader) lintTimes(s *parsedSituation, entries yamlfile.Entries, settings *sharedSettings) {
	l.lintCron(settings.sampleNode, &s.Schedule)
	if n := entries.Get("sample"); n != nil && s.Schedule.OnChange && l.group != sample.GroupQueue {
		l.flaw(l.At(n), "on-change", "leave out on_change, and write a short interval, such as sample: 10s",
			"only a queue reports its changes, so %s is only sampled %s", sample.Noun(l.group), rule.DescribeInterval(&s.Schedule))
	}
	if s.MaxWait > 0 {
		l.lintMaxWait(s, l.At(settings.maxWaitNode), entries.Key("max_wait") != nil)
	}
	if n := entries.Get("for"); n != nil && rule.IsDailyOrRarer(&s.Schedule) && s.For.Duration > 0 && s.For.Duration < 24*time.Hour {
		l.flaw(l.At(n), "period", `leave out "for"; or write an interval under "sample", and the hours under "during"`,
			"a rule with a cron line is sampled only at those times, so %s would open at the next one, a day or more later", s.Name)
	}
	for key, hours := range map[string]*rule.Calendar{"during": &s.During, "served": &s.Served} {
		if !s.hasErrors && !hours.IsNever() && !hours.Fits(&s.Schedule, s.For.Duration) {
			l.flaw(l.At(entries.Get(key)), "never-true", `widen the hours, or change "sample" and "for"`, `with its values of "sample" and "for", %s can never open within these hours`, s.Name)
		}
		l.lintAgeAtOpening(s, hours, settings.forNode != nil)
	}
	if settings.actAgainNode != nil {
		l.lintAttempts(s)
	}
	l.lintHistory(s, s.Formula, s.formulaNode, "for", s.For)
	l.lintHistory(s, s.Recovery, s.recoveryNode, "clear_for", s.ClearFor)
}

// lintMaxWait reports a situation that may take longer than max_wait to open. A reader that stops just after a
// sample goes unnoticed for the whole first interval. The default of a file may be meant for its other rules.
func (l *loader) lintMaxWait(s *parsedSituation, at yamlfile.Place, isOwn bool) {
	worst := rule.TimeToOpen(s.Situation)
	seesChangeAtOnce := s.Schedule.OnChange && l.group == sample.GroupQueue && s.For.Samples <= 1 && s.For.Duration == 0
	if worst > s.MaxWait && !seesChangeAtOnce {
		l.report(isOwn, at, "max-wait", `shorten "sample" or "for", or raise max_wait`,
			"it can take %s to notice this, but max_wait is %s", yamlfile.FormatDuration(worst), yamlfile.FormatDuration(s.MaxWait))
	}
}

// lintAttempts warns of attempts that look like a limit for a whole outage, while act_again repeats without end.
func (l *loader) lintAttempts(s *parsedSituation) {
	repeats := s.ActAgain.EverySample || s.ActAgain.After > 0
	ends := s.Until.After > 0 || s.Until.Situation != ""
	i := slices.IndexFunc(s.Actions, func(a rule.Action) bool { return a.Attempts > 0 && (!a.LimitsRuns() || !s.CountsRuns()) })
	if repeats && !ends && i >= 0 {
		l.Warn(verbPlace(l.Document, s.actionNodes[i]), "attempts-again", "until: {after: 1h} ends the repeats, but also the alert; so send the alert from a second rule with the same formula, and for: 1h",
			"the key attempts limits only the retries after a failure; act_again starts a new count each time, so this action repeats without limit")
	}
}

const (
	// maxSteadySamples is the number of samples in a row at which a value may well keep changing.
	maxSteadySamples = 6
	// steadyInterval is the interval from which a growing value may well have changed at each sample.
	steadyInterval = time.Minute
)

// lintHistory checks the history functions of a condition. key is the name of the setting wait, which belongs to it.
func (l *loader) lintHistory(s *parsedSituation, condition *formula.Formula, n *yaml.Node, key string, wait rule.Persistence) {
	if condition == nil || len(formula.InfoOf(condition).HistoryCalls) == 0 {
		return
	}
	every := rule.UsualInterval(&s.Schedule)
	for _, call := range formula.InfoOf(condition).HistoryCalls {
		if period := call.Window(); period > 0 && period < every {
			l.flaw(l.At(n), "period", "sample more often, or write a longer period",
				"%s looks back %s, but the samples are %s apart", call.Name, yamlfile.FormatDuration(period), yamlfile.FormatDuration(every))
		}
	}
	samples := max(wait.Samples, int(wait.Duration/every))
	if samples > maxSteadySamples && (formula.Assumption{Level: l.table.Gauges()}).Forces(condition, false) {
		period := min(every, rule.MaxSample/time.Duration(samples)) * time.Duration(samples)
		example := "CHANGE(CURDEPTH, %[1]q) > 0"
		if strings.Contains(condition.String(), "PUTRATE") {
			example = "CHANGE(PUTS, %[1]q) > 2 * CHANGE(GETS, %[1]q)"
		}
		help := fmt.Sprintf("compare with an earlier value, as in "+example+", and write %[2]s: 2 samples", yamlfile.FormatDuration(period), key)
		l.report(every < steadyInterval, l.At(n), "steady-change", help,
			"this needs a change at each of %d samples in a row; one sample without a change restarts the count for the key %q", samples, key)
	}
}

// idleAges are the ages that grow while nothing happens.
var idleAges = []string{"LPUTAGE", "LGETAGE", "LSTMSGAGE"}

// lintAgeAtOpening reports a limit for an age that a quiet night exceeds, so that the rule opens as soon as its hours
// begin. With the key for, its author may have meant that.
func (l *loader) lintAgeAtOpening(s *parsedSituation, hours *rule.Calendar, hasFor bool) {
	if s.hasErrors || s.Formula == nil || rule.IsDailyOrRarer(&s.Schedule) {
		return
	}
	for _, attr := range l.table.Select(formula.InfoOf(s.Formula).UsedAttrs) {
		name := attr.Name
		if !slices.Contains(idleAges, name) {
			continue
		}
		opensAfter, pause := int(rule.TimeToOpen(s.Situation).Seconds()), int(hours.LongestPause().Seconds())
		idleFor := func(seconds int) formula.Assumption {
			return formula.Assumption{Values: map[string]any{name: seconds, "CURDEPTH": 0, "MSGAGE": 0, "XQMSGSA": 0}}
		}
		isExceededAt := func(age int) bool {
			return age > opensAfter && formula.EndsBranch(s.Formula, idleFor(age), idleFor(opensAfter), 0)
		}
		if !isExceededAt(pause) {
			continue
		}
		limit := time.Duration(sort.Search(pause, isExceededAt)) * time.Second
		limit = limit.Truncate(2 * time.Second) // > and >= differ by one
		step := min(max(time.Minute, 2*rule.UsualInterval(&s.Schedule)), limit/2).Truncate(time.Second)
		help := fmt.Sprintf("write %s > %.0f, and for: %s, which counts only within the hours", name, step.Seconds(), yamlfile.FormatDuration(limit-step))
		l.report(!hasFor, l.At(s.formulaNode), "age-at-opening", help,
			"%s also grows outside the hours, so after a quiet night %s opens as soon as they begin", name, s.Name)
	}
}

// lintWindows reports the maintenance windows that suppress only something that the rule does not have.
func (l *loader) lintWindows(s *parsedSituation, windows *yaml.Node) {
	switch {
	case rule.OnlySuppresses(s.Situation, rule.SuppressAct) && !s.Acts() && s.Alert != nil:
		l.flaw(l.At(windows), "idle-window", "to suppress the alert, write: suppress: notify",
			"this window suppresses only actions, and %s has none; it alerts as usual", s.Name)
	case rule.OnlySuppresses(s.Situation, rule.SuppressNotify) && s.Acts() && s.Alert == nil && !s.CountsRuns():
		l.flaw(l.At(windows), "idle-window", "to suppress the actions, write: suppress: act",
			"this window suppresses only the alert, and %s has none; it acts as usual", s.Name)
	}
}

// cronFields describes the five fields of a cron line.
var cronFields = [...]struct {
	unit, within string
	values       int
}{{"minutes", "hour", 60}, {"hours", "day", 24}, {"days", "month", 31}, {"months", "year", 12}, {"days", "week", 7}}

// lintCron reports a step that looks like an interval, and is none: */90 runs every hour, and */45 at 0 and 45.
// A smaller step such as */7 keeps its interval at most times.
func (l *loader) lintCron(n *yaml.Node, s *rule.Schedule) {
	fields := strings.Fields(s.Cron)
	if len(fields) != len(cronFields) {
		return
	}
	if rule.HasBothDayFields(s) {
		l.Warn(l.At(n), "cron-days", `write * in one of the two fields; seven days and one weekday, as in "0 2 1-7 * SUN", must both match`,
			"this cron line has a day of the month and a weekday; it runs on every day that matches either")
	}
	for i, field := range cronFields {
		for part := range strings.SplitSeq(fields[i], ",") {
			from, digits, _ := strings.Cut(part, "/")
			step, err := strconv.Atoi(digits)
			isUneven := !strings.Contains(from, "-") && 2*step > field.values && step != field.values
			isFlaw := step > field.values || isUneven
			followsWeekday := field.within == "week" && from != "*"
			countsWeeks := field.unit == "days" && !strings.Contains(from, "-") && (step >= 7 || followsWeekday)
			if err == nil && (isFlaw || countsWeeks) {
				l.report(isFlaw, l.At(n), "cron-step", "list the times with commas, or the dates in during or maintenance; sample also takes an interval, such as sample: 90m",
					"%s does not mean every %d %s; a cron step starts again each %s", part, step, field.unit, field.within)
			}
		}
	}
}
