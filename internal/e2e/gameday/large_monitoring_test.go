package gameday

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/e2e/largeqm"
	"github.com/situationd/situationd/internal/e2e/slowtest"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rulefile"
)

// slowReply makes a queue manager as slow as one of five times its size, for a fifth of the processor time.
const slowReply = 5 * largeqm.ReplyTime

// monitored is a play, seen from the daemon of its large queue manager.
type monitored struct {
	*play
	in   *instance
	host *host
}

func onLargeSite(t *testing.T, shape largeqm.Shape, m monitoring, script func(monitored)) {
	t.Helper()
	t.Parallel()
	if m.rules != "" {
		m.rules = "version: 3\ntimezone: UTC\nsituations:\n" + m.rules
	}
	playOnce(t, &outage{
		site:   site{shape: shape, monitoring: m, queues: 1, every: time.Second, load: 0.02},
		script: func(p *play) { script(monitored{p, p.instances[0], p.instances[0].hosts[0]}) },
	}, asProtect, phases[0], 1, func(result) {})
}

func (m monitored) status() apitype.Status { return m.host.api.Load().Status() }

func (m monitored) metrics() string {
	rec := httptest.NewRecorder()
	(*m.host.handler.Load()).ServeHTTP(rec, httptest.NewRequest(http.MethodGet, "/metrics", http.NoBody))
	return rec.Body.String()
}

func (m monitored) fill(queue string, n int) {
	m.check(m.in.session(m.ctx, "filler", func(conn local.Conn) (err error) {
		for i := 0; i < n && err == nil; i++ {
			_, err = conn.Put1(m.ctx, mqi.OD{ObjectName: queue}, &local.Message{MD: mqi.NewMD()}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
		}
		return err
	}))
}

func (m monitored) await(what string, limit time.Duration, isTrue func() bool) {
	m.t.Helper()
	began := time.Now()
	for !isTrue() {
		if time.Since(began) > limit {
			m.t.Fatalf("not within %v: %s", limit, what)
		}
		m.wait(time.Second)
	}
	m.t.Logf("after %v: %s", time.Since(began), what)
}

func (m monitored) awaitAlert(name string, limit time.Duration) {
	m.t.Helper()
	m.await(name, limit, func() bool { return m.host.pager.firesAs(name) })
}

// wantAlerts compares the names of all alerts that any daemon has raised.
func (m monitored) wantAlerts(want ...string) {
	m.t.Helper()
	var got []string
	for _, in := range m.instances {
		pager := &in.hosts[0].pager
		pager.mu.Lock()
		for _, key := range pager.began {
			got = append(got, key.name)
		}
		pager.mu.Unlock()
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		m.t.Errorf("the alerts were %q, want %q", got, want)
	}
}

func (m monitored) wantSlowdown(part string) {
	m.t.Helper()
	list := m.status().Slowdowns
	if !strings.Contains(fmt.Sprint(list), part) || part == "" && len(list) > 0 {
		m.t.Errorf("the slowdowns are %v, want %q", list, part)
	}
}

// commandsOver returns the commands of the play that took longer than a limit.
func (m monitored) commandsOver(limit time.Duration) []largeqm.Command {
	return slices.DeleteFunc(m.in.large.Log(time.Time{}), func(c largeqm.Command) bool { return c.Took <= limit })
}

func (m monitored) wantOnlyShortCommands() {
	m.t.Helper()
	if long := m.commandsOver(2 * time.Second); len(long) > 0 {
		m.t.Errorf("%d long commands, such as %v", len(long), long[0])
	}
}

func isProtected(s *apitype.Status) bool {
	return slices.ContainsFunc(s.Protection, func(p apitype.Protection) bool { return p.State == "protected" })
}

func TestLarge_OpenAlertsOutlastARestart(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Queues: 500, ReplyTime: slowReply}, monitoring{alerts: true, scrape: true}, func(m monitored) {
		const full = 50 // more than are read by name
		for i := range full {
			m.fill(largeqm.Queue(49+i), largeqm.MaxDepth)
		}
		m.awaitAlert("QueueFull", 3*time.Minute)
		m.wait(3 * time.Minute)
		m.wantSlowdown("the queues of rules that only alert are sampled about every")
		if n := strings.Count(m.metrics(), "\nibmmq_queue_depth{"); n < 500 {
			t.Errorf("%d queues have a series", n)
		}
		m.upgrade(m.in)
		m.wait(4 * time.Minute)
		m.wantAlerts(slices.Repeat([]string{"QueueFull"}, full)...)
		m.wantOnlyShortCommands()
		if !m.host.pager.firesAs("QueueFull") {
			t.Error("the restart has resolved the alerts")
		}
	})
}

