package triage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// fixture holds the facts for PAY on QM2, which has no reader and whose oldest message has waited 70 s.
type fixture struct {
	Facts
	more AlertFacts
	item *situations.ItemStatus
}

func newFixture(t *testing.T, keys string) *fixture {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte("version: 3\ntimezone: UTC\nsituations:\n  - availability: {queue: PAY, by: priority, " + keys + "}\n")})
	if rules == nil {
		t.Fatal(problems)
	}
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	row := sample.Row{Queue: "PAY", Clusters: []string{"C1"}, Env: sample.Attributes{QUEUE: "PAY", CLUSTER: "C1", CURDEPTH: 5}}
	s := &fixture{Facts: Facts{
		At: now, QMgr: "QM2", Rules: rules, Journal: true, Sample: &sample.Observation{At: now, Repository: true, Rows: []sample.Row{row}},
		Runner: situations.Status{SampledAt: now, Items: []situations.ItemStatus{{
			Key: rule.Key{Situation: "PAY.idle", QMgr: "QM2", Queue: "PAY"}, Phase: situations.Open, Verdict: formula.True,
			Reason: "no reader", Values: map[string]any{"IPPROCS": 0}, Wait: 70 * time.Second,
		}}},
	}}
	s.item = &s.Runner.Items[0]
	return s
}

func (s *fixture) alerts() []notify.Alert {
	j, link := Judge(&s.Facts, nil), ItemPath
	return append(j.RuleAlerts(&s.more, link), j.OwnAlerts(&s.more, link)...)
}

func silentFor(d time.Duration) func(*fixture) {
	return func(s *fixture) {
		s.item.Wait, s.Peers = 0, []Peer{{QMgr: "QM3", Fault: Fault{Text: "connection refused", Since: s.At.Add(-d)}}}
	}
}

// looksHung adds a reader that gets no messages. askedAt becomes Facts.ReadersAskedAt.
func looksHung(askedAt map[string]time.Time) func(*fixture) {
	return func(s *fixture) {
		s.Sample.Rows[0].Env, s.item.Service.State, s.ReadersAskedAt = sample.Attributes{IPPROCS: 1, CURDEPTH: 5}, sample.StateUnserved, askedAt
		s.item.Values = map[string]any{"IPPROCS": 1}
	}
}

func uneven(s *fixture) {
	*s.item = situations.ItemStatus{Key: s.item.Key, Verdict: formula.False, Wait: 9 * time.Second}
	s.item.Service.UnevenSince = s.At.Add(-time.Minute)
}

func expiredUnread(s *fixture) {
	*s.item = situations.ItemStatus{Key: s.item.Key, Verdict: formula.False, Wait: 9 * time.Second}
	s.item.Service.ExpiringSince, s.item.Service.ExpiringAfter = s.At, 10*time.Second
}

func TestProblem_NamesTheLimitOfExpiringMessages(t *testing.T) {
	t.Parallel()
	s := newFixture(t, "")
	s.item.Wait, s.item.Service.ExpiryLimit = 0, "messages expire after about 10s"
	j := Judge(&s.Facts, nil)
	if got := j.Problem(j.Items[0]).String(); !strings.HasSuffix(got, ". Messages expire after about 10s.") {
		t.Errorf("the problem is %q", got)
	}
	if got := fmt.Sprint(ownIncidents(j)); !strings.Contains(got, "Messages expire after about 10s.") {
		t.Errorf("the incidents are %s", got)
	}
}

func emptiedWithoutMonitoring(s *fixture) {
	s.Sample.Rows[0].Missing = []string{"MSGAGE"}
	s.Actions.Jobs = []actions.Job{{Target: decide.Target{Queue: "PAY"}, EmptiedAt: s.At.Add(-9 * time.Second)}}
}

