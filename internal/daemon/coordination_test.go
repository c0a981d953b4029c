package daemon

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/ibmmq"
	ibmmqi "github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/alerting/notify"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/enginetest"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/transport"
)

const sampleInterval = 10 * time.Second

// sharedQMgr is one queue manager on virtual time. Several daemons connect to it as if it were IBM MQ. It has
// the queue Q with CLWLPRTY(5). To "lower" Q is to change its attributes so that the cluster avoids it. The
// acting daemon records each lowering in a namelist, so that another daemon can restore the values.
type sharedQMgr struct {
	t       *testing.T
	qm      *mqengine.QueueManager
	admin   local.Conn
	dir     string
	locks   bool
	samples string            // the folder of the sample log, if any
	alerts  http.RoundTripper // the daemons' Alertmanager, if any

	mu      sync.Mutex
	changes []string                        // the daemons' commands other than DISPLAY, as "host: command"
	before  func(host, command string) bool // runs before each such command; false rejects it
	cut     map[string]bool                 // hosts that cannot reach the queue manager
	refusal map[string]error                // the result of a host's attempts to connect
	isBusy  bool                            // the command server answers nothing
}

// severalDaemons runs a test with and without locks.
func severalDaemons(t *testing.T, test func(s *sharedQMgr)) {
	t.Helper()
	t.Parallel()
	for _, locks := range []bool{true, false} {
		t.Run(fmt.Sprint("locks=", locks), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(newSharedQMgr(t, locks)) })
		})
	}
}

func newSharedQMgr(t *testing.T, locks bool) *sharedQMgr {
	t.Helper()
	s := &sharedQMgr{t: t, dir: t.TempDir(), locks: locks, cut: map[string]bool{}, refusal: map[string]error{}}
	data, err := enginetest.Create("QM1")
	s.must(err)
	s.qm, err = mqengine.Start(t.Context(), mqengine.Options{Name: "QM1", Store: data.Reopen(), Network: transport.NewMemory(transport.Options{})})
	s.must(err)
	t.Cleanup(func() { s.must(s.qm.Close()) })
	s.admin, err = s.qm.Connect(t.Context(), api.Appl{Tag: "person"})
	s.must(err)
	s.mqsc("DEFINE QLOCAL(Q) CLWLPRTY(5)")
	return s
}

func (s *sharedQMgr) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *sharedQMgr) with(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

func (s *sharedQMgr) mqsc(text string) []map[string]string {
	s.t.Helper()
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		s.t.Fatal(bad)
	}
	result, err := s.admin.Command(s.t.Context(), cmd)
	if s.must(err); !ibmmq.Missing(result) {
		s.must(result.Err())
	}
	return ibmmq.Rows(result)
}

// read opens Q for input until stop is called.
func (s *sharedQMgr) read(tag string) (stop func()) {
	conn, err := s.qm.Connect(s.t.Context(), api.Appl{Tag: tag})
	s.must(err)
	_, _, err = conn.Open(s.t.Context(), mqi.OD{ObjectName: "Q"}, mqi.MQOO_INPUT_SHARED)
	s.must(err)
	return func() { s.must(conn.Disconnect(s.t.Context())) }
}

func (s *sharedQMgr) waitSamples(samples int) {
	time.Sleep(time.Duration(samples) * sampleInterval)
	synctest.Wait()
}

// takeover is the number of samples within which a daemon replaces one that was killed.
func (s *sharedQMgr) takeover() int {
	if s.locks {
		return 2
	}
	return 15
}

// wantAfter waits for that many samples, then checks the attributes of Q and the number of lowering records.
func (s *sharedQMgr) wantAfter(samples int, values string, records int) {
	s.t.Helper()
	s.waitSamples(samples)
	row := s.mqsc("DISPLAY QLOCAL(Q) ALL")[0]
	for value := range strings.FieldsSeq(values) {
		if attr, _, _ := strings.Cut(value, "("); attr+"("+row[attr]+")" != value {
			s.t.Fatalf("%s(%s), want %s; changes:\n%s", attr, row[attr], value, strings.Join(s.changed(""), "\n"))
		}
	}
	if got := s.mqsc("DISPLAY NAMELIST(SITD.LOWERED*) NAMES"); len(got) != records {
		s.t.Fatalf("records %v, want %d", got, records)
	}
}

