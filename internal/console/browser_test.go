//go:build browser

package console

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations/sample"
)

// browserTime is the timeout for the browser. The test takes half a minute on an idle machine, and over two minutes
// on a busy one.
var browserTime = flag.Duration("browser.time", 8*time.Minute, "how long the browser test may take")

var shotsFolder = flag.String("shots", "", "an absolute path of a folder for pictures of the site and of the queue page")

// largeIncident returns a daemon during a large incident. One item has a unique problem, many share another, one is
// being handled, and a channel is retrying. Some names are long or contain markup or right-to-left text.
func largeIncident(t testing.TB) *fakeDaemon {
	t.Helper()
	w := newFakeDaemon(t, testRules)
	idle := func(depth int) func(*sample.Attributes) {
		return func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH, a.DESCR = 0, depth, "<b>bold</b> =1+1" }
	}
	w.queue("PAYMENTS.INSTANT.CREDIT.TRANSFER.REQUEST.IN.V02", idle(1204))
	for i := range 38 {
		w.queue(fmt.Sprintf("SHOP.ORDERS.%02d", i), idle(17*i%301), "QM3")
	}
	w.queue("DCQ1", func(a *sample.Attributes) {
		a.IPPROCS, a.CURDEPTH, a.MAXDEPTH, a.MSGAGE, a.PUT = 0, 6210, 100000, 1265, "DISABLED"
	}, "QM3", "QM4")
	w.facts.Sample.Rows[len(w.facts.Sample.Rows)-1].Instances[2].Reachable = false // QM4 is behind the retrying channel below
	for i := range 300 {
		w.queue(fmt.Sprintf("QUIET.%03d", i), func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH = 1+i%5, i%7 }, "QM3")
	}
	w.facts.Sample.Others = []sample.Row{{Queue: "CHANNEL(TO.QM4)", Env: sample.ChannelAttributes{
		CHANNEL: "TO.QM4", QMGR: "QM2", STATUS: "RETRYING", CONNAME: "10.4.0.14(1414)", RQMNAME: "QM4", QMTYPE: "REPOS", XQMSGSA: 27,
	}}}
	w.judge()
	w.blockAction("NoReader", "PAYMENTS.INSTANT.CREDIT.TRANSFER.REQUEST.IN.V02", "put DISABLED", decide.HoldLastInstance, "no other instance could be chosen")
	for i := range 38 {
		w.blockAction("NoReader", fmt.Sprintf("SHOP.ORDERS.%02d", i), "put DISABLED", decide.HoldRepository, "no full repository can be reached")
	}
	target := decide.Target{QMgr: "QM2", Queue: "DCQ1"}
	w.facts.Lowered = []decide.Standing{{Claimed: true, Rules: []string{"NoReader"}, Out: decide.Out{
		Target: target, Attr: "PUT", Before: "ENABLED", After: "DISABLED", Situation: "NoReader", Action: "put DISABLED", At: w.facts.At.Add(-20 * time.Minute),
	}}}
	w.facts.Actions.Jobs = []actions.Job{{Target: target, Moved: 42000, Remaining: 6210, Rate: 50, State: actions.RunMoving}}
	enabled, disabled := "ENABLED", "DISABLED"
	w.journal(t, &journal.Entry{ID: "1", Attempt: 1, QMgr: "QM2", Queue: "DCQ1", Situation: "NoReader", Edge: "open", Action: "put DISABLED", By: "rule", Before: &enabled, After: &disabled, Result: "done", DurationMS: 6, Time: w.facts.At.Add(-20 * time.Minute)})
	w.journal(t, &journal.Entry{ID: "2", Attempt: 1, QMgr: "QM2", Queue: "DCQ1", Situation: "NoReader", Edge: "open", Action: "redistribute", By: "rule", Result: "started", Time: w.facts.At.Add(-19 * time.Minute)})
	w.journal(t, &journal.Entry{ID: "3", Attempt: 1, QMgr: "QM2", Queue: "SHOP.ORDERS.01", Edge: "manual", Action: "hold", By: "bruno", Result: "done", Reason: "reader update"})
	w.displays = map[string][]map[string]string{
		"QSTATUS HANDLE": {{"APPLTAG": "قارئ الفواتير", "USERID": "app", "PID": "17", "INPUT": "SHARED"}, {"APPLTAG": "<script>=1+1", "USERID": "app", "PID": "18", "OUTPUT": "YES"}},
		"CLUSQMGR": {
			{"CLUSQMGR": "QM2", "CLUSTER": "C1", "DEFTYPE": "CLUSRCVR", "QMTYPE": "NORMAL", "CONNAME": "10.4.0.12(1414)", "CHANNEL": "TO.QM2"},
			{"CLUSQMGR": "QM3", "CLUSTER": "C1", "STATUS": "RUNNING", "QMTYPE": "NORMAL", "CONNAME": "10.4.0.13(1414)", "CHANNEL": "TO.QM3"},
			{"CLUSQMGR": "QM4", "CLUSTER": "C1", "STATUS": "RETRYING", "QMTYPE": "REPOS", "CONNAME": "10.4.0.14(1414)", "CHANNEL": "TO.QM4"},
		},
		"CHSTATUS": {{"CHANNEL": "TO.QM4", "CHLTYPE": "CLUSSDR", "RQMNAME": "QM4", "XQMSGSA": "27"}},
	}
	return w
}

