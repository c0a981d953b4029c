package console

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// SituationView shows one rule and the states of its items.
type SituationView struct {
	Head
	Situation   string    `json:"situation"`
	Description string    `json:"description"`
	Benign      bool      `json:"good_case"`
	Observes    bool      `json:"observes"` // the rule or the daemon only observes
	Formula     string    `json:"formula"`
	Recovery    string    `json:"recovery"` // "" if recovery is the opposite of the formula
	Confirmed   string    `json:"confirmed_after"`
	Cleared     string    `json:"cleared_after"`
	Watches     string    `json:"watches"`
	Group       string    `json:"group"`
	Sample      string    `json:"sample"`
	Opens       []string  `json:"when_it_opens"`
	Clears      []string  `json:"when_it_clears"`
	Alert       *AlertRow `json:"alert"` // null for none
	Limits      []string  `json:"limits"`
	File        string    `json:"file"`
	Line        int       `json:"line"`
	// Tests lists the rule tests that name the situation. They are found next to the rule files.
	Tests  []TestFile `json:"tests"`
	Counts []StateRow `json:"counts"`
	Items  []ItemRow  `json:"items"`
	// Results lists the latest results, newest first. Consecutive equal results are merged.
	Results []ResultRow `json:"results"`
	Total   int         `json:"total"` // the number of items that match the filter
	Page    int         `json:"page"`
	Pages   int         `json:"pages"`
	Sort    string      `json:"sort"`
}

// ResultRow is a series of equal results. Its values are those of the first sample.
type ResultRow struct {
	Run
	// Now holds the values of the last sample. It is null if the item's result has since changed or the item is gone.
	Now httpapi.MapOrNull `json:"values_now"`
	// WarmsUp is set if the result is unknown only until the rule has enough samples.
	WarmsUp bool `json:"warms_up,omitempty"`
}

// resultRows adds the current values to the results that still apply.
func resultRows(runs []Run, items []*triage.Item) []ResultRow {
	byName := make(map[string]*triage.Item, len(items))
	for _, it := range items {
		byName[it.Key.Queue] = it
	}
	rows := make([]ResultRow, len(runs))
	for i, run := range runs {
		rows[i].Run = run
		if it := byName[run.Item]; it != nil && run.To.IsZero() && apitype.VerdictOf(it.Verdict) == run.Result {
			rows[i].Now, rows[i].WarmsUp = it.Values, it.WarmsUp
		}
	}
	return rows
}

// AlertRow is the alert that a situation sends to Alertmanager.
type AlertRow struct {
	Severity string `json:"severity"`
	Summary  string `json:"summary"`
	Runbook  string `json:"runbook"`
}

// StateRow counts the items in a state.
type StateRow struct {
	State triage.State `json:"state"`
	Items int          `json:"items"`
}

// ItemRow is one item of a situation.
type ItemRow struct {
	State    triage.State   `json:"state"`
	QMgr     string         `json:"qmgr"`
	Item     string         `json:"item"`
	Since    *time.Time     `json:"since"`
	Values   map[string]any `json:"values"`
	WaitsFor triage.Text    `json:"waits_for"`
	Messages *int           `json:"messages"`
}

var itemSorts = map[string]func(x, y *ItemRow) int{
	"name": func(_, _ *ItemRow) int { return 0 },
	"state": func(x, y *ItemRow) int {
		return cmp.Compare(triage.StateRank(x.State), triage.StateRank(y.State))
	},
	"since":    func(x, y *ItemRow) int { return compareOptionalTimes(x.Since, y.Since) },
	"messages": func(x, y *ItemRow) int { return compareOptional(x.Messages, y.Messages) },
}

func compareOptionalTimes(x, y *time.Time) int {
	switch {
	case x == nil || y == nil:
		return cmp.Compare(presence(x), presence(y))
	}
	return x.Compare(*y)
}

func presence(t *time.Time) int {
	if t == nil {
		return 0
	}
	return 1
}

var situationView = &view{
	name: "situation", nav: "situations", defaults: query{page: 1, sort: "state"},
	params: map[string]param{
		"state": stateParam, "q": findParam, "page": pageParam, "sort": sortParam(itemSorts),
	},
	document: func(s *site, r *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		name := r.PathValue("name")
		v, err := snap.situation(q, name)
		if err != nil {
			return nil, "", err
		}
		v.Results = resultRows(s.history().recentResults(name), snap.Find(func(it *triage.Item) bool { return it.Key.Situation == name }))
		v.Tests = append([]TestFile{}, s.source.Tests(name)...)
		return v, bidiIsolate(name) + ", situationd " + snap.QMgr, nil
	},
}

