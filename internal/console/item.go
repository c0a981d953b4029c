package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// ItemView shows one queue instance, channel or queue manager: the reasons for its state, its values
// and its history.
type ItemView struct {
	Head
	Item        string       `json:"item"`
	On          string       `json:"on"` // the queue manager
	Kind        string       `json:"kind"`
	Descr       string       `json:"description"` // the DESCR attribute of its definition
	State       triage.State `json:"state"`       // the worst state among its situations
	Problem     triage.Text  `json:"problem"`
	ActionTaken triage.Text  `json:"did"`
	Advice      triage.Text  `json:"helps"`
	// Others describes the other rules that are not normal for the item.
	Others []Problem `json:"other_problems,omitempty"`
	// Why has an entry for each situation that watches the item.
	Why     []Reason     `json:"situations"`
	Values  []ValueRow   `json:"values"`
	Lowered []LoweredRow `json:"lowered"`
	Hold    *HoldRow     `json:"hold"` // null if there is no manual hold
	Moving  bool         `json:"moving"`
	// Then is when the most recently opened situation opened, or null. The "then" column of Values refers to it.
	Then    *time.Time `json:"opened"`
	Past    *Past      `json:"history"`
	Buttons []Button   `json:"-"`
	// IsLowered is false if Lowered has no lever, or only a proposal.
	IsLowered bool `json:"-"`
	IsQueue   bool `json:"-"`
	IsQMgr    bool `json:"-"`
}

// Reason explains the state of one situation for the item.
type Reason struct {
	Situation string          `json:"situation"`
	State     triage.State    `json:"state"`
	Benign    bool            `json:"good_case"`
	Since     *time.Time      `json:"since"`
	Opened    *time.Time      `json:"opened"`
	Result    apitype.Verdict `json:"result"`             // true, false, hold, unknown, gone
	WarmsUp   bool            `json:"warms_up,omitempty"` // the result is unknown only until the rule has enough samples
	Parts     []PartRow       `json:"conditions"`
	Progress  string          `json:"progress"` // the time or the samples still needed for the state to change
	WaitsFor  triage.Text     `json:"waits_for"`
	// Remarks list other influences, such as flapping or a maintenance window.
	Remarks []string `json:"remarks"`
}

// OpenedEarlier reports whether the situation is open since before its present result, as after a restart of the daemon.
func (r *Reason) OpenedEarlier() bool {
	isOpen := r.Opened != nil && r.State != triage.StatePending && r.State != triage.StateNormal
	return isOpen && r.Since != nil && r.Opened.Before(*r.Since)
}

// PartRow is one comparison of a formula: its text, its values and its result.
type PartRow struct {
	Text   string          `json:"condition"`
	Values string          `json:"values"`
	Result apitype.Verdict `json:"result"`
}

// ValueRow compares an attribute's value when the situation opened with its current value.
type ValueRow struct {
	Name  string `json:"attribute"`
	Title string `json:"title"`
	Unit  string `json:"unit"`
	Then  any    `json:"then"` // null if unknown
	Now   any    `json:"now"`
	// InFormula is set if the formula of a situation uses the attribute.
	InFormula bool `json:"in_formula"`
}

// LoweredRow is an attribute that situationd lowered and will restore.
type LoweredRow struct {
	Attribute string     `json:"attribute"`
	Before    string     `json:"before"`
	Value     string     `json:"value"`
	Situation string     `json:"situation"`
	Since     *time.Time `json:"since"`
}

// HoldRow is a manual hold.
type HoldRow struct {
	Name   string     `json:"name"` // a name or a pattern
	By     string     `json:"by"`
	Reason string     `json:"reason"`
	Since  *time.Time `json:"since"`
	Until  *time.Time `json:"until"` // null if the hold lasts until a release
	// AllowRestore is set if a lowered instance may come back during the hold.
	AllowRestore bool `json:"allow_restore"`
}

