package console

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// RoutingView shows where a message would go if it were put now.
type RoutingView struct {
	Head
	Queue string `json:"queue"`
	From  string `json:"from"`
	Bind  string `json:"bind"`
	// Senders lists the queue managers whose routing this daemon can show.
	Senders []string      `json:"putters"`
	Route   *Route        `json:"route"` // null if no queue is given
	Answer  string        `json:"answer"`
	Because []triage.Text `json:"because"`
	lowered []*decide.Standing
}

var binds = map[string]string{"notfixed": "not fixed", "open": "on open", "group": "on group", "asqdef": "as the queue's DEFBIND"}

const maxNameLength = 48

var routingView = &view{
	name: "routing", nav: "routing", queriesLive: true, defaults: query{bind: "asqdef"},
	params: map[string]param{
		"queue": func(q *query, v string) error { return parseNameParam("queue", v, &q.queue) },
		"from":  func(q *query, v string) error { return parseNameParam("from", v, &q.from) },
		"bind": func(q *query, v string) error {
			return parseChoice("bind", v, &q.bind, slices.Sorted(maps.Keys(binds))...)
		},
		"qmgr": func(q *query, v string) error { return parseNameParam("qmgr", v, &q.toQMgr) },
		"arriving": func(q *query, v string) error {
			q.arriving = v == "yes"
			return parseChoice("arriving", v, new(string), "yes")
		},
		"first_hand": firstHandParam,
	},
	document: func(s *site, r *http.Request, snap *snapshot, q *query) (hasHead, string, error) {
		v := &RoutingView{Head: snap.head(q.user), Queue: q.queue, From: q.from, Bind: q.bind, Because: []triage.Text{}, Senders: []string{snap.QMgr}, lowered: snap.LoweredOn[q.queue]}
		if v.From == "" {
			v.From = snap.QMgr
		}
		if !q.localOnly {
			v.Senders = s.senders(snap, v.From)
		}
		if v.Queue == "" {
			return v, "Routing, situationd " + snap.QMgr, nil
		}
		switch route, err := s.route(RouteQuery{From: v.From, Queue: v.Queue, Bind: v.Bind, QMgr: q.toQMgr, Arriving: q.arriving}, q.localOnly); {
		case err == nil:
			v.Route = route
			v.Answer = s.judgeSite(snap, q.localOnly, sitePatience).headline(route)
			v.Because = route.exclusionReasons(snap)
		case !strings.HasPrefix(r.URL.Path, "/api/"): // the page keeps its form
			v.Answer = "The route is not known: " + apitype.Text(err) + "."
		default:
			return nil, "", err
		}
		return v, "Routing of " + bidiIsolate(v.Queue) + " from " + v.From + ", situationd", nil
	},
}

// firstHandParam restricts a view to this daemon's own data. Peers set it, so that requests do not loop.
var firstHandParam = param(func(q *query, v string) error {
	q.localOnly = v == "yes"
	return parseChoice("first_hand", v, new(string), "yes")
})

func parseNameParam(paramName, v string, dst *string) error {
	if len(v) > maxNameLength || strings.ContainsFunc(v, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return badQueryf("%s must be a name of up to %d characters without blanks, not %q", paramName, maxNameLength, v)
	}
	*dst = v
	return nil
}

// forPeer returns the query string with which a peer is asked.
func (q *RouteQuery) forPeer() string {
	values := url.Values{"from": {q.From}, "queue": {q.Queue}, "bind": {q.Bind}, "qmgr": {q.QMgr}, "first_hand": {"yes"}}
	if q.Arriving {
		values.Set("arriving", "yes")
	}
	return values.Encode()
}

// summary states in one sentence which instances get new messages.
func (r *Route) summary() string {
	if r.Chosen == nil {
		return "No instance gets the message: a put fails with " + r.Reason + "."
	}
	if len(r.Share) <= 1 {
		return "All messages go to " + *r.Chosen + "."
	}
	return "Messages go to " + r.formatShares() + "."
}

func (r *Route) formatShares() string {
	names := slices.SortedFunc(maps.Keys(r.Share), func(x, y string) int {
		if r.Share[x] != r.Share[y] {
			if r.Share[x] > r.Share[y] {
				return -1
			}
			return 1
		}
		return strings.Compare(x, y)
	})
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = fmt.Sprintf("%s (%.0f %%)", name, 100*r.Share[name])
	}
	return wording.Series(parts)
}

// lastStep is the number of the algorithm's final step, the choice by weight, which excludes no instance.
const lastStep = 15

// exclusionReasons lists each excluded instance with the reason, followed by the queue manager's notes.
func (r *Route) exclusionReasons(snap *snapshot) []triage.Text {
	out := []triage.Text{}
	for _, s := range r.Steps {
		for _, c := range s.Candidates {
			if c.Kept || s.Number == lastStep {
				continue
			}
			text := r.describeExclusion(snap, &s, &c)
			if !slices.ContainsFunc(out, func(t triage.Text) bool { return slices.Equal(t, text) }) {
				out = append(out, text)
			}
		}
	}
	for _, note := range r.Notes {
		note = strings.TrimPrefix(note, "warning: ")
		out = append(out, triage.Text{triage.Plain(triage.Sentence(note))})
	}
	return out
}

// stepLevers maps the steps of the algorithm to the queue attributes that they compare.
var stepLevers = map[int]string{4: "CLWLRANK", 5: sample.AttrPut, 13: "CLWLPRTY"}

