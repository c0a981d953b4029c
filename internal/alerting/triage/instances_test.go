package triage

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestInstances_ShowTheHoursAndTheWaitOutsideThem(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	s.useRules(t, `{availability: {queue: "APP.*", by: priority, served: 2999-01-01}}`)
	it := s.fail("QM2", 0, 0, 5)
	it.Wait, it.Service.State = 0, sample.StateUnserved // the rule counts no wait
	row := &s.facts["QM2"].Sample.Rows[0]
	env, _ := EnvOf(row)
	env.MSGAGE = 75
	row.Env = env
	in := OwnMember(Judge(s.facts["QM2"], nil)).Instances[0]
	if in.Hours != "2999-01-01" || in.WaitS == nil || *in.WaitS != 75 {
		t.Errorf("got the hours %q and the wait %v in %+v", in.Hours, in.WaitS, in)
	}
}