func (s *sharedQMgr) changed(containing string) (list []string) {
	s.with(func() {
		list = slices.DeleteFunc(slices.Clone(s.changes), func(c string) bool { return !strings.Contains(c, containing) })
	})
	return list
}

// commandRunner is a daemon's connection without locks, like runmqsc.
type commandRunner struct {
	shared *sharedQMgr
	host   string
	conn   local.Conn
}

func (r *commandRunner) Close(ctx context.Context) error { return r.conn.Disconnect(ctx) }

func (*commandRunner) Abilities() ibmmq.Abilities { return ibmmq.Abilities{} }

func (r *commandRunner) Run(ctx context.Context, cmds []*mqsc.Command) ([]mqsc.Result, error) {
	time.Sleep(10 * time.Millisecond)
	var isBusy bool
	r.shared.with(func() { isBusy = r.shared.isBusy })
	if isBusy {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	results := make([]mqsc.Result, len(cmds))
	for i := range cmds {
		cmd, bad := mqsc.Parse(cmds[i].Text)
		if bad != nil {
			return nil, bad
		}
		var before func(host, command string) bool
		conn, cut := r.conn, false
		r.shared.with(func() { before, cut = r.shared.before, r.shared.cut[r.host] })
		if cut {
			return nil, mqi.MQRC_CONNECTION_BROKEN
		}
		if text := strings.ReplaceAll(cmds[i].Text, "'", ""); cmd.Verb != "DISPLAY" {
			if before != nil && !before(r.host, text) {
				results[i] = mqsc.Result{Failed: true, Responses: mqsc.ParseResponses("AMQ8135E: Not authorized.")}
				continue
			}
			r.shared.with(func() { r.shared.changes = append(r.shared.changes, r.host+": "+text) })
			conn, ctx = r.shared.admin, context.WithoutCancel(ctx) // a command that was sent completes even if its connection closes
		}
		var err error
		if results[i], err = conn.Command(ctx, cmd); err != nil {
			return nil, err
		}
	}
	return results, nil
}

// lockingRunner is a connection that supports locks, like one through IBM's MQI library.
type lockingRunner struct {
	*commandRunner
	lock local.Handle
	held bool
}

func (r *lockingRunner) Abilities() ibmmq.Abilities { return ibmmq.Abilities{Locker: r} }

func (r *lockingRunner) Lock(ctx context.Context, queue string) (held bool, err error) {
	if !r.held {
		r.lock, _, err = r.conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_EXCLUSIVE)
		r.held = err == nil
	}
	if errors.Is(err, mqi.MQRC_OBJECT_IN_USE) {
		err = nil
	}
	return r.held, err
}

func (r *lockingRunner) Unlock(ctx context.Context) error {
	if !r.held {
		return nil
	}
	r.held = false
	return r.conn.Close(ctx, r.lock, 0)
}

// runningDaemon is a daemon that a test has started. Its folder belongs to its host, so it outlives the daemon.
type runningDaemon struct {
	*API
	stop func() // shuts down cleanly
	kill func() // as if its host were lost
}

