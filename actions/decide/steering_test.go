package decide

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

func TestPutObstacles_AShortRetryUnlessTheRuleAcceptsRefusals(t *testing.T) {
	t.Parallel()
	row := &sample.Row{Queue: "Q", Clusters: []string{"C1"}, ShortRetries: []string{"to.qm2"}, Env: sample.Attributes{QMGR: "QM2", DEFBIND: "NOTFIXED"}}
	disable := rule.Action{Verb: sample.VerbPut, Value: "DISABLED"}
	got := PutObstacles(&disable, &rule.GuardLimits{}, row)
	if len(got) != 1 || !strings.Contains(got[0].Cure, "ALTER CHANNEL('to.qm2') CHLTYPE(CLUSRCVR) MRRTY(10)") {
		t.Errorf("the obstacles are %+v", got)
	}
	disable.EvenIfBound = true
	if got := PutObstacles(&disable, &rule.GuardLimits{}, row); len(got) > 0 {
		t.Errorf("with even_if_bound, the obstacles are %+v", got)
	}
}
