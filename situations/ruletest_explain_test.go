package situations

import (
	"fmt"
	"strings"
	"testing"
)

func TestRuleTests_Failure_ExplainsTheWait(t *testing.T) {
	t.Parallel()
	const deep = "watch: {queue: A}, formula: CURDEPTH > 5, "
	for _, c := range []struct{ rule, series, expect, want string }{
		{deep + "for: 3 samples", "CURDEPTH: 0 9 9 9", "at: 2m, active: [S]",
			"S: pending: 2 of 3 samples (for)|S: CURDEPTH > 5 (9 > 5) -> true|the expectation is met at 3m"},
		{deep + "for: 5m", "CURDEPTH: 9 9 9", "at: 2m, active: [S]", "S: pending: 2m of 5m have passed (for)|S: CURDEPTH > 5 (9 > 5) -> true"},
		{deep + "clear_for: 2 samples", "CURDEPTH: 9 0", "at: 1m, active: []", "S: still open: 1 of 2 samples (clear_for)|S: CURDEPTH > 5 (0 > 5) -> false"},
		{deep + "recovery: CURDEPTH < 2", "CURDEPTH: 9 3", "at: 1m, active: []",
			"S: open since 0s|S: CURDEPTH > 5 (3 > 5) -> false|S: recovery CURDEPTH < 2 (3 < 2) -> false"},
		{deep + "sample: 5m", "CURDEPTH: 0 9", "at: 1m, active: [S]", "S: not evaluated at this time; it samples every 5m, next at 5m|S: CURDEPTH > 5 (9 > 5) -> true"},
		{deep + "actions: [event: deep]", "CURDEPTH: 9 9", "at: 1m, actions: [event deep]",
			"S: open since 0s; its actions were last due at 0s|S: CURDEPTH > 5 (9 > 5) -> true|the expectation is met at 0s"},
		{deep + "actions: [event: deep]", "CURDEPTH: 9", "at: 0s, alerts: [{alertname: S}]", "S: CURDEPTH > 5 (9 > 5) -> true|S: the rule has no alert"},
		{deep + "distribution: QM9", "CURDEPTH: 9", "at: 0s, active: [S]", "no situation watches QM1/A|S: its distribution does not include QM1"},
		{deep + "severity: minor", "CURDEPTH: _", "at: 0s, active: [S]", "QM1 does not answer at this time"},
		{"watch: {queue: A, cluster: C1}, formula: CURDEPTH > 5", "CLUSTER: C2", "at: 0s, active: [S]", `no situation watches QM1/A|S: its watch does not match A in cluster "C2"`},
		{"watch: {queue: A}, formula: (MSGAGE + 1) / 60 > 5", "CURDEPTH: 9", "at: 0s, active: [S]",
			"S: the formula is unknown: no value for MSGAGE; a series is missing, or there are too few samples|S: (MSGAGE + 1) / 60 > 5 ((? + 1) / 60 > 5) -> unknown"},
	} {
		rules := "version: 1\ndefaults: {sample: 1m}\nsituations: [{name: S, " + c.rule + "}]\n"
		text := fmt.Appendf(nil, "rule_files: [r.yaml]\ntests: [{name: t, items: {QM1/A: {%s}}, expect: [{item: QM1/A, %s}]}]\n", c.series, c.expect)
		report, problems := RunTests(File{Name: "t.yaml", Data: text}, TestOptions{
			Read: func(string) ([]byte, error) { return []byte(rules), nil }, Actor: newPlainActor,
		})
		if report == nil || len(report.Tests[0].Failures) != 1 {
			t.Fatalf("%s: %+v\n%s", c.rule, report, FormatText(problems))
		}
		if got := strings.Join(report.Tests[0].Failures[0].Because, "|"); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.rule, got, c.want)
		}
	}
}