// subjectOf names an excluded candidate. It adds the channel unless the step excludes all channels to the instance alike.
func (r *Route) subjectOf(s *RouteStep, c *RouteInstance) string {
	for _, first := range r.Steps[0].Candidates {
		isAlike := func(o RouteInstance) bool { return o.label() == first.label() && !o.Kept && o.Value == c.Value }
		if first.QMgr == c.QMgr && !slices.ContainsFunc(s.Candidates, isAlike) {
			return c.label()
		}
	}
	return c.QMgr
}

func (r *Route) describeExclusion(snap *snapshot, s *RouteStep, c *RouteInstance) triage.Text {
	text := triage.Text{triage.Name(r.subjectOf(s, c)), triage.Plain(" is excluded: ")}
	switch s.Number {
	case 5:
		text = append(text, triage.Plain("put is disabled."))
	case 6:
		text = append(text, triage.Plain("a local instance wins, CLWLUSEQ(LOCAL)."))
	case 9:
		text = append(text, triage.Plain("its queue manager is suspended from the cluster."))
	case 10:
		text = append(text, triage.Plain("the "), triage.Link("channel from "+r.From, "cluster"), triage.Plain(" is "+c.Value+"."))
	case 14:
		text = append(text, triage.Plain("other channels were used more recently, CLWLMRUC."))
	case 16:
		text = append(text, triage.Plain("its channel confirms batches slowly, so it gets one batch at a time."))
	default:
		name, _, _ := strings.Cut(s.Rule, ":")
		text = append(text, triage.Plain(name+" is "+c.Value+", and another instance has a higher value."))
	}
	if lowering := snap.ownLowering(r.Queue, c.QMgr, stepLevers[s.Number]); lowering != nil {
		text = append(text, triage.Plain(" "), triage.Link("situationd lowered it at "+wording.Time(lowering.At), triage.ItemPath(rule.Key{QMgr: c.QMgr, Queue: r.Queue})), triage.Plain("."))
	}
	return text
}

// ownLowering returns this daemon's lowering of an attribute, or nil if there is none.
func (snap *snapshot) ownLowering(queue, qmgr, attribute string) *decide.Standing {
	if qmgr != snap.QMgr || snap.Observe {
		return nil
	}
	for _, s := range snap.LoweredOn[queue] {
		if s.Attr == attribute {
			return s
		}
	}
	return nil
}

// Columns returns the instances that the algorithm starts with.
func (v *RoutingView) Columns() []string {
	var out []string
	if v.Route != nil && len(v.Route.Steps) > 0 {
		for _, c := range v.Route.Steps[0].Candidates {
			out = append(out, c.label())
		}
	}
	return out
}

func (c *RouteInstance) label() string {
	if c.Channel == "" {
		return c.QMgr
	}
	return c.QMgr + " over " + c.Channel
}

// stepNames holds the display names of the algorithm's steps.
var stepNames = map[int]string{
	2: "Cluster", 3: "Channel rank", 4: "Queue rank", 5: "Put", 6: "Local instance", 9: "Suspended", 10: "Channel state",
	11: "Network priority", 12: "Channel priority", 13: "Queue priority", 14: "Most recently used", 15: "Weight",
	16: "Confirmations",
}

// TableRow shows one step for all instances.
type TableRow struct {
	Number int
	Name   string
	Rule   string
	Same   bool // the step excluded no instance
	Cells  []TableCell
}

// TableCell is the result of one step for one instance.
type TableCell struct {
	Value string // "" if an earlier step excluded the instance
	Out   bool
	Why   string
	Share string
}

// Rows returns the steps of the algorithm as a table.
func (v *RoutingView) Rows() []TableRow {
	if v.Route == nil {
		return nil
	}
	columns := v.Columns()
	var out []TableRow
	for _, s := range v.Route.Steps {
		_, rule, _ := strings.Cut(s.Rule, ":")
		row := TableRow{Number: s.Number, Name: stepNames[s.Number], Rule: triage.Sentence(rule), Same: true, Cells: make([]TableCell, len(columns))}
		for i := range s.Candidates {
			c := &s.Candidates[i]
			at := slices.Index(columns, c.label())
			if at < 0 {
				continue
			}
			cell := TableCell{Value: c.Value, Why: c.Why}
			if s.Number == lastStep {
				cell.Share = fmt.Sprintf("%.0f %%", 100*v.Route.shareOf(&s, c))
			} else {
				cell.Out = !c.Kept
			}
			row.Same = row.Same && !cell.Out && s.Number != lastStep
			row.Cells[at] = cell
		}
		out = append(out, row)
	}
	return out
}

// shareOf divides a queue manager's share among its channels in the last step, whose values are their weights.
func (r *Route) shareOf(last *RouteStep, c *RouteInstance) float64 {
	weightOf := func(c *RouteInstance) float64 {
		weight, _ := strconv.Atoi(c.Value) // the algorithm counts at least 1
		return float64(max(weight, 1))
	}
	var all float64
	for i := range last.Candidates {
		if other := &last.Candidates[i]; other.QMgr == c.QMgr {
			all += weightOf(other)
		}
	}
	return r.Share[c.QMgr] * weightOf(c) / all
}

// Binds returns the bind options for the form.
func (*RoutingView) Binds() map[string]string { return binds }