// start runs a daemon that acts, unless observe is set.
func (s *sharedQMgr) start(host, rules string, observe bool) *runningDaemon {
	s.t.Helper()
	dir := filepath.Join(s.dir, host)
	file := fmt.Sprintf("queue_manager: {name: QM1, connect: mqi}\nobserve: %v\nrules: [rules.yaml]\nstartup_grace: 1ms\nmqsc: {allow: [ALTER QLOCAL Q]}\n", observe)
	if s.alerts != nil {
		file += "alertmanagers: [{url: 'http://alerts.example'}]\n"
	}
	s.must(errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(rules), 0o600),
		os.WriteFile(filepath.Join(dir, "situationd.yaml"), []byte(file), 0o600)))
	cfg, problems, err := config.Load(filepath.Join(dir, "situationd.yaml"))
	if cfg == nil {
		s.t.Fatal(problems, err)
	}
	s.with(func() { s.cut[host] = false })
	open := func(ctx context.Context, o ibmmqi.Options) (ibmmq.Runner, error) {
		var refusal error
		s.with(func() { refusal = s.refusal[host] })
		if refusal != nil {
			return nil, refusal
		}
		conn, err := s.qm.Connect(ctx, api.Appl{Tag: o.Appl.Tag})
		r := &commandRunner{shared: s, host: host, conn: conn}
		if s.locks {
			return &lockingRunner{commandRunner: r}, err
		}
		return r, err
	}
	daemon, err := New(s.t.Context(), Options{Config: cfg, Data: dir, Outside: &Outside{OpenLibrary: open, Samples: s.samples, HTTP: s.alerts}})
	s.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- errors.Join(daemon.Run(ctx), daemon.Close()) }()
	d := &runningDaemon{API: daemon.API(), stop: sync.OnceFunc(func() { cancel(); s.must(<-done) })}
	d.kill = func() {
		s.with(func() { s.cut[host] = true })
		d.stop()
	}
	s.t.Cleanup(d.stop)
	time.Sleep(sampleInterval / 3) // so that the daemons sample at different times
	return d
}

const (
	byPriority = "version: 3\nsituations:\n  - availability: {queue: Q, by: priority, max_wait: 1m}\n"
	lowered    = "CLWLPRTY(0) CLWLUSEQ(ANY)"
	restored   = "CLWLPRTY(5) CLWLUSEQ(QMGR)"
)

// plainRules returns a version 1 rule file that watches Q. Each argument holds the other keys of one
// situation.
func plainRules(situations ...string) string {
	text := "version: 3\ndefaults: {sample: 10s, for: 1 sample}\nsituations:\n"
	for _, s := range situations {
		text += "  - {watch: {queue: Q}, for: 1 sample, " + s + "}\n"
	}
	return text
}

const disables = "formula: IPPROCS == 0, actions: [{put: DISABLED, allow_last: true}]"

// loweredBy starts a daemon and waits until it has lowered Q.
func (s *sharedQMgr) loweredBy(host string) *runningDaemon {
	s.t.Helper()
	d := s.start(host, byPriority, false)
	s.wantAfter(2, lowered, 1)
	return d
}

func (d *runningDaemon) reportsBadRecord() bool {
	open, _ := d.checks.alerts.OpenAlerts(time.Now())
	alerted := slices.ContainsFunc(open, func(a notify.Alert) bool { return a.Labels["alertname"] == notify.AlertRecord })
	return alerted && slices.ContainsFunc(d.Status().Warnings, func(w apitype.Warning) bool { return w.Code == catalog.BadRecord })
}

func TestSeveral_OneOutage_WritesOneRecordAndDeletesIt(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.loweredBy("a")
		s.start("b", byPriority, false)
		s.waitSamples(30)
		s.read("app")
		s.wantAfter(3, restored, 0)
		s.waitSamples(30)
		if got := s.changed("SITD.LOWERED"); len(got) != 2 || len(s.changed("b: ")) > 0 {
			s.t.Errorf("changes: %q", s.changed(""))
		}
		if got := s.changed("NAMELIST(SITD.DAEMON)"); s.locks && len(got) != 1 {
			s.t.Errorf("the holder of the lock wrote its entry %d times", len(got))
		}
	})
}

