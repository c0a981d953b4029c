package daemon

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
)

type switchedAlertmanager struct{ isUp atomic.Bool }

func (m *switchedAlertmanager) RoundTrip(*http.Request) (*http.Response, error) {
	if !m.isUp.Load() {
		return nil, errors.New("connection refused")
	}
	return httptest.NewRecorder().Result(), nil
}

func TestAlerts_UndeliveredOnesNeedAPerson(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var manager switchedAlertmanager
		s := newGatewaySite(t, "http://alerts.example", &manager)
		expect := func(after time.Duration, want bool) {
			t.Helper()
			time.Sleep(after)
			problems := s.daemon.Status().Attention.Problems
			if slices.ContainsFunc(problems, func(c apitype.Concern) bool { return c.Code == catalog.AlertsNotSent }) != want {
				t.Errorf("want %t, got %+v", want, problems)
			}
		}
		s.must(s.running["FR"].Close())
		s.send("PAY") // late after a minute
		expect(deliveryPatience, false)
		expect(deliveryPatience, true)
		manager.isUp.Store(true)
		expect(time.Minute, false)
	})
}
