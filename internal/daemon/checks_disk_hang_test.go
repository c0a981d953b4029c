package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/statedb"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/filework/fileworktest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/store"
	"github.com/situationd/situationd/mqengine/transport"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// sickDisk serves the writes of the state and the journal one at a time, on virtual time.
type sickDisk struct {
	State
	actions.Recorder
	turn  chan struct{}
	delay atomic.Int64 // of each write
}

func (k *sickDisk) write(do func() error) error {
	k.turn <- struct{}{}
	defer k.thaw()
	time.Sleep(time.Duration(k.delay.Load()))
	return do()
}

func (k *sickDisk) freeze() { k.turn <- struct{}{} }
func (k *sickDisk) thaw()   { <-k.turn }

func (k *sickDisk) Check() error {
	k.freeze()
	defer k.thaw()
	return k.State.Check()
}

func (k *sickDisk) Commit(ctx context.Context, changes []situations.ItemChange, intents []rule.Intent) error {
	return k.write(func() error { return k.State.Commit(ctx, changes, intents) })
}

func (k *sickDisk) SaveActions(u statedb.Update) error {
	return k.write(func() error { return k.State.SaveActions(u) })
}

func (k *sickDisk) SaveAlerts(alerts []notify.SentAlert) error {
	return k.write(func() error { return k.State.SaveAlerts(alerts) })
}

func (k *sickDisk) Append(e journal.Entry, sync bool) error {
	return k.write(func() error { return k.Recorder.Append(e, sync) })
}

// sickSite is a cluster on virtual time. GW has a daemon on a sickDisk, and a reader of ORDERS. FR has another instance.
type sickSite struct {
	*gatewaySite
	disk    *sickDisk
	log     *alertLog
	systemd *fakeSystemd
	reader  local.Conn
}

func newSickSite(t *testing.T) *sickSite {
	t.Helper()
	const file = "queue_manager: {name: GW, connect: local}\nrules: [rules.yaml]\nalertmanagers: [{url: 'http://alerts.example'}]\nstartup_grace: 0s\n"
	s := &sickSite{disk: &sickDisk{turn: make(chan struct{}, 1)}, log: &alertLog{firing: map[string]bool{}}, systemd: &fakeSystemd{}}
	s.gatewaySite = &gatewaySite{
		fixture: newFixture(t, file, "version: 3\nsituations:\n  - availability: {queue: ORDERS, cluster: C1, by: priority, max_wait: 1m}\n"),
		network: transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel}),
		stores:  map[string]*store.Memory{}, running: map[string]*mqengine.QueueManager{},
	}
	channel := func(kind, to string) string {
		return fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(%s) CLUSTER(C1) CONNAME('%[1]s')", to, kind)
	}
	const queue = "DEFINE QLOCAL(ORDERS) CLUSTER(C1) CLWLPRTY(5) DEFBIND(NOTFIXED) MONQ(LOW)"
	s.create("FR", "ALTER QMGR REPOS(C1)", channel("CLUSRCVR", "FR"), queue)
	s.create("GW", channel("CLUSRCVR", "GW"), channel("CLUSSDR", "FR"), queue)
	s.startReader()
	s.daemon = s.start(Options{
		Systemd: &Systemd{Send: s.systemd.record, Watchdog: 3 * time.Minute},
		Outside: &Outside{Dial: s.running["GW"].Connect, HTTP: s.log, Disk: func(state State, r actions.Recorder) (State, actions.Recorder) {
			s.disk.State = state
			s.disk.Recorder = r
			return s.disk, s.disk
		}},
	})
	s.log.expect(t, time.Minute)
	return s
}

func (s *sickSite) startReader() {
	var err error
	s.reader, err = s.running["GW"].Connect(s.t.Context(), api.Appl{Tag: "reader"})
	s.must(err)
	_, _, err = s.reader.Open(s.t.Context(), mqi.OD{ObjectName: "ORDERS"}, mqi.MQOO_INPUT_SHARED)
	s.must(err)
}

func (s *sickSite) endReader() { s.must(s.reader.Disconnect(s.t.Context())) }

func (s *sickSite) isLowered() bool {
	return slices.ContainsFunc(s.daemon.Status().Queues, func(q apitype.Queue) bool { return q.Source == "own" && q.Queue == "ORDERS" && *q.ClwlPrty == 0 })
}

func TestHungDisk_PagesAndReportsAnOutage_AndActsOnItsReturn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSickSite(t)
		s.disk.freeze()
		thaw := sync.OnceFunc(s.disk.thaw)
		defer thaw()
		s.endReader()
		s.send("ORDERS")
		s.log.expect(t, 32*time.Second, "+CannotAct")
		s.log.expect(t, time.Minute, "+MessagesLate")
		status := s.daemon.Status()
		text := fmt.Sprintf("%+v %+v %+v", status.Attention, status.Warnings, status.Protection)
		if lower := strings.ToLower(text); !strings.Contains(text, "disk hangs: a write in "+s.daemon.dir) || strings.Contains(lower, "make room") {
			t.Errorf("the status is %s", text)
		}
		if s.isLowered() || s.daemon.checks.disk.journalWritable() {
			t.Error("the daemon has acted without its journal, or calls it writable")
		}
		if _, err := s.daemon.Reload(t.Context(), "test"); !errors.Is(err, ErrDiskHangs) {
			t.Errorf("reload: %v", err)
		}
		thaw()
		time.Sleep(3 * time.Second)
		if _, err := s.daemon.checks.disk.current(); err != nil || len(s.daemon.engine.Lowered()) == 0 {
			t.Errorf("no action 3s after the disk's return; fault: %v", err)
		}
	})
}