func TestSeveral_TakeoverInTheSecondOutage_Restores(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		a := s.loweredBy("a")
		b := s.start("b", byPriority, false)
		stop := s.read("app")
		s.wantAfter(3, restored, 0)
		stop()
		s.wantAfter(5, lowered, 1)
		if claims, shown := b.Daemon.engine.Claims(), b.Lowered().Lowered; len(claims) > 0 || len(shown) != 2 {
			s.t.Errorf("the waiting daemon claims %v and shows %v", claims, shown)
		}
		for _, item := range b.Status().Items {
			if item.Intent != "" {
				s.t.Errorf("the waiting daemon intends %q", item.Intent)
			}
		}
		if _, err := b.Revert(s.t.Context(), "anna", apitype.RevertRequest{All: true}); !errors.Is(err, apitype.ErrRefused) {
			s.t.Errorf("revert on the waiting daemon: %v", err)
		}
		a.kill()
		s.read("app")
		s.wantAfter(s.takeover()+5, restored, 0)
	})
}

func TestSeveral_ReaderDiesWhileNoDaemonActs_IsLoweredAfterTheTakeover(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		stop := s.read("app")
		a := s.start("a", byPriority, false)
		s.start("b", byPriority, false)
		s.waitSamples(3)
		a.kill()
		stop()
		s.wantAfter(s.takeover()+1, lowered, 1)
	})
}

func TestSeveral_ChangedRules_RestoreOnlyWhenTheCauseIsGone(t *testing.T) {
	slowtest.Mark(t)
	long := strings.Repeat("Payments_", 9)
	for name, rules := range map[string]struct{ before, after string }{
		"renamed":          {"name: Old, on_clear: revert", "name: New, renamed_from: Old, on_clear: revert"},
		"renamed silently": {"name: Old, on_clear: revert", "name: New, on_clear: revert"},
		"long name":        {"name: " + long + ", on_clear: revert", "name: " + long + ", on_clear: revert"},
	} {
		t.Run(name, func(t *testing.T) {
			severalDaemons(t, func(s *sharedQMgr) {
				a := s.start("a", plainRules(rules.before+", "+disables), false)
				s.wantAfter(1, "PUT(DISABLED)", 1)
				a.stop()
				b := s.start("b", plainRules(rules.after+", "+disables), false)
				s.wantAfter(5, "PUT(DISABLED)", 1)
				b.stop()
				s.read("app")
				s.start("c", plainRules(rules.after+", "+disables), false)
				s.wantAfter(1, "PUT(ENABLED)", 0)
				if got := s.changed("ALTER"); len(got) != 2 {
					s.t.Errorf("changes: %q", got)
				}
			})
		})
	}
}

func TestSeveral_AvailabilityChangedInAnOutage_RestoresEverything(t *testing.T) {
	slowtest.Mark(t)
	for name, tt := range map[string]struct{ host, keys, during string }{
		"renamed":              {"a", "name: New, by: priority", lowered},
		"renamed, new folder":  {"b", "name: New, by: priority", lowered},
		"new lever":            {"a", "by: put, allow_last: true", "PUT(DISABLED) " + restored},
		"new lever and folder": {"b", "by: put, allow_last: true", "PUT(DISABLED)"},
	} {
		t.Run(name, func(t *testing.T) {
			severalDaemons(t, func(s *sharedQMgr) {
				s.loweredBy("a").stop()
				s.start(tt.host, strings.Replace(byPriority, "by: priority", tt.keys, 1), false)
				s.wantAfter(6, tt.during, 1)
				s.read("app")
				s.wantAfter(4, "PUT(ENABLED) "+restored, 0)
			})
		})
	}
}

func TestSeveral_RuleWithoutRevert_IsRestoredOnlyOnceItIsRemoved(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		rules := plainRules("name: Stop, " + disables)
		a := s.start("a", rules, false)
		s.wantAfter(1, "PUT(DISABLED)", 1)
		a.stop()
		s.read("app")
		b := s.start("b", rules, false)
		s.wantAfter(5, "PUT(DISABLED)", 1)
		b.stop()
		s.start("c", "version: 3\ndefaults: {sample: 5m, for: 1 sample}\nsituations:\n  - {name: Other, sample: 10s, watch: {queue: X}, formula: CURDEPTH > 1}\n", false)
		s.wantAfter(1, "PUT(ENABLED)", 0)
	})
}

