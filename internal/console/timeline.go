package console

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Past is the history of an item within a time span.
type Past struct {
	TimeSpan
	// Opened lists the periods in which a situation was open for the item.
	Opened []Opened `json:"opened"`
	// Lowered lists the periods in which situationd had disabled put, according to the journal.
	Lowered []Period `json:"put_disabled"`
	// Depths holds the maximum depth in each equal part of the time span, or -1 if unknown.
	Depths []int `json:"messages"`
	// Readers holds the minimum number of readers in each part, or -1 if unknown.
	Readers []int `json:"readers"`
	// Lowerings lists the periods in which situationd had lowered the item, with any lever.
	Lowerings []Lowering `json:"lowerings"`
	Events    []Event    `json:"events"`
	Chart     chart      `json:"-"`
}

// Opened is a period in which a situation was open for the item.
type Opened struct {
	Situation string `json:"situation"`
	Alert     bool   `json:"alert"` // its rule has an alert
	Period
}

// Event is a line of the item's history.
type Event struct {
	Time    time.Time   `json:"time"`
	What    triage.Text `json:"what"`
	Details triage.Text `json:"details"`
}

// buildPast combines the history and the journal of an item.
func (s *site) buildPast(snap *snapshot, item, name string, watching []string, attempts []Action) *Past {
	h := s.history()
	points, lowerings := h.pointsOf(item, ""), h.loweringsOf(item)
	troubles := withCauses(slices.Concat(h.troublesOf(snap, item), periodsOf(lowerings)), points)
	p := &Past{TimeSpan: chooseSpan(name, snap.At, troubles, periodsOf(lowerings)), Opened: []Opened{}, Lowered: []Period{}, Events: []Event{}}
	for _, situation := range watching {
		rule := snap.RuleNamed[situation]
		for _, open := range h.openPeriods(situation, item, p.From) {
			p.Opened = append(p.Opened, Opened{Situation: situation, Alert: rule != nil && rule.Alert != nil, Period: open})
			p.add(open.From, triage.Text{triage.Link(situation, triage.SituationPath(situation)), triage.Plain(" opened")}, triage.Text{triage.Plain(valuesText(rule, open.Values))})
			if !open.To.IsZero() {
				p.add(open.To, triage.Text{triage.Link(situation, triage.SituationPath(situation)), triage.Plain(" cleared")}, triage.Text{triage.Plain("open for " + wording.Duration(open.To.Sub(open.From)))})
			}
		}
	}
	for i := range attempts {
		p.add(attempts[i].Time, attempts[i].describe(), attempts[i].details())
	}
	p.Lowered = append(p.Lowered, putDisabledPeriods(attempts, p.From)...)
	plot := newPlotter(&p.TimeSpan, snap.At, resample(points, h.gaps(snap.SampleIsLate()), &p.TimeSpan, chartParts), lowerings)
	p.Depths = plot.column(depthOf)
	p.Readers = plot.column(readersOf)
	p.Lowerings = append([]Lowering{}, plot.lowerings...)
	p.Chart = chart{Lanes: p.lanes(plot, sample.ParseItem(item).Group), Ticks: p.ticks()}
	slices.SortStableFunc(p.Events, func(x, y Event) int { return y.Time.Compare(x.Time) })
	return p
}

func (p *Past) add(at time.Time, what, details triage.Text) {
	if !at.Before(p.From) {
		p.Events = append(p.Events, Event{at.UTC(), what, details})
	}
}

