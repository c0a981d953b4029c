package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/protect"
	"github.com/situationd/situationd/internal/ops/report"
)

func TestProtect_SummarizesAlikeQueues(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	var common, single strings.Builder
	for _, queue := range numberedQueues(20) {
		common.WriteString("DEFINE QLOCAL(" + queue + ") CLUSTER(C1) DEFPSIST(YES)\n")
		single.WriteString("DEFINE QLOCAL(" + queue + ".ONE) CLUSTER(C1)\n")
	}
	s := newRealSite(t, common.String()+single.String(), common.String()+"ALTER QLOCAL(APP.Q07) CLWLPRTY(4)\n")
	onOneScreen := func(command string, patterns ...string) {
		t.Helper()
		if out := s.as(command, 0, patterns...); strings.Count(out, "\n") > 30 {
			t.Errorf("%s needs more than a screen:\n%s", command, out)
		}
	}
	s.as("protect APP.* --dry-run --each", 0, `^APP.Q19 would be`, `^left out: APP.Q19.ONE has`)
	onOneScreen("protect APP.* --yes", `^left out: .* and 15 more: <queue> has one instance`, `^For all 20 queues:\n  Rule: `,
		`^For 19 queues \(all except APP.Q07\):\n  On QM1 and QM2: ALTER QLOCAL\('<queue>'\)`, `^For APP.Q07:\n  On QM1: ALTER QLOCAL\('APP.Q07'\)`,
		`^Each of the 20 queues is unprotected.*\nWhat helps`)
	s.as("protect --each", 0, `^APP.Q19 `)
	onOneScreen("protect", `^APP.Q00, APP.Q01 and 17 more `, `^APP.Q07 `)
	s.as("unprotect APP.* --dry-run -o json", 0, `"remove the rule of APP.Q19"`)
	onOneScreen("unprotect APP.* --yes", `^QM1 +remove the rules of 20 queues`, `for 19 queues \(all except APP.Q07\): on .*CLWLPRTY\(0\)`)
}

func TestUnprotect_SaysThatARaisedPriorityReturnsToZero(t *testing.T) {
	t.Parallel()
	w := removalWriter{o: &outcome{}, queues: []string{"Q"}}
	w.describe(&protect.Removal{Raised: map[string]bool{"Q": true}})
	if text := fmt.Sprint(*w.o); !strings.Contains(text, "set CLWLPRTY(0) on Q again") || strings.Contains(text, "CLWLPRTY, MONQ") {
		t.Errorf("the outcome is %s", text)
	}
}

func TestUnprotect_SummaryNamesEveryQueueThatNeedsACommand(t *testing.T) {
	t.Parallel()
	w := removalWriter{o: &outcome{}, queues: numberedQueues(90), summarizes: true, isDone: true}
	var commands []protect.QueueText
	for _, queue := range w.queues[:41] {
		commands = append(commands, protect.QueueText{Queue: queue, Text: "ALTER " + queue})
	}
	w.commands("run:", commands)
	if notes := strings.Join(w.o.Notes, "\n"); strings.Count(notes, "APP.Q") != 41 || len(w.o.Notes) != 4 {
		t.Error(notes)
	}
}

func TestSummarizeHistory(t *testing.T) {
	t.Parallel()
	got := summarizeHistory([]string{"A", "B", "NEW"}, map[string]*report.Queue{
		"A": {Name: "A", Gaps: new(1), Stranded: new(5), Longest: new(10.0)},
		"B": {Name: "B", Gaps: new(2), Stranded: new(1), Longest: new(40.0)},
	})
	if want := "Last 7 days: 3 gaps on 2 queues, the longest 40s (B), 6 messages stranded."; len(got) != 1 || got[0] != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