// changingDaemon is a fakeDaemon that a test can change while pages are open.
type changingDaemon struct {
	*fakeDaemon
	mu    sync.Mutex
	lines uint64
}

func (c *changingDaemon) Judgement() *triage.Judgement {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.facts
	f.At, f.Lines = time.Now(), c.lines
	f.Runner.SampledAt, f.Next = f.At, f.At.Add(time.Minute)
	f.Sample = new(*f.Sample)
	f.Sample.At = f.At // a slow run must not age the fixture
	return triage.Judge(&f, triage.BenignSituations(f.Rules))
}

func (c *changingDaemon) Progress() Progress {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Progress{Lines: c.lines}
}

func (c *changingDaemon) more(http.ResponseWriter, *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lines++
	c.facts.Runner.Items = nil // every problem ends
}

// inBrowser serves the console on a port and runs a script from testdata/browser against it.
func inBrowser(t *testing.T, w *changingDaemon, script string, spec map[string]any) {
	t.Helper()
	spec["base"] = serveConsole(t, w)
	runInBrowser(t, script, spec)
}

// serveConsole serves a console to the operator alice until the test ends, and returns its URL.
func serveConsole(t *testing.T, w *changingDaemon) string {
	t.Helper()
	c := New(w, w, "", hclog.NewNullLogger())
	var running sync.WaitGroup
	running.Go(func() { c.Run(t.Context()) })
	mux := http.NewServeMux()
	mux.HandleFunc("POST /test/more", w.more)
	server := httptest.NewServer(c.Layer(mux, func(*http.Request) (string, bool) { return "alice", true }))
	t.Cleanup(server.Close)
	t.Cleanup(running.Wait)
	return server.URL
}

func runInBrowser(t *testing.T, script string, spec map[string]any) {
	t.Helper()
	dir := filepath.Join("testdata", "browser")
	if _, err := os.Stat(filepath.Join(dir, "node_modules")); err != nil {
		t.Fatalf("the tools are missing; run: make browser (%v)", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), *browserTime)
	defer cancel()
	text, err := json.Marshal(spec)
	if err != nil {
		t.Fatal(err)
	}
	node := exec.CommandContext(ctx, "node", script)
	node.Dir, node.Stdin = dir, bytes.NewReader(text)
	out, err := node.CombinedOutput()
	if err != nil {
		t.Errorf("%v", err)
	}
	t.Logf("%s", out)
}

