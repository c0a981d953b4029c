//go:build integration

package mailtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

const team, pager = "mq-team@example.com", "mq-on-call@example.com"

func TestPaging_EachSceneIsOneMail(t *testing.T) {
	t.Parallel()
	for _, s := range scenes(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			am, open := startAlertmanager(t), slices.Clone(s.alerts)
			for i := range open {
				open[i].EndsAt = time.Time{}
			}
			am.post(open...)
			if ended := alertList(s.alerts).Resolved(); len(ended) > 0 {
				am.next()
				for i := range ended {
					ended[i] = resolved(ended[i])
				}
				am.post(ended...)
			}
			am.expect(texts{"warning": team, "critical": pager}[open[0].Labels["severity"]], s.mail)
		})
	}
}

// Alertmanager abandons a mail after group_interval, so a slow template would lose the page.
func TestPaging_ThousandAlertsAreOneMail(t *testing.T) {
	t.Parallel()
	const count, limit = 1000, 30 * time.Second
	for name, vary := range map[string]func(annotations texts, queue string){
		"alike":         func(texts, string) {},
		"own incidents": func(a texts, queue string) { a["incident_id"] = queue },
		"own advice": func(a texts, queue string) {
			a["incident_text"], a["summary"], a["next_step"] = "", queue, "Read "+queue
		},
	} {
		t.Run(name, func(t *testing.T) {
			am, page := startAlertmanager(t, "group_interval: 1m", "group_interval: 60s"), manualScene(t).alerts[0].Annotations
			alerts := make([]alert, count)
			for i := range alerts {
				queue := fmt.Sprintf("APP.%044d", i)
				alerts[i] = critical("MessagesLate", queue, maps.Clone(page))
				vary(alerts[i].Annotations, queue)
			}
			am.post(alerts...)
			start := time.Now()
			_, text := am.next()
			took := time.Since(start)
			t.Logf("%d bytes after %s, including group_wait", len(text), took)
			if took > limit || strings.Count(text, "\n") > 25 || !strings.Contains(text, "Next: ") {
				t.Errorf("the mail took %s:\n%s", took, text)
			}
		})
	}
}

func TestPaging_DeadQueueManager_HasOneName(t *testing.T) {
	t.Parallel()
	const title = "Cannot connect to queue manager QM3\n\n"
	rule := critical("QueueManagerNotRunning", "", texts{"summary": "from the daemon"})
	blind := critical("SituationdBlind", "", texts{"summary": "from Prometheus"})
	t.Run("both fire", func(t *testing.T) {
		t.Parallel()
		am := startAlertmanager(t)
		am.post(blind, rule, warning("Blind", "", nil))
		am.expect(pager, "Subject: "+title+"from the daemon")
		am.post(resolved(warning("Blind", "", nil)), resolved(blind), resolved(rule))
		am.expect(pager, "Subject: Resolved: "+title+"No longer reported: QM3 (QueueManagerNotRunning), QM3 (SituationdBlind)"+caveat)
	})
	t.Run("Prometheus is first", func(t *testing.T) {
		t.Parallel()
		am := startAlertmanager(t)
		am.post(blind)
		am.expect(pager, "Subject: "+title+"from Prometheus")
		am.post(rule)
		am.expect(pager, "Subject: "+title+"from the daemon")
	})
	t.Run("a warning suppresses no page", func(t *testing.T) {
		t.Parallel()
		am := startAlertmanager(t)
		am.post(warning("QueueManagerNotRunning", "", rule.Annotations))
		am.expect(team, "Subject: "+title+"from the daemon")
		am.post(blind)
		am.expect(pager, "Subject: "+title+"from Prometheus")
	})
}

// A mail about the restart on QM2 would precede the one about the outage on QM3.
func TestPaging_LongerWait_SkipsARestart(t *testing.T) {
	t.Parallel()
	am, restart := startAlertmanager(t, "# - {matchers", "- {matchers", "group_wait: 10m", "group_wait: 15s"), idle("A", noReader)
	restart.Labels["qmgr"] = "QM2"
	am.post(restart, critical("MessagesLate", "B", texts{"summary": "B is late"}))
	am.expect(pager, "Subject: B is late\n\nB is late")
	am.post(resolved(restart), idle("C", noReader))
	am.expect(team, "Subject: No readers on QM3\n\n"+noReader)
}

// A second mail about the silent daemon would precede the one about the later fault.
func TestPaging_SilentPeerIsOneMail_AndALaterFaultFollows(t *testing.T) {
	t.Parallel()
	am := startAlertmanager(t)
	var reports []alert
	for _, qmgr := range []string{"QM1", "QM2"} {
		reports = append(reports, alert{
			Labels:      texts{"alertname": "PeerSilent", "severity": "warning", "qmgr": qmgr, "peer_qmgr": "QM4"},
			Annotations: texts{"incident": "Silent", "incident_id": "daemon/QM4", "incident_text": "QM4 is silent."},
		})
	}
	am.post(reports...)
	am.expect(team, "Subject: Silent\n\nQM4 is silent.")
	am.post(idle("A", noReader))
	am.expect(team, "Subject: No readers on QM3\n\n"+noReader)
	am.post(warning("Full", "B", texts{"summary": "B is full"}))
	am.expect(team, "Subject: No readers on QM3 (and more)\n\n"+noReader+"\n\nB is full")
}
