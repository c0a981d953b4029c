package console

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// hostile lists strings that a queue manager may hold, and that have a special meaning in HTML, in a spreadsheet
// or for the direction of text.
var hostile = []string{
	`<script>alert(1)</script>`, `"><img src=x onerror=alert(1)>`, `=1+1`, `+cmd|' /C calc'!A0`, "\u202egnihtemos\u202c", "قارئ الفواتير", "𝕢𝕦𝕖𝕦𝕖 🐘",
	`{{.Now}}`, `javascript:alert(1)`, "line\r\nX-Injected: yes", "\x00\xff",
}

// Text from the queue manager is escaped in every view and export.
func TestViews_TextIsEscaped(t *testing.T) {
	t.Parallel()
	for _, text := range hostile {
		w := newFakeDaemon(t, testRules)
		w.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS, a.DESCR = 0, text }, "QM3")
		w.judge()
		w.displays = map[string][]map[string]string{
			"QSTATUS HANDLE": {{"APPLTAG": text, "USERID": text, "CONNAME": text, "CHANNEL": text, "INPUT": "SHARED"}},
			"CLUSQMGR":       {{"CLUSQMGR": text, "CLUSTER": "C1", "STATUS": "RETRYING", "CONNAME": text, "CHANNEL": text}},
		}
		w.blockAction("NoReader", "DCQ1", "put DISABLED", decide.HoldLastInstance, text)
		w.facts.Holds = []decide.PersonHold{{Queue: "DCQ1", By: text, Reason: text, Since: w.facts.At}}
		w.journal(t, &journal.Entry{ID: "1", Attempt: 1, QMgr: "QM2", Queue: "DCQ1", Action: "exec /bin/" + text, By: text, Result: "failed", Reason: text, Situation: text})
		for _, path := range []string{
			"/", "/queues", "/situations", "/?q=" + url.QueryEscape(text), "/queue/DCQ1", "/item/QM2/DCQ1", "/situation/NoReader", "/situation/" + url.PathEscape(text), "/actions",
			"/actions?item=" + url.QueryEscape(text), "/routing?queue=DCQ1", "/routing?queue=" + url.QueryEscape(text), "/cluster", "/queue/" + url.PathEscape(text),
		} {
			_, page := w.get(t, path)
			checkMarkup(t, path, page)
		}
		if code, page := w.browse(t, text, http.MethodGet, "/change/hold?queue="+url.QueryEscape(text), nil); code != http.StatusBadRequest {
			checkMarkup(t, "change", page)
		}
		checkExports(t, w, text)
	}
}

func TestActions_CSVKeepsANumericQueueName(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.journal(t, &journal.Entry{ID: "1", Attempt: 1, QMgr: "QM2", Queue: "007", Action: "hold", Result: "done"})
	if _, table := w.get(t, "/actions?format=csv"); !strings.Contains(table, ",QM2,'007,hold,") {
		t.Error(table)
	}
}

// checkMarkup fails if the page has an element or attribute that only unescaped text could have added.
func checkMarkup(t *testing.T, path, page string) {
	t.Helper()
	doc, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	for n := range doc.Descendants() {
		if n.Type != html.ElementNode {
			continue
		}
		source := ""
		for _, a := range n.Attr {
			if strings.HasPrefix(a.Key, "on") || a.Key == "style" || a.Key == "href" && strings.HasPrefix(a.Val, "javascript:") {
				t.Errorf("%s: <%s %s=%q>", path, n.Data, a.Key, a.Val)
			}
			if a.Key == "src" {
				source = a.Val
			}
		}
		if n.Data == "img" || n.Data == "style" || n.Data == "script" && !strings.HasSuffix(source, "assets/live.js") {
			t.Errorf("%s: unescaped text added a <%s>", path, n.Data)
		}
	}
}

func checkExports(t *testing.T, w *fakeDaemon, text string) {
	t.Helper()
	code, table := w.get(t, "/actions?format=csv")
	rows, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	if code != http.StatusOK || err != nil || len(rows) != 2 {
		t.Fatalf("%q: %d, %v, %d rows", text, code, err, len(rows))
	}
	for _, cell := range rows[1] {
		if cell != "" && strings.ContainsAny(cell[:1], "=+-@\t\r") {
			t.Errorf("a spreadsheet would read %q as a formula", cell)
		}
	}
	if got := rows[1][7]; strings.TrimPrefix(got, "'") != wording.Printable(valid(text)) {
		t.Errorf("the table has %q for %q", got, text)
	}
	var doc struct{ Actions []struct{ Reason string } }
	if _, answer := w.get(t, "/api/v1/actions?order=newest"); json.Unmarshal([]byte(answer), &doc) != nil || len(doc.Actions) != 1 || doc.Actions[0].Reason != valid(text) {
		t.Errorf("JSON has %+v for %q", doc, text)
	}
}

// valid returns s as it comes back from the journal, whose JSON encoding replaces invalid UTF-8.
func valid(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// journal appends an entry to the journal.
func (w *fakeDaemon) journal(t testing.TB, e *journal.Entry) {
	t.Helper()
	if e.Time.IsZero() {
		e.Time = w.facts.At.Add(-time.Minute)
	}
	line, err := json.Marshal(e)
	if err != nil {
		t.Fatal(err)
	}
	w.lines = append(w.lines, line)
}

// Text from the queue manager cannot inject a response header.
func TestExport_NoHeaderInjection(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	w.facts.QMgr = "A/B%\r\nX-Injected: yes"
	if name := fileName(w.facts.QMgr); name != "A_B___X_Injected__yes" {
		t.Errorf("the file is called %q", name)
	}
	if got := fmt.Sprint(rootPath(mustRequest(t, "/item/QM2/A%2FB"))); got != "../../" {
		t.Errorf("from an item's page the root is %q", got)
	}
}

func mustRequest(t *testing.T, path string) *http.Request {
	t.Helper()
	r, err := http.NewRequest(http.MethodGet, "http://daemon"+path, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
