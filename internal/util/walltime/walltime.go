package walltime

import (
	"strings"
	"time"
)

// Layout is the form of a displayed date and time.
const Layout = "2006-01-02 15.04.05"

// tolerance allows for the clock of another host, and for the time that an answer takes.
const tolerance = 5 * time.Minute

// AsUTC parses a displayed date and time as if the zone were UTC.
func AsUTC(date, timeOfDay string) (time.Time, bool) {
	timeOfDay = strings.ReplaceAll(strings.TrimSpace(timeOfDay), ":", ".") // some attributes have colons
	t, err := time.ParseInLocation(Layout, strings.TrimSpace(date)+" "+timeOfDay, time.UTC)
	return t, err == nil
}

// Parse returns the time of a past event. In a repeated hour it chooses the later moment, unless that is still to come.
func Parse(date, timeOfDay string, now time.Time, zone *time.Location) (time.Time, bool) {
	wall, ok := AsUTC(date, timeOfDay)
	if !ok {
		return time.Time{}, false
	}
	return inZone(wall, now, zone), true
}

func inZone(wall, now time.Time, zone *time.Location) time.Time {
	const day = 24 * time.Hour // exceeds every offset
	offsetAt := func(t time.Time) time.Duration {
		_, seconds := t.In(zone).Zone()
		return time.Duration(seconds) * time.Second
	}
	oldOffset, newOffset := offsetAt(wall.Add(-day)), offsetAt(wall.Add(day))
	before, after := wall.Add(-oldOffset), wall.Add(-newOffset)
	fitsBefore, fitsAfter := offsetAt(before) == oldOffset, offsetAt(after) == newOffset
	if !fitsAfter || (fitsBefore && isFuture(after, now)) {
		return before.In(zone)
	}
	return after.In(zone)
}

func isFuture(t, now time.Time) bool { return t.Sub(now) > tolerance }