func TestAlerts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, keys string
		change     func(*fixture)
		want       string // name:severity of each alert
		text       string // in their annotations or labels
	}{
		{"late", "", nil, "MessagesLate:critical", "The oldest has waited 1m10s, and max_wait is 1m"},
		{"expired unread", "", expiredUnread, "MessagesLate:critical", "Messages expire unread after about 10s"},
		{"just in time", "", func(s *fixture) { s.item.Wait = time.Minute }, "", ""},
		{"late, and the edge was not stored", "", func(s *fixture) { s.item.Phase, s.item.Reason = situations.Inactive, "" }, "MessagesLate:critical", incident.ReaderNone.Step("QM2")},
		{"late, and a sample failed", "", func(s *fixture) { s.item.Verdict, s.Runner.SampleErr = formula.Unknown, "2059" }, "MessagesLate:critical", ""},
		{"late on hold", "", func(s *fixture) { s.Holds = []decide.PersonHold{{Queue: "*"}} }, "MessagesLate:critical", "situationd release '*'"},
		{"the rule's labels", "alert: {labels: {team: 'of-${QUEUE}'}, runbook: 'https://example.com/${QUEUE}'}", nil, "MessagesLate:critical", "team:of-PAY"},
		{"alert: never", "alert: never", nil, "", ""},
		{"the rule observes", "observe: true", nil, "", ""},
		{"the daemon observes", "", func(s *fixture) { s.Observe = true }, "", ""},
		{"on standby", "", func(s *fixture) { s.Standby = true }, "", ""},
		{"late before a failover", "", func(s *fixture) {
			s.more.StandbyAt = s.At.Add(time.Hour)
			s.more.Open = []situations.OpenAlert{{Key: s.item.Key, Labels: map[string]string{"alertname": "PAY.idle"}}}
			s.Runner.SampleErr, s.Blind = "reason 2059", []situations.BlindItem{{Key: rule.Key{QMgr: "QM2"}}}
		}, "Blind:warning", ""},
		{"late after a failback", "", func(s *fixture) { s.more.StandbyAt = s.At.Add(-time.Second) }, "MessagesLate:critical", ""},
		{"moved between the samples", "", emptiedWithoutMonitoring, "", ""},
		{"a reader hangs", "", looksHung(map[string]time.Time{"PAY": {}}), "MessagesLate:critical", "situationd stop-connection PAY"},
		{"the reader's handles have not been read", "", looksHung(nil), "", ""},
		{"the reader waits for other messages", "", func(s *fixture) { looksHung(map[string]time.Time{"PAY": s.At.Add(-time.Minute)})(s) }, "", ""},
		{"an uneven backlog", "alert: {labels: {team: pay}}", uneven, "UnevenBacklog:warning", "team:pay"},
		{"the remedy of an uneven backlog", "", uneven, "UnevenBacklog:warning", "keep max_wait below the messages' expiry"},
		{"an uneven backlog under alert: never", "alert: never", uneven, "", ""},
		{"a full disk", "", func(s *fixture) { s.Storage.Text = "no space left" }, "MessagesLate:critical CannotAct:critical", "done:situationd cannot act: no space left."},
		{"a peer restarts", "", silentFor(119 * time.Second), "", ""},
		{"a silent peer", "", silentFor(2 * time.Minute), "PeerSilent:warning", "peer_qmgr:QM3"},
		{"a silent peer, and a short max_wait", "max_wait: 6s", silentFor(12 * time.Second), "PeerSilent:warning", "connection refused"},
		{"a silent peer, and a long max_wait", "max_wait: 1h", silentFor(2 * time.Minute), "PeerSilent:warning", ""},
		{"the queue manager is down", "", func(s *fixture) {
			s.item.Wait, s.Runner.SampleErr, s.Blind = 0, "reason 2059", []situations.BlindItem{{Key: rule.Key{QMgr: "QM2"}}}
		}, "Blind:warning", "reason 2059"},
		{"a handled outage", "", func(s *fixture) {
			s.item.Wait, s.more.Open = 0, []situations.OpenAlert{{Key: s.item.Key, Labels: map[string]string{"alertname": "PAY.idle", "severity": "warning"}}}
			s.Lowered = []decide.Standing{{Out: decide.Out{Target: decide.Target{Queue: "PAY"}, Action: "priority 0"}}}
			s.Actions.Items = map[rule.Key]actions.ItemState{s.item.Key: {Intent: "priority 0"}}
		}, "PAY.idle:warning", "done:Lowered the priority to 0. The messages stay: no rule moves them."},
		{"an action fails", "", func(s *fixture) {
			s.item.Wait, s.more.Failing = 0, []actions.Failure{{Key: s.item.Key, Tries: 3}}
			s.Actions.Items = map[rule.Key]actions.ItemState{s.item.Key: {Intent: "priority 0", Failure: "not authorized"}}
		}, "ActionFailed:critical", "done:situationd has failed to lower the priority to 0, and tries again: not authorized."},
	} {
		s := newFixture(t, c.keys)
		if c.change != nil {
			c.change(s)
		}
		var names []string
		alerts := s.alerts()
		for _, a := range alerts {
			names = append(names, a.Name()+":"+a.Labels["severity"])
			if a.Annotations[notify.AnnotationDone] == "" || a.Annotations[notify.AnnotationNextStep] == "" {
				t.Errorf("%s: %s lacks the done or next step annotation: %v", c.name, a.Name(), a.Annotations)
			}
		}
		if strings.Join(names, " ") != c.want || !strings.Contains(fmt.Sprint(alerts), c.text) {
			t.Errorf("%s: want %q with %q, got %v", c.name, c.want, c.text, alerts)
		}
		if len(alerts) > 0 && Judge(&s.Facts, nil).Headline().Good {
			t.Errorf("%s: the headline is good although there are alerts", c.name)
		}
	}
}

