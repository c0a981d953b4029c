package console

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations/sample"
)

func (w *fakeDaemon) view(t *testing.T, path string, dst any) {
	t.Helper()
	code, text := w.get(t, path)
	if code != http.StatusOK {
		t.Fatalf("%s: %d %s", path, code, text)
	}
	if err := json.Unmarshal([]byte(text), dst); err != nil {
		t.Fatal(err)
	}
}

// Values of a remote instance that the repository lacks are null until that instance's daemon reports them. The
// instance then has the source "peer", and its applications are listed.
func TestQueue_ShowsRemoteInstancesAsTheirDaemonsReportThem(t *testing.T) {
	t.Parallel()
	here := newFakeDaemon(t, testRules)
	here.queue("DCQ1", func(a *sample.Attributes) { a.CURDEPTH = 7 }, "QM3")
	here.judge()
	var v QueueView
	here.view(t, "/api/v1/queues/DCQ1", &v)
	if len(v.Instances) != 2 || v.Instances[0].Source != "own" || *v.Instances[0].Messages != 7 {
		t.Fatalf("%+v", v.Instances)
	}
	if other := v.Instances[1]; other.Source != "repository" || other.Readers != nil || other.Messages != nil || other.Put == nil {
		t.Errorf("the other instance without its daemon: %+v", other)
	}
	if _, page := here.get(t, "/queue/DCQ1"); !strings.Contains(page, `data-l="Readers">–</td>`) {
		t.Error("an unknown value is not shown as –")
	}

	there := newFakeDaemon(t, testRules)
	there.facts.QMgr = "QM3"
	there.queue("DCQ1", func(a *sample.Attributes) { a.IPPROCS, a.CURDEPTH = 2, 31 })
	there.judge()
	there.displays = map[string][]map[string]string{"QSTATUS HANDLE": {{"APPLTAG": "billing", "INPUT": "SHARED"}}}
	here.peer = func(path string) json.RawMessage {
		if !strings.Contains(path, "first_hand=yes") {
			t.Errorf("%s: first_hand=yes is missing, so peers could ask each other in a loop", path)
		}
		_, text := there.get(t, path)
		return json.RawMessage(text)
	}
	v = QueueView{}
	here.view(t, "/api/v1/queues/DCQ1", &v)
	other := v.Instances[1]
	if other.Source != "peer" || other.Readers == nil || *other.Readers != 2 || *other.Messages != 31 || other.AgeS <= 0 {
		t.Errorf("the other instance with its daemon: %+v", other)
	}
	if len(v.Applications) != 1 || v.Applications[0].Tag != "billing" || v.Applications[0].QMgr != "QM3" {
		t.Errorf("applications: %+v", v.Applications)
	}
}

// Only an instance's own daemon samples it at the moment of a rescue, so every member draws that daemon's history.
func TestQueue_ChartsARemoteInstanceAsItsDaemonSampledIt(t *testing.T) {
	t.Parallel()
	here, there := newFakeDaemon(t, testRules), newFakeDaemon(t, testRules)
	here.queue("DCQ1", nil, "QM3")
	here.facts.Sample.Rows[0].Instances[1].Peer = sample.PeerReport{Known: true, CurDepth: 6}
	here.judge()
	there.facts.QMgr = "QM3"
	there.queue("DCQ1", func(a *sample.Attributes) { a.CURDEPTH = 31 })
	there.judge()
	for _, w := range []*fakeDaemon{here, there} {
		w.history = newHistory()
		w.history.recordSample(nil, w.facts.Sample)
	}
	summary := func() string {
		var v QueueView
		here.view(t, "/api/v1/queues/DCQ1?range=1h", &v)
		return v.Past.Instances[1].Summary
	}
	if got := summary(); !strings.Contains(got, "At most 6 messages") || !strings.Contains(got, "samples of QM2") {
		t.Errorf("without its daemon: %s", got)
	}
	here.peer = func(path string) json.RawMessage {
		_, text := there.get(t, path)
		return json.RawMessage(text)
	}
	if got := summary(); !strings.Contains(got, "At most 31 messages") || strings.Contains(got, "samples of") {
		t.Errorf("with its daemon: %s", got)
	}
}

// An invalid answer from a peer does not make a page fail.
func TestQueue_InvalidPeerAnswer(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "<html>", `{"instances":7}`, `{"qmgr":"QM3"}`, `{"qmgr":"QM3","instances":[{}]}`, "null",
		`{"qmgr":"QM3","instances":[{}],"recorded":{"points":[{"t":9000000000000000000},{"t":-5,"d":-7,"p":9}],"gaps":[{}]}}`,
	} {
		w := newFakeDaemon(t, testRules)
		w.queue("DCQ1", nil, "QM3")
		w.judge()
		w.peer = func(string) json.RawMessage { return json.RawMessage(text) }
		for _, path := range []string{"/queue/DCQ1", "/cluster", "/routing?queue=DCQ1&from=QM3"} {
			if code, page := w.get(t, path); code >= http.StatusInternalServerError {
				t.Errorf("%s after %q: %d %s", path, text, code, page)
			}
		}
	}
}

// Each reason why messages stay must appear on the queue's page. This catches a new reason that the page omits.
func TestQueue_EveryReasonToStay_IsShown(t *testing.T) {
	t.Parallel()
	w := lowered(t)
	for i := range reflect.TypeFor[redistribute.Skipped]().NumField() {
		var skipped redistribute.Skipped
		reflect.ValueOf(&skipped).Elem().Field(i).SetInt(7)
		w.facts.Actions.Jobs[0].Left = actions.LeftOf(&skipped)
		if _, page := w.get(t, "/queue/DCQ1"); !strings.Contains(page, "<dt>Will stay</dt><dd>7, ") {
			t.Fatalf("the page lacks the count of %s:\n%s", reflect.TypeOf(skipped).Field(i).Name, page)
		}
	}
}

func TestQueues_FilterForUnprotected(t *testing.T) {
	t.Parallel()
	w := shop(t, "QM2", ", observe: true", "QM3")
	w.facts.Protection[1] = apitype.Protection{Queue: "PAY", State: "off", Gaps: []apitype.Gap{{Reason: "observe", Level: "off"}}}
	w.queue("UNWATCHED", nil)
	for _, query := range []string{"protected=no", "protection=unprotected"} {
		if _, page := w.get(t, "/queues?"+query); !slices.Equal(rowsOf(page), []string{"PAY", "UNWATCHED"}) {
			t.Errorf("%s: %s", query, visibleText(page))
		}
	}
	if _, page := w.get(t, "/?protected=no"); !strings.Contains(page, `href="queues?protection=unprotected"><span class="warn">2 unprotected`) || strings.Contains(page, "queue/STOCK") {
		t.Error(visibleText(page))
	}
}

func TestPage_ValuesHaveUnits(t *testing.T) {
	t.Parallel()
	got := new(page).Values(map[string]any{"QTIME": 300_000, "XQTIME": 45_000_000, "MSGAGE": 12, "CURDEPTH": 1200})
	if want := "CURDEPTH 1,200, MSGAGE 12 s, QTIME 300 ms, XQTIME 45 s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
