package clusterlint

import "testing"

// All members may have the same rule file. A rule is checked only for the members in its distribution.
func TestJudge_Rule_IsCheckedOnlyInItsDistribution(t *testing.T) {
	t.Parallel()
	views := healthyCluster()
	for _, v := range views {
		v.Rules = rules(t, "  - {name: Idle, distribution: [QM4], watch: {queue: PAY}, formula: IPPROCS == 0, actions: [{priority: 0}]}\n")
	}
	if found := Judge(views).Findings; len(found) != 1 || found[0].Check != "local-under-priority" || found[0].QMgr != "QM4" {
		t.Errorf("findings %+v, want one for QM4", found)
	}
}