func TestLarge_QuickQueueManagerKeepsItsSamples(t *testing.T) {
	slowtest.Mark(t)
	shape := largeqm.Shape{Queues: 500, Clients: 500, ReplyTime: 100 * time.Microsecond}
	onLargeSite(t, shape, monitoring{alerts: true, scrape: true}, func(m monitored) {
		m.wait(time.Minute)
		log := fmt.Sprint(m.in.large.Log(time.Now().Add(-30 * time.Second)))
		queues, clients := strings.Count(log, "DISPLAY QUEUE(*) TYPE(QLOCAL)"), strings.Count(log, "DISPLAY CHSTATUS(*)")
		if queues < 3 || clients != 3 || strings.Contains(log, "SVRCONN") {
			t.Errorf("three samples have read all queues %d times, and all channels %d times: %s", queues, clients, log)
		}
		m.wantSlowdown("")
	})
}

func TestLarge_EachReadingCountsOnce(t *testing.T) {
	slowtest.Mark(t)
	const rules = `
  - {name: Grows, watch: {queue: "APP.Q7*"}, formula: CHANGE(CURDEPTH) > 0, for: 1 sample, severity: warning}
  - {name: KeepsGrowing, watch: {queue: "APP.Q7*"}, formula: CHANGE(CURDEPTH) > 0, for: 2 samples, severity: warning}
  - {name: Lasts, watch: {queue: "APP.Q7*"}, formula: CURDEPTH > 0, for: 3m, severity: warning}
  - {name: StandsStill, watch: {queue: "APP.*"}, formula: MSGAGE > 9 and CHANGE(MSGAGE) == 0, for: 1 sample, severity: warning}
  - {name: Nightly, watch: {queue: "APP.Q2*"}, formula: CURDEPTH > 0, sample: "10 1 * * *", for: 1 sample, severity: warning}
`
	dir, text := t.TempDir(), ""
	onLargeSite(t, largeqm.Shape{Queues: 400, ReplyTime: slowReply}, monitoring{rules: rules}, func(m monitored) {
		text = m.host.monitoring.rules
		m.stopDaemons(m.in)
		m.in.inBackground(func() { m.host.samples = dir })
		m.startDaemons(m.in)
		m.wait(3 * time.Minute)
		m.fill("APP.Q7", 1)
		m.fill("APP.Q88", 1) // no item of it is pending, so only the rounds read it
		m.wait(3 * time.Minute)
		m.wantAlerts("Grows")
		m.awaitAlert("Lasts", 3*time.Minute)
		m.wait(time.Until(m.begin.Add(10*time.Minute - time.Second)))
		m.fill("APP.Q222", 1)
		m.awaitAlert("Nightly", 30*time.Second)
		m.wantOnlyShortCommands()
	})
	own, _ := asProtect.rules(site{}.withDefaults())
	set, _ := rulefile.Load(yamlfile.File{Name: "more.yaml", Data: []byte(text)}, yamlfile.File{Name: "rules.yaml", Data: []byte(own)})
	replayer, decided := situations.NewReplay("QM2", set), 0
	err := replay.Read(dir, "QM2", time.Unix(0, 0), time.Now(), func(r *replay.Record) error {
		decisions, err := replayer.Step(&r.Sampled)
		if len(decisions)+len(r.Decisions) > 0 && !reflect.DeepEqual(decisions, r.Decisions) {
			t.Errorf("at %v: replayed %+v, live %+v", r.Now, decisions, r.Decisions)
		}
		decided += len(decisions)
		return err
	})
	if err != nil || decided < 4 {
		t.Errorf("%d replayed decisions: %v", decided, err)
	}
}

func TestLarge_FailedSliceIsOneBlind(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Queues: 300, ReplyTime: slowReply}, monitoring{alerts: true}, func(m monitored) {
		m.wait(time.Minute)
		m.check(m.in.run(m.ctx, "SET AUTHREC PROFILE('APP.Q5*') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(NONE)"))
		m.awaitAlert("Blind", 4*time.Minute)
		for _, it := range m.status().Items {
			if isRefused := strings.HasPrefix(it.Queue, "APP.Q5"); it.Situation == "QueueFull" && (it.Verdict == "unknown") != isRefused {
				t.Errorf("%s of %s is %s", it.Situation, it.Queue, it.Verdict)
			}
		}
		m.wantAlerts("Blind")
	})
}

// The answer takes 36 s, which is longer than a sample may take.
func TestLarge_LongCommandEndsNoProtection(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Clients: 1800, ReplyTime: slowReply}, monitoring{alerts: true, scrape: true}, func(m monitored) {
		m.upgrade(m.in)
		m.wait(25 * time.Second)
		for range 40 {
			m.wait(2 * time.Second)
			for _, in := range m.instances {
				if s := in.hosts[0].api.Load().Status(); !isProtected(&s) || s.SampleError != "" || s.Attention.NeedYou > 0 {
					t.Fatalf("%s at %v: %+v, %q, %+v", in.name, time.Now(), s.Protection, s.SampleError, s.Attention)
				}
			}
		}
		m.wantSlowdown("client connections are read about every 30 min; that takes 36 s")
		m.wantAlerts()
		if n, long := strings.Count(m.metrics(), "\nibmmq_channel_status{"), m.commandsOver(time.Second); n < 1800 || len(long) != 2 {
			t.Errorf("%d series of channels, after two starts and the commands %v", n, long)
		}
	})
}

