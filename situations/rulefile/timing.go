package rulefile

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// readSharedSettings reads the keys that defaults and situations share. They override the values in c.
func (l *loader) readSharedSettings(entries yamlfile.Entries, c sharedSettings) sharedSettings {
	if n := entries.Get("sample"); n != nil {
		if s, ok := l.readSample(n); ok {
			c.schedule, c.sampleNode = s, n
		}
	}
	if n := entries.Get("for"); n != nil {
		c.openAfter, c.forNode = l.readPersistence(n, "for"), n
	}
	if n := entries.Get("clear_for"); n != nil {
		c.clearAfter, c.clearForNode = l.readPersistence(n, "clear_for"), n
	}
	if n := entries.Get("max_wait"); n != nil {
		c.maxWait, c.maxWaitNode = l.Duration(n, "max_wait"), n
	}
	if n := entries.Get("distribution"); n != nil {
		c.distribution = l.readNames(n, "distribution", true)
	}
	if n := entries.Get("act_on"); n != nil {
		c.firstItem = l.OneOf(n, "act_on", []string{"each_item", "first_item"}) == "first_item"
	}
	if n := entries.Get("act_at"); n != nil {
		l.OneOf(n, "act_at", []string{"managed_system"})
	}
	if n := entries.Get("act_again"); n != nil {
		c.actAgain, c.actAgainNode = l.readActAgain(n), n
	}
	return c
}

// openAtOnceByClock makes one sample enough for a rule that the clock drives, unless the rule states more.
// A second sample of a daily cron line would come a day late, so the file's defaults apply only with their own sample.
func (l *loader) openAtOnceByClock(entries yamlfile.Entries, c *sharedSettings) {
	isCronRule := c.schedule.Cron != "" && !l.isBuiltIn
	isWindow := entries.Key("during") != nil && entries.Key("formula") == nil
	if !isCronRule && !isWindow {
		return
	}
	ignoresDefaults := isWindow || entries.Key("sample") != nil
	if c.forNode == nil || (ignoresDefaults && entries.Key("for") == nil) {
		c.openAfter = rule.Persistence{Samples: 1}
	}
	if ignoresDefaults && entries.Key("clear_for") == nil {
		c.clearAfter = rule.Persistence{Samples: 1}
	}
}

// deriveTimes sets the defaults that follow from a situation's formula and actions.
func deriveTimes(s *parsedSituation, settings *sharedSettings) {
	if s.Formula != nil && len(formula.InfoOf(s.Formula).HistoryCalls) > 0 {
		level := formula.Assumption{Level: ^uint64(0), LevelFor: rule.UsualInterval(&s.Schedule) * 3 / 2}
		s.NeedsChange = level.Forces(s.Formula, false)
	}
	if s.NeedsChange && settings.forNode == nil { // a single jump is true at only one sample
		s.For = rule.Persistence{Samples: 1}
	}
	if rule.IsDailyOrRarer(&s.Schedule) && len(s.Actions) > 0 && settings.actAgainNode == nil { // a nightly job runs every night
		s.ActAgain.EverySample = true
	}
}

func (l *loader) readSample(n *yaml.Node) (rule.Schedule, bool) {
	m := yamlfile.Follow(n)
	if m.Kind != yaml.MappingNode {
		return l.readSampleText(n, "sample")
	}
	entries := l.Mapping(n, placeSample, "")
	every := entries.Get("every")
	if every == nil {
		l.Fail(l.At(n), "missing", "write: sample: {every: 5m, on_change: true}", `sample needs the key "every"`)
		return rule.Schedule{}, false
	}
	s, ok := l.readSampleText(every, "every")
	if c := entries.Get("on_change"); c != nil {
		s.OnChange = l.Boolean(c, "on_change")
	}
	return s, ok
}

func (l *loader) readSampleText(n *yaml.Node, name string) (rule.Schedule, bool) {
	text, ok := l.Scalar(n, name, "write: "+name+": 5m")
	if !ok {
		return rule.Schedule{}, false
	}
	s, mistake := parseSample(text, l.loc)
	if mistake != nil {
		code := "duration"
		if isCron(text) {
			code = "cron"
		}
		l.Fail(l.At(n), code, mistake.Help, "%s", mistake.Message)
		return rule.Schedule{}, false
	}
	if s.Every > 0 && s.Every < rule.ShortestSample {
		l.Warn(l.At(n), "short-sample", "", "a sample every %s is a load on the queue manager; %s or more is usual",
			yamlfile.FormatDuration(s.Every), yamlfile.FormatDuration(rule.ShortestSample))
	}
	return s, true
}

