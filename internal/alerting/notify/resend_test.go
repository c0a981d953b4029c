package notify

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// silentAlertmanager accepts connections, and never answers.
type silentAlertmanager struct{}

func (silentAlertmanager) RoundTrip(req *http.Request) (*http.Response, error) {
	<-req.Context().Done()
	return nil, req.Context().Err()
}

func storeWithOpenAlert() *memAlerts {
	return &memAlerts{stored: []SentAlert{{Labels: map[string]string{nameLabel: "A"}, StartsAt: time.Now()}}}
}

func TestResolvedAlert_ReachesEachAlertmanagerOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		up, down, ended := &fakeAlertmanager{}, &fakeAlertmanager{down: true}, time.Now()
		opt := Options{Source: &fakeSource{}, Store: storeWithOpenAlert(), Managers: append(onlyManager(up), onlyManager(down)...)}
		_, stop := startNotifier(t, opt)
		time.Sleep(3 * resendEvery)
		down.mu.Lock()
		down.down = false
		down.mu.Unlock()
		time.Sleep(2 * resendEvery)
		stop()
		_, stop = startNotifier(t, opt)
		stop()
		for i, m := range []*fakeAlertmanager{up, down} {
			if m.count() != 1 || !m.last("A").EndsAt.Equal(ended) {
				t.Errorf("Alertmanager %d got %d posts, the last with %+v", i, m.count(), m.last("A"))
			}
		}
	})
}

func TestResolvedAlert_Undelivered_SurvivesARestart(t *testing.T) {
	t.Parallel()
	for name, broken := range map[string]http.RoundTripper{"refused": &fakeAlertmanager{down: true}, "unanswered": silentAlertmanager{}} {
		synctest.Test(t, func(t *testing.T) {
			m := &fakeAlertmanager{}
			second := Alertmanager{URL: "http://b", Client: &http.Client{Transport: broken}, Timeout: time.Hour}
			opt := Options{Source: &fakeSource{}, Store: storeWithOpenAlert(), Managers: append(onlyManager(&fakeAlertmanager{}), second)}
			_, stop := startNotifier(t, opt)
			time.Sleep(3 * resendEvery)
			stop()
			second.Client.Transport = m
			_, stop = startNotifier(t, opt)
			stop()
			if m.count() != 1 {
				t.Errorf("%s: %d posts after the restart, want 1", name, m.count())
			}
		})
	}
}

func TestAlert_IsSentAgainWhenItsIncidentChanges(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"incident", "brief", "command"} {
		table, now := newAlertTable(nil), time.Now()
		for _, texts := range []map[string]string{nil, {name: "a"}, {name: "b"}, nil} {
			open := []Alert{{Labels: map[string]string{nameLabel: "A"}, Annotations: texts}}
			first, _ := table.update(now, open, true)
			second, _ := table.update(now, open, true)
			if len(first) != 1 || len(second) != 0 {
				t.Errorf("%s is %q: sent %d and %d alerts, want 1 and 0", name, texts[name], len(first), len(second))
			}
		}
	}
}
