package console

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/sample"
)

func TestOverview_QuotesCustomRulesAndLinksOnlyWebRunbooks(t *testing.T) {
	t.Parallel()
	w := newFakeDaemon(t, `version: 3
situations:
  - {name: A, watch: {queue: DLQ}, formula: CURDEPTH > 0, actions: [priority: 0], on_clear: revert, alert: {runbook: "https://wiki/${QUEUE}"}}
  - {name: B, watch: {queue: DLQ}, formula: CURDEPTH > 0, alert: {runbook: "javascript://x/"}}
  - {name: C, watch: {queue: DLQ}, formula: CURDEPTH > 0, alert: {runbook: "https://long/`+strings.Repeat("x", 2000)+`"}}
`)
	w.queue("DLQ", func(a *sample.Attributes) { a.CURDEPTH = 5 })
	w.judge()
	items := w.facts.Runner.Items
	w.facts.Actions.Items[items[0].Key] = actions.ItemState{Intent: "exec save", Failure: "the program's output"}
	items[1].Summary = "<img> " + strings.Repeat("word ", 50) + "its end"
	_, overview := w.get(t, "/")
	_, page := w.get(t, "/item/QM2/DLQ")
	for text, want := range map[string][2]bool{
		"s output": {true, true}, "its end": {true, true}, "javascript:": {true, true},
		"&lt;img&gt;": {true, true}, `href="https://wiki/DLQ"`: {true, true},
		"<img>": {}, `href="javascript`: {}, `href="https://long`: {},
	} {
		if got := [2]bool{strings.Contains(overview, text), strings.Contains(page, text)}; got != want {
			t.Errorf("%q on the overview and on the page: %v, want %v", text, got, want)
		}
	}
}

func TestSiteView_CountsObservedQueuesApart(t *testing.T) {
	t.Parallel()
	instances := []apitype.GuardedInstance{
		{Queue: "PAY", Protection: "protected"},
		{Queue: "SEEN", Protection: "off", Gap: &apitype.Gap{Reason: "observe"}},
	}
	for _, silence := range []string{"", "no answer"} {
		site := triage.JudgeSite([]triage.SiteMember{{QMgr: "QM2", Instances: instances}, {QMgr: "QM3", Instances: instances, Silence: silence}})
		if v := newSiteView(&siteState{Site: site}, &query{}); v.Protected != 1 || v.Observed != 1 {
			t.Errorf("silence %q: %d protected and %d observed, want one of each", silence, v.Protected, v.Observed)
		}
	}
}