func (snap *snapshot) situation(q *query, name string) (*SituationView, error) {
	s := snap.RuleNamed[name]
	if s == nil {
		suggestion := ""
		if snap.Rules != nil {
			if _, closest := snap.Rules.Known(name); closest != "" {
				suggestion = "; did you mean " + closest + "?"
			}
		}
		return nil, notFound("no situation is called %s%s", name, suggestion)
	}
	v := &SituationView{
		Head: snap.head(q.user), Situation: name, Description: triage.Sentence(s.Description), Benign: snap.Benign[s], Formula: wholeFormula(s),
		Confirmed: formatPersistence(s.For), Cleared: formatPersistence(s.ClearFor), Group: string(cmp.Or(s.Watch.Group, sample.GroupQueue)),
		Sample: formatSchedule(&s.Schedule), Watches: describeWatch(&s.Watch), Opens: triage.ActionPhrases(s), Clears: []string{}, Limits: snap.limits(s), File: s.File, Line: s.Line,
		Items: []ItemRow{}, Counts: []StateRow{}, Sort: q.sort, Observes: snap.onlyObserves(s),
	}
	if s.Recovery != nil {
		v.Recovery = s.Recovery.String()
	}
	for i := range s.OnClear {
		v.Clears = append(v.Clears, triage.PhraseOf(s.OnClear[i].String()).Infinitive)
	}
	if s.Alert != nil {
		v.Alert = &AlertRow{s.Alert.Severity, wording.Plain(s.Alert.Summary, situations.MaxSummaryLength), wording.Plain(s.Alert.Runbook, situations.MaxRunbookLength)}
	}
	counts := map[triage.State]int{}
	var rows []ItemRow
	for _, it := range snap.Find(func(it *triage.Item) bool { return it.Key.Situation == name }) {
		counts[it.State]++
		if (q.state != "" && it.Group != q.state) || !q.matchesSearch(it.Key.Queue) {
			continue
		}
		rows = append(rows, snap.itemRow(it))
	}
	for _, state := range triage.States {
		if counts[state] > 0 {
			v.Counts = append(v.Counts, StateRow{state, counts[state]})
		}
	}
	sortRows(rows, q.sort, itemSorts, func(r *ItemRow) string { return r.Item })
	v.Total = len(rows)
	v.Items, v.Page, v.Pages = paginate(rows, q.page, maxRows, true)
	return v, nil
}

func (snap *snapshot) itemRow(it *triage.Item) ItemRow {
	r := ItemRow{State: it.State, QMgr: it.Key.QMgr, Item: it.Key.Queue, Since: optionalTime(it.StateSince()), Values: it.Values, WaitsFor: snap.describeWait(it)}
	if it.MessagesKnown {
		r.Messages = &it.Messages
	}
	return r
}

// describeWait describes the event that an item waits for, or returns nil if its state is normal.
func (snap *snapshot) describeWait(it *triage.Item) triage.Text {
	switch {
	case it.State == triage.StateNormal || it.Benign:
		return nil
	case len(it.Action.Holds) > 0:
		if text, ok := guardWaitTexts[it.Action.Holds[0].Code]; ok {
			return triage.Text{triage.Plain(text)}
		}
		return triage.Text{triage.Plain(it.Action.Holds[0].Text)}
	case it.State == triage.StateUnknown:
		return triage.Text{triage.Plain("a value")}
	case it.Phase == situations.Pending, it.Phase == situations.Recovering:
		return triage.Text{triage.Plain("confirmation by the next samples")}
	case it.State == triage.StateFailed && !it.Action.GaveUp:
		return triage.Text{triage.Plain("the next attempt")}
	case it.HasNoReader():
		return triage.Text{triage.Plain("a reader")}
	}
	return triage.Text{triage.Plain("the condition to end")}
}

// formatPersistence formats how long a condition must be true, such as "2 samples and 90 s".
func formatPersistence(p rule.Persistence) string {
	var parts []string
	if p.Samples > 1 || p.Duration == 0 {
		parts = append(parts, wording.NumberOf(max(1, p.Samples), "sample"))
	}
	if p.Duration > 0 {
		parts = append(parts, wording.Duration(p.Duration))
	}
	return strings.Join(parts, " and ")
}

