package console

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// fakeDaemon is a daemon in a known state. Its rules are real, and its verdicts come from evaluating their formulas
// on its rows.
type fakeDaemon struct {
	facts  triage.Facts
	lines  []json.RawMessage
	events []incident.Event
	// displays holds the queue manager's answers by noun. The noun is followed by " HANDLE" for open handles.
	displays map[string][]map[string]string
	peer     func(path string) json.RawMessage // returns another daemon's answer
	members  []estate.Member
	done     []string // changes that were carried out
	refuse   error
	history  *History // nil for an empty one
}

var _ Source = (*fakeDaemon)(nil)

func (w *fakeDaemon) Judgement() *triage.Judgement {
	return triage.Judge(&w.facts, triage.BenignSituations(w.facts.Rules))
}

func (w *fakeDaemon) ReadJournalBackwards(until time.Time, yield func([]byte) bool) error {
	for i := len(w.lines) - 1; i >= 0; i-- {
		var e journal.Entry
		if err := json.Unmarshal(w.lines[i], &e); err != nil {
			return err
		}
		if !until.IsZero() && e.Time.After(until) {
			continue
		}
		if !yield(w.lines[i]) {
			return nil
		}
	}
	return nil
}

func (w *fakeDaemon) Explain(situation, item string) []situations.Explained {
	var out []situations.Explained
	for i := range w.facts.Runner.Items {
		it := &w.facts.Runner.Items[i]
		if it.Key.Situation != situation || it.Key.Queue != item {
			continue
		}
		found, _ := w.facts.Rules.Known(situation)
		x := situations.Explained{ItemStatus: *it, Formula: found[0].Formula}
		for _, list := range [][]sample.Row{w.facts.Sample.Rows, w.facts.Sample.Others} {
			for j := range list {
				if list[j].Queue == item {
					x.Parts, x.Result = found[0].Formula.Explain(&list[j]), it.Verdict
				}
			}
		}
		out = append(out, x)
	}
	return out
}

func (w *fakeDaemon) Display(_ context.Context, noun, name string, handles bool) ([]map[string]string, error) {
	if handles {
		noun += " HANDLE"
	}
	return w.displays[noun], nil
}

func (w *fakeDaemon) Route(_ context.Context, q RouteQuery) (*Route, error) {
	from, queue, bind := q.From, q.Queue, q.Bind
	if from != "QM2" {
		return nil, ErrElsewhere
	}
	chosen := "QM3"
	return &Route{
		Queue: queue, From: from, Bind: bind, Workload: "modern", Chosen: &chosen, Share: map[string]float64{"QM3": 1},
		Steps: []RouteStep{
			{2, "candidates: instances in a cluster", []RouteInstance{{"QM2", "", "C1", true, ""}, {"QM3", "", "C1", true, ""}}},
			{5, "PUT: put-disabled instances are dropped", []RouteInstance{{"QM2", "", "DISABLED", false, ""}, {"QM3", "", "ENABLED", true, ""}}},
			{15, "CLWLWGHT: the least used", []RouteInstance{{"QM3", "", "50", true, ""}}},
		},
		Notes: []string{"If QM2 were put-enabled: QM2 50 %, QM3 50 %."},
	}, nil
}

func (w *fakeDaemon) Members() []estate.Member { return w.members }

func (*fakeDaemon) OwnReply() *estate.Reply[estate.Facts] { return nil }

func (*fakeDaemon) Neighbours() []string { return nil }

func (*fakeDaemon) Tests(string) []TestFile { return []TestFile{{"rules_test.yaml", 3}} }

func (w *fakeDaemon) Peers(_ context.Context, path string, _ ...string) []PeerAnswer {
	if w.peer == nil {
		return nil
	}
	return []PeerAnswer{{Address: "http://peer", Body: w.peer(path)}}
}

func (w *fakeDaemon) Timeline() []incident.Event { return incident.Latest(w.events) }

func (w *fakeDaemon) Progress() Progress { return Progress{Sampled: w.facts.Sample.At} }

func (w *fakeDaemon) Lowered() []decide.Standing { return w.facts.Lowered }

func (w *fakeDaemon) CheckDisk() error { return nil }

func (w *fakeDaemon) Sample() *sample.Observation { return w.facts.Sample }

func (w *fakeDaemon) Active(after time.Time) []situations.ItemStatus {
	return slices.DeleteFunc(slices.Clone(w.facts.Runner.Items), func(i situations.ItemStatus) bool {
		return i.Phase == situations.Inactive && !i.Since.After(after) || triage.IsBenign(w.rule(i.Key.Situation))
	})
}

