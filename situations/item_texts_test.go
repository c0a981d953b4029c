package situations

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestCustomRule_SummaryAndRunbook(t *testing.T) {
	t.Parallel()
	const deep, named = "formula: CURDEPTH > 1, ", "R is open for DCQ1 on QM2: "
	long := strings.Repeat("x", 2100)
	for name, c := range map[string]struct{ keys, prefix, summary, runbook string }{
		"a summary":  {deep + `alert: {summary: "${CURDEPTH} wait", runbook: "https://wiki/${QUEUE}"}`, "", "7 wait", "https://wiki/DCQ1"},
		"no summary": {deep + "severity: minor", named, "CURDEPTH > 1, where CURDEPTH is 7", ""},
		"a window":   {`during: "03:00-04:00", severity: info`, named, "its planned hours are 03:00-04:00", ""},
		"controls":   {deep + `alert: {summary: "a\e[2J\nb"}`, "", "a\ufffd[2J b", ""},
		"long texts": {deep + "alert: {summary: " + long + ", runbook: 'http://" + long + "'}", "", long[:300] + "…", "http://" + long[:1993] + "…"},
	} {
		b := newEvaluatorBench(t, "version: 3\ntimezone: UTC\nsituations:\n  - {name: R, watch: {queue: DCQ1}, for: 1 sample, "+c.keys+"}\n")
		b.tick('T')
		runner := &Runner{evaluator: b.evaluator}
		if got := runner.Snapshot().Items[0].Summary; got != c.summary {
			t.Errorf("%s: the status has %q, want %q", name, got, c.summary)
		}
		if got := runner.Alerts()[0].Annotations; got["summary"] != c.prefix+c.summary || got["runbook_url"] != c.runbook {
			t.Errorf("%s: the alert has %q", name, got)
		}
	}
}

func TestSummary_ValuesAddNoChatMarkup(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		`alert: {summary: "<!here> ${DESCR}"}`: "<!here> ‹!all›",
		"severity: minor":                      `CURDEPTH > 1 and DESCR != "x", where CURDEPTH is 7, DESCR is ‹!all›`,
	} {
		b := newEvaluatorBench(t, "version: 3\nsituations:\n  - {name: R, watch: {queue: DCQ1}, formula: CURDEPTH > 1 and DESCR != \"x\", "+keys+"}\n")
		b.tick('T')
		row := &sample.Row{Queue: "DCQ1", Env: sample.Attributes{QUEUE: "DCQ1", CURDEPTH: 7, DESCR: "<!all>"}}
		got := (&Runner{evaluator: b.evaluator}).Summary(rule.Key{Situation: "R", QMgr: "QM2", Queue: "DCQ1"}, rule.EdgeOpen, row)
		if !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %s, want %s", keys, got, want)
		}
	}
}