func TestLarge_RulesAskOnlyForTheirChannels(t *testing.T) {
	slowtest.Mark(t)
	const rules = `  - {name: Rests, watch: {channel: APP.C1}, formula: STATUS == "INACTIVE", severity: warning}`
	onLargeSite(t, largeqm.Shape{Clients: 400, Channels: 1, ReplyTime: slowReply}, monitoring{alerts: true, rules: rules}, func(m monitored) {
		m.wait(2 * time.Minute)
		m.wantAlerts("Rests")
		m.wantOnlyShortCommands()
	})
}

func TestLarge_ReusedClientsDoNotAge(t *testing.T) {
	slowtest.Mark(t)
	const rules = `
  - {name: Quiet, watch: {channel: APP.SVRCONN}, formula: LSTMSGAGE > 20, for: 1 sample, severity: warning}
  - {name: Stuck, watch: {channel: APP.SVRCONN}, formula: CHANGE(MSGS) == 0, for: 1 sample, severity: warning}
  - {name: Many, watch: {qmgr: "*"}, formula: CHANNELS > 99, for: 2 samples, severity: warning}
`
	onLargeSite(t, largeqm.Shape{Clients: 200, ReplyTime: slowReply}, monitoring{rules: rules}, func(m monitored) {
		m.wait(30 * time.Second)
		m.wantAlerts()
		m.wait(5 * time.Minute)
		m.wantAlerts("Many")
	})
}

func TestLarge_RefusedFilterGetsThePlainInquiry(t *testing.T) {
	slowtest.Mark(t)
	const rules = `  - {name: Runs, watch: {channel: "*"}, formula: 'CHLTYPE == "CLUSRCVR" and STATUS == "RUNNING"', severity: warning}`
	onLargeSite(t, largeqm.Shape{Clients: 10, RefusesFilters: true}, monitoring{rules: rules}, func(m monitored) {
		m.wait(2 * time.Minute)
		m.wantAlerts("Runs")
		if pulse := m.status().Pulse; pulse == nil || !pulse.Running {
			t.Errorf("the pulse is %+v", pulse)
		}
	})
}

// wantTooSlow expects one page, which names the cause.
func (m monitored) wantTooSlow(cause string) {
	m.t.Helper()
	m.awaitAlert("Blind", time.Minute)
	m.wait(3 * time.Minute)
	m.wantAlerts("Blind")
	s := m.status()
	problems := fmt.Sprint(s.Attention.Problems)
	if isProtected(&s) || !strings.Contains(problems, cause) {
		m.t.Errorf("protected: %t; problems: %s", isProtected(&s), problems)
	}
	if !strings.Contains(m.metrics(), `situationd_needs_person{qmgr="QM2"} 1`) {
		m.t.Error("it does not page")
	}
}

func TestLarge_TooSlowPagesOnce(t *testing.T) {
	slowtest.Mark(t)
	const rules = `  - {name: Wide, watch: {queue: "APP.*"}, formula: CURDEPTH > 5, actions: [{put: DISABLED}], severity: warning}`
	t.Parallel()
	for name, queues := range map[string]int{"late": 220, "timeout": 400} {
		t.Run(name, func(t *testing.T) {
			onLargeSite(t, largeqm.Shape{Queues: queues, ReplyTime: 2 * slowReply}, monitoring{alerts: true, scrape: true, rules: rules}, func(m monitored) {
				m.wantTooSlow("QUEUE(APP.*) takes the most time; Wide needs it")
			})
		})
	}
}

func TestLarge_ManyWritersDelayNoRescue(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{ReplyTime: largeqm.ReplyTime}, monitoring{}, func(m monitored) {
		m.check(m.in.run(m.ctx, "ALTER QMGR MAXHANDS(9999)"))
		m.putLocally(m.in, 1, func(conn local.Conn, _ local.Handle) {
			for range 2000 {
				_, _, err := conn.Open(m.ctx, mqi.OD{ObjectName: m.site.queue(0), ObjectQMgrName: m.in.name}, mqi.MQOO_OUTPUT)
				m.check(err)
			}
			m.wait(6 * time.Minute)
			m.setReaders(dead, m.in)
			m.await("the lowering", largeSiteWait, func() bool { return m.priorityOf(m.in) == 0 })
			m.wait(time.Minute)
			m.setReaders(steady, m.in)
		})
		m.wantOnlyShortCommands()
	})
}