func TestSeveral_Takeover_RepeatsNothingAndOverridesNoPerson(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		rules := plainRules("name: Disable, "+disables, `name: Enable, formula: IPPROCS > 0, actions: [{put: ENABLED}, {mqsc: "ALTER QLOCAL(Q) DESCR('read')"}]`)
		a := s.start("a", rules, false)
		s.start("b", rules, false)
		s.read("app")
		s.wantAfter(1, "PUT(ENABLED) DESCR(read)", 0)
		s.mqsc("ALTER QLOCAL(Q) PUT(DISABLED) DESCR('by hand')")
		s.waitSamples(12)
		a.kill()
		s.wantAfter(s.takeover()+5, "PUT(DISABLED)", 0)
		if len(s.changed("b: ALTER")) > 0 || len(s.changed("b: DEFINE NAMELIST(SITD.DAEMON)")) == 0 {
			s.t.Errorf("changes: %q", s.changed(""))
		}
	})
}

func TestSeveral_PersonChangesTheValue_RecordIsDropped(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.loweredBy("a").stop()
		s.mqsc("ALTER QLOCAL(Q) CLWLPRTY(2) CLWLUSEQ(LOCAL)")
		s.read("app")
		s.start("b", byPriority, false)
		s.wantAfter(5, "CLWLPRTY(2) CLWLUSEQ(LOCAL)", 0)
	})
}

func TestSeveral_PersonRaisesInAnOutage_OnlyRevertLasts(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		a := s.loweredBy("a")
		overridden := func() bool {
			return slices.ContainsFunc(a.Status().Protection[0].Gaps, func(g apitype.Gap) bool { return g.Reason == "overridden" })
		}
		if overridden() {
			s.t.Error("overridden while it is lowered")
		}
		s.mqsc("ALTER QLOCAL(Q) CLWLPRTY(2)")
		s.wantAfter(4, "CLWLPRTY(0) CLWLUSEQ(ANY)", 1)
		if _, err := a.API.Revert(s.t.Context(), "anna", apitype.RevertRequest{Queue: "Q"}); err != nil {
			s.t.Error(err)
		}
		s.wantAfter(4, "CLWLPRTY(2) CLWLUSEQ(QMGR)", 0)
		if !overridden() {
			s.t.Errorf("protection: %+v", a.Status().Protection)
		}
		s.read("app")
		if s.waitSamples(3); overridden() {
			s.t.Error("overridden after the outage")
		}
	})
}

// The first daemon's state still has the lowering that the second one restored.
func TestSeveral_StaleStateReturns_PersonsValueStays(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.loweredBy("a").stop()
		s.read("app")
		b := s.start("b", byPriority, false)
		s.wantAfter(3, restored, 0)
		b.stop()
		s.mqsc("ALTER QLOCAL(Q) CLWLPRTY(0)")
		a := s.start("a", byPriority, false)
		s.wantAfter(6, "CLWLPRTY(0)", 0)
		if !a.reportsBadRecord() {
			s.t.Error("no alert and warning")
		}
		if shown := a.Lowered().Lowered; shown[0].Back != "nobody" {
			s.t.Errorf("the list of lowerings wrongly announces an automatic restore: %+v", shown)
		}
		_, err := a.Revert(s.t.Context(), "anna", apitype.RevertRequest{Queue: "Q"})
		s.must(err)
		s.wantAfter(2, restored, 0)
		if a.reportsBadRecord() {
			s.t.Error("the alert is still open after the revert")
		}
	})
}

// The daemon stalls after its last check, and its ALTER arrives after the takeover.
func TestSeveral_LateLowering_IsRestoredByTheActingDaemon(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		resume := make(chan struct{})
		s.before = func(host, command string) bool {
			if host == "a" && strings.HasPrefix(command, "ALTER") {
				s.with(func() { s.cut["a"] = true })
				<-resume
			}
			return true
		}
		s.start("a", byPriority, false)
		s.wantAfter(2, restored, 1)
		s.read("app")
		s.start("b", byPriority, false)
		s.wantAfter(20, restored, 0)
		s.with(func() { s.cut["a"] = false })
		s.waitSamples(1)
		close(resume)
		s.wantAfter(5, restored, 0)
		if len(s.changed("a: ALTER")) != 1 || len(s.changed("b: ALTER")) != 1 {
			s.t.Errorf("changes: %q", s.changed(""))
		}
	})
}