// attributeTitles lists the attributes that an item's page shows first, each with its display name.
var attributeTitles = map[sample.Group][][2]string{
	sample.GroupQueue: {
		{"IPPROCS", "Readers"}, {"CURDEPTH", "Messages"}, {"MAXDEPTH", "Maximum depth"}, {"MSGAGE", "Oldest message"}, {"PUT", "Put"}, {"GET", "Get"},
		{"OPPROCS", "Writers"}, {"CLWLRANK", "Rank"}, {"CLWLPRTY", "Priority"}, {"UNCOM", "Not committed"}, {"LGETAGE", "Last get"}, {"LPUTAGE", "Last put"},
	},
	sample.GroupChannel: {
		{"STATUS", "Status"}, {"XQMSGSA", "Waiting messages"}, {"CONNAME", "Address"}, {"RQMNAME", "Leads to"}, {"INDOUBT", "In doubt"},
		{"RETRIES", "Retries"}, {"LSTMSGAGE", "Last message"}, {"MSGS", "Messages sent"}, {"CLWLRANK", "Rank"}, {"CLWLPRTY", "Priority"}, {"CLWLWGHT", "Weight"},
	},
	sample.GroupQMgr: {
		{"STATUS", "Status"}, {"CHINIT", "Channel initiator"}, {"CMDSERV", "Command server"}, {"REPOSITORY", "Repository"}, {"SUSPEND", "Suspended"},
		{"CONNS", "Connections"}, {"CHANNELS", "Running channels"}, {"RETRYING", "Retrying channels"}, {"DEADQDEPTH", "Dead letters"}, {"UPTIME", "Up for"},
	},
	sample.GroupListener: {{"STATUS", "Status"}, {"PORT", "Port"}, {"IPADDR", "Address"}, {"CONTROL", "Control"}},
	sample.GroupProcess:  {{"COUNT", "Running"}, {"UPTIME", "Up for"}, {"MEMORY", "Memory in MB"}},
	sample.GroupProbe:    {{"RESULT", "Result"}, {"TIME", "Took ms"}},
	sample.GroupHost:     {{"CPU", "Processors in %"}, {"MEMORY", "Memory in %"}, {"DISK", "Disk in %"}},
}

var groupNouns = map[sample.Group]string{
	sample.GroupQueue: "queue", sample.GroupChannel: "channel", sample.GroupQMgr: "queue manager",
	sample.GroupListener: "listener", sample.GroupProcess: "process", sample.GroupProbe: "probe", sample.GroupHost: "host",
}

var itemView = &view{
	name: "item", nav: "queues", defaults: query{page: 1, span: "24h"},
	params: map[string]param{"range": rangeParam}, pageDefaults: map[string]string{"range": incidentRange},
	document: func(s *site, r *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		qmgr, item := r.PathValue("qmgr"), r.PathValue("item")
		v, err := snap.buildItemView(q, s.source, qmgr, item)
		if err != nil {
			return nil, "", err
		}
		if v.Hold != nil && len(v.Advice) > 0 {
			v.Advice = s.judgeSite(snap, false, sitePatience).WidenAdvice(v.Advice, qmgr)
		}
		attempts, err := s.latestActions(snap, item, maxItemActions)
		if err != nil {
			return nil, "", err
		}
		var watching []string
		for i := range v.Why {
			if !v.Why[i].Benign {
				watching = append(watching, v.Why[i].Situation)
			}
		}
		v.Past = s.buildPast(snap, item, q.span, watching, attempts)
		v.fillOpeningValues()
		return v, bidiIsolate(nameOf(item)) + " on " + qmgr + ", situationd", nil
	},
}

const maxItemActions = 100

func nameOf(item string) string {
	name := sample.ParseItem(item).Name
	return name
}

// bidiIsolate wraps a name in Unicode isolates, so that its text direction does not affect plain text around it.
func bidiIsolate(s string) string { return "\u2068" + s + "\u2069" }

func (snap *snapshot) buildItemView(q *query, source Source, qmgr, item string) (*ItemView, error) {
	if qmgr != snap.QMgr {
		return nil, notFound("this daemon watches %s; ask the daemon of %s", snap.QMgr, qmgr)
	}
	group := sample.ParseItem(item).Group
	v := &ItemView{
		Head: snap.head(q.user), Item: item, On: qmgr, Kind: groupNouns[group], Why: []Reason{}, Values: []ValueRow{}, Lowered: []LoweredRow{},
		IsQueue: group == sample.GroupQueue, IsQMgr: group == sample.GroupQMgr,
	}
	var worst *triage.Item
	for _, it := range snap.Find(func(it *triage.Item) bool { return it.Key.Queue == item }) {
		v.Why = append(v.Why, snap.explainSituation(source, it))
		if worst == nil {
			worst = it
		} else if it.State != triage.StateNormal && !it.Benign {
			v.Others = append(v.Others, snap.problemOf(it))
		}
	}
	row := snap.Rows[item]
	if row == nil && worst == nil {
		return nil, notFound("%s has no %s %s, or no rule watches it", snap.QMgr, groupNouns[group], nameOf(item))
	}
	if worst != nil {
		v.State = worst.State
		if worst.State != triage.StateNormal {
			v.Problem = snap.Problem(worst)
			v.ActionTaken = snap.Response(worst)
			v.Advice = snap.Advice(worst)
		}
	}
	v.Buttons = snap.buttons(item, q.user)
	v.Values = snap.valuesOf(group, row, worst)
	v.Descr, _ = valueOf(row, "DESCR").(string)
	v.IsLowered = snap.IsLowered(item)
	for _, s := range snap.LoweredOn[item] {
		v.Lowered = append(v.Lowered, LoweredRow{s.Attr, s.Before, s.After, strings.Join(s.Rules, " "), optionalTime(s.At)})
	}
	if h := snap.activeHold(item); h != nil {
		v.Hold = h
	}
	job := snap.Jobs[item]
	v.Moving = job != nil && job.State == actions.RunMoving
	return v, nil
}

