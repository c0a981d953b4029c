package rule

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/situations/yamlfile"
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
// is the start of a window that suppresses its alerts, or zero.
func MaintenanceAt(s *Situation, t time.Time) (actionsSuppressed bool, alertsMutedSince time.Time) {
	for i := range s.Maintenance {
		w := &s.Maintenance[i]
		start := w.startIfOpen(t)
		switch {
		case start.IsZero():
		case !w.Notify:
			actionsSuppressed = true
		case alertsMutedSince.IsZero() || start.Before(alertsMutedSince):
			alertsMutedSince = start
		}
	}
	return actionsSuppressed, alertsMutedSince
}

// ExampleStarts returns some starts of a window. They are enough for a yearly one to fall on each day of the week.
func ExampleStarts(w *Window) []time.Time {
	const count = 12
	var starts []time.Time
	for at := w.Start.Next(referenceTime, time.Time{}); !at.IsZero() && len(starts) < count; at = w.Start.Next(at, time.Time{}) {
		starts = append(starts, at)
	}
	return starts
}

// NeverCloses reports whether each window starts before the previous one ends, so that the maintenance
// never ends. It checks 20 consecutive windows.
func NeverCloses(w *Window) bool {
	at := w.Start.Next(referenceTime, time.Time{})
	for range 20 {
		next := w.Start.Next(at, time.Time{})
		if next.IsZero() || next.Sub(at) > w.For {
			return false
		}
		at = next
	}
	return true
}
