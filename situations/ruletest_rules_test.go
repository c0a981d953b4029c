package situations

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/util/yamlfile"
)

func TestRuleTests_RunOnlyTheRulesThatCanAffectThem(t *testing.T) {
	t.Parallel()
	const rules = `version: 3
defaults: {sample: 1m, for: 1 sample}
situations:
  - {name: First, watch: {queue: X}, formula: CURDEPTH > 0, severity: minor}
  - {name: Other, watch: {queue: "X.*"}, formula: CURDEPTH > 0, severity: minor}
  - {name: Channel, watch: {channel: "A.*"}, formula: STATUS == "RETRYING", severity: minor}
  - {name: Deep, watch: {queue: "A.*"}, formula: CURDEPTH > 0 and not SITUATION("Named"), until: {situation: Ends}, severity: minor}
  - {name: Named, watch: {queue: X}, formula: CURDEPTH > 1 and SITUATION("NamedInTurn")}
  - {name: NamedInTurn, watch: {queue: X}, formula: CURDEPTH > 2}
  - {name: Ends, watch: {queue: [X, A.OTHER]}, formula: CURDEPTH > 3}
  - {name: Refers, watch: {queue: X}, formula: SITUATION("Deep"), severity: minor}
  - {name: Expects, watch: {queue: Y}, expect: [Y], severity: minor}
  - {name: Default, watch: {queue: SYSTEM.DEFAULT.LOCAL.QUEUE}, formula: CURDEPTH == 0, severity: minor}
  - {name: Faster, watch: {queue: X}, sample: 10s, formula: CURDEPTH > 0, severity: minor}
  - {name: Nightly, watch: {queue: X}, sample: "1 0 * * *", formula: CURDEPTH > 0, severity: minor}
  - {name: AlsoNightly, watch: {queue: X}, sample: "1 0 * * *", formula: CURDEPTH > 1, severity: minor}
  - {name: Survey, watch: {queue: "B.*"}, formula: IPPROCS == 0, observe: true, actions: [{event: idle}]}
  - {name: KeepsSurvey, watch: {queue: X}, formula: SITUATION("Survey"), severity: minor}
`
	const tests = `rule_files: [r.yaml]
sample: 1m
tests:
  - items: {M/A.Q: {CURDEPTH: 0 1 _ _ 0}}
    expect: [{at: 1m, item: M/A.Q, active: [Deep, Other]}, {at: 1m, alerts: []}, {at: 3m, alerts: []}]
`
	l := testLoader{
		Document: yamlfile.Read(yamlfile.File{Name: "t.yaml", Data: []byte(tests)}, testKind),
		opts:     TestOptions{Read: func(string) ([]byte, error) { return []byte(rules), nil }, Actor: newPlainActor},
	}
	l.readFile()
	if problems := append(l.ruleProblems, l.Problems()...); yamlfile.HasErrors(problems) {
		t.Fatalf("%s", yamlfile.FormatText(problems))
	}
	test := &l.tests[0]
	var names []string
	for _, s := range newTestCluster(&l, test).daemons[0].evaluator.live {
		names = append(names, s.Name)
	}
	if got := strings.Join(names, " "); got != "First Deep Named NamedInTurn Ends Expects Default Faster Nightly Survey KeepsSurvey" {
		t.Errorf("the test runs %s", got)
	}
	got := runTest(&l, test)
	if text := fmt.Sprint(got); !strings.Contains(text, "Other: its watch does not match A.Q") {
		t.Errorf("no reason for the rule that was left out: %s", text)
	}
	test.rules = l.rules
	if d := cmp.Diff(runTest(&l, test), got); d != "" {
		t.Errorf("(-all rules +selected rules)\n%s", d)
	}
}
