package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// servedPart returns a part of QM1 whose queues were always served there and on QM2.
func servedPart(here, there Definition, names ...string) *Part {
	p := &Part{QMgr: "QM1", Period: hours(1), Sampled: []Span{hours(1).span()}}
	for _, name := range names {
		p.Queues = append(p.Queues, PartQueue{
			Name: name, Type: "QLOCAL", Clusters: []string{"C1"}, InstancesKnown: true, Waits: &PartWaits{},
			Instances: []PartInstance{{QMgr: "QM1", Definition: here}, {QMgr: "QM2", Definition: there}},
		})
	}
	return p
}

func written(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

var (
	oddNames     = []string{"%A", ".5", "007", "1e3", "NULL", "a/b_c", "no", "true"}
	invalidNames = []string{"", "*", "!A", "$(X)", "${QUEUE}", "A') PUT(DISABLED", "A\nDELETE QLOCAL(B)", "A;DELETE QLOCAL(B) +", "A: {"}
)

func TestWriteRules(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	names := slices.Clone(oddNames)
	for i := range maxOwnRules + namesPerRule {
		names = append(names, fmt.Sprint("Q.", i))
	}
	ready := Definition{Priority: 5}
	part := servedPart(ready, ready, slices.Concat(names, invalidNames, []string{"all"})...)
	part.Notes = []string{"one\nversion: 3"}
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(written(t, merge(part).WriteRules))})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	index := newRuleIndex("QM1", rules, false)
	for _, name := range append(names, "OTHER") {
		rule := index.of(&sample.Row{Queue: name, Clusters: []string{"C1"}})
		if (rule == nil) != (name == "OTHER") || rule != nil && (!rule.Observe || len(rule.Actions) != 1) {
			t.Fatalf("%s has the rule %+v", name, rule)
		}
	}
	for _, name := range oddNames[:4] {
		if rule, _ := index.describe(&sample.Row{Queue: name, Clusters: []string{"C1"}}); rule != name {
			t.Errorf("%s has the rule %s", name, rule)
		}
	}
	rulesOf(t, written(t, merge(servedPart(ready, ready)).WriteRules))
}

func TestWriteRules_NamesUnpreparedQueues(t *testing.T) {
	t.Parallel()
	bound := Definition{Priority: 5, DefBind: "OPEN"}
	text := written(t, merge(servedPart(bound, bound, "ORDERS")).WriteRules)
	if !strings.Contains(text, "# Left out until prepared: ORDERS (DEFBIND is OPEN).\n") {
		t.Error(text)
	}
	rulesOf(t, written(t, merge(servedPart(bound, bound, invalidNames...)).WriteRules))
}

// commandsOf returns the lines of the report's MQSC that are not comments.
func commandsOf(t *testing.T, r *Report) (commands []string) {
	t.Helper()
	for line := range strings.Lines(written(t, r.WriteMQSC)) {
		line = strings.TrimSuffix(line, "\n")
		if strings.HasSuffix(line, "+") || strings.HasSuffix(line, "-") || strings.Contains(line, ";") {
			t.Errorf("this line continues or ends a command: %s", line)
		}
		if line != "" && line[0] != '*' {
			commands = append(commands, line)
		}
	}
	return commands
}

func TestWriteMQSC_NamesCannotInjectCommands(t *testing.T) {
	t.Parallel()
	var got []string
	for _, text := range commandsOf(t, merge(servedPart(Definition{}, Definition{}, slices.Concat(oddNames, invalidNames)...))) {
		command, err := mqsc.Parse(text)
		if err != nil {
			t.Fatal(text, err)
		}
		got = append(got, command.Name)
	}
	if diff := cmp.Diff(oddNames, got); diff != "" {
		t.Error(diff)
	}
}