func TestSeveral_EditedRecord_IsRepairedFromStateOrAlerted(t *testing.T) {
	edit := func(s *sharedQMgr, from, to string) {
		names := s.mqsc("DISPLAY NAMELIST(SITD.LOWERED.Q) NAMES")[0]["NAMES"]
		s.mqsc("ALTER NAMELIST(SITD.LOWERED.Q) NAMES(" + strings.Replace(names, from, to, 1) + ")")
	}
	severalDaemons(t, func(s *sharedQMgr) {
		a := s.loweredBy("a")
		s.mqsc("DELETE NAMELIST(SITD.LOWERED.Q)")
		s.wantAfter(1, lowered, 1)
		for _, value := range []string{"CLWLPRTY.9.0", "CLWLPRTY.HIGH.0", "NONSENSE"} {
			a.stop()
			edit(s, "CLWLPRTY.5.0", value)
			a = s.start("a", byPriority, false)
			if names := s.mqsc("DISPLAY NAMELIST(SITD.LOWERED.Q) NAMES")[0]["NAMES"]; !strings.Contains(names, "CLWLPRTY.5.0") || a.reportsBadRecord() {
				s.t.Fatalf("%s was not repaired from the state: %s", value, names)
			}
		}
		a.stop()
		edit(s, "CLWLPRTY.5.0", "CLWLPRTY.HIGH.0")
		s.read("app")
		b := s.start("b", byPriority, false)
		s.wantAfter(6, lowered, 1)
		if !b.reportsBadRecord() {
			s.t.Error("no alert and warning")
		}
	})
}

func TestSeveral_Hold_CountsForAllDaemons(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		stop := s.read("app")
		a, b := s.start("a", byPriority, false), s.start("b", byPriority, false)
		held, err := b.Hold("anna", apitype.HoldRequest{Queue: "Q*", Reason: "patching (kernel)"})
		if err != nil || held.Note != "" {
			s.t.Fatal(held, err)
		}
		stop()
		s.wantAfter(6, restored, 0)
		_, err = a.Release("bob", apitype.ReleaseRequest{Queue: "Q*"})
		s.must(err)
		s.wantAfter(1, lowered, 1)
		if holds := b.Status().Holds; len(holds) > 0 {
			s.t.Errorf("released, but still held: %v", holds)
		}

		s.with(func() { s.before = func(_, command string) bool { return !strings.Contains(command, "SITD.HOLD") } })
		held, err = b.Hold("anna", apitype.HoldRequest{Queue: "Q", For: "2m"})
		if err != nil || !strings.Contains(held.Note, "only to this daemon") {
			s.t.Fatal(held, err)
		}
		s.with(func() { s.before = nil })
		s.waitSamples(2)
		s.read("app")
		s.wantAfter(6, lowered, 1)
		s.wantAfter(6, restored, 0)
		if left := s.mqsc("DISPLAY NAMELIST(SITD.HOLD*)"); len(left) > 0 {
			s.t.Errorf("the record of an expired hold was not deleted: %v", left)
		}
	})
}

func TestSeveral_Freeze_RestoresAfterATakeoverAndLowersNothing(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		a := s.loweredBy("a")
		held, err := a.Hold("anna", apitype.HoldRequest{Queue: "*", AllowRestore: true})
		if err != nil || !held.Shared {
			s.t.Fatal(held, err)
		}
		a.stop()
		stop := s.read("app")
		s.start("b", byPriority, false)
		s.wantAfter(6, restored, 0)
		stop()
		s.wantAfter(30, restored, 0)
	})
}

