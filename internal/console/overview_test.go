package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// document is the overview's JSON, as a client would decode it.
type document struct {
	Headline struct{ Text, More string }
	Counts   []struct {
		Group string
		Items int
	}
	Start    []struct{ Do, Why string } `json:"start_here"`
	Problems []struct {
		State, Situation, Item, Problem, Did, Helps string
		Messages                                    *int
		Alike                                       []struct{ Item string }
	}
	Handled []struct{ State, Item, Did string }
	Queues  struct {
		Total int
		Rows  []struct {
			Queue             string
			Readers, Messages *int
		}
	}
}

func (w *fakeDaemon) overview(t *testing.T, address string) (doc document) {
	t.Helper()
	code, text := w.get(t, address)
	if code != http.StatusOK {
		t.Fatalf("%s: %d %s", address, code, text)
	}
	if err := json.Unmarshal([]byte(text), &doc); err != nil {
		t.Fatal(err)
	}
	return doc
}

// The overview lists the problems that need an operator. The step that unblocks most actions follows that for the readers.
func TestOverview_SuggestsNextSteps(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	idle := func(depth int) func(*sample.Attributes) {
		return func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH = 0, depth }
	}
	w.queue("ALONE", idle(1204))
	for i := range 7 {
		w.queue(fmt.Sprintf("MANY%d", i), idle(10*i), "QM3")
	}
	w.queue("SERVED", nil, "QM3")
	w.judge()
	w.blockAction("NoReader", "ALONE", "put DISABLED", decide.HoldLastInstance, "no other instance of ALONE could be chosen")
	for i := range 7 {
		w.blockAction("NoReader", fmt.Sprintf("MANY%d", i), "put DISABLED", decide.HoldRepository, "no full repository can be reached")
	}
	doc := w.overview(t, "/api/v1/overview")
	if doc.Headline.Text != "8 problems need you" {
		t.Errorf("headline %q", doc.Headline.Text)
	}
	if len(doc.Problems) != 2 {
		t.Fatalf("%d rows, want one item and one row of seven: %+v", len(doc.Problems), doc.Problems)
	}
	alone, many := doc.Problems[0], doc.Problems[1]
	if alone.Item != "ALONE" || alone.State != "held" || !strings.Contains(alone.Problem, "No application reads this queue. 1,204 messages wait") ||
		!strings.Contains(alone.Did, "only instance") || !strings.Contains(alone.Helps, incident.ReaderNone.Step("QM2")) {
		t.Errorf("the single item: %+v", alone)
	}
	if len(many.Alike) != 7 || many.Alike[0].Item != "MANY6" || many.Messages == nil || *many.Messages != 210 {
		t.Errorf("the merged row: %+v", many)
	}
	if len(doc.Start) != 2 || !strings.Contains(doc.Start[1].Do, "full repository") || !strings.Contains(doc.Start[1].Why, "7 actions wait") {
		t.Errorf("the suggested first steps: %+v", doc.Start)
	}
	code, html := w.get(t, "/")
	for _, want := range []string{"1 incident needs you", "<summary>8 queues", "without a full repository", "this is the only instance"} {
		if code != http.StatusOK || !strings.Contains(html, want) {
			t.Errorf("the page answers %d and lacks %q", code, want)
		}
	}
}

func TestOverview_ExplainsWhyAQueueIsUnserved(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, "version: 3\nsituations:\n  - availability: {queue: PAY, by: priority, for: 1 sample}\n")
	w.queue("PAY", func(a *sample.Attributes) { a.GET, a.CURDEPTH = "DISABLED", 12 }, "QM3")
	w.judge()
	it := &w.facts.Runner.Items[0]
	it.Verdict, it.Phase, it.Reason = formula.True, situations.Open, "GET is disabled"
	if _, text := w.get(t, "/api/v1/overview"); !strings.Contains(text, "GET is disabled. 12 messages wait") {
		t.Errorf("overview: %s", text)
	}
}

// A client that requests / without accepting HTML gets the list of routes.
func TestRoot_ListsRoutesForNonBrowsers(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	if code, text := w.do(t, httptest.NewRequest(http.MethodGet, "/", http.NoBody), ""); code != http.StatusOK || text != "the list of routes" {
		t.Errorf("%d %q", code, text)
	}
}

func TestBadURLs_GetSpecificErrors(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, testRules)
	for _, c := range []struct {
		path string
		code int
		text string
	}{
		{"/?sort=colour", http.StatusBadRequest, "sort must be one of"},
		{"/?colour=red", http.StatusBadRequest, "no parameter"},
		{"/?page=0", http.StatusBadRequest, "page must be a number from 1"},
		{"/api/v1/overview?state=bad", http.StatusBadRequest, "state must be one of"},
		{"/nowhere", http.StatusNotFound, "there is no page /nowhere"},
	} {
		code, text := w.get(t, c.path)
		if code != c.code || !strings.Contains(text, c.text) {
			t.Errorf("%s: %d, want %d with %q:\n%s", c.path, code, c.code, c.text, text)
		}
		if !strings.HasPrefix(c.path, "/api/") && !strings.Contains(text, "Back to the overview") {
			t.Errorf("%s: the page has no link to the overview", c.path)
		}
	}
}
