//go:build integration

package daemon

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions/notify"
)

// The cluster and the daemon run on virtual time. An alert stays in the real Alertmanager for minutes.
func TestIntegration_Alertmanager_ALostRepositoryPagesNobody(t *testing.T) {
	t.Parallel()
	var notes receiver
	hook := httptest.NewServer(&notes)
	t.Cleanup(hook.Close)
	base, _ := newFixture(t, hostedFile, alertRules).alertmanager("am", hook.URL)
	synctest.Test(t, func(t *testing.T) {
		network := &http.Transport{DisableKeepAlives: true} // an open connection would stop the virtual clock
		s := newGatewaySite(t, base, network)
		s.loseRepositoryForAnHour()
		if sent := s.daemon.checks.notifier.Stats()[0]; sent.Sent+sent.Errors > 0 {
			t.Errorf("the daemon has posted alerts: %+v", sent)
		}
		s.send("PAY")
		time.Sleep(75 * time.Second)
	})
	firing := alertsOf(t, base)
	if len(firing) != 1 || firing[0].Labels["alertname"] != notify.AlertLate || firing[0].Labels["channel"] != "TO.FR" {
		t.Errorf("want only the page for the late message, got %+v", firing)
	}
}
