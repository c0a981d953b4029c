//go:build integration

package daemon

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/alerting/notify"
)

func TestIntegration_Alertmanager_RoutesByTeam(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile, alertRules)
	var team, others receiver
	teamHook, othersHook := httptest.NewServer(&team), httptest.NewServer(&others)
	t.Cleanup(teamHook.Close)
	t.Cleanup(othersHook.Close)
	address := freeAddress(t)
	w.write("am.yml", fmt.Sprintf(`route:
  receiver: others
  group_wait: 100ms
  routes: [{receiver: team, matchers: [team = mq, env = prod]}]
receivers:
  - {name: team, webhook_configs: [{url: %q}]}
  - {name: others, webhook_configs: [{url: %q}]}
`, teamHook.URL, othersHook.URL))
	w.program("http://"+address+"/-/ready", "prometheus-alertmanager",
		"--config.file=am.yml", "--storage.path="+filepath.Join(w.dir, "am"), "--web.listen-address="+address, "--cluster.listen-address=")
	w.write("situationd.yaml", hostedFile+fmt.Sprintf("alertmanagers: [{url: 'http://%s'}]\nalert_labels: {team: mq, env: prod}\n", address))
	w.start(Options{})

	w.eventually("the team is notified", func() bool { n, _ := team.count("firing"); return n > 0 })
	if n, _ := others.count("firing"); n > 0 {
		t.Errorf("the default route got %d notifications", n)
	}
}

// switchedAlert is a notify.Source with one alert.
type switchedAlert struct {
	since  time.Time
	isOver atomic.Bool
}

func (s *switchedAlert) OpenAlerts(time.Time) ([]notify.Alert, bool) {
	if s.isOver.Load() {
		return nil, true
	}
	return []notify.Alert{{Labels: map[string]string{"alertname": notify.AlertLate}, StartsAt: s.since}}, true
}

func TestIntegration_Alertmanager_EndsAResolvedAlert(t *testing.T) {
	t.Parallel()
	for _, lead := range []time.Duration{250 * time.Millisecond, 20 * time.Second, time.Hour, -250 * time.Millisecond, -20 * time.Second, -time.Hour} {
		t.Run(fmt.Sprint("this host leads by ", lead), func(t *testing.T) {
			w := newFixture(t, hostedFile, alertRules)
			hook := httptest.NewServer(&receiver{})
			t.Cleanup(hook.Close)
			base, _ := w.alertmanager("am", hook.URL)
			client := &http.Client{Transport: wrongClock(lead)}
			source := &switchedAlert{since: time.Now()}
			n, err := notify.New(notify.Options{Source: source, Managers: []notify.Alertmanager{{URL: base, Client: client}}, Logger: hclog.NewNullLogger()})
			if err != nil {
				t.Fatal(err)
			}
			var running sync.WaitGroup
			t.Cleanup(running.Wait)
			running.Go(func() { _ = n.Run(t.Context()) }) // it ends with the test
			w.eventually("the alert is sent", func() bool { return n.Stats()[0].Sent == 1 })
			if firing := alertsOf(t, base); len(firing) != 1 {
				t.Fatalf("%d alerts fire, want 1", len(firing))
			}
			source.isOver.Store(true)
			n.Kick()
			w.eventually("the resolution is sent", func() bool { return n.Stats()[0].Sent == 2 })
			if firing := alertsOf(t, base); len(firing) != 0 {
				t.Errorf("the resolved alert fires until %v", firing[0].EndsAt)
			}
		})
	}
}

// wrongClock translates the times of posts and responses, as if this host's clock were ahead by so much.
type wrongClock time.Duration

func (lead wrongClock) RoundTrip(req *http.Request) (*http.Response, error) {
	var alerts []struct {
		Labels   map[string]string `json:"labels"`
		StartsAt time.Time         `json:"startsAt"`
		EndsAt   time.Time         `json:"endsAt"`
	}
	if err := errors.Join(json.NewDecoder(req.Body).Decode(&alerts), req.Body.Close()); err != nil {
		return nil, err
	}
	for i, a := range alerts {
		alerts[i].StartsAt, alerts[i].EndsAt = a.StartsAt.Add(time.Duration(lead)), a.EndsAt.Add(time.Duration(lead))
	}
	body, err := json.Marshal(alerts)
	if err != nil {
		return nil, err
	}
	resp, err := http.Post(req.URL.String(), "application/json", bytes.NewReader(body))
	if err == nil {
		resp.Header.Set("Date", time.Now().Add(-time.Duration(lead)).UTC().Format(http.TimeFormat))
	}
	return resp, err
}

func TestIntegration_Alertmanager_GetsThePageOfASlowHost(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile, alertRules)
	hook := httptest.NewServer(&receiver{})
	t.Cleanup(hook.Close)
	base, _ := w.alertmanager("am", hook.URL)
	synctest.Test(t, func(t *testing.T) { // its clock shows the year 2000
		alert := notify.Alert{Labels: map[string]string{"alertname": notify.AlertLate}, StartsAt: time.Now()}
		if err := notify.SendOnce(t.Context(), notify.Alertmanager{URL: base}, alert); err != nil {
			t.Fatal(err)
		}
	})
	if firing := alertsOf(t, base); len(firing) != 1 {
		t.Errorf("%d alerts fire, want 1", len(firing))
	}
}