// formatSchedule describes when a situation is sampled, such as "every 30 s and after each change".
func formatSchedule(s *rule.Schedule) string {
	text := "every " + wording.Duration(s.Every)
	if s.Every < time.Second {
		text = "every " + s.Every.String()
	}
	if s.Cron != "" {
		text = "by the clock: " + s.Cron
	}
	if s.OnChange {
		text += " and after each change"
	}
	return text
}

// describeWatch describes the items that a situation watches.
func describeWatch(w *rule.Watch) string {
	names := w.Queue
	noun := "queue"
	switch w.Group {
	case sample.GroupChannel:
		names, noun = w.Channel, "channel"
	case sample.GroupQMgr:
		names, noun = w.QMgr, "queue manager"
	case sample.GroupQueue, "":
	default:
		names, noun = w.Other, string(w.Group)
	}
	text := "every " + noun
	if !names.Empty() {
		text = noun + " " + names.String()
	}
	if len(w.Types) > 0 {
		text += " of the type " + strings.Join(w.Types, " or ")
	}
	if !w.Cluster.Empty() {
		text += " in cluster " + w.Cluster.String()
	}
	return text
}

// limits describes the guards that the rule sets, and when it moves messages.
func (snap *snapshot) limits(s *rule.Situation) []string {
	out := []string{}
	if hours := s.During.String(); hours != "" {
		out = append(out, "Open only during "+hours+".")
	}
	if len(s.Actions) == 0 {
		return out
	}
	if n := s.Guard.Need(2); n > 0 {
		out = append(out, "At least "+wording.NumberOf(n, "other instance")+" must stay available.")
	}
	if d := s.Guard.DwellTime(s.ActionInterval(s.Schedule.Interval(snap.At))); d > 0 {
		out = append(out, "At least "+wording.Duration(d)+" between opposite changes.")
	}
	for _, remark := range triage.MoveRemarks(s) {
		out = append(out, triage.Sentence(remark))
	}
	return out
}

// guardWaitTexts holds a short description of the event that each guard waits for.
var guardWaitTexts = map[decide.Code]string{
	decide.HoldUnknown:      "a fresh sample",
	decide.HoldGrace:        "the end of the grace period after a start or a drain",
	decide.HoldJournal:      "a journal that can be written",
	decide.HoldPerson:       "the end of a hold",
	decide.HoldMaintenance:  "the end of a maintenance window",
	decide.HoldBudget:       "the next minute: the budget of actions is used up",
	decide.HoldBreaker:      "its objects to clear, or a person: too many opened at once",
	decide.HoldConflict:     "another rule that wants a different value",
	decide.HoldTrigger:      "a person: a trigger queue is left alone",
	decide.HoldDynamic:      "nothing: a dynamic queue is left alone",
	decide.HoldChannelType:  "a change of the rule: the channel has no such value",
	decide.HoldFlapping:     "a condition that lasts",
	decide.HoldDwell:        "the minimum interval between opposite changes",
	decide.HoldRepository:   "a full repository",
	decide.HoldLastInstance: "another instance that could be chosen",
	decide.HoldPeers:        "confirmation from other daemons of the cluster",
	decide.HoldReader:       "a reader that is idle for long enough",
	decide.HoldDown:         "the connection: the queue manager does not answer",
	decide.HoldDisabled:     "its rule, which has enabled: false",
	decide.HoldInactive:     "the lease: this daemon does not act for the queue manager",
}

// Summary counts the items by state in a sentence.
func (v *SituationView) Summary() string {
	if len(v.Counts) == 0 {
		return "It matches no object on " + v.QMgr + "."
	}
	if v.Benign {
		return "It is true in normal operation, so it never counts as a problem."
	}
	var parts []string
	for _, c := range v.Counts {
		parts = append(parts, wording.Number(c.Items)+" "+c.State.Word())
	}
	return strings.Join(parts, ", ") + " on " + v.QMgr + "."
}

// Columns returns the headers of the table of items.
func (*SituationView) Columns() []column {
	return []column{
		{"name", "Item", false}, {"state", "State", false}, {"messages", "Messages", true}, {"since", "Since", false}, {"", "Values", false}, {"", "Waits for", false},
	}
}