func TestSeveral_MoverOfAnotherDaemon_IsNoReader(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.loweredBy("a")
		s.read("situationd-0123abcd")
		s.wantAfter(6, lowered, 1)
	})
}

func TestSeveral_Observer_ShowsAndRevertsOnlyIfNoDaemonActs(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		a := s.loweredBy("a")
		b := s.start("b", byPriority, true)
		host, err := os.Hostname()
		s.must(err)
		if _, err := b.Revert(s.t.Context(), "anna", apitype.RevertRequest{Queue: "Q"}); !errors.Is(err, apitype.ErrRefused) || !strings.Contains(err.Error(), host) {
			s.t.Errorf("revert while another daemon acts: %v", err)
		}
		a.stop()
		s.read("app")
		s.wantAfter(6, lowered, 1)
		warned := slices.ContainsFunc(b.Status().Warnings, func(w apitype.Warning) bool { return w.Code == catalog.LoweredWhileObserving })
		if shown := b.Lowered().Lowered; len(shown) != 2 || !warned || len(s.changed("b: ")) > 0 {
			s.t.Errorf("shown %v, warned %v, changes %q", shown, warned, s.changed("b: "))
		}
		if q := b.Peer(s.t.Context(), []string{"Q"}, false).Queues[0]; !*q.Lowered {
			s.t.Error("the peers do not learn that the instance is lowered")
		}
		out, err := b.Revert(s.t.Context(), "anna", apitype.RevertRequest{Queue: "Q"})
		if err != nil || len(out.Reverted) != 2 || len(out.Left) > 0 {
			s.t.Errorf("%+v, %v", out, err)
		}
		s.wantAfter(0, restored, 0)
	})
}

func TestSeveral_RecordOfADeletedQueue_IsDeleted(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.mqsc("DEFINE NAMELIST(SITD.LOWERED.GONE) DESCR('Idle') NAMES(GONE,ON.QUEUE,AT.20260314.060001,PUT.ENABLED.DISABLED)")
		s.read("app")
		s.start("a", byPriority, false)
		s.wantAfter(4, restored, 0)
	})
}

func TestSeveral_RecordsRefused_TheOnlyDaemonLowersAndRestores(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		s.before = func(_, command string) bool { return !strings.Contains(command, "SITD.") }
		a := s.start("a", byPriority, false)
		s.wantAfter(2, lowered, 0)
		a.stop()
		s.read("app")
		s.start("a", byPriority, false)
		s.wantAfter(3, restored, 0)
	})
}

// Only eight changes run at once. A person sets a different value on the queues whose changes still wait for a
// slot.
func TestSeveral_ManyQueues_FewChangeAtATimeAndNoPersonIsOverridden(t *testing.T) {
	severalDaemons(t, func(s *sharedQMgr) {
		const queues, slots = 20, 8
		for i := range queues {
			s.mqsc(fmt.Sprintf("DEFINE QLOCAL(APP.%d) CLWLPRTY(5)", i))
		}
		begun, proceed := map[string]bool{}, make(chan struct{})
		s.before = func(_, command string) bool {
			if name, ok := strings.CutPrefix(strings.Split(command, ")")[0], "ALTER QLOCAL("); ok {
				s.with(func() { begun[name] = true })
				<-proceed
			}
			return true
		}
		s.start("a", strings.Replace(byPriority, "queue: Q", `queue: "APP.*"`, 1), false)
		s.waitSamples(2)
		s.with(func() {
			if len(begun) != slots {
				s.t.Errorf("%d changes run at once", len(begun))
			}
			for i := range queues {
				if name := fmt.Sprint("APP.", i); !begun[name] {
					s.mqsc("ALTER QLOCAL(" + name + ") CLWLPRTY(3)")
				}
			}
		})
		s.waitSamples(1)
		close(proceed)
		s.wantAfter(3, restored, slots)
		if got := s.changed("ALTER"); len(got) != slots {
			s.t.Errorf("changes: %q", got)
		}
	})
}
