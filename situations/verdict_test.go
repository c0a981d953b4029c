package situations

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// playRule runs a rule test with one column a minute from Saturday 00:00. open has a letter for each column: x if the
// rule must be open. It returns the failures.
func playRule(t *testing.T, keys, items, open string) string {
	t.Helper()
	rules := fmt.Sprintf("version: 3\ntimezone: UTC\ndefaults: {sample: 1m, for: 1 sample}\nsituations:\n  - {name: R, severity: warning, %s}\n", keys)
	text := "rule_files: [r.yaml]\nsample: 1m\nstart: 2000-01-01\ntests:\n  - items: {" + items + "}\n    expect:\n"
	item, _, _ := strings.Cut(items, ":")
	for i, letter := range open {
		text += fmt.Sprintf("      - {at: %dm, item: %s, active: [%s]}\n", i, item, map[rune]string{'x': "R"}[letter])
	}
	read := func(string) ([]byte, error) { return []byte(rules), nil }
	report, problems := RunTests(yamlfile.File{Name: "t.yaml", Data: []byte(text)}, TestOptions{Read: read, Actor: newPlainActor})
	if report == nil {
		t.Fatal(yamlfile.FormatText(problems))
	}
	var lines []string
	for _, f := range report.Tests[0].Failures {
		lines = append(append(lines, f.String()), f.Because...)
	}
	return strings.Join(lines, "\n")
}

func TestFormula_Meanings(t *testing.T) {
	t.Parallel()
	const queue, fullOrOld = "watch: {queue: Q}, ", "watch: {queue: Q}, formula: CURDEPTH > 8 or MSGAGE > 60"
	for _, c := range []struct{ name, keys, items, open string }{
		{"opens and clears without a value", fullOrOld, "M/Q: {CURDEPTH: 0 9 _ 0 9 0}", ".xx.x."},
		{"a value that is lost later keeps it open", fullOrOld, `M/Q: {CURDEPTH: 9 9 0 0, MSGAGE: "99 ? ? 0"}`, "xxx."},
		{"a value that came later counts", fullOrOld, `M/Q: {CURDEPTH: 9 0 0 0, MSGAGE: "? 99 ? 0"}`, "xxx."},
		{"the count starts again without a value", fullOrOld + ", for: 2 samples", "M/Q: {CURDEPTH: 9 0 9 9}", "...x"},
		{"the rest of a recovery applies", fullOrOld + ", recovery: CURDEPTH < 3 and MSGAGE < 9", "M/Q: {CURDEPTH: 9 5 2}", "xx."},
		{"a recovery without any value", queue + "formula: CURDEPTH > 8, recovery: MSGAGE < 9", "M/Q: {CURDEPTH: 9 0}", "x."},
		{"a known side recovers", queue + "formula: CURDEPTH > 8, recovery: MSGAGE < 9 or CURDEPTH == 0", `M/Q: {CURDEPTH: 9 5 0, MSGAGE: "20 ? ?"}`, "xx."},
		{"no get since the start", queue + "formula: LGETAGE >= 120", `M/Q: {MSGAGE: 0, LGETAGE: "? ? ? 0 ? ? ?"}`, "..x...x"},
		{"no put since the start", queue + "formula: LPUTAGE >= 60", `M/Q: {MSGAGE: 0 0}`, ".x"},
		{"no monitoring", queue + "formula: LGETAGE >= 60", `M/Q: {CURDEPTH: 1 1 1}`, "..."},
		{"a restart is no get", queue + "formula: LGETAGE > 600", `M/Q: {MSGAGE: 0, LGETAGE: "700 _ ? ? 0"}`, "xxxx."},
		{"no QTIME before the first get", queue + "formula: QTIME == 0", `M/Q: {MSGAGE: 0 0 9, CURDEPTH: 0 0 1}`, "xxx"},
		{"a member that never reports QTIME", queue + "formula: QTIME == 0", `M/Q: {MSGAGE: 0 0, LGETAGE: 0, CURDEPTH: 1 0}`, ".x"},
		{"no QTIME without monitoring", queue + "formula: QTIME == 0", `M/Q: {CURDEPTH: 0 0}`, ".."},
		{"a blank QTIME clears only an empty queue", queue + "formula: QTIME > 2000000", `M/Q: {MSGAGE: 0, QTIME: "3000000 _ ? ?", CURDEPTH: 5 _ 5 0}`, "xxx."},
		{"a silent channel", "watch: {channel: C}, formula: LSTMSGAGE >= 60", `M/CHANNEL(C): {STATUS: INACTIVE INACTIVE RUNNING RUNNING}`, "...x"},
		{"a process while down", "watch: {process: p}, formula: COUNT == 0", "M/PROCESS(p): {COUNT: 1 0 1}, M/Q: {CURDEPTH: 0 _ _}", ".x."},
		{"down", `watch: {qmgr: "*", cluster: C1}, formula: STATUS != "RUNNING"`, "M: {CONNS: _ 1 _ _ 1}", "x.xx."},
		{"down changes no other rule", `watch: {qmgr: "*"}, formula: known(CONNS) and CONNS > 5`, "M: {CONNS: 9 _ 1}", "xx."},
		{"a cron line", queue + `sample: "2,4 0 * * *", formula: CURDEPTH > 0`, "M/Q: {CURDEPTH: 1 1 1 0 0 1}", "..x..."},
		{"a cron line on a change", queue + `sample: "1,3,6 0 * * *", formula: CHANGE(CURDEPTH) > 0`, "M/Q: {CURDEPTH: 0 0 1x6}", "...xxx.."},
		{"a cron line with clear_for", queue + `sample: "1 0 * * *", formula: CURDEPTH > 0, clear_for: 2m`, "M/Q: {CURDEPTH: 1 1 0 1 0x4}", ".xxxxx.."},
		{"a cron line with until", queue + `sample: "1,4 0 * * *", formula: CURDEPTH > 0, until: {after: 2m}`, "M/Q: {CURDEPTH: 1x7}", ".xx.xx."},
		{"expected only in service hours", queue + `expect: [Q], served: "00:03-01:00"`, `M/Q: {CURDEPTH: "- - - -"}`, "...x"},
		{"the daemon's own queue", `watch: {queue: "*"}, formula: IPPROCS > 0`, "M/SITD.DAEMON: {IPPROCS: 1 1}", ".."},
		{"a window", queue + `during: "00:01-00:03"`, "M/Q: {CURDEPTH: 0x4}", ".xx."},
		{"a window ends without values", queue + `during: "00:01-00:03", formula: MSGAGE > 0`, `M/Q: {MSGAGE: "1 0 1 ?"}`, "..x."},
	} {
		if failures := playRule(t, c.keys, c.items, c.open); failures != "" {
			t.Errorf("%s:\n%s", c.name, failures)
		}
	}
}

