package daemon

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
)

func TestBackoutQueue_WarnsWhileItHasMessages(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		rules string
		warns bool
	}{
		"protect":       {byPriority, true},
		"a formula":     {toggleQ, true},
		"alert: never":  {strings.Replace(byPriority, "by:", "alert: never, by:", 1), false},
		"only observed": {observeQRules, false},
	} {
		t.Run(name, func(t *testing.T) {
			severalDaemons(t, func(s *sharedQMgr) {
				s.mqsc("DEFINE QLOCAL(ASIDE)")
				s.mqsc("ALTER QLOCAL(Q) BOQNAME(ASIDE)")
				s.read("app")
				d := s.start("a", c.rules, false)
				warns := func() bool {
					s.waitSamples(2)
					alerts, _ := d.checks.alerts.OpenAlerts(time.Now())
					return slices.ContainsFunc(alerts, func(a notify.Alert) bool { return a.Name() == "BackoutQueue" })
				}
				s.must(s.qm.Put(s.t.Context(), "ASIDE", []byte("poison")))
				if warns() != c.warns {
					t.Errorf("the warnings are %+v", d.Status().Warnings)
				}
				if s.mqsc("CLEAR QLOCAL(ASIDE)"); warns() {
					t.Error("the warning outlasts the messages")
				}
			})
		})
	}
}

// A command for all messages would put those of another queue on Q.
func TestBackoutQueue_NamesACommandOnlyIfItHasOneUser(t *testing.T) {
	t.Parallel()
	for otherBackout, want := range map[string]string{
		"ELSEWHERE": "on the host of QM1: dmpmqmsg -m QM1 -I ASIDE -o Q",
		"ASIDE":     "put each one back on its own queue",
	} {
		t.Run(otherBackout, func(t *testing.T) {
			severalDaemons(t, func(s *sharedQMgr) {
				s.mqsc("DEFINE QLOCAL(ASIDE)")
				s.mqsc("ALTER QLOCAL(Q) BOQNAME(ASIDE)")
				s.mqsc("DEFINE QLOCAL(UNWATCHED) BOQNAME(" + otherBackout + ")")
				s.must(s.qm.Put(s.t.Context(), "ASIDE", []byte("older than the daemon")))
				s.read("app")
				d := s.start("a", byPriority, false)
				s.waitSamples(2)
				alerts, _ := d.checks.alerts.OpenAlerts(time.Now())
				if len(alerts) != 1 || !strings.Contains(alerts[0].Annotations["next_step"], want) {
					s.t.Errorf("the alerts are %+v", alerts)
				}
			})
		})
	}
}
