package notify

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestClockOffset_After(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name                 string
		before, ahead, after time.Duration
	}{
		{"the clocks agree", 0, time.Second, 0},
		{"a slow answer", 0, -30 * time.Second, 0},
		{"this host is slow", 0, 10 * time.Minute, 10 * time.Minute},
		{"this host is fast", 0, -time.Hour, -time.Hour},
		{"jitter", 10 * time.Minute, 10*time.Minute + 2*time.Second, 10 * time.Minute},
		{"near the tolerance", 31 * time.Second, 29 * time.Second, 31 * time.Second},
		{"the clock was set right", 31 * time.Second, 2 * time.Second, 0},
	} {
		header := http.Header{"Date": {now.Add(c.ahead).Format(http.TimeFormat)}}
		if got := ClockOffset(c.before).After(header, now); got != ClockOffset(c.after) {
			t.Errorf("%s: got %s, want %s", c.name, time.Duration(got), c.after)
		}
	}
	for _, header := range []http.Header{{}, {"Date": {"yesterday"}}} {
		if got := ClockOffset(time.Hour).After(header, now); got != ClockOffset(time.Hour) {
			t.Errorf("%v changed the offset to %s", header, time.Duration(got))
		}
	}
}

// datedAlertmanager answers with a header Date that is ahead of this host's clock.
type datedAlertmanager struct {
	fakeAlertmanager
	ahead atomic.Int64
}

func (m *datedAlertmanager) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := m.fakeAlertmanager.RoundTrip(req)
	if err == nil {
		resp.Header.Set("Date", time.Now().Add(time.Duration(m.ahead.Load())).UTC().Format(http.TimeFormat))
	}
	return resp, err
}

// onlyManager returns a list of one Alertmanager.
func onlyManager(transport http.RoundTripper) []Alertmanager {
	return []Alertmanager{{URL: "http://am", Client: &http.Client{Transport: transport}}}
}

func TestNotifier_WrongClock_PagesAndResolves(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ date, clock time.Duration }{ // ahead of this host
		"this host is slow": {10 * time.Minute, 10 * time.Minute},
		"this host is fast": {-10 * time.Minute, -10 * time.Minute},
		"a proxy is slow":   {-10 * time.Minute, 0},
		"a proxy is fast":   {10 * time.Minute, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				am, source := &datedAlertmanager{}, &fakeSource{}
				am.ahead.Store(int64(c.date))
				fires := func() bool { return am.last("Late").EndsAt.After(time.Now().Add(c.clock)) }
				source.set(Alert{Labels: map[string]string{"alertname": "Late"}, StartsAt: time.Now()})
				n, stop := startNotifier(t, Options{Source: source, Managers: onlyManager(am)})
				defer stop()
				if got := am.last("Late"); !fires() || !got.StartsAt.Equal(time.Now().Add(c.date)) {
					t.Errorf("the first alert does not fire from now on: %+v", got)
				}
				if got := n.Stats()[0]; got.ClockOffset != ClockOffset(c.date) || got.Sent != 1 {
					t.Errorf("stats: %+v", got)
				}

				source.set()
				n.Kick()
				synctest.Wait()
				if got := am.last("Late"); fires() || got.EndsAt.Before(got.StartsAt) {
					t.Errorf("the alert is not resolved: %+v", got)
				}

				time.Sleep(2 * keepResolvedFor)
				am.ahead.Store(0)
				time.Sleep(2 * clockCheckInterval)
				posts := am.count()
				time.Sleep(time.Hour)
				if got := n.Stats()[0].ClockOffset; got != 0 || am.count() != posts {
					t.Errorf("with the right time, the offset is %s, and %d more posts were sent", time.Duration(got), am.count()-posts)
				}
			})
		})
	}
}

func TestSender_AResolutionEndsInTheAlertmanagersPast(t *testing.T) {
	t.Parallel()
	const quarter = time.Second / 4
	for name, c := range map[string]struct {
		leads []time.Duration // of this host's clock at each post; the last post resolves the alert
		posts int
	}{
		"slightly ahead":             {[]time.Duration{quarter, quarter}, 2},
		"behind":                     {[]time.Duration{-quarter, -quarter}, 2},
		"ahead within the tolerance": {[]time.Duration{20 * time.Second, 20 * time.Second}, 2},
		"ahead of its correction":    {[]time.Duration{time.Hour, time.Hour + 9*time.Second, time.Hour + 9*time.Second}, 4},
		"the first post":             {[]time.Duration{quarter}, 2},
		"the clock jumps":            {[]time.Duration{0, 5 * time.Second}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				am := &datedAlertmanager{}
				s := &sender{url: "http://am", client: &http.Client{Transport: am}, timeout: time.Second}
				alert := apiAlert{Labels: map[string]string{"alertname": "Late"}, StartsAt: time.Now(), EndsAt: time.Now()}
				for i, lead := range c.leads {
					am.ahead.Store(int64(-lead))
					alert.resolved = i == len(c.leads)-1
					if _, err := s.post(t.Context(), []apiAlert{alert}); err != nil {
						t.Fatal(err)
					}
				}
				got, itsTime := am.last("Late"), time.Now().Add(time.Duration(am.ahead.Load()))
				if early := itsTime.Sub(got.EndsAt); early < 0 || early > time.Second || got.EndsAt.Before(got.StartsAt) || am.count() != c.posts {
					t.Errorf("after %d posts, the alert ends %v before the Alertmanager's time: %+v", am.count(), early, got)
				}
			})
		})
	}
}

func TestNotifier_SiteLabels(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		am, source := &fakeAlertmanager{}, &fakeSource{}
		plain := map[string]string{"alertname": "Plain", "team": ""}
		source.set(Alert{Labels: plain}, Alert{Labels: map[string]string{"alertname": "Routed", "team": "pay"}})
		_, stop := startNotifier(t, Options{Source: source, Managers: onlyManager(am), Labels: map[string]string{"team": "mq", "env": "prod"}})
		defer stop()
		for name, team := range map[string]string{"Plain": "mq", "Routed": "pay"} {
			if got := am.last(name).Labels; got["team"] != team || got["env"] != "prod" {
				t.Errorf("%s has the labels %v", name, got)
			}
		}
		if len(plain) != 2 {
			t.Errorf("the source's labels were changed: %v", plain)
		}
	})
}
