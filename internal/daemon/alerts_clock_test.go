package daemon

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/slowtest"
)

func TestAlerts_SlowClock_Warns(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	alertmanager := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", time.Now().Add(time.Hour).UTC().Format(http.TimeFormat))
	}))
	t.Cleanup(alertmanager.Close)
	const rules = "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: Idle, watch: {queue: Q}, sample: 100ms, formula: IPPROCS == 0, severity: critical}\n"
	w := newFixture(t, hostedFile+"alertmanagers: [{url: '"+alertmanager.URL+"'}]\n", rules)
	d := w.start(Options{})
	w.eventually("a warning about the clock", func() bool {
		return slices.ContainsFunc(d.checks.warnings.current(), func(w apitype.Warning) bool {
			return w.Code == catalog.ClockDiffers && strings.Contains(w.Text, "behind that of the Alertmanager "+alertmanager.URL)
		})
	})
}