// A real browser checks every view in light and dark mode, wide and narrow, and without JavaScript. It also checks
// keyboard use, every sort order and live updates.
func TestBrowser_EveryView(t *testing.T) {
	inBrowser(t, &changingDaemon{fakeDaemon: largeIncident(t)}, "check.mjs", map[string]any{
		"views": []string{
			"/", "/situations", "/queues", "/queue/DCQ1", "/item/QM2/DCQ1", "/item/QM2/CHANNEL(TO.QM4)", "/situation/NoReader", "/actions",
			"/routing?queue=DCQ1", "/cluster", "/change/revert?queue=DCQ1", "/change/hold?queue=DCQ1",
		},
		"sorted": []string{"/queues", "/situation/NoReader"},
	})
}

// A real browser shows the site on a member without queues, and a queue's page in several states, also on a phone.
func TestBrowser_SiteAndQueue(t *testing.T) {
	var pages []map[string]any
	add := func(kind, path string, cases []pageCase) {
		for _, c := range cases {
			url := serveConsole(t, &changingDaemon{fakeDaemon: c.daemon}) + path
			pages = append(pages, map[string]any{"name": kind + "-" + c.name, "url": url, "has": c.has, "lacks": c.lacks})
		}
	}
	add("site", "/", siteCases(t))
	add("site", "/", []pageCase{{name: "large", daemon: repository(t, largeSite(10)...), has: []string{"others"}}})
	add("site", "/", []pageCase{{name: "long", daemon: longNames(t), has: []string{"situationd redistribute"}, lacks: []string{experiment}}})
	add("site", "/", []pageCase{{name: "five", daemon: fiveIncidents(t), has: []string{"More like this", "drained"}}})
	for _, c := range siteCases(t)[2:5] {
		add("queues", "/queues", []pageCase{{name: c.name, daemon: c.daemon, has: c.table}})
	}
	add("queues", "/queues", []pageCase{{name: "long", daemon: longNames(t), has: []string{"999,999,999"}}})
	many := shop(t, "QM2", "", "QM3").loseReader(337, 170*time.Second)
	many.join(manyQueues(t))
	add("queues", "/queues", []pageCase{{name: "many", daemon: many, has: []string{"63 queues in the site", "1 critical"}}})
	pages[len(pages)-1]["find"] = map[string]any{"deepest": "APP.Q59", "pattern": "APP.Q0*", "matches": 10}
	add("queue", "/queue/PAY", queueCases(t))
	for name, path := range map[string]string{"item": "/item/QM2/PAY", "rule": "/situation/NoGet", "rules": "/situations", "queue": "/queue/PAY"} {
		add("alerts", path, []pageCase{{name: name, daemon: withShippedAlerts(t), has: []string{"NoGet"}}})
	}
	runInBrowser(t, "site.mjs", map[string]any{"dir": *shotsFolder, "pages": pages})
}

// withShippedAlerts returns a daemon whose formulas have long words.
func withShippedAlerts(t testing.TB) *fakeDaemon {
	t.Helper()
	rules, err := os.ReadFile("../../examples/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	w := newFakeDaemon(t, string(rules))
	w.queue("PAY", func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH = 0, 12 }, "QM3")
	w.judge()
	return w
}

// longNames returns a site with the longest names and numbers that MQ allows.
func longNames(t testing.TB) *fakeDaemon {
	t.Helper()
	var members []*mockMember
	for i := range maxGridColumns {
		m := memberOf(shop(t, fmt.Sprint(strings.Repeat("M", 47), i), ""))
		m.instances[0].Queue, m.instances[0].Depth, m.instances[1].Depth = strings.Repeat("Q", 48), new(999_999_999), new(9999)
		members = append(members, m)
	}
	first := members[0]
	for _, in := range first.instances {
		first.symptoms.Symptoms = append(first.symptoms.Symptoms, incident.Symptom{
			Kind: incident.KindReaders, Reader: incident.ReaderNone, Item: in.Queue, Late: true, BackedOut: 1, Movable: true,
		})
	}
	first.symptoms.Timeline = []incident.Event{eventOf(first.status.QMgr, 1, "No readers for 3 queues.")}
	return repository(t, members...)
}
