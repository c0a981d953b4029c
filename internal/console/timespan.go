package console

import (
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
)

// incidentRange selects the span of the latest incident.
const incidentRange = "incident"

// rangeChoice is a value of the parameter range.
type rangeChoice struct {
	Name, Label string
	length      time.Duration
}

var rangeChoices = []rangeChoice{
	{incidentRange, "Incident", 0},
	{"1h", "1 hour", time.Hour}, {"6h", "6 hours", 6 * time.Hour}, {"24h", "24 hours", 24 * time.Hour}, {"7d", "7 days", 7 * 24 * time.Hour},
}

func rangeParam(q *query, v string) error {
	var names []string
	for _, c := range rangeChoices {
		names = append(names, c.Name)
	}
	return parseChoice("range", v, &q.span, names...)
}

// Limits of an incident's span.
const (
	incidentMemory = 24 * time.Hour   // an incident that ended longer ago is not shown by default
	incidentPause  = 10 * time.Minute // periods that are closer together belong to one incident
	incidentLead   = time.Hour        // a period that began this much earlier belongs to another incident
	minMargin      = 10 * time.Second
)

// TimeSpan is the time that a chart shows.
type TimeSpan struct {
	// Range is incident, 1h, 6h, 24h or 7d. Without a recent incident, incident becomes 1h.
	Range string    `json:"range"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`

	endsNow, hasIncident bool
}

// chooseSpan returns the span with the given name. troubles are the periods that can form an incident.
func chooseSpan(name string, now time.Time, troubles, lowerings []Period) TimeSpan {
	incident, found := latestIncident(now, troubles, lowerings)
	if name == incidentRange && !found {
		name = "1h"
	}
	span := TimeSpan{Range: name, To: now, endsNow: true, hasIncident: found}
	if name != incidentRange {
		span.From = now.Add(-span.choice().length)
		return span
	}
	end := incident.endOr(now)
	margin := max(minMargin, end.Sub(incident.From)/5)
	span.From = incident.From.Add(-margin)
	if oldest := now.Add(-historyRetention); span.From.Before(oldest) {
		span.From = oldest
	}
	if end.Add(margin).Before(now) {
		span.To, span.endsNow = end.Add(margin), false
	}
	return span
}

// latestIncident returns the period of the most recent incident. It starts from the oldest active lowering, or
// else from the period that began last, and extends that by the periods that led up to it.
func latestIncident(now time.Time, troubles, lowerings []Period) (incident Period, found bool) {
	periods := slices.DeleteFunc(slices.Concat(troubles, lowerings), func(p Period) bool { return p.From.After(now) })
	slices.SortFunc(periods, func(x, y Period) int { return y.From.Compare(x.From) })
	i := slices.IndexFunc(periods, func(p Period) bool { return !p.endedBefore(now.Add(-incidentMemory)) })
	if i < 0 {
		return Period{}, false
	}
	incident = periods[i]
	for _, l := range lowerings {
		if l.To.IsZero() && l.From.Before(incident.From) {
			incident = l
		}
	}
	for _, p := range periods {
		if p.endedBefore(incident.From.Add(-incidentPause)) {
			continue
		}
		if p.From.Before(incident.From) && incident.From.Sub(p.From) <= incidentLead {
			incident.From = p.From
		}
		if !incident.To.IsZero() && !p.endedBefore(incident.To) {
			incident.To = p.To
		}
	}
	return incident, true
}

// withCauses returns the periods, plus the time before each one during which the instance already had no reader.
func withCauses(periods []Period, points []point) []Period {
	out := slices.Clone(periods)
	for _, p := range periods {
		if lost, ok := readersLostAt(points, p.From); ok {
			out = append(out, Period{From: lost, To: p.From})
		}
	}
	return out
}

func (s *TimeSpan) choice() rangeChoice {
	return rangeChoices[slices.IndexFunc(rangeChoices, func(c rangeChoice) bool { return c.Name == s.Range })]
}

// Choices returns the spans that the page offers.
func (s *TimeSpan) Choices() []rangeChoice { return rangeChoices[oneIf(!s.hasIncident):] }

// includes reports whether a period overlaps the span.
func (s *TimeSpan) includes(p Period) bool { return !p.endedBefore(s.From) && !p.From.After(s.To) }

// position returns the position of a time in the span, in percent.
func (s *TimeSpan) position(t time.Time) float64 {
	return min(100, max(0, 100*t.Sub(s.From).Seconds()/s.To.Sub(s.From).Seconds()))
}

// partStart returns the start of part i, when the span has n equal parts.
func (s *TimeSpan) partStart(i, n int) time.Time {
	return s.From.Add(s.To.Sub(s.From) / time.Duration(n) * time.Duration(i))
}

// Words describes the span, such as "From 10:02:11 until now."
func (s *TimeSpan) Words(now time.Time) string {
	if s.endsNow {
		return "From " + formatClock(s.From, now) + " until now."
	}
	return triage.Sentence(describePeriod(Period{From: s.From, To: s.To}, clockAt(now)))
}

// describePeriod describes a period, such as "since 10:02:11". spell is wording.Time for a sentence of the API.
func describePeriod(p Period, spell func(time.Time) string) string {
	if p.To.IsZero() {
		return "since " + spell(p.From)
	}
	return "from " + spell(p.From) + " to " + spell(p.To)
}

func clockAt(now time.Time) func(time.Time) string {
	return func(t time.Time) string { return formatClock(t, now) }
}

// formatClock formats the local time of day. It adds the date if that differs from the date of ref.
func formatClock(t, ref time.Time) string {
	t, ref = t.Local(), ref.Local()
	if t.YearDay() != ref.YearDay() || t.Year() != ref.Year() {
		return t.Format("2 Jan 15:04:05")
	}
	return t.Format("15:04:05")
}

// tick is a label of the time axis. A narrow screen hides the minor ones.
type tick struct {
	X, Text string
	Minor   bool
}

var tickSteps = []time.Duration{
	5 * time.Second, 10 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute,
	15 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour, 24 * time.Hour,
}

// ticks returns at most eight labels, at round times of the local clock.
func (s *TimeSpan) ticks() (out []tick) {
	const maxTicks = 8
	step := tickSteps[len(tickSteps)-1]
	if i := slices.IndexFunc(tickSteps, func(d time.Duration) bool { return d*maxTicks >= s.To.Sub(s.From) }); i >= 0 {
		step = tickSteps[i]
	}
	from, seconds := s.From.Local(), int(step.Seconds())
	first := (from.Hour()*3600 + from.Minute()*60 + from.Second()) / seconds
	for n := first + 1; n <= first+maxTicks+1; n++ {
		t := time.Date(from.Year(), from.Month(), from.Day(), 0, 0, n*seconds, 0, time.Local)
		layout := "15:04"
		switch {
		case step < time.Minute:
			layout = "15:04:05"
		case step >= time.Hour && t.Hour() == 0:
			layout = "2 Jan"
		}
		if x := s.position(t); x > 4 && x < 96 {
			out = append(out, tick{X: percent(x), Text: t.Format(layout), Minor: n%2 == 1 || x < 9 || x > 91})
		}
	}
	return out
}

func percent(f float64) string { return strconv.FormatFloat(f, 'f', 2, 64) + "%" }
