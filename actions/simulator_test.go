package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/redistribute"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

func TestSimulatorChangesNothingForAnObservingRule(t *testing.T) {
	t.Parallel()
	// As acting rules, put and rank on one queue would be refused.
	const rules = `version: 3
situations:
  - availability: {name: trial, queue: Q, by: put, allow_last: true, observe: true}
  - availability: {name: acts, queue: Q, by: rank, allow_last: true, for: 3 samples, alert: never}
`
	const tests = `rule_files: [rules.yaml]
tests:
  - name: the reader leaves and returns
    items:
      QM2/Q: {IPPROCS: 1 0x6 1x4, CLWLRANK: 5x11}
    expect:
      - {at: 20s, item: QM2/Q, actions: [], would: [put DISABLED]}
      - {at: 30s, item: QM2/Q, actions: [rank 0], would: []}
      - {at: 60s, item: QM2/Q, active: [trial.idle, acts.idle], alerts: []}
      - {at: 70s, item: QM2/Q, actions: [rank 5], would: [put ENABLED]}
`
	report, problems := situations.RunTests(yamlfile.File{Name: "t.yaml", Data: []byte(tests)}, situations.TestOptions{
		Read: func(string) ([]byte, error) { return []byte(rules), nil },
		Actor: func(qmgr string, grace time.Duration) situations.Actor {
			s, err := NewSimulator(qmgr, grace, nil)
			must(t, err)
			return s
		},
	})
	if len(problems) > 0 || len(report.Tests[0].Failures) > 0 {
		t.Errorf("%s%+v", yamlfile.FormatText(problems), report)
	}
}

// A rule test must not report an action as done if the daemon would block it. After seven changes in a row, a
// lowering waits until the situation has outlasted one of those cycles.
func TestSimulatorHoldsLoweringWhileFlapping(t *testing.T) {
	t.Parallel()
	const rules = `version: 3
defaults: {sample: 1m, for: 1 sample}
situations:
  - name: idle
    sample: 1m
    watch: {queue: DCQ1, cluster: C1}
    formula: IPPROCS == 0
    actions: [{put: DISABLED, allow_last: true}]
    on_clear: revert
`
	const tests = `rule_files: [rules.yaml]
sample: 1m
tests:
  - name: a reader that comes and goes
    items:
      QM2/DCQ1: {IPPROCS: 1 0 1 0 1 0 1 0x23}
    expect:
      - {at: 1m, item: QM2/DCQ1, actions: [put DISABLED]}
      - {at: 8m, item: QM2/DCQ1, active: [idle], actions: [], skipped: [put DISABLED (the situation changes too often)]}
      - {at: 9m, item: QM2/DCQ1, actions: [put DISABLED], skipped: []}
      - {at: 26m, item: QM2/DCQ1, actions: [], skipped: []}
`
	report, problems := situations.RunTests(yamlfile.File{Name: "t.yaml", Data: []byte(tests)}, situations.TestOptions{
		Read: func(string) ([]byte, error) { return []byte(rules), nil },
		Actor: func(qmgr string, grace time.Duration) situations.Actor {
			s, err := NewSimulator(qmgr, grace, func(*sample.Row, Order) Moved { return Moved{Outcome: redistribute.Empty} })
			must(t, err)
			return s
		},
	})
	if yamlfile.HasErrors(problems) || report == nil || len(report.Tests) != 1 || report.Tests[0].Checked != 4 {
		t.Fatalf("got %+v\n%s", report, yamlfile.FormatText(problems))
	}
	for _, f := range report.Tests[0].Failures {
		t.Error(f.String())
	}
}
