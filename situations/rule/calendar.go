package rule

import (
	"slices"
	"strings"
	"time"
)

// Calendar has the hours of one of the keys served, during and maintenance. The last entry that covers a moment
// decides. If none does, the moment is included only if the list is empty, or begins with an exclusion.
type Calendar struct {
	entries []Hours
	loc     *time.Location
	// edges are the sorted minutes of the day at which an entry may begin or end.
	edges []int
	// week has the times within the hours in a week without dates. It is nil for a calendar with windows.
	week []span
	// ignored selects the windows that do not count.
	ignored Suppress
}

// NewCalendar returns the calendar of some entries. It has the zone that one of them names, or else loc.
func NewCalendar(entries []Hours, loc *time.Location) Calendar {
	c := Calendar{entries: entries, loc: loc, edges: []int{0}}
	for i := range entries {
		h := &entries[i]
		if h.zone != nil {
			c.loc = h.zone
		}
		c.edges = append(c.edges, h.from, h.to%minutesPerDay)
	}
	slices.Sort(c.edges)
	c.edges = slices.Compact(c.edges)
	if !slices.ContainsFunc(entries, isWindow) {
		c.week = c.ordinaryWeek()
	}
	return c
}

// IsEmpty reports whether the rule states no hours.
func (c *Calendar) IsEmpty() bool { return len(c.entries) == 0 }

// Includes reports whether a moment is within the hours.
func (c *Calendar) Includes(t time.Time) bool {
	if c.IsEmpty() {
		return true
	}
	day, minute := splitDay(latestWallTime(t, c.loc)) // so the hours neither begin nor end twice when the clocks go back
	for i := len(c.entries) - 1; i >= 0; i-- {
		h := &c.entries[i]
		if h.covers(day, minute) || !c.windowStart(h, t).IsZero() {
			return !h.excludes
		}
	}
	return c.entries[0].excludes
}

// windowStart returns the start of an entry's window if that counts and is open at t, or else zero.
func (c *Calendar) windowStart(h *Hours, t time.Time) time.Time {
	if h.window == nil || (h.window.Suppress == c.ignored && c.ignored != SuppressBoth) {
		return time.Time{}
	}
	return h.window.startIfOpen(t)
}

// maxEdges bounds a search for the next or the last change. It covers a year of a calendar with four times of day.
const maxEdges = 2000

// maxChainedWindows bounds a search through windows that follow each other, each of which costs more than an edge.
const maxChainedWindows = 32

// NextChange returns the first moment after t at which the hours begin or end. It returns zero if it finds none.
// It does not apply to windows.
func (c *Calendar) NextChange(t time.Time) time.Time {
	if c.IsEmpty() {
		return time.Time{}
	}
	isIncluded, at := c.Includes(t), t
	for range maxEdges {
		at = c.edgeAfter(at)
		if c.Includes(at) != isIncluded {
			return at
		}
	}
	return time.Time{}
}

// since returns the moment from which t has been within the hours, or outside them, without a break. At the end of its
// search, it returns the moment that it has reached. It finds the start of a window, but not its end.
func (c *Calendar) since(t time.Time) (start time.Time) {
	isIncluded, windows := c.Includes(t), 0
	for range maxEdges {
		start = c.edgeUpTo(t)
		if window := c.lastWindowStart(t); !window.Before(start) {
			start = window
			windows++
		}
		t = start.Add(-time.Nanosecond)
		if windows == maxChainedWindows || c.Includes(t) != isIncluded {
			break
		}
	}
	return start
}

// edgeAfter returns the first moment after t at which an entry may begin or end.
func (c *Calendar) edgeAfter(t time.Time) time.Time {
	midnight, minute := splitDay(latestWallTime(t, c.loc))
	next := minutesPerDay
	if i, _ := slices.BinarySearch(c.edges, minute+1); i < len(c.edges) {
		next = c.edges[i]
	}
	return firstMomentAt(midnight.Add(time.Duration(next)*time.Minute), c.loc)
}

// edgeUpTo returns the last moment up to t at which an entry may have begun or ended.
func (c *Calendar) edgeUpTo(t time.Time) time.Time {
	midnight, minute := splitDay(latestWallTime(t, c.loc))
	i, _ := slices.BinarySearch(c.edges, minute+1)
	return firstMomentAt(midnight.Add(time.Duration(c.edges[i-1])*time.Minute), c.loc)
}

// lastWindowStart returns the latest start of the windows that are open at t, or zero.
func (c *Calendar) lastWindowStart(t time.Time) (last time.Time) {
	for i := range c.entries {
		if start := c.windowStart(&c.entries[i], t); start.After(last) {
			last = start
		}
	}
	return last
}

// splitDay splits a wall clock time, expressed as UTC, into its midnight and the minutes since.
func splitDay(wall time.Time) (midnight time.Time, minute int) {
	midnight = wall.Truncate(minutesPerDay * time.Minute)
	return midnight, int(wall.Sub(midnight) / time.Minute)
}

// In returns t in the time zone of stated hours.
func (c *Calendar) In(t time.Time) time.Time { return t.In(c.loc) }

// DatesHavePassed reports whether the calendar names dates, and all of them lie before now.
func (c *Calendar) DatesHavePassed(now time.Time) bool {
	var end time.Time
	for i := range c.entries {
		for _, dates := range c.entries[i].dates {
			if last := dates.last.Add(time.Duration(c.entries[i].to) * time.Minute); last.After(end) {
				end = last
			}
		}
	}
	return !end.IsZero() && !latestWallTime(now, c.loc).Before(end)
}

// fileZone returns the name of the rule file's time zone if the calendar depends on it, or else "".
func (c *Calendar) fileZone() string {
	if i := slices.IndexFunc(c.entries, isWindow); i >= 0 {
		return c.entries[i].window.Start.zone()
	}
	if c.IsEmpty() || slices.ContainsFunc(c.entries, func(h Hours) bool { return h.zone != nil }) {
		return ""
	}
	return c.loc.String()
}

// String returns the hours as written.
func (c *Calendar) String() string {
	texts := make([]string, len(c.entries))
	for i := range c.entries {
		texts[i] = c.entries[i].text
	}
	return strings.Join(texts, ", ")
}

func (c *Calendar) toYAML() string {
	texts := make([]string, len(c.entries))
	for i := range c.entries {
		texts[i] = c.entries[i].toYAML()
	}
	if len(texts) == 1 {
		return texts[0]
	}
	return "[" + strings.Join(texts, ", ") + "]"
}