func (w *fakeDaemon) rule(name string) *rule.Situation {
	found, _ := w.facts.Rules.Known(name)
	return found[0]
}

func (w *fakeDaemon) note(format string, args ...any) error {
	if w.refuse == nil {
		w.done = append(w.done, fmt.Sprintf(format, args...))
	}
	return w.refuse
}

func (w *fakeDaemon) Hold(by string, r apitype.HoldRequest) (apitype.Held, error) {
	return apitype.Held{}, w.note("%s holds %s for %s: %s", by, r.Queue, r.For, r.Reason)
}

func (w *fakeDaemon) Release(by string, r apitype.ReleaseRequest) (apitype.Released, error) {
	return apitype.Released{Holds: []apitype.Held{{Queue: r.Queue}}}, w.note("%s releases %s%s%s", by, r.Queue, r.Situation, textIf(r.Reason != "", " for "+r.Reason))
}

func (w *fakeDaemon) Revert(_ context.Context, by string, r apitype.RevertRequest) (apitype.Reverted, error) {
	return apitype.Reverted{}, w.note("%s reverts %s (all: %v): %s", by, r.Queue, r.All, r.Reason)
}

func (w *fakeDaemon) Foresee(_ context.Context, r apitype.RedistributeRequest) (apitype.Forecast, error) {
	if w.facts.OnIBM {
		return ibmForecast(&r), nil
	}
	return apitype.Forecast{Queue: r.Queue, Depth: 12, Move: 10, To: map[string]int{"QM3": 10}, Left: journal.Left{Bound: 2}}, nil
}

func (w *fakeDaemon) Redistribute(_ context.Context, by string, r apitype.RedistributeRequest) (apitype.Redistribution, error) {
	return apitype.Redistribution{ID: "run 1"}, w.note("%s moves %s %v", by, r.Queue, r.Flags())
}

func (*fakeDaemon) Redistribution(_ context.Context, id string, _ time.Duration) (apitype.Redistribution, error) {
	if id != "run 1" {
		return apitype.Redistribution{}, apitype.ErrNotFound
	}
	return apitype.Redistribution{
		QMgr: "QM2", By: "alice", State: "left", Over: true, Start: 12, Moved: 10, Remaining: 2, To: map[string]int{"QM3": 10}, Left: journal.Left{Bound: 2},
	}, nil
}

func (w *fakeDaemon) CancelRedistribute(by string, r apitype.CancelRequest) (apitype.Cancelled, error) {
	return apitype.Cancelled{}, w.note("%s cancels %s", by, r.Queue)
}

const testRules = `
version: 3
defaults: {sample: 30s, for: 1 sample}
situations:
  - name: NoReader
    description: No application is ready to take messages from this queue
    watch: {queue: "*"}
    formula: IPPROCS == 0
    actions: [put: DISABLED, redistribute: true]
    on_clear: revert
    alert: {severity: critical, summary: "${QUEUE} has no reader", runbook: "https://runbooks.example/${QUEUE}"}
  - name: Reader
    watch: {queue: "*"}
    formula: IPPROCS > 0
    actions: [put: ENABLED]
  - name: ChannelDown
    watch: {channel: "*"}
    formula: STATUS in ["RETRYING", "STOPPED"]
    alert: {severity: warning, summary: "${CHANNEL} is ${STATUS}"}
`

// newFakeDaemon returns a daemon without queues.
func newFakeDaemon(t testing.TB, rules string) *fakeDaemon {
	t.Helper()
	set, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte(rules)})
	if set == nil {
		t.Fatalf("the rules are wrong: %v", problems)
	}
	now := time.Now().Truncate(time.Second)
	return &fakeDaemon{facts: triage.Facts{
		At: now, Started: now.Add(-time.Hour), QMgr: "QM2", Version: "1.2.3", Rules: set, Journal: true, Alertmanagers: 1,
		Runner:  situations.Status{QMgr: "QM2", Revision: set.Revision, LoadedAt: now.Add(-time.Hour), SampledAt: now.Add(-4 * time.Second)},
		Next:    now.Add(26 * time.Second),
		Actions: actions.Snapshot{Items: map[rule.Key]actions.ItemState{}},
		Sample:  &sample.Observation{QMgr: "QM2", At: now.Add(-4 * time.Second), Repository: true, Complete: true},
	}}
}