func TestHungDisk_RefusesAChangeWithoutATrace(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSickSite(t)
		s.disk.freeze()
		defer s.disk.thaw()
		s.log.expect(t, 32*time.Second, "+CannotAct")
		operator := func(*http.Request) (string, bool) { return "alice", true }
		handler := httpapi.NewHandler(s.daemon.API(), http.NotFoundHandler(), operator, s.daemon.logger)
		for path, body := range map[string]string{"/api/v1/hold": `{"queue": "ORDERS"}`, "/api/v1/drain": `{}`} {
			request, answer := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
			request.Header.Set("Content-Type", "application/json")
			handler.ServeHTTP(answer, request)
			if answer.Code != http.StatusServiceUnavailable || !strings.Contains(answer.Body.String(), "disk hangs") {
				t.Errorf("%s: %d %s", path, answer.Code, answer.Body)
			}
		}
		if holds := s.daemon.engine.Holds(); len(holds) > 0 {
			t.Errorf("the holds are %v", holds)
		}
	})
}

func TestStorageFix_ReadOnlyDiskNeedsARepair(t *testing.T) {
	t.Parallel()
	for cause, needsRepair := range map[syscall.Errno]bool{syscall.EROFS: true, syscall.ENOSPC: false} {
		fault := cannotWrite("the state", "state.db", &fs.PathError{Op: "open", Path: "scratch", Err: cause})
		if fix := storageFix(fault); strings.Contains(fix, "repair") != needsRepair {
			t.Errorf("%v: the fix is %q", cause, fix)
		}
	}
}

func TestHungDisk_DecisionThatIsStoredTooLateIsUndone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSickSite(t)
		state, key := s.daemon.folder.state, rule.Key{Situation: "Other", QMgr: "GW", Queue: "Q"}
		sampling := &samplingStore{state: s.disk, disk: s.daemon.checks.disk, turn: make(chan struct{}, 1), records: map[rule.Key][]byte{}}
		s.must(sampling.Commit(t.Context(), []situations.ItemChange{{Key: key, Data: []byte("before")}}, nil))
		s.disk.freeze()
		err := sampling.Commit(t.Context(), []situations.ItemChange{{Key: key, Data: []byte("after")}}, []rule.Intent{{ID: "late", Key: key}})
		s.disk.thaw()
		sampling.wait()
		items, itemsErr := state.Load()
		stored, actionsErr := state.LoadActions()
		s.must(errors.Join(itemsErr, actionsErr))
		isUnchanged := slices.ContainsFunc(items, func(r situations.ItemRecord) bool { return string(r.Data) == "before" })
		if !errors.Is(err, ErrDiskHangs) || !isUnchanged || len(stored.Intents) > 0 {
			t.Errorf("error %v, items %q, intents %v", err, items, stored.Intents)
		}
	})
}

func TestHungDisk_ExcusesAStuckLoopToSystemd_AndDoesNotHoldUpAStop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSickSite(t)
		s.disk.freeze()
		s.log.expect(t, 32*time.Second, "+CannotAct")
		time.Sleep(time.Minute)
		if !s.systemd.received("WATCHDOG=1\nSTATUS=GW: ready, situations: 1; cannot act: the daemon's disk hangs")() {
			t.Errorf("systemd got %q", s.systemd.messages)
		}
		began := time.Now()
		err := s.daemon.stop()
		if took := time.Since(began); !errors.Is(err, ErrDiskHangs) || took > hungStopTime {
			t.Errorf("the stop took %s: %v", took, err)
		}
		limited, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := s.daemon.checks.disk.waitAlive(limited); err != nil { // the runner has ended, so it answers no ping
			t.Errorf("a stuck loop is not excused: %v", err)
		}
		s.disk.thaw()
		time.Sleep(time.Minute) // the abandoned goroutines end
	})
}

// The check of the disk waits for a minute behind the other writes.
func TestSlowDisk_DoesNotPage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSickSite(t)
		s.disk.delay.Store(int64(6 * time.Second))
		for range 10 {
			go func() { _ = s.disk.SaveAlerts(nil) }()
		}
		s.log.expect(t, 2*time.Minute)
	})
}

func TestHungReads_EveryRouteAnswers(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	w := newFixture(t, strings.Replace(hostedFile, `:0"}`, `:0", web_config: web.yaml}`, 1)+"peers: [{file: members.yaml}]\n", idleRules)
	w.write("web.yaml", "http_server_config: {http2: false}\n")
	w.write("members.yaml", "- {targets: ['127.0.0.1:1'], labels: {__qmgr: QM2}}\n")
	d := w.start(Options{})
	w.eventually("ready", func() bool { return d.Ready() == nil })
	for _, name := range []string{"web.yaml", "members.yaml", "rules.yaml", "situationd.yaml"} {
		fileworktest.Hang(t, filepath.Join(w.dir, name))
	}
	// A read begins with the rotated files. The current one would stop hanging as soon as the daemon opens it to write.
	fileworktest.Hang(t, d.journalPath()+".1")
	for _, path := range []string{"/-/healthy", "/api/v1/status", "/metrics", "/api/v1/peer?queue=Q", "/", "/item/QM2/Q"} {
		fileworktest.Returns(t, path, func() {
			if code, body := get(t, "http://"+d.Addr()+path); code != http.StatusOK {
				t.Errorf("%s: %d %s", path, code, body)
			}
		})
	}
	if _, err := d.Actions(t.Context(), apitype.ActionsQuery{Limit: 1}); !errors.Is(err, apitype.ErrUnavailable) {
		t.Errorf("a read of the journal: %v", err)
	}
}