// valuesText formats the values that a rule's formula uses.
func valuesText(rule *rule.Situation, values map[string]any) string {
	if rule == nil || rule.Formula == nil {
		return ""
	}
	row := sample.Row{}
	var names []string
	for name := range rule.Formula.Values(&row) {
		names = append(names, name)
	}
	if len(names) == 0 { // the formula is not about a queue
		for name := range values {
			if strings.Contains(rule.Formula.String(), name) {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	var out []string
	for _, name := range names {
		if v, ok := values[name]; ok && v != nil {
			out = append(out, name+" "+withUnit(v, unitsByName()[name]))
		}
	}
	return strings.Join(out, ", ")
}

// describe describes an action for the history, such as "situationd disabled put".
func (a *Action) describe() triage.Text {
	actor := triage.Text{triage.Plain("situationd ")}
	if a.By != "rule" && a.By != "" {
		actor = triage.Text{triage.Name(a.By), triage.Plain(" ")}
	}
	words := triage.PhraseOf(a.Action)
	switch a.Result {
	case journal.Done:
		return append(actor, triage.Plain(lowerFirst(words.Past)))
	case journal.Started:
		return append(actor, triage.Plain("began to "+words.Infinitive))
	case journal.Blocked:
		return append(actor, triage.Plain("wanted to "+words.Infinitive+", but was blocked"))
	case journal.Failed:
		return append(actor, triage.Plain("could not "+words.Infinitive))
	case journal.Would:
		return append(actor, triage.Plain("would "+words.Infinitive))
	case journal.InDoubt:
		return append(actor, triage.Plain("tried to "+words.Infinitive+"; the result is in doubt"))
	case journal.InTransit:
		return append(actor, triage.Plain(lowerFirst(words.Past)+"; not all of them have arrived yet"))
	default:
		return append(actor, triage.Plain("did not need to "+words.Infinitive))
	}
}

func lowerFirst(s string) string {
	if s == "" {
		return ""
	}
	return strings.ToLower(s[:1]) + s[1:]
}

func (a *Action) details() triage.Text {
	var out triage.Text
	if a.MQSC != "" {
		out = append(out, triage.Code(a.MQSC))
	}
	if a.MQSC == "" && !a.hadNoEffect() {
		out = append(out, a.Change()...)
	}
	if a.Reason != "" {
		if len(out) > 0 {
			out = append(out, triage.Plain(". Reason: "))
		}
		out = append(out, triage.Name(a.Reason))
	}
	return out
}

// putDisabledPeriods returns the periods in which situationd had disabled put.
func putDisabledPeriods(attempts []Action, from time.Time) []Period {
	var out []Period
	for i := len(attempts) - 1; i >= 0; i-- { // oldest first
		a := &attempts[i]
		if a.Result != "done" || a.After == nil || a.Before == nil {
			continue
		}
		after, _, _ := strings.Cut(*a.After, " ")
		switch n := len(out); {
		case after == sample.Disabled:
			out = append(out, Period{From: a.Time})
		case after == sample.Enabled && n > 0 && out[n-1].To.IsZero():
			out[n-1].To = a.Time
		case after == sample.Enabled && n == 0:
			out = append(out, Period{From: from, To: a.Time})
		}
	}
	return slices.DeleteFunc(out, func(p Period) bool { return !p.To.IsZero() && p.To.Before(from) })
}

// lanes returns the lanes of the timeline. Only queues have readers, levers and a depth.
func (p *Past) lanes(plot *plotter, group sample.Group) []lane {
	var open, alerts []bar
	for _, o := range p.Opened {
		open = append(open, plot.bar(o.Period, "trouble", o.Situation+" open", o.Situation))
		if !o.Alerted.IsZero() {
			alerts = append(alerts, plot.bar(Period{From: o.Alerted, To: o.To}, "alert", "Alert of "+o.Situation, "alert"))
		}
	}
	lanes := []lane{barLane("Situation open", open), barLane("Alert", alerts)}
	if group != sample.GroupQueue {
		if len(plot.lowerings) > 0 {
			lanes = append(lanes, barLane("Lowered", plot.loweredBars()))
		}
		return lanes
	}
	lanes = append(lanes, plot.readersLane())
	for _, v := range levers {
		lanes = append(lanes, plot.leverLane(v))
	}
	return append(lanes, plot.depthLane(plot.peak()))
}

// Summary states in one sentence how often and how long the item was open.
func (p *Past) Summary() string {
	if len(p.Opened) == 0 {
		return "No situation was open."
	}
	var total time.Duration
	for _, o := range p.Opened {
		from := o.From
		if from.Before(p.From) {
			from = p.From
		}
		total += o.endOr(p.To).Sub(from)
	}
	times := "once"
	if n := len(p.Opened); n > 1 {
		times = wording.Number(n) + " times"
	}
	return "A situation was open " + times + ", " + wording.Duration(total) + " in all."
}
