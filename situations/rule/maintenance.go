package rule

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Window is a time in which a situation does not act, or does not alert.
type Window struct {
	Start  Schedule // a cron line
	For    time.Duration
	Notify bool // the window suppresses alerts instead of actions
}

// startIfOpen returns the start of the window that is open at t, or zero if none is open.
func (w *Window) startIfOpen(t time.Time) time.Time {
	start := w.Start.Next(t.Add(-w.For), time.Time{})
	if start.After(t) {
		return time.Time{}
	}
	return start
}

func (w *Window) toYAML() string {
	suppress := "act"
	if w.Notify {
		suppress = "notify"
	}
	return fmt.Sprintf("{cron: %s, for: %s, suppress: %s}", yamlText(w.Start.Cron), yamlfile.FormatDuration(w.For), suppress)
}

// MaintenanceAt reports whether a maintenance window suppresses the situation's actions at t. alertsMutedSince
// is the time since which it has had no moment to send a new alert, or zero. That spans windows that follow each
// other, and the hours outside of Served after a window.
func MaintenanceAt(s *Situation, t time.Time) (actionsSuppressed bool, alertsMutedSince time.Time) {
	if len(s.Maintenance) == 0 {
		return false, time.Time{}
	}
	actionsSuppressed = !s.windowStart(t, false).IsZero()
	const maxChainedWindows = 32
	for range maxChainedWindows {
		start := s.windowStart(s.Served.lastExpected(t), true)
		if start.IsZero() {
			break
		}
		alertsMutedSince, t = start, start.Add(-time.Nanosecond)
	}
	return actionsSuppressed, alertsMutedSince
}

// windowStart returns the earliest start of the windows that are open at t, or zero. notify selects those that
// suppress alerts, or else those that suppress actions.
func (s *Situation) windowStart(t time.Time, notify bool) (earliest time.Time) {
	for i := range s.Maintenance {
		if w := &s.Maintenance[i]; w.Notify == notify {
			if start := w.startIfOpen(t); !start.IsZero() && (earliest.IsZero() || start.Before(earliest)) {
				earliest = start
			}
		}
	}
	return earliest
}

// NeverCloses reports whether each window starts before the previous one ends, so that the maintenance never ends.
// All days of a cron line have the same times. So it checks those of one day, and then the first of each for a year.
func NeverCloses(w *Window) bool {
	const day, days = 24 * time.Hour, 366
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