func TestWriteMQSC_OnlyIfAllInstancesHave0(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*PartQueue){
		"a primary and its backup instance": func(q *PartQueue) { q.Instances[1].Priority = 3 },
		"further instances":                 func(q *PartQueue) { q.InstancesKnown = false },
		"may have lowered it":               func(q *PartQueue) { q.Lowered = []int64{1} },
		"no queue that needs a change":      func(q *PartQueue) { q.Instances[0].Triggered = true },
		"DEFBIND is not NOTFIXED on QM2": func(q *PartQueue) {
			q.Instances[0].Priority, q.Instances[1].Definition = 5, Definition{Priority: 5, DefBind: "OPEN"}
		},
	} {
		part := servedPart(Definition{}, Definition{}, "Q")
		change(&part.Queues[0])
		r := merge(part)
		if text := written(t, r.WriteMQSC); len(commandsOf(t, r)) > 0 || !strings.Contains(strings.ReplaceAll(text, "\n* ", " "), want) {
			t.Errorf("want only a comment with %q:\n%s", want, text)
		}
	}
}

// Queues with the same name in unrelated clusters share a rule, because rule names are unique.
func TestWriteRules_OneNameInTwoClusters(t *testing.T) {
	t.Parallel()
	ready := Definition{Priority: 5}
	production, test := servedPart(ready, ready, "Q"), servedPart(ready, ready, "Q")
	test.QMgr, test.Queues[0].Clusters = "T1", []string{"TEST"}
	test.Queues[0].Instances[0].QMgr, test.Queues[0].Instances[1].QMgr = "T1", "T2"
	text := written(t, merge(production, test).WriteRules)
	if rulesOf(t, text); !strings.Contains(text, "name: Q\n      cluster: [C1, TEST]\n") {
		t.Error(text)
	}
}

// For an alias, MONQ is set on the base queue.
func TestWriteMQSC_MonQ(t *testing.T) {
	t.Parallel()
	r := merge(servedPart(Definition{Priority: 5, NoMonQ: "BASE"}, Definition{Priority: 5, NoMonQ: invalidNames[5]}, "ALIAS"))
	if got := commandsOf(t, r); !slices.Equal(got, []string{"ALTER QLOCAL('BASE') MONQ(MEDIUM)"}) || !strings.Contains(written(t, r.WriteMQSC), "* Only on QM1:\n") {
		t.Error(written(t, r.WriteMQSC))
	}
	if len(r.Notes) != 1 || !strings.Contains(r.Notes[0], "MONQ is off for ALIAS, so the report notices neither readers that poll") {
		t.Errorf("notes: %q", r.Notes)
	}
}

func TestWriteCSV(t *testing.T) {
	t.Parallel()
	ready := Definition{Priority: 5}
	part := servedPart(ready, ready, "007", `=A1,"x"`, "E")
	part.Queues[2].Rule = "@rule"
	want := "queue,instances,rule,gaps,longest_seconds,stranded,lowered,would,short,moved,advice,reason,clusters,longest_wait_seconds,late_seconds,outages,outage_seconds,in_doubt\n" +
		"'007,2,,0,0,0,0,0,0,,protect,,C1,0,0,0,0,0\n" +
		`"'=A1,""x""",2,,0,0,0,0,0,0,,protect,,C1,0,0,0,0,0` + "\n" +
		"E,2,'@rule,0,0,0,0,0,0,,protect,,C1,0,0,0,0,0\n"
	if diff := cmp.Diff(want, written(t, merge(part).WriteCSV)); diff != "" {
		t.Error(diff)
	}
}

// Queues with the same name in unrelated clusters are different queues.
func TestMerger_SeparateClusters(t *testing.T) {
	t.Parallel()
	ready := Definition{Priority: 5}
	production, test := servedPart(ready, ready, "Q"), servedPart(ready, ready, "Q")
	test.QMgr, test.Queues[0].Clusters = "T1", []string{"TEST"}
	test.Queues[0].Instances = []PartInstance{{QMgr: "T1", Unserved: test.Sampled}}
	want := []string{"Q 2 - 0 - 0 0s 0s 0 - - - protect", "Q 1 - 0 - 0 0s 0s 1 - - - leave: one instance"}
	if diff := cmp.Diff(want, rowsOf(merge(production, test))); diff != "" {
		t.Error(diff)
	}
}