// queue adds a local queue, with an instance on each queue manager in elsewhere.
func (w *fakeDaemon) queue(name string, change func(*sample.Attributes), elsewhere ...string) {
	env := sample.Attributes{
		QUEUE: name, QMGR: "QM2", CLUSTER: "C1", TYPE: "QLOCAL", IPPROCS: 1, MAXDEPTH: 5000, PUT: "ENABLED", GET: "ENABLED", DEFBIND: "NOTFIXED",
	}
	if change != nil {
		change(&env)
	}
	row := sample.Row{
		Queue: name, Base: name, Type: env.TYPE, Clusters: []string{"C1"}, InstancesKnown: true,
		Instances: []sample.Instance{{QMgr: "QM2", Cluster: "C1", Local: true, Put: env.PUT == "ENABLED", Reachable: true}},
	}
	for _, qmgr := range elsewhere {
		row.Instances = append(row.Instances, sample.Instance{QMgr: qmgr, Cluster: "C1", Put: true, Reachable: true})
	}
	row.Env = env
	w.facts.Sample.Rows = append(w.facts.Sample.Rows, row)
	w.facts.Queues = append(w.facts.Queues, apitype.Queue{
		Queue: name, Cluster: "C1", QMgr: "QM2", Source: "own", IPProcs: &env.IPPROCS, OPProcs: &env.OPPROCS, CurDepth: &env.CURDEPTH,
		Put: &env.PUT, ClwlRank: &env.CLWLRANK, ClwlPrty: &env.CLWLPRTY, AgeS: 4,
	})
	for _, qmgr := range elsewhere {
		put, zero := "ENABLED", 0
		w.facts.Queues = append(w.facts.Queues, apitype.Queue{
			Queue: name, Cluster: "C1", QMgr: qmgr, Source: "repository", Put: &put, ClwlRank: &zero, ClwlPrty: &zero, AgeS: 4,
		})
	}
}

// judge evaluates the rules on all rows. Items that are true have been open for 20 minutes.
func (w *fakeDaemon) judge() {
	f := &w.facts
	f.Runner.Items = nil
	rows := slices.Concat(f.Sample.Rows, f.Sample.Others)
	for i := range rows {
		for _, s := range f.Rules.Situations {
			if !s.Runs(f.QMgr) || !s.Watch.Match(&rows[i]) {
				continue
			}
			it := situations.ItemStatus{
				Key:     rule.Key{Situation: s.Name, QMgr: f.QMgr, Queue: rows[i].Queue},
				Verdict: s.Formula.Eval(&rows[i]), Values: s.Formula.Values(&rows[i]), Since: f.At.Add(-20 * time.Minute),
			}
			if it.Verdict == formula.True {
				it.Phase, it.Opened, it.Acted = situations.Open, it.Since, true
			}
			f.Runner.Items = append(f.Runner.Items, it)
		}
	}
}

// blockAction marks an item's action as blocked by a guard, for long enough to raise an alert.
func (w *fakeDaemon) blockAction(situation, item, action string, code decide.Code, text string) {
	key := rule.Key{Situation: situation, QMgr: "QM2", Queue: item}
	w.facts.Actions.Items[key] = actions.ItemState{
		Intent: action, Held: []string{string(code)}, Holds: []decide.Hold{{Code: code, Text: text}},
	}
	w.facts.Blocked = append(w.facts.Blocked, actions.Blocked{Key: key, Action: action, Reason: text})
}

// get requests a path as a browser does, or as JSON if the path begins with /api/.
func (w *fakeDaemon) get(t testing.TB, path string) (int, string) {
	t.Helper()
	accept := "text/html,application/xhtml+xml"
	if strings.HasPrefix(path, "/api/") {
		accept = "application/json"
	}
	r := httptest.NewRequest(http.MethodGet, path, http.NoBody)
	r.Header.Set("Accept", accept)
	return w.do(t, r, "")
}

// handler serves the console to a user, who is an operator unless the name is empty.
func (w *fakeDaemon) handler(user string) http.Handler {
	next := http.NewServeMux()
	next.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "the list of routes") })
	next.HandleFunc("GET /api/v1/lowered", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
	c := New(w, w, "", hclog.NewNullLogger())
	if w.history != nil {
		c.historyPtr.Store(w.history)
	}
	return c.Layer(next, func(*http.Request) (string, bool) { return user, user != "" })
}

func (w *fakeDaemon) do(t testing.TB, r *http.Request, user string) (int, string) {
	t.Helper()
	rec := httptest.NewRecorder()
	w.handler(user).ServeHTTP(rec, r)
	answer := rec.Result()
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer.StatusCode, string(text)
}
