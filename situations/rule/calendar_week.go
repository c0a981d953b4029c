package rule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// ordinaryMonday is any Monday.
var ordinaryMonday = time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC)

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// span is a time within the hours, measured from the start of a Monday.
type span struct{ from, to time.Duration }

// appendSpan adds a span, or extends the last one by it.
func appendSpan(list []span, s span) []span {
	if last := len(list) - 1; last >= 0 && list[last].to == s.from {
		list[last].to = s.to
		return list
	}
	return append(list, s)
}

// ordinaryWeek returns the times within the hours in a week without dates and changes of the clock.
func (c *Calendar) ordinaryWeek() (list []span) {
	plain := Calendar{entries: slices.Clone(c.entries), edges: c.edges, loc: time.UTC}
	for i := range plain.entries {
		plain.entries[i].dates = nil
	}
	for at := ordinaryMonday; at.Sub(ordinaryMonday) < week; {
		next := plain.edgeAfter(at)
		if plain.Includes(at) {
			list = appendSpan(list, span{at.Sub(ordinaryMonday), next.Sub(ordinaryMonday)})
		}
		at = next
	}
	return list
}

// threeWeeks repeats the ordinary week, so that each span and each gap appears whole.
func (c *Calendar) threeWeeks() (list []span) {
	for n := range time.Duration(3) {
		for _, s := range c.week {
			list = appendSpan(list, span{s.from + n*week, s.to + n*week})
		}
	}
	return list
}

func includesDates(h Hours) bool { return !h.excludes && len(h.dates) > 0 }

// IsNever reports whether the exclusions leave no time at all.
func (c *Calendar) IsNever() bool {
	mayInclude := c.IsEmpty() || slices.ContainsFunc(c.entries, isWindow) || slices.ContainsFunc(c.entries, includesDates)
	return !mayInclude && len(c.week) == 0
}

// IsAlways reports whether stated hours leave out no time at all. In doubt it returns false.
func (c *Calendar) IsAlways() bool {
	excludesDates := func(h Hours) bool { return h.excludes && len(h.dates) > 0 }
	return !c.IsEmpty() && slices.Equal(c.week, []span{{0, week}}) && !slices.ContainsFunc(c.entries, excludesDates)
}

// Fits reports whether a schedule has a time within the hours, and whether they last long enough for a wait. In doubt
// it returns true.
func (c *Calendar) Fits(schedule *Schedule, wait time.Duration) bool {
	if c.IsEmpty() || slices.ContainsFunc(c.entries, includesDates) {
		return true
	}
	isLongEnough := func(s span) bool { return s.to-s.from > min(wait, week) }
	if !slices.ContainsFunc(c.threeWeeks(), isLongEnough) {
		return false
	}
	if !IsDailyOrRarer(schedule) {
		return true
	}
	const times = 28 // a yearly line falls on each weekday
	at := referenceTime
	for range times {
		if at = schedule.Next(at, time.Time{}); c.Includes(at) {
			return true
		}
	}
	return false
}

// LongestPause returns the longest time that fits both into some hours of an ordinary week and into the gap before them.
func (c *Calendar) LongestPause() (longest time.Duration) {
	list := c.threeWeeks()
	for i := 1; i < len(list); i++ {
		longest = max(longest, min(list[i].to-list[i].from, list[i].from-list[i-1].to))
	}
	return longest
}

// ExcludesTooEarly reports whether whole days are excluded before the weekly hours that they seem meant to limit, as in
// ["!Sat-Sun", "08:00-18:00"]. Those hours then add to "always".
func (c *Calendar) ExcludesTooEarly() bool {
	if c.IsEmpty() || !c.entries[0].excludes || !c.entries[0].isWholeDay() {
		return false
	}
	var excluded [7]bool
	for i := range c.entries {
		for weekday, isListed := range c.entries[i].weekdays {
			if isListed && !c.entries[i].excludes && !excluded[weekday] {
				return true
			}
			excluded[weekday] = excluded[weekday] || isListed
		}
	}
	return false
}

// MissedMorning returns the morning that nights on several weekdays leave out after whole days, such as Mon 00:00-08:00
// for ["Mon-Fri 18:00-08:00", "Sat-Sun"], or "".
func (c *Calendar) MissedMorning() string {
	for _, h := range c.entries {
		if h.excludes || h.to <= minutesPerDay || h.to >= 2*minutesPerDay {
			continue
		}
		for _, s := range c.threeWeeks() {
			end := ordinaryMonday.Add(s.to)
			if s.to%day == 0 && s.to < 3*week && h.weekdays[end.Weekday()] && h.weekdays[(end.Weekday()+1)%7] {
				return end.Format("Mon 15:04-") + end.Add(time.Duration(h.to)*time.Minute).Format("15:04")
			}
		}
	}
	return ""
}

// describeWeek returns the hours of a week without dates: a heading, and a line for each run of equal days. It returns
// nothing for a calendar with windows.
func (c *Calendar) describeWeek() []string {
	if c.IsEmpty() || slices.ContainsFunc(c.entries, isWindow) {
		return nil
	}
	zone := c.loc.String()
	if c.loc == time.Local {
		zone = "the host's time zone"
	}
	heading := "the week in " + zone
	if slices.ContainsFunc(c.entries, func(h Hours) bool { return len(h.dates) > 0 }) {
		heading += ", except on the dates"
	}
	lines, first := []string{heading + ":"}, time.Duration(0)
	for at := first; at < week; at += day {
		hours := c.describeDay(at)
		if at+day < week && c.describeDay(at+day) == hours {
			continue
		}
		days := slices.Compact([]string{ordinaryMonday.Add(first).Format("Mon"), ordinaryMonday.Add(at).Format("Mon")})
		lines = append(lines, fmt.Sprintf("  %-7s %s", strings.Join(days, "-"), hours))
		first = at + day
	}
	return lines
}

func (c *Calendar) describeDay(midnight time.Duration) string {
	var ranges []string
	for _, s := range c.week {
		if from, to := int(max(s.from-midnight, 0).Minutes()), int(min(s.to-midnight, day).Minutes()); from < to {
			ranges = append(ranges, fmt.Sprintf("%02d:%02d-%02d:%02d", from/60, from%60, to/60, to%60))
		}
	}
	return cmp.Or(strings.Join(ranges, ", "), "never")
}
