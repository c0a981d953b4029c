package rulefile

import (
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
)

const maxWindowLength = 7 * 24 * time.Hour

// readHours reads the key served or during: one text, or a list of them.
func (l *loader) readHours(n *yaml.Node, key string) rule.Calendar {
	return l.readCalendar(n, key, l.List(n, key), func(item *yaml.Node) (rule.Hours, bool) { return l.readHoursText(item, key) })
}

// readMaintenance reads hours like readHours, among which there may be windows.
func (l *loader) readMaintenance(s *parsedSituation, n *yaml.Node) {
	const key = "maintenance"
	nodes := []*yaml.Node{n}
	if list := yamlfile.Follow(n); list.Kind == yaml.SequenceNode {
		nodes = list.Content
	}
	s.Maintenance = l.readCalendar(n, key, nodes, func(item *yaml.Node) (rule.Hours, bool) {
		if yamlfile.Follow(item).Kind != yaml.MappingNode {
			return l.readHoursText(item, key)
		}
		w, ok := l.readWindow(item, s.Acts())
		return rule.HoursOfWindow(w), ok
	})
	if s.Maintenance.IsAlways() {
		l.flaw(l.At(n), "constant", "to stop the rule, write enabled: false", "this maintenance never ends")
	}
}

// readCalendar reads the entries of the key whose value is n.
func (l *loader) readCalendar(n *yaml.Node, key string, nodes []*yaml.Node, read func(*yaml.Node) (rule.Hours, bool)) rule.Calendar {
	if len(nodes) > rule.MaxHours {
		l.Fail(l.At(n), "too-long", "remove the dates that have passed, or join dates with commas", "%s has more than %d entries", key, rule.MaxHours)
		return rule.Calendar{}
	}
	var entries []rule.Hours
	for _, item := range nodes {
		h, ok := read(item)
		if !ok {
			return rule.Calendar{}
		}
		entries = append(entries, h)
	}
	c := rule.NewCalendar(entries, l.loc)
	_, mistake := rule.CheckZones(entries)
	switch morning := c.MissedMorning(); {
	case mistake != nil:
		l.Fail(l.At(n), "timezone", mistake.Help, "%s", mistake.Message)
	case c.IsNever():
		l.flaw(l.At(n), "never-true", "the last matching entry wins, so write the wider entry first", "the exclusions leave no time in %s", key)
	case c.ExcludesTooEarly():
		l.Warn(l.At(n), "hours-order", `write the hours first, and their exclusions last: ["08:00-18:00", "!Sat-Sun"]`,
			"a list that begins with an exclusion covers all other times, so the hours after the exclusion have no effect")
	case morning != "":
		l.Warn(l.At(n), "missed-morning", `for all times outside the office hours, exclude those: "!Mon-Fri 08:00-18:00"`,
			"%s leaves out %s, because a night belongs to the day on which it begins", key, morning)
	}
	return c
}

func (l *loader) readHoursText(n *yaml.Node, key string) (rule.Hours, bool) {
	text, ok := l.Scalar(n, key, "write: "+key+`: "Mon-Fri 06:00-20:00"`)
	if !ok {
		return rule.Hours{}, false
	}
	h, mistake := rule.ParseHours(text)
	if mistake != nil {
		l.Fail(l.At(n), key, mistake.Help, "%s", mistake.Message)
	}
	return h, mistake == nil
}

// readWindow reads a window. By default it suppresses all that the rule does.
func (l *loader) readWindow(n *yaml.Node, ruleActs bool) (w rule.Window, ok bool) {
	entries := l.Mapping(n, placeMaintenance, `write: - {cron: "0 3 * * 0", for: 2h}`)
	if entries == nil {
		return w, false
	}
	problemsBefore := l.Count()
	if v := entries.Get("cron"); v == nil {
		l.Fail(l.At(n), "missing", `write: cron: "0 3 * * 0"`, "a window needs the key cron, which sets when it begins")
	} else if text, isScalar := l.Scalar(v, "cron", `write: cron: "0 3 * * 0"`); isScalar {
		start, err := rule.ParseCron(text, l.loc)
		switch {
		case err != nil:
			l.Fail(l.At(v), "cron", cronHelp(err, `write: cron: "0 3 * * 0"`), "%s: %s", text, err)
		case start.Cron == "":
			l.Fail(l.At(v), "cron", `write: cron: "0 3 * * 0"`, "a window must begin at a time of day, not at an interval")
		}
		l.lintCron(v, &start)
		w.Start = start
	}
	if v := entries.Get("for"); v == nil {
		l.Fail(l.At(n), "missing", "write: for: 2h", `a window needs the key "for", which sets its length`)
	} else {
		w.For = l.Duration(v, "for")
		if w.For > maxWindowLength {
			l.Fail(l.At(v), "duration", `write dates instead, such as "2027-12-20..2028-01-05"; or a cron line for all its days, with for: 1d`,
				"a window may last at most %s", yamlfile.FormatDuration(maxWindowLength))
		} else if w.For <= 0 && l.Count() == problemsBefore {
			l.Fail(l.At(v), "duration", "write: for: 2h", "this window is too short")
		}
	}
	if !ruleActs {
		w.Suppress = rule.SuppressNotify
	}
	if v := entries.Get("suppress"); v != nil {
		w.Suppress = rule.Suppress(l.OneOf(v, "suppress", []string{"act", "notify"}))
	}
	ok = l.Count() == problemsBefore
	if ok && rule.NeverCloses(&w) {
		l.flaw(l.At(n), "constant", `make "for" shorter than the time between two starts; to stop the rule, write enabled: false`,
			"this window never closes: it begins again before it ends")
	}
	return w, ok
}
