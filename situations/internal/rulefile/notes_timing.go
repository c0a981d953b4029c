package rulefile

import (
	"fmt"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
	"github.com/situationd/situationd/situations/yamlfile"
)

// maxSteadySamples is the number of samples in a row at which a value may well keep changing.
const maxSteadySamples = 6

// noteSteadyChange reports a trend that must last for so many samples that a level one will interrupt it.
// key is the name of the setting wait, which belongs to the condition.
func (l *loader) noteSteadyChange(s *parsedSituation, condition *formula.Formula, n *yaml.Node, key string, wait rule.Persistence) {
	every := s.Schedule.Every
	if condition == nil || n == nil || every <= 0 {
		return
	}
	samples := max(wait.Samples, int(wait.Duration/every))
	if samples <= maxSteadySamples || !formula.FailsWhenLevel(condition) {
		return
	}
	longer := min(every, rule.MaxSample/time.Duration(samples)) * time.Duration(samples) / 2
	l.Note(l.At(n), "steady-change", fmt.Sprintf("compare fewer samples that are further apart: sample: %s, and %s: 2 samples", yamlfile.FormatDuration(longer), key),
		"this needs a change at each of %d samples in a row; one sample without a change starts the count of %s again", samples, key)
}

// noteCronEnd reports a cron rule whose author seems to expect it to clear between the times of its line.
func (l *loader) noteCronEnd(s *parsedSituation, entries yamlfile.Entries) {
	hasEnd := s.Until.After > 0
	if s.Schedule.Cron == "" || hasEnd || rule.RunsEveryHour(&s.Schedule) {
		return
	}
	help := "add a time limit, such as until: {after: 3h}"
	switch {
	case rule.LooksLikeHours(&s.Schedule):
		help = `for hours of the day, write an interval in sample, and for example: during: "Mon-Fri 08:00-18:00"`
	case s.Recovery == nil:
		return
	}
	at := s.nameNode
	if n := entries.Get("sample"); n != nil {
		at = n
	}
	l.Note(l.At(at), "cron-end", help, "%s also clears only at the times of its cron line, so it can stay open long after the fault has ended", s.Name)
}

// alertsAfterHours reports whether a situation can open in a window that suppresses its alert, and then send the alert
// outside the hours of served.
func (l *loader) alertsAfterHours(s *parsedSituation, w *rule.Window) bool {
	clearsAfterHours := !rule.AlwaysServed(&s.During)
	if s.Alert == nil || !w.Notify || rule.AlwaysServed(&s.Served) || clearsAfterHours {
		return false
	}
	const step = 15 * time.Minute
	for _, start := range rule.ExampleStarts(w) {
		end := start.Add(w.For)
		if s.Served.Expects(end) {
			continue
		}
		for at := start; at.Before(end) && l.used.mayTry(); at = at.Add(step) {
			if s.Served.Expects(at) {
				return true
			}
		}
	}
	return false
}