func (l *loader) readActAgain(n *yaml.Node) rule.ActAgain {
	if m := yamlfile.Follow(n); m.Kind == yaml.MappingNode {
		entries := l.Mapping(n, placeActAgain, "")
		if a := entries.Get("after"); a != nil {
			return rule.ActAgain{After: l.Duration(a, "after")}
		}
		l.Fail(l.At(n), "missing", "write: act_again: {after: 30m}", `act_again needs the key "after"`)
		return rule.ActAgain{}
	}
	return rule.ActAgain{EverySample: l.OneOf(n, "act_again", []string{"after_false", "every_sample"}) == "every_sample"}
}

func (l *loader) readPersistence(n *yaml.Node, name string) rule.Persistence {
	out := rule.Persistence{Samples: 1}
	s, ok := l.Scalar(n, name, "write: "+name+": 2 samples")
	if !ok {
		return out
	}
	p, mistake := parsePersistence(s)
	if mistake != nil {
		l.Fail(l.At(n), "duration", mistake.Help, "%s", mistake.Message)
		return out
	}
	return p
}

var samplesPattern = regexp.MustCompile(`^([0-9]+) ?samples?$`)

// maxSamples is the largest number of samples that the key `for` accepts.
const maxSamples = 10000

// parsePersistence reads "2 samples" or a duration.
func parsePersistence(s string) (rule.Persistence, *yamlfile.Mistake) {
	s = strings.Join(strings.Fields(s), " ") // also normalizes Unicode spaces
	if m := samplesPattern.FindStringSubmatch(s); m != nil {
		n, err := strconv.Atoi(m[1])
		if err != nil || n < 1 || n > maxSamples {
			return rule.Persistence{}, &yamlfile.Mistake{Message: fmt.Sprintf("%s: the number of samples must be from 1 to %d", s, maxSamples)}
		}
		return rule.Persistence{Samples: n}, nil
	}
	if yamlfile.IsNumber(s) {
		return rule.Persistence{}, &yamlfile.Mistake{Message: s + " has no unit", Help: fmt.Sprintf("write %s samples or %ss", s, s)}
	}
	d, mistake := yamlfile.ParseDuration(s)
	if mistake != nil {
		if mistake.Help == "" || mistake.Help == wording.DurationHelp {
			mistake.Help = "write 2 samples or 90s"
		}
		return rule.Persistence{}, mistake
	}
	return rule.Persistence{Samples: 1, Duration: d}, nil
}

// parseSample reads the text form of a sample: an interval or a cron line.
func parseSample(s string, loc *time.Location) (rule.Schedule, *yamlfile.Mistake) {
	s = strings.TrimSpace(s)
	if isCron(s) {
		sched, err := rule.ParseCron(s, loc)
		if err != nil {
			return rule.Schedule{}, &yamlfile.Mistake{Message: s + ": " + err.Error(), Help: cronHelp(err, `write "*/5 * * * *" or 5m`)}
		}
		return sched, nil
	}
	d, mistake := yamlfile.ParseDuration(s)
	if mistake != nil {
		return rule.Schedule{}, mistake
	}
	if d < rule.MinSample {
		return rule.Schedule{}, &yamlfile.Mistake{Message: fmt.Sprintf("%s is too short; the shortest interval is %s", s, yamlfile.FormatDuration(rule.MinSample))}
	}
	return rule.Schedule{Every: d}, nil
}

// cronHelp returns the cure for an error in a cron line, or else the example.
func cronHelp(err error, example string) string {
	switch {
	case errors.Is(err, rule.ErrMonthEnd):
		return `use the start of the next month, "0 0 1 * *"; or list the dates, such as "2027-01-31, 2027-02-28", under "maintenance", or under "during" with a daily cron line`
	case errors.Is(err, rule.ErrNthWeekday):
		return `name seven days and one weekday: "0 22 8-14 * FRI" is the second Friday; a cron line cannot name the last Friday of a month`
	}
	return example
}

// isCron reports whether a text is a cron line rather than an interval.
func isCron(s string) bool {
	return strings.HasPrefix(s, "@") || strings.Contains(s, "TZ=") || strings.ContainsAny(s, "*") || len(strings.Fields(s)) > 2
}
