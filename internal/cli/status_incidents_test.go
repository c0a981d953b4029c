package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

func TestShortStatus_OfAHealthySiteHasTwoLines(t *testing.T) {
	t.Parallel()
	member := triage.SiteMember{QMgr: "QM2", Attention: &apitype.Attention{Good: true}}
	for i := range 1000 {
		member.Instances = append(member.Instances, apitype.GuardedInstance{Queue: fmt.Sprint("Q", i), Condition: "normal", Protection: "protected"})
	}
	table := &estate.Table{Site: triage.JudgeSite([]triage.SiteMember{member}), Members: []estate.Row{{QMgr: "QM2", Answers: true, Rules: "abc"}}}
	var b strings.Builder
	const want = "Nothing needs you. 1 queue manager, 1,000 queues protected.\nRules abc: QM2\n"
	if err := shortSiteStatus(table).write(&b, 80); err != nil || b.String() != want {
		t.Errorf("got %q, %v", b.String(), err)
	}
}

func TestFullStatus_PrintsEachWarningOnce(t *testing.T) {
	t.Parallel()
	s := apitype.Status{QMgr: "QM2", Warnings: []apitype.Warning{{Code: catalog.NotPrepared, Text: "A lacks 1"}, {Code: catalog.NotPrepared, Text: "B lacks 2"}}}
	both := []string{"QM2", "QM3"}
	s.Attention = &apitype.Attention{Incidents: []incident.Incident{}, Standing: []incident.Line{
		{Kind: catalog.NotPrepared, QMgrs: both, Text: "QM2 and QM3: A lacks 1.", Alike: []string{"QM2: B lacks 2.", "QM3: C lacks 3."}},
		{Kind: incident.KindHold, QMgrs: both, Text: "freeze"},
	}}
	var b strings.Builder
	if err := writeStatusTable(&b, &s, 0); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"A lacks 1", "B lacks 2", "C lacks 3", "freeze"} {
		if strings.Count(b.String(), text) != 1 {
			t.Errorf("%q must appear once:\n%s", text, &b)
		}
	}
}