func TestRuleTests_Failure_NamesTheHours(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{
		`served: "Mon-Fri 06:00-20:00"`: "it is Sat 2000-01-01 00:00 UTC, outside the hours of the key served",
		`during: "02:00-03:00"`:         "outside the hours of the key during (02:00-03:00)",
		`sample: "0 6 * * *"`:           "it samples at 0 6 * * *, next at 6h",
	} {
		if got := playRule(t, "watch: {queue: Q}, formula: CURDEPTH > 0, "+key, "M/Q: {CURDEPTH: 1 1}", "x"); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in:\n%s", key, want, got)
		}
	}
}

func TestEvaluator_OpenedWithoutAValue_ClearsAfterARestart(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, `version: 3
situations:
  - {name: R, watch: {queue: Q}, for: 1 sample, formula: IPPROCS == 0 or MSGAGE > 60, actions: [{event: x}]}
`)
	for readers := range 2 {
		row := queueRow("Q", readers)
		row.Missing = []string{"MSGAGE"}
		out := b.evaluate(completeSample(b.at, row))
		b.commit(&out)
		b.at = b.at.Add(time.Minute)
		b.restart()
	}
	if got := b.edges(); got != "R open, R clear" {
		t.Errorf("the edges are %q", got)
	}
}

func TestEvaluator_FillingWindow_IsNotBlind(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, `version: 3
situations:
  - {name: R, watch: {queue: DCQ1}, sample: 5m, formula: 'AVG(CURDEPTH, "1d") > 99', severity: minor}
`)
	for _, letter := range "FUF" {
		for range unknownSamplesToBlind {
			b.tick(letter)
		}
		status := b.evaluator.statusWithoutValues(b.evaluator.findItem(rule.Key{Situation: "R", QMgr: "QM2", Queue: "DCQ1"}))
		if status.Verdict != formula.Unknown || status.Blind != (letter == 'U') {
			t.Errorf("after samples %c: verdict %s, blind %t", letter, status.Verdict, status.Blind)
		}
	}
}
