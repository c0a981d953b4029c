package rule

import (
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Suppress names what a maintenance window suppresses.
type Suppress string

// The values of the key suppress.
const (
	SuppressBoth   Suppress = ""
	SuppressAct    Suppress = "act"
	SuppressNotify Suppress = "notify"
)

// Window is a time of maintenance that begins at the times of a cron line.
type Window struct {
	Start    Schedule
	For      time.Duration
	Suppress Suppress
}

// HoursOfWindow returns a window as an entry of a calendar.
func HoursOfWindow(w Window) Hours { return Hours{window: &w} }

func isWindow(h Hours) bool { return h.window != nil }

// startIfOpen returns the start of the window that is open at t, or zero if none is open.
func (w *Window) startIfOpen(t time.Time) time.Time {
	start := w.Start.Next(t.Add(-w.For), time.Time{})
	if start.After(t) {
		return time.Time{}
	}
	return start
}

func (w *Window) toYAML() string {
	text := fmt.Sprintf("{cron: %s, for: %s", yamlText(w.Start.Cron), yamlfile.FormatDuration(w.For))
	if w.Suppress != SuppressBoth {
		text += ", suppress: " + string(w.Suppress)
	}
	return text + "}"
}

// OnlySuppresses reports whether a situation has maintenance, and all of it suppresses only one kind.
func OnlySuppresses(s *Situation, kind Suppress) bool {
	isOther := func(h Hours) bool { return !h.excludes && (h.window == nil || h.window.Suppress != kind) }
	entries := s.Maintenance.entries
	return len(entries) > 0 && !entries[0].excludes && !slices.ContainsFunc(entries, isOther)
}

// MaintenanceAt reports whether a maintenance window suppresses the situation's actions at t. alertsMutedSince
// is the time since which it has had no moment to send a new alert, or zero. That spans windows that follow each
// other, and the hours outside of Served after a window.
func MaintenanceAt(s *Situation, t time.Time) (actionsSuppressed bool, alertsMutedSince time.Time) {
	if s.Maintenance.IsEmpty() {
		return false, time.Time{}
	}
	pauses, mutes := s.Maintenance, s.Maintenance
	pauses.ignored, mutes.ignored = SuppressNotify, SuppressAct
	actionsSuppressed = pauses.Includes(t)
	for range maxChainedWindows {
		if !s.Served.Includes(t) {
			t = s.Served.since(t).Add(-time.Nanosecond)
		}
		if !mutes.Includes(t) {
			break
		}
		alertsMutedSince = mutes.since(t)
		t = alertsMutedSince.Add(-time.Nanosecond)
		if s.Served.Includes(t) { // the rule could alert then, or the search has reached its bound
			break
		}
	}
	return actionsSuppressed, alertsMutedSince
}

// NeverCloses reports whether each window starts before the previous one ends, so that the maintenance never ends.
// All days of a cron line have the same times. So it checks those of one day, and then the first of each for a year.
func NeverCloses(w *Window) bool {
	const days = 366
	spec := w.Start.cronTimes.spec // it has no changes of the clock, whose one short gap would not help
	first := spec.Next(referenceTime)
	for at := first; at.Sub(first) < days*day; {
		if at.Sub(first) > day {
			at = at.Truncate(day).Add(day - time.Second)
		}
		at = spec.Next(at)
		if isOpenBefore := spec.Next(at.Add(-w.For - time.Second)).Before(at); !isOpenBefore {
			return false
		}
	}
	return true
}
