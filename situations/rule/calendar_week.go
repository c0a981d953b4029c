package rule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// ordinaryMonday begins a week before all dates that an entry can name.
var ordinaryMonday = time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC)

const week = 7 * 24 * time.Hour

// span is a time within the hours, on the wall clock.
type span struct{ from, to time.Time }

// spans returns the times within the hours between two midnights, as they are without summer time.
func (c *Calendar) spans(from, to time.Time) (list []span) {
	plain := Calendar{entries: c.entries, edges: c.edges, loc: time.UTC}
	for at, next := from, from; at.Before(to); at = next {
		next = plain.edgeAfter(at)
		switch {
		case !plain.Includes(at):
		case len(list) > 0 && list[len(list)-1].to.Equal(at):
			list[len(list)-1].to = next
		default:
			list = append(list, span{at, next})
		}
	}
	return list
}

func includesDates(h Hours) bool { return !h.excludes && len(h.dates) > 0 }

// IsNever reports whether the exclusions leave no time at all.
func (c *Calendar) IsNever() bool {
	mayInclude := c.IsEmpty() || slices.ContainsFunc(c.entries, isWindow) || slices.ContainsFunc(c.entries, includesDates)
	return !mayInclude && len(c.spans(ordinaryMonday, ordinaryMonday.Add(week))) == 0
}

// IsAlways reports whether stated hours leave out no time at all. In doubt it returns false.
func (c *Calendar) IsAlways() bool {
	isIrregular := func(h Hours) bool { return isWindow(h) || (h.excludes && len(h.dates) > 0) }
	if c.IsEmpty() || slices.ContainsFunc(c.entries, isIrregular) {
		return false
	}
	list := c.spans(ordinaryMonday, ordinaryMonday.Add(week))
	return len(list) == 1 && list[0].to.Sub(list[0].from) == week
}

// Fits reports whether a schedule has a time within the hours, and whether they last long enough for a wait. In doubt
// it returns true.
func (c *Calendar) Fits(schedule *Schedule, wait time.Duration) bool {
	if c.IsEmpty() || slices.ContainsFunc(c.entries, includesDates) {
		return true
	}
	isLongEnough := func(s span) bool { return s.to.Sub(s.from) > min(wait, week) }
	if !slices.ContainsFunc(c.spans(ordinaryMonday, ordinaryMonday.Add(2*week)), isLongEnough) {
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
	if c.IsEmpty() {
		return 0
	}
	list := c.spans(ordinaryMonday, ordinaryMonday.Add(3*week))
	for i := 1; i < len(list); i++ {
		longest = max(longest, min(list[i].to.Sub(list[i].from), list[i].from.Sub(list[i-1].to)))
	}
	return longest
}

// ExcludesTooEarly reports whether whole days are excluded before the weekly hours that they seem meant to limit, as in
// ["!Sat-Sun", "08:00-18:00"]. Those hours then add to "always".
func (c *Calendar) ExcludesTooEarly() bool {
	if c.IsEmpty() || !c.entries[0].excludes || c.entries[0].to-c.entries[0].from < minutesPerDay {
		return false
	}
	var excluded [7]bool
	for i := range c.entries {
		for day, isListed := range c.entries[i].weekdays {
			if isListed && !c.entries[i].excludes && !excluded[day] {
				return true
			}
			excluded[day] = excluded[day] || isListed
		}
	}
	return false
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
	lines, first := []string{heading + ":"}, ordinaryMonday
	for day := ordinaryMonday; day.Sub(ordinaryMonday) < week; day = day.AddDate(0, 0, 1) {
		hours, next := c.describeDay(day), day.AddDate(0, 0, 1)
		if next.Weekday() != time.Monday && c.describeDay(next) == hours {
			continue
		}
		days := strings.Join(slices.Compact([]string{first.Format("Mon"), day.Format("Mon")}), "-")
		lines = append(lines, fmt.Sprintf("  %-7s %s", days, hours))
		first = next
	}
	return lines
}

func (c *Calendar) describeDay(midnight time.Time) string {
	var ranges []string
	for _, s := range c.spans(midnight, midnight.AddDate(0, 0, 1)) {
		ranges = append(ranges, s.from.Format("15:04-")+strings.Replace(s.to.Format("15:04"), "00:00", "24:00", 1))
	}
	return cmp.Or(strings.Join(ranges, ", "), "never")
}
