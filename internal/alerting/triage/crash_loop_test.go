package triage

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/sample"
)

// The rule finds a crashing reader served during each visit. The runbook's section must not change with that.
func TestCrashLoop_DuringAVisit_IsNoRecovery(t *testing.T) {
	t.Parallel()
	visits := map[string]func(*situations.ItemStatus){
		"recovering":  func(it *situations.ItemStatus) { it.Phase = situations.Recovering },
		"catching up": func(it *situations.ItemStatus) { it.Service.CatchingUp = true },
	}
	cases := map[string]struct {
		depth int
		polls bool
		want  string
	}{
		"the reader comes and goes": {1, true, "keeps disconnecting"},
		"the reader stays":          {1, false, "is recovering"},
		"other messages wait too":   {50, true, "is recovering"},
	}
	for visitName, visit := range visits {
		for name, c := range cases {
			t.Run(visitName+"/"+name, func(t *testing.T) {
				s := newStage(t)
				it := s.fail("QM2", 0, 1, c.depth)
				s.rescue("QM2", 0, 15, 1)
				s.advance(70 * time.Second)
				it.Service = situations.ServiceStatus{State: sample.StateBusy, Polls: c.polls}
				visit(it)
				wantTexts(t, s.screenOf("QM2"), c.want)
			})
		}
	}
}
