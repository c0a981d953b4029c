package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/backend/xmitq"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/transport"
)

// gatewaySite is a cluster on virtual time. The gateway GW has a daemon. The full repository FR has the only
// instance of the protected queue PAY.
type gatewaySite struct {
	*fixture
	network *transport.Memory
	stores  map[string]*store.Memory
	running map[string]*mqengine.QueueManager
	alerts  http.RoundTripper
	daemon  *daemon
}

func newGatewaySite(t *testing.T, alertmanager string, alerts http.RoundTripper) *gatewaySite {
	t.Helper()
	file := fmt.Sprintf("queue_manager: {name: GW, connect: local}\nrules: [rules.yaml]\nalertmanagers: [{url: %q}]\n", alertmanager)
	s := &gatewaySite{
		fixture: newFixture(t, file, "version: 3\nsituations:\n  - availability: {queue: PAY, cluster: C1, by: priority, max_wait: 1m}\n"),
		network: transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel}),
		stores:  map[string]*store.Memory{}, running: map[string]*mqengine.QueueManager{}, alerts: alerts,
	}
	channel := func(kind, to string) string {
		return fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(%s) CLUSTER(C1) CONNAME('%[1]s') SHORTTMR(5) SHORTRTY(9999)", to, kind)
	}
	s.create("FR", "ALTER QMGR REPOS(C1)", channel("CLUSRCVR", "FR"), "DEFINE QLOCAL(PAY) CLUSTER(C1)", "DEFINE QLOCAL(OTHER) CLUSTER(C1)")
	s.create("GW", channel("CLUSRCVR", "GW"), channel("CLUSSDR", "FR"))
	time.Sleep(10 * time.Second)
	s.send("PAY") // GW learns of the queues
	s.send("OTHER")
	s.startDaemon()
	time.Sleep(time.Minute)
	return s
}

func (s *gatewaySite) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *gatewaySite) create(name string, commands ...string) {
	data, err := enginetest.Create(name)
	s.must(err)
	s.stores[name] = data
	s.startQMgr(name)
	s.t.Cleanup(func() { _ = s.running[name].Close() }) // the test may have closed it
	s.mqsc(name, commands...)
}

func (s *gatewaySite) startQMgr(name string) {
	s.stores[name] = s.stores[name].Reopen()
	qm, err := mqengine.Start(context.Background(), mqengine.Options{Name: name, Store: s.stores[name], Network: s.network, Listen: name + ":1414"})
	s.must(err)
	s.running[name] = qm
}

func (s *gatewaySite) startDaemon() {
	s.daemon = s.start(Options{Outside: &Outside{Dial: s.running["GW"].Connect, HTTP: s.alerts}})
}

func (s *gatewaySite) session(name string, do func(local.Conn) error) {
	s.t.Helper()
	conn, err := s.running[name].Connect(s.t.Context(), api.Appl{Tag: "test"})
	s.must(err)
	s.must(errors.Join(do(conn), conn.Disconnect(s.t.Context())))
}

func (s *gatewaySite) mqsc(name string, commands ...string) {
	s.t.Helper()
	for _, text := range commands {
		s.session(name, func(conn local.Conn) error {
			cmd, err := mqsc.ParseCommand(text)
			s.must(err)
			result, err := conn.Command(s.t.Context(), cmd)
			return errors.Join(err, result.Err())
		})
	}
}

func (s *gatewaySite) send(queue string) {
	s.t.Helper()
	s.session("GW", func(conn local.Conn) error {
		_, err := conn.Put1(s.t.Context(), mqi.OD{ObjectName: queue}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{})
		return err
	})
}

// loseRepositoryForAnHour stops FR, and makes GW publish a queue.
func (s *gatewaySite) loseRepositoryForAnHour() {
	s.must(s.running["FR"].Close())
	time.Sleep(time.Second)
	s.mqsc("GW", "DEFINE QLOCAL(NEW) CLUSTER(C1)")
	time.Sleep(time.Hour)
	waits := func(q local.QueueStatus) bool { return q.Name == xmitq.Shared && q.CurDepth > 0 }
	if !slices.ContainsFunc(s.daemon.source.Latest().Queues, waits) {
		s.t.Fatal("no message of the cluster waits")
	}
}

// alertLog is an Alertmanager that records when an alert begins and ends to fire.
type alertLog struct {
	mu     sync.Mutex
	firing map[string]bool
	events []string
}

func (l *alertLog) RoundTrip(req *http.Request) (*http.Response, error) {
	var alerts []struct {
		Labels map[string]string
		EndsAt time.Time
	}
	err := json.NewDecoder(req.Body).Decode(&alerts)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range alerts {
		name, fires := a.Labels["alertname"], a.EndsAt.After(time.Now())
		if fires != l.firing[name] {
			l.events = append(l.events, map[bool]string{true: "+", false: "-"}[fires]+name)
		}
		l.firing[name] = fires
	}
	return httptest.NewRecorder().Result(), err
}

