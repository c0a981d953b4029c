package triage

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/situations/sample"
)

func lostMove(holdsMessages bool) func(*fixture) {
	return func(s *fixture) {
		s.Sample.Rows[0].Base = "PAY"
		s.LostMoves = []LostMove{{Connection: "0A", Queue: "PAY", HoldsMessages: holdsMessages, Since: s.At.Add(-time.Hour)}}
	}
}

func pagesWithStop(s *fixture) bool {
	return slices.ContainsFunc(s.alerts(), func(a notify.Alert) bool {
		return a.Critical() && strings.Contains(a.Annotations[notify.AnnotationNextStep], "echo 'STOP CONN(0A)' | runmqsc "+s.QMgr)
	})
}

func TestLostMove_MessagesWaitAndPage_AlsoWhenDrained(t *testing.T) {
	t.Parallel()
	s := newHealthy(t)
	lostMove(true)(s)
	s.Sample.Rows[0].Env = sample.Attributes{QUEUE: "PAY", IPPROCS: 1, UNCOM: 30}
	s.Drain = &actions.Drain{}
	j := Judge(&s.Facts, nil)
	if it := j.Items[0]; it.Waiting != 30 || j.LongestWait(it.ItemStatus) != time.Hour || j.IsDrainedAndEmpty() {
		t.Errorf("%d messages wait for %v; drained and empty: %v", it.Waiting, j.LongestWait(it.ItemStatus), j.IsDrainedAndEmpty())
	}
	if len(s.alerts()) != 1 || !pagesWithStop(s) {
		t.Errorf("the alerts are %+v", s.alerts())
	}
}

func TestLostMove_WithoutMessages_PagesOnlyBesideLateOnes(t *testing.T) {
	t.Parallel()
	for wait, want := range map[time.Duration]bool{time.Second: false, time.Hour: true} {
		if s := newOutage(t, "", lostMove(false), waited(wait)); pagesWithStop(s) != want {
			t.Errorf("after %v the alerts are %+v", wait, s.alerts())
		}
	}
}