func TestAlerts_LinkToTheManual(t *testing.T) {
	t.Parallel()
	open := func(situation string, annotations map[string]string) func(*fixture) {
		return func(s *fixture) {
			key := rule.Key{Situation: situation, QMgr: "QM2", Queue: "PAY"}
			s.item.Wait, s.more.Open = 0, []situations.OpenAlert{{Key: key, Annotations: annotations}}
		}
	}
	const own = "https://example.com/PAY"
	for _, c := range []struct {
		name, keys string
		change     func(*fixture)
		want       string
	}{
		{"late", "", func(*fixture) {}, alertsPage + "#messageslate"},
		{"late, with a runbook", "alert: {runbook: '" + own + "'}", func(*fixture) {}, own},
		{"a silent peer", "", silentFor(time.Hour), alertsPage + "#peersilent"},
		{"an availability rule", "", open("PAY.idle", nil), alertsPage + "#a-queue-is-not-served"},
		{"an availability rule with a runbook", "", open("PAY.idle", map[string]string{"runbook_url": own}), own},
		{"a custom rule", "", func(s *fixture) {
			rules, _ := rulefile.Load(yamlfile.File{Name: "r.yaml", Data: []byte(
				"version: 3\nsituations:\n  - {name: Deep, watch: {queue: PAY}, formula: CURDEPTH > 1, alert: {severity: warning}}\n")})
			if rules == nil {
				t.Fatal("the custom rule does not load")
			}
			s.Rules, s.item.Key.Situation = rules, "Deep"
			open("Deep", nil)(s)
		}, ""},
	} {
		s := newFixture(t, c.keys)
		c.change(s)
		if alerts := s.alerts(); len(alerts) != 1 || alerts[0].Annotations[notify.AnnotationRunbook] != c.want {
			t.Errorf("%s: want one alert with the link %q, got %v", c.name, c.want, alerts)
		}
	}
}

func TestAlerts_MentionBackedOutMessages(t *testing.T) {
	t.Parallel()
	now := time.Now()
	alert := func(queue string, startsAt time.Time) situations.OpenAlert {
		return situations.OpenAlert{Key: rule.Key{Queue: queue}, StartsAt: startsAt, Annotations: map[string]string{"summary": "not served"}}
	}
	before := now.Add(-time.Minute)
	s := fixture{Facts: Facts{QMgr: "QM2"}, more: AlertFacts{Open: []situations.OpenAlert{alert("Q", before), alert("Q", now.Add(time.Minute)), alert("R", before)}}}
	s.Actions.Jobs = []actions.Job{
		{Target: decide.Target{Queue: "Q"}, At: now, Left: journal.Left{BackedOut: 2}}, {Target: decide.Target{Queue: "R"}, At: now},
	}
	open := s.alerts()
	if note := open[0].Annotations["backed_out"]; !strings.HasPrefix(note, "on the host of QM2: 2 messages stay on Q") || !strings.HasSuffix(note, "situationd redistribute Q --qmgr QM2 --backed-out") || open[0].Annotations["summary"] == "" {
		t.Errorf("annotations %v, want the summary and a backed_out note", open[0].Annotations)
	}
	if note := open[0].Annotations["backed_out"]; !strings.Contains(note, "backed_out: once") {
		t.Errorf("the note does not name the key: %s", note)
	}
	if open[1].Annotations["backed_out"]+open[2].Annotations["backed_out"] != "" {
		t.Errorf("the alert of a later outage or another queue has the note: %+v", open[1:])
	}
}

func TestAlerts_ABlockedPutPagesAfterAMinute(t *testing.T) {
	t.Parallel()
	for wait, want := range map[time.Duration]string{59 * time.Second: "warning", time.Minute: "critical"} {
		s := newOutage(t, "", waited(0))
		s.Blocked = []actions.Blocked{{Key: s.item.Key, PutWait: wait}}
		all := s.alerts()
		i := slices.IndexFunc(all, func(a notify.Alert) bool { return a.Labels["alertname"] == "ActionBlocked" })
		if i < 0 || all[i].Labels["severity"] != want {
			t.Errorf("after %v: %v, want the severity %s", wait, all, want)
		}
	}
}