// expect waits, and checks the events since its last call.
func (l *alertLog) expect(t *testing.T, d time.Duration, want ...string) {
	t.Helper()
	time.Sleep(d)
	l.mu.Lock()
	defer l.mu.Unlock()
	slices.Sort(l.events)
	if !slices.Equal(l.events, want) {
		t.Fatalf("got %q, want %q", l.events, want)
	}
	l.events = nil
}

func TestWay_OnlyAProtectedQueuesMessagePages(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		log := &alertLog{firing: map[string]bool{}}
		s := newGatewaySite(t, "http://alerts.example", log)
		s.loseRepositoryForAnHour()
		log.expect(t, 0, "+RepositoryStale")

		s.send("OTHER")
		log.expect(t, 75*time.Second, "+"+notify.AlertStalled)
		s.send("PAY")
		log.expect(t, 59*time.Second)
		log.expect(t, 12*time.Second, "+"+notify.AlertLate, "-"+notify.AlertStalled)
		stalled := s.daemon.Status().StalledChannels
		if len(stalled) != 1 || stalled[0].Member != "FR" || stalled[0].Others != 1 || !stalled[0].Queues[0].Late {
			t.Errorf("the status has %+v", stalled)
		}

		s.must(s.daemon.stop())
		// A look at the very instant of the channel's retry could see OTHER's message and no longer PAY's, and warn.
		time.Sleep(time.Second / 2)
		s.startDaemon()
		log.expect(t, 2*time.Minute+time.Second/4) // nor may FR start at the instant of a look

		s.startQMgr("FR")
		log.expect(t, 20*time.Second, "-"+notify.AlertLate, "-RepositoryStale")
		if stalled := s.daemon.Status().StalledChannels; len(stalled) > 0 {
			t.Errorf("the status has %+v", stalled)
		}
	})
}

// The channel runs, so the first look of the new daemon is not enough to know that the message is late.
func TestWay_ARestartDoesNotResolveThePageOfARunningChannel(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		log := &alertLog{firing: map[string]bool{}}
		s := newGatewaySite(t, "http://alerts.example", log)
		s.mqsc("FR", "ALTER QLOCAL(PAY) MAXDEPTH(1)", "ALTER CHANNEL(TO.FR) CHLTYPE(CLUSRCVR) MRRTY(9999) BATCHSZ(1)")
		time.Sleep(time.Second)
		for _, verb := range []string{"STOP", "START"} {
			s.mqsc("GW", verb+" CHANNEL(TO.FR)")
			time.Sleep(time.Second)
		}
		for range 20 {
			s.send("PAY")
		}
		log.expect(t, 75*time.Second, "+"+notify.AlertLate)
		if state := s.daemon.Status().StalledChannels[0].State; state != "RUNNING" {
			t.Fatalf("the channel is %s", state)
		}
		s.must(s.daemon.stop())
		s.startDaemon()
		log.expect(t, 2*time.Minute)
	})
}

// noStatusConn fails the inquiry with which a look begins.
type noStatusConn struct {
	local.Conn
	fails *atomic.Bool
}

func (c noStatusConn) Command(ctx context.Context, cmd *mqsc.Command) (mqsc.Result, error) {
	if c.fails.Load() && cmd.Noun == "QSTATUS" && strings.HasPrefix(cmd.Name, xmitq.Prefix) {
		return mqsc.Result{}, errors.New("no reply in time")
	}
	return c.Conn.Command(ctx, cmd)
}

func TestWay_LooksThatKeepFailingWarn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newGatewaySite(t, "http://alerts.example", &alertLog{firing: map[string]bool{}})
		s.must(s.daemon.stop())
		var fails atomic.Bool
		fails.Store(true)
		dial := func(ctx context.Context, appl api.Appl) (local.Conn, error) {
			conn, err := s.running["GW"].Connect(ctx, appl)
			return noStatusConn{conn, &fails}, err
		}
		way := s.start(Options{Outside: &Outside{Dial: dial, HTTP: s.alerts}}).checks.xmitqs
		time.Sleep(time.Minute)
		if !strings.Contains(way.warning(), "no reply in time") || !way.ready() {
			t.Errorf("the warning is %q; alerts can resolve: %t", way.warning(), way.ready())
		}
		fails.Store(false)
		time.Sleep(time.Minute)
		if way.warning() != "" {
			t.Errorf("the warning stays: %s", way.warning())
		}
	})
}
