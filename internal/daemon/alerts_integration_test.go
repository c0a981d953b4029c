//go:build integration

package daemon

import (
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/notify"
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
