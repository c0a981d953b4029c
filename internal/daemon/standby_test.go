package daemon

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine/mqi"
)

// disconnect breaks the connection of a host, and refuses new ones with a reason.
func (s *sharedQMgr) disconnect(host string, reason mqi.Reason) {
	s.with(func() {
		s.cut[host] = true
		s.refusal[host] = mqi.Errorf("MQCONN", "QM1", reason, "")
	})
}

// alertBoard is an Alertmanager that remembers when each alert ends.
type alertBoard struct {
	mu     sync.Mutex
	endsAt map[string]time.Time // by name
}

func (b *alertBoard) RoundTrip(r *http.Request) (*http.Response, error) {
	var batch []struct {
		Labels map[string]string
		EndsAt time.Time
	}
	err := json.NewDecoder(r.Body).Decode(&batch)
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, a := range batch {
		b.endsAt[a.Labels["alertname"]] = a.EndsAt
	}
	return httptest.NewRecorder().Result(), err
}

func (b *alertBoard) firing() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	hasEnded := func(name string) bool { return !b.endsAt[name].After(time.Now()) }
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(b.endsAt)), hasEnded), " ")
}

func TestAlerts_OnStandby_EndIfTheyAreAboutThisHost(t *testing.T) {
	t.Parallel()
	const rules = `version: 3
defaults: {sample: 10s}
situations:
  - {name: Stopped, watch: {qmgr: "*"}, formula: STATUS != "RUNNING", for: 1 sample, severity: critical}
  - {name: NoReader, watch: {queue: Q}, formula: IPPROCS == 0, for: 1 sample, severity: warning}
`
	synctest.Test(t, func(t *testing.T) {
		s, board := newSharedQMgr(t, true), &alertBoard{endsAt: map[string]time.Time{}}
		s.alerts = board
		expect := func(samples int, want string) {
			t.Helper()
			s.waitSamples(samples)
			if got := board.firing(); got != want {
				t.Fatalf("%q fire, want %q", got, want)
			}
		}
		s.start("a", rules, false)
		expect(2, "NoReader")
		s.disconnect("a", mqi.MQRC_Q_MGR_NOT_AVAILABLE)
		expect(6, "Blind NoReader Stopped")
		s.disconnect("a", mqi.MQRC_STANDBY_Q_MGR)
		expect(4, "NoReader") // the other daemon may have this alert too
		expect(24, "")
	})
}
