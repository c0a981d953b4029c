package daemon

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// longWaitCounter is an Alertmanager that counts the posts of LongWait.
type longWaitCounter struct{ firing, resolved atomic.Int32 }

func (c *longWaitCounter) RoundTrip(r *http.Request) (*http.Response, error) {
	var alerts []struct {
		Labels map[string]string
		EndsAt time.Time
	}
	err := json.NewDecoder(r.Body).Decode(&alerts)
	for _, alert := range alerts {
		switch {
		case alert.Labels["alertname"] != "LongWait":
		case alert.EndsAt.After(time.Now()):
			c.firing.Add(1)
		default:
			c.resolved.Add(1)
		}
	}
	return httptest.NewRecorder().Result(), err
}

// startDaemonWithLateSample fails the daemon's first connection, so that it collects its alerts before its first sample.
func (s *gatewaySite) startDaemonWithLateSample() {
	var hasFailed atomic.Bool
	dial := func(ctx context.Context, appl api.Appl) (local.Conn, error) {
		if !hasFailed.Swap(true) {
			return nil, mqi.MQRC_Q_MGR_NOT_AVAILABLE
		}
		return s.running["GW"].Connect(ctx, appl)
	}
	s.daemon = s.start(Options{Outside: &Outside{Dial: dial, HTTP: s.alerts}})
}

func TestLongWait_OutlastsARestartOfTheDaemon(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var posts longWaitCounter
		s := newGatewaySite(t, "http://alerts.example", &posts)
		s.must(s.daemon.stop())
		s.write("rules.yaml", "version: 3\nsituations: [{name: R, watch: {queue: HERE}, formula: IPPROCS == 0, sample: 5s, actions: [{put: DISABLED}]}]\n")
		s.mqsc("GW", "DEFINE QLOCAL(HERE) MONQ(MEDIUM)")
		hung, err := s.running["GW"].Connect(t.Context(), api.Appl{Tag: "hung"})
		s.must(err)
		_, _, err = hung.Open(t.Context(), mqi.OD{ObjectName: "HERE"}, mqi.MQOO_INPUT_SHARED)
		s.must(err)
		s.send("HERE")
		for range 2 {
			posts.firing.Store(0)
			s.startDaemonWithLateSample()
			time.Sleep(2 * time.Minute)
			s.must(s.daemon.stop())
			if posts.firing.Load() == 0 || posts.resolved.Load() > 0 {
				t.Fatalf("LongWait has fired %d times, and ended %d times", posts.firing.Load(), posts.resolved.Load())
			}
		}
	})
}
