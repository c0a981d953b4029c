package triage

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations"
)

const togglePut = "formula: IPPROCS == 0, actions: [{put: DISABLED}, {redistribute: true}], severity: warning"

// newFollowed returns the facts of the open rules R, which acts, and NoReader, which only alerts.
func newFollowed(t *testing.T, labels string) *fixture {
	t.Helper()
	s := newCustom(t, togglePut+"}\n  - {name: NoReader, watch: {queue: PAY}, formula: IPPROCS == 0, alert: {severity: critical, labels: {"+labels+"}}")
	s.item.Values = map[string]any{"IPPROCS": 0}
	follower := *s.item
	follower.Key.Situation = "NoReader"
	s.Runner.Items = append(s.Runner.Items, follower)
	s.item = &s.Runner.Items[0]
	s.LastReader = func(string) *apitype.LastReader { return &apitype.LastReader{Application: "pay"} }
	s.more.Open = []situations.OpenAlert{{
		Key: follower.Key, Labels: map[string]string{"alertname": "NoReader", "qmgr": "QM2", "queue": "PAY"}, Annotations: map[string]string{},
	}}
	return s
}

func TestFollower_PagesTheObstacleOfItsLeader(t *testing.T) {
	t.Parallel()
	for _, labels := range []string{"", "team: night"} {
		s := newFollowed(t, labels)
		withAction(actions.ItemState{Intent: "put DISABLED", Held: []string{"peers"}, Holds: []decide.Hold{{Code: decide.HoldPeers, Text: "QM3 is silent"}}})(s)
		j, alerts := Judge(&s.Facts, nil), s.alerts()
		AddIncidents(j, alerts)
		page := alerts[0].Annotations["incident_text"]
		for _, want := range []string{"No reader for PAY on QM2", "5 messages wait", "QM3 is silent", "Found by R and NoReader."} {
			if !strings.Contains(page, want) || strings.Contains(page, "poison") || strings.Contains(page, "not begun") {
				t.Errorf("labels %q: want %q, and no false cause, in\n%s", labels, want, page)
			}
		}
		if done := alerts[0].Annotations["done"]; !strings.Contains(done, "QM3 is silent") {
			t.Errorf("labels %q: an old template would show %q", labels, done)
		}
	}
}

func TestFollower_IsOneProblemWithItsLeader(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*fixture){
		"stranded": func(*fixture) {},
		"moving":   withAction(actions.ItemState{Intent: "redistribute", Running: true}),
		"drained":  func(s *fixture) { withAction(actions.ItemState{Running: true})(s); s.Drain = &actions.Drain{} },
	} {
		s := newFollowed(t, "")
		change(s)
		j := Judge(&s.Facts, nil)
		if list := JudgeSite([]SiteMember{OwnMember(j)}).Incidents; len(list) != 1 || len(j.Items) != 1 || j.Counts[GroupNeedsYou] != 1 {
			t.Errorf("%s: got the counts %v, and the incidents %+v", name, j.Counts, list)
		}
	}
}
