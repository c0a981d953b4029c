package situations

import "testing"

// Some readers walk the nodes themselves, as those of watch, labels and a test's series do.
func TestMergeKey_WorksInRulesAndTests(t *testing.T) {
	t.Parallel()
	const keys = "<<: {watch: {<<: {queue: Q}}, formula: CURDEPTH > 9, alert: {labels: {<<: {team: a}}}}, formula: CURDEPTH > 1"
	if failures := playRule(t, keys, "M/Q: {<<: {CURDEPTH: 0 2 0}}", ".x."); failures != "" {
		t.Error(failures)
	}
}
