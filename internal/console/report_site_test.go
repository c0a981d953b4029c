package console

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/ops/report"
	"github.com/situationd/situationd/internal/peers/estate"
)

// reportingMember is a member that has moved 7 messages off DCQ1 in one gap.
type reportingMember struct {
	qmgr, answersAs string
	progress        *int
	gapAgo          time.Duration
}

func (m *reportingMember) RoundTrip(r *http.Request) (*http.Response, error) {
	now := time.Now()
	begin := now.Add(-m.gapAgo).UnixMilli()
	gap := report.Span{From: begin, To: begin + 70_000, Depth: 7}
	var answer any = apitype.Status{QMgr: m.qmgr, Ready: true, Protocol: apitype.CurrentProtocol}
	if r.URL.Path == "/api/v1/report" {
		answer = report.Part{
			Version: report.Version, QMgr: cmp.Or(m.answersAs, m.qmgr), Progress: m.progress, Sampled: []report.Span{{To: now.UnixMilli()}},
			Queues: []report.PartQueue{{
				Name: "DCQ1", Clusters: []string{"C1"}, Rule: "R", Acts: true, Moved: 7, Instances: []report.PartInstance{{QMgr: m.qmgr, Unserved: []report.Span{gap}}},
			}},
		}
	}
	w := httptest.NewRecorder()
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

func TestReport_AddsUpTheSite(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		third reportingMember
		path  string
		want  []string
	}{
		{reportingMember{}, "/report?q=dcq", []string{"2 of 2 queue managers", `"Stranded">14<`, `"Moved">14<`}},
		{reportingMember{}, "/report?format=json", []string{`"moved":14`}},
		{reportingMember{progress: new(12)}, "/report", []string{"12&nbsp;% done"}},
		{reportingMember{progress: new(12)}, "/report?format=csv", []string{"not finished"}},
		{reportingMember{answersAs: "QM2"}, "/report?q=dcq", []string{"1 of 2 queue managers", "journal of <bdi>QM3 (", `"Moved">7<`}},
	} {
		w := lowered(t)
		c.third.qmgr, c.third.gapAgo = "QM3", time.Hour
		for _, m := range []*reportingMember{{qmgr: "QM2", gapAgo: 2 * time.Hour}, &c.third} {
			w.members = append(w.members, estate.Member{QMgr: m.qmgr, Endpoints: []estate.Endpoint{{URL: "https://member.example", HTTP: &http.Client{Transport: m}}}})
		}
		_, body := w.get(t, c.path)
		for _, want := range c.want {
			if !strings.Contains(body, want) {
				t.Errorf("%s lacks %q:\n%s", c.path, want, body)
			}
		}
	}
}

// A rule alone does not make a queue protected, so the report takes that word from the site.
func TestReport_QueueWithARule_ShowsItsProtection(t *testing.T) {
	t.Parallel()
	w := shop(t, "QM2", "", "QM3")
	w.facts.Protection[1].State = "unprotected"
	text := visibleText(load(t, w.handler(""), "/report"))
	for _, want := range []string{"3 with a rule", "has a rule protection: protected PAY", "has a rule protection: unprotected STOCK"} {
		if !strings.Contains(text, want) {
			t.Errorf("the page lacks %q: %s", want, text)
		}
	}
}
