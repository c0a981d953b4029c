package doctor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
)

func TestSummary_MergesAlikeFindingsAndShowsExceptions(t *testing.T) {
	t.Parallel()
	var r Report
	var names []string
	for i := range 1000 {
		queue := fmt.Sprint("Q", i)
		names = append(names, queue)
		r.Findings = append(r.Findings, Finding{State: apitype.CheckMissing, Check: "lever", Text: queue + ": is 0", Fix: "ALTER " + queue, Queues: []string{queue}})
	}
	r.Findings[500].Fix = "another fix"
	r.Findings = append(r.Findings, Finding{State: apitype.CheckOK, Check: "pattern", Text: strings.Join(names, ", "), Queues: names})
	r.Add(apitype.CheckOK, "daemon", "", "runs")
	for i, queue := range names[:4] {
		r.repeatProblems([]apitype.Concern{{Code: catalog.Late, Item: queue, Problem: fmt.Sprintf("%d wait. No reader.", i), Helps: "start it"}})
	}
	r.repeatProblems([]apitype.Concern{{Code: catalog.Late, Item: "Q4", Situation: "Deep", Custom: true, Problem: "Deep is open.", Helps: "start it"}})
	const want = "[missing: lever: Q0, Q1, Q2, Q3, Q4 and 994 more: is 0: ALTER <queue> missing: lever: Q500: is 0: another fix " +
		"ok: pattern: Q0, Q1, Q2, Q3, Q4 and 995 more ok: daemon: runs " +
		"warning: status: Q0, Q1, Q2, Q3: for example Q0: 0 wait. No reader: start it warning: status: Q4: Deep is open: start it]"
	if got, isShorter := r.Summary(); fmt.Sprint(got) != want || !isShorter {
		t.Errorf("%t, %.500s", isShorter, fmt.Sprint(got))
	}
}