// explainSituation explains one situation with the values of the last sample.
func (snap *snapshot) explainSituation(source Source, it *triage.Item) Reason {
	r := Reason{
		Situation: it.Key.Situation, State: it.State, Benign: it.Benign, Since: optionalTime(it.Since), Opened: optionalTime(it.Opened),
		Result: apitype.VerdictOf(it.Verdict), WarmsUp: it.WarmsUp, Parts: []PartRow{}, WaitsFor: snap.describeWait(it), Remarks: []string{},
	}
	for _, x := range source.Explain(it.Key.Situation, it.Key.Queue) {
		if x.Key != it.Key {
			continue
		}
		r.Progress, r.Remarks = x.Progress, remarks(&x)
		for _, p := range x.Parts {
			r.Parts = append(r.Parts, PartRow{p.Text, p.Values, apitype.VerdictOf(p.Result)})
		}
	}
	return r
}

// remarks lists the other influences on an item's state.
func remarks(x *situations.Explained) []string {
	out := []string{}
	add := func(applies bool, text string) {
		if applies {
			out = append(out, text)
		}
	}
	add(x.Flapping, "The state changes too often, so a custom rule lowers the object only when the condition stays true.")
	add(x.Maintained, "A maintenance window is open, so the rule does not act.")
	add(x.Disarmed, "The rule's key until has closed the situation. It can open again once its condition has been false.")
	add(x.Expected && x.Sampled.IsZero(), "The object should exist, but does not.")
	return out
}

func valueOf(row *sample.Row, name string) any {
	if row == nil {
		return nil
	}
	return sample.ValuesOf(row, name)[name]
}

// valuesOf lists the attributes of an item. Those that its formula uses come first.
func (snap *snapshot) valuesOf(group sample.Group, row *sample.Row, it *triage.Item) []ValueRow {
	units, names := map[string]string{}, map[string]string{}
	for _, a := range sample.AttributeTable(group) {
		units[a.Name] = a.Unit
	}
	var order []string
	for _, t := range attributeTitles[group] {
		names[t[0]] = t[1]
		order = append(order, t[0])
	}
	inFormula := map[string]bool{}
	if it != nil {
		for name := range it.Values {
			inFormula[name] = true
			if !slices.Contains(order, name) {
				order = append(order, name)
			}
		}
		slices.Sort(order[len(attributeTitles[group]):])
	}
	slices.SortStableFunc(order, func(x, y string) int {
		switch {
		case inFormula[x] == inFormula[y]:
			return 0
		case inFormula[x]:
			return -1
		}
		return 1
	})
	out := make([]ValueRow, 0, len(order))
	for _, name := range order {
		out = append(out, ValueRow{Name: name, Title: names[name], Unit: units[name], Now: valueOf(row, name), InFormula: inFormula[name]})
	}
	return out
}

func (snap *snapshot) activeHold(item string) *HoldRow {
	h := decide.StrictestHold(snap.Holds, item, snap.Rows[item], snap.At)
	if h == nil {
		return nil
	}
	return &HoldRow{h.Queue, h.By, h.Reason, optionalTime(h.Since), optionalTime(h.Until), h.AllowRestore}
}

// Title returns the capitalized kind of the item.
func (v *ItemView) Title() string { return strings.ToUpper(v.Kind[:1]) + v.Kind[1:] }

// StateWord returns the state for the heading, or "not watched".
func (v *ItemView) StateWord() string {
	if v.State == "" {
		return "not watched"
	}
	return v.State.Word()
}

// IconClass returns the CSS class of a condition's result. True is a problem, unless benign marks a
// situation that is true in normal operation.
func (p PartRow) IconClass(benign bool) string {
	switch {
	case p.Result == apitype.VerdictUnknown:
		return "unknown"
	case p.Result == apitype.VerdictFalse:
		return "normal"
	case benign:
		return "good"
	}
	return "open"
}

// fillOpeningValues fills in the values from the time when the newest open situation opened.
func (v *ItemView) fillOpeningValues() {
	var newest *Opened
	for i := range v.Past.Opened {
		if o := &v.Past.Opened[i]; o.To.IsZero() && o.Values != nil && (newest == nil || o.From.After(newest.From)) {
			newest = o
		}
	}
	if newest == nil {
		return
	}
	v.Then = optionalTime(newest.From)
	for i := range v.Values {
		v.Values[i].Then = newest.Values[v.Values[i].Name]
	}
}

// Changed reports whether the value differs from its value when the situation opened. It compares
// text, because numbers from the history's file have another type.
func (v ValueRow) Changed() bool { return fmt.Sprint(v.Then) != fmt.Sprint(v.Now) }