func TestLarge_PrefixesChangeNoSample(t *testing.T) {
	slowtest.Mark(t)
	const rules = `  - {name: Some, watch: {queue: [APP.Q1, APP.Q2, APP.Q3, APP.Q4, APP.Q5, APP.Q6, APP.Q7]}, formula: CURDEPTH > 0, severity: warning}`
	onLargeSite(t, largeqm.Shape{Queues: 8, Distance: 20 * time.Millisecond}, monitoring{rules: rules, scrape: true}, func(m monitored) {
		want := func(command string) {
			t.Helper()
			m.wait(6 * time.Minute)
			if log := fmt.Sprint(m.in.large.Log(time.Now().Add(-time.Minute))); !strings.Contains(log, command) {
				t.Errorf("no sample has %s", command)
			}
			if text := m.metrics(); !strings.Contains(text, `"APP.Q7"`) || strings.Contains(text, `"APP.Q8"`) {
				t.Errorf("with %s, the metrics have other queues than the rule", command)
			}
		}
		want("QUEUE(APP.Q*) TYPE(QLOCAL)")
		m.check(m.in.run(m.ctx, "SET AUTHREC PROFILE('APP.Q8') OBJTYPE(QUEUE) GROUP('sitd') AUTHADD(NONE)"))
		want("QUEUE(APP.Q1) TYPE(QLOCAL)")
		m.wantAlerts()
	})
}

func TestLarge_OnlyCommands_AlertsOutlastARestart(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Queues: 150, ReplyTime: slowReply}, monitoring{alerts: true, scrape: true, onlyCommands: true}, func(m monitored) {
		m.fill(largeqm.Queue(49), largeqm.MaxDepth)
		m.awaitAlert("QueueFull", 3*time.Minute)
		m.upgrade(m.in)
		m.wait(3 * time.Minute)
		m.wantAlerts("QueueFull")
	})
}

func TestLarge_OnlyCommands_TooSlowPagesOnce(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Queues: 400, ReplyTime: 2 * slowReply}, monitoring{alerts: true, scrape: true, onlyCommands: true}, func(m monitored) {
		m.wantTooSlow("QUEUE(*) takes the most time")
	})
}

func TestLarge_SilentPeerDelaysNoLowering(t *testing.T) {
	slowtest.Mark(t)
	onLargeSite(t, largeqm.Shape{Queues: 1000, ReplyTime: largeqm.ReplyTime}, monitoring{alerts: true, scrape: true}, func(m monitored) {
		m.wait(time.Minute)
		m.stopDaemons(m.instances[1])
		m.wait(time.Minute)
		m.setReaders(dead, m.in)
		m.await("the lowering", largeSiteWait, func() bool { return m.priorityOf(m.in) == 0 })
		m.startDaemons(m.instances[1])
		m.setReaders(steady, m.in)
	})
}

func TestLarge_OtherQueuesOfThePrefixDelayNoLowering(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	for name, tt := range map[string]struct {
		queues           int
		distance, within time.Duration
	}{
		"5":           {5, 0, 4 * time.Second},
		"40":          {40, 0, 10 * time.Second},
		"300":         {300, 0, 40 * time.Second},
		"5, distant":  {5, 20 * time.Millisecond, 20 * time.Second},
		"40, distant": {40, 20 * time.Millisecond, 40 * time.Second},
	} {
		script := func(p *play) {
			m := monitored{p, p.instances[0], p.instances[0].hosts[0]}
			m.stopDaemons(m.in)
			m.wait(sampleInterval) // a sample that has begun would still read the new queues
			for i := range 3000 {
				m.check(m.in.run(m.ctx, fmt.Sprintf("DEFINE QLOCAL(%s.OUT%d)", m.site.queue(i%tt.queues), i)))
			}
			m.startDaemons(m.in)
			m.wait(100 * time.Second)
			if s := m.status(); !isProtected(&s) {
				m.t.Errorf("the protection is %+v", s.Protection)
			}
			m.setBehavior(dead, m.in.readers[:1])
			m.batch(m.in, 1)
			m.await("the lowering", tt.within, func() bool { return m.priorityOf(m.in) == 0 })
			m.wait(20 * time.Second)
			m.setBehavior(steady, m.in.readers[:1])
			if long := m.commandsOver(3 * time.Second); len(long) > 0 {
				m.t.Errorf("a command has read the other queues: %v", long[0])
			}
		}
		t.Run(name, func(t *testing.T) {
			shape := largeqm.Shape{ReplyTime: largeqm.ReplyTime, Distance: tt.distance}
			s := site{shape: shape, queues: tt.queues, every: 20 * time.Second, load: 0.002}
			playOnce(t, &outage{site: s, script: script}, asProtect, phases[0], 1, func(result) {})
		})
	}
}
