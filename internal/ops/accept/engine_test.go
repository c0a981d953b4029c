package accept

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// engineSteps are the steps that need a real cluster in their tests.
var engineSteps = []string{
	"uncommitted puts", "a browse", "an expired message", "a reader that waits", "a second daemon is locked out",
	"senders avoid priority 0", "an open handle follows the lowering", "bound opens take turns", "moving beside a reader",
	"a message in hand", "the weight of QTIME", "MONQ under an open reader", "a published priority", "suspending and resuming",
	"local puts while suspended", "the cost of the quick check", "a killed reader", "the authority for SUSPEND", "the time of a command",
}

// testCluster is a cluster of two embedded queue managers, with a fake daemon for QM2. quirk names the one
// behaviour in which it differs from the daemon's assumptions.
type testCluster struct {
	Daemon
	t       *testing.T
	cluster *mqengine.Cluster
	quirk   string
	reads   int // browses and backouts so far

	linger           time.Duration // of the handles of a killed reader
	rights           string        // of the user on QM2
	ignoreSpeed      bool
	alteredWhileOpen bool     // MONQ of the status queue was last altered while the queue had a reader
	membership       []string // the commands SUSPEND and RESUME so far
	// onCommand, if set, runs before each command. Its error replaces the command.
	onCommand func(text string) error
}

func withTestCluster(t *testing.T, quirk string, test func(*testing.T, *testCluster)) {
	t.Helper()
	withDelayedCluster(t, 0, quirk, test)
}

func withDelayedCluster(t *testing.T, delay time.Duration, quirk string, test func(*testing.T, *testCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		cluster, err := mqengine.NewDelayedCluster(t.Context(), delay, "C1", "QM2", "QM3")
		if err != nil {
			t.Fatal(err)
		}
		defer cluster.Close()
		s := &testCluster{t: t, cluster: cluster, quirk: quirk, rights: "CHG"}
		s.must("QM2", "DEFINE QLOCAL("+lockQueue+")")
		if quirk != "no lock" {
			defer s.hold("QM2", lockQueue, mqi.MQOO_INPUT_EXCLUSIVE)()
		}
		test(t, s)
	})
}

func (s *testCluster) run(ctx context.Context, names ...string) []Step {
	o := Options{Site: s.site("QM2"), Other: s.site("QM3"), Daemon: s, Second: secondDaemon{s}, Moves: true, Records: true, Pulses: true, Suspend: true}
	o.IgnoreSpeed = s.ignoreSpeed
	return runChecks(ctx, o, slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return !slices.Contains(names, c.name) }))
}

func (s *testCluster) connect(qmgr string) local.Conn {
	conn, err := s.cluster.QMgr(qmgr).Connect(s.t.Context(), api.Appl{Tag: "test"})
	if err != nil {
		s.t.Fatal(err)
	}
	return conn
}

// hold keeps a queue open, as a channel or a daemon does.
func (s *testCluster) hold(qmgr, queue string, options int32) (release func()) {
	conn := s.connect(qmgr)
	if _, _, err := conn.Open(s.t.Context(), mqi.OD{ObjectName: queue, ObjectQMgrName: qmgr}, options); err != nil {
		s.t.Fatal(err)
	}
	return func() { _ = conn.Disconnect(s.t.Context()) }
}

func (s *testCluster) must(qmgr, text string) []map[string]string {
	rows, err := s.command(qmgr, text)
	if err != nil {
		s.t.Fatal(err)
	}
	return rows
}

func (s *testCluster) site(name string) *Site {
	return &Site{
		Name: name, Command: func(_ context.Context, text string) ([]map[string]string, error) { return s.command(name, text) },
		Connect: func(context.Context) (local.Conn, error) { return &quirkyConn{Conn: s.connect(name), s: s}, nil },
		Kill:    func(c local.Conn) error { return c.(*quirkyConn).Kill() },
	}
}

func (s *testCluster) command(qmgr, text string) (rows []map[string]string, err error) {
	if s.onCommand != nil {
		if err := s.onCommand(text); err != nil {
			return nil, err
		}
	}
	s.note(text)
	route := "ALTER QLOCAL('" + routeQueue + "') "
	switch { // the first two cases simulate the daemon
	case text == route+openRules:
		text += " " + strings.Join(routeDown, " ")
	case text == route+clearRules:
		text += " " + strings.Join(routeUp, " ")
	case s.quirk == "priority ignored" && qmgr == "QM3":
		text = strings.Replace(text, "CLWLPRTY(3)", "CLWLPRTY(0)", 1)
	case s.quirk == "open namelist" && strings.HasPrefix(text, "DELETE NAMELIST"),
		s.quirk == "alias needs FORCE" && strings.HasPrefix(text, "DEFINE QALIAS") && strings.HasSuffix(text, "REPLACE"):
		return nil, errors.New("AMQ8148E: IBM MQ object in use.")
	}
	responses, err := s.cluster.QMgr(qmgr).Command(s.t.Context(), text)
	if err != nil && strings.Contains(err.Error(), "AMQ8147") {
		return nil, nil
	}
	for _, response := range responses {
		row := map[string]string{}
		for _, f := range response.Fields {
			row[f.Key] = strings.TrimSpace(strings.Join(f.Values, ","))
		}
		if strings.HasPrefix(text, "DISPLAY QSTATUS") {
			s.distort(row)
			s.distortMonitoring(row)
		}
		rows = append(rows, row)
	}
	return rows, err
}

func (s *testCluster) distort(status map[string]string) {
	switch key, value, _ := strings.Cut(s.quirk, "="); {
	case s.quirk == "LGETTIME counts it":
		status["LGETTIME"] = fmt.Sprint(s.reads)
	case value != "" && (key != "MSGAGE" || s.reads > 0):
		status[key] = value
	}
}

func (s *testCluster) Start(ctx context.Context, _ string, _ bool) error {
	return s.cluster.Settle(ctx)
}
func (s *testCluster) Stop() error                { return nil }
func (s *testCluster) Trouble(string) string      { return "" }
func (s *testCluster) Inactive() string           { return "" }
func (s *testCluster) Queue(string) (Queue, bool) { return Queue{Instances: 1}, true }

func (s *testCluster) Asking(_ context.Context, queue string) (bool, error) {
	rows, err := s.command("QM2", "DISPLAY QSTATUS("+queue+") TYPE(HANDLE) HSTATE")
	return slices.ContainsFunc(rows, func(h map[string]string) bool { return h["HSTATE"] == "ACTIVE" }), err
}

func (s *testCluster) MoveBeside(ctx context.Context, queue string) (Moved, error) {
	if s.quirk == "no second reader" {
		return Moved{Reason: "MQRC_OBJECT_IN_USE"}, nil
	}
	conn := s.connect("QM2")
	list, err := takeAll(ctx, conn, queue)
	for _, msg := range list {
		err = errors.Join(err, put(ctx, conn, queue, msg))
	}
	return Moved{Messages: len(list)}, errors.Join(err, conn.Disconnect(ctx))
}

// secondDaemon is another daemon for the same queue manager.
type secondDaemon struct{ *testCluster }

func (r secondDaemon) Inactive() string {
	if r.quirk == "both act" {
		return ""
	}
	return "another daemon acts"
}

type quirkyConn struct {
	local.Conn
	s      *testCluster
	killed bool
}

func (c *quirkyConn) Open(ctx context.Context, od mqi.OD, options int32) (local.Handle, api.OpenResult, error) {
	bound := options&mqi.MQOO_BIND_ON_OPEN != 0
	if c.s.quirk == "same binding" && bound ||
		c.s.quirk == "CLWLUSEQ is read at the open" && c.s.must("QM2", "DISPLAY QLOCAL("+routeQueue+") CLWLUSEQ")[0]["CLWLUSEQ"] == "LOCAL" {
		od.ObjectQMgrName = "QM2"
	}
	if target := c.s.forcedTarget(c.Conn, od.ObjectName); target != "" {
		od.ObjectQMgrName = target
	}
	if options == mqi.MQOO_BROWSE {
		c.s.reads++
	}
	return c.Conn.Open(ctx, od, options)
}

func (c *quirkyConn) Back(ctx context.Context) error {
	c.s.reads++
	return c.Conn.Back(ctx)
}

func TestRun_QueueManagerBreaksAnAssumption_StepFails(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ step, quirk, text string }{
		{"uncommitted puts", "CURDEPTH=0", "CURDEPTH(0) UNCOM(2)"},
		{"uncommitted puts", "UNCOM=NO", "CURDEPTH(2) UNCOM(NO)"},
		{"uncommitted puts", "LGETTIME counts it", "LGETTIME counts an uncommitted put"},
		{"uncommitted puts", "MSGAGE=2", "MSGAGE still shows 2s"},
		{"a browse", "LGETTIME counts it", "LGETTIME counts a browse"},
		{"a browse", "MSGAGE=0", "2s before a browse and 0s after it"},
		{"an expired message", "LGETTIME counts it", "LGETTIME counts the removal"},
		{"an expired message", "MSGAGE=2", "still counts after a browse"},
		{"a reader that waits", "HSTATE=INACTIVE", "in an MQGET shows HSTATE(INACTIVE)"},
		{"a reader that waits", "HSTATE is ACTIVE in a unit of work", "works on a message shows HSTATE(ACTIVE)"},
		{"a reader that waits", "ASTATE=ACTIVE", "like an asynchronous consumer"},
		{"a reader that waits", "HSTATE=ACTIVE", "makes no call shows HSTATE(ACTIVE)"},
		{"a second daemon is locked out", "no lock", "for exclusive input"},
		{"a second daemon is locked out", "both act", "the second daemon acts"},
		{"senders avoid priority 0", "priority ignored", "waiting for puts to avoid the lowered instance"},
		{"an open handle follows the lowering", "CLWLUSEQ is read at the open", "as those on a new handle do: 0 of 10"},
		{"a message in hand", "MSGAGE skips a message in hand", "2s before an uncommitted get, and 0s after it"},
		{"the weight of QTIME", "QTIME is a long average", "weight in QTIME is less than 1/8"},
		{"the weight of QTIME", "QTIME=,", "QTIME has no value"},
		{"MONQ under an open reader", "MSGAGE needs a new open", "MSGAGE does not appear"},
		{"MONQ under an open reader", "LGETTIME needs a new open", "LGETTIME ignores the gets"},
		{"suspending and resuming", "senders ignore a suspension", "waiting for puts to avoid the suspended queue manager: 0 of 10"},
		{"local puts while suspended", "a suspension steers local puts", "waiting for puts to stay local with CLWLUSEQ(ANY): 0 of 10"},
		{"local puts while suspended", "a suspension pins local puts", "waiting for puts to avoid the instance with CLWLPRTY(0): 0 of 10"},
		{"the cost of the quick check", "slow pulse", "takes 300ms; above 250ms"},
		{"bound opens take turns", "same binding", "200 bound opens"},
		{"moving beside a reader", "no second reader", "0 of 3 messages arrived MQRC_OBJECT_IN_USE"},
	} {
		t.Run(c.step+"/"+c.quirk, func(t *testing.T) {
			t.Parallel()
			withTestCluster(t, c.quirk, func(t *testing.T, s *testCluster) {
				steps := s.run(t.Context(), c.step)
				if len(steps) != 3 || steps[1].Result != Failed || steps[2].Result != Passed ||
					!strings.Contains(steps[1].Text, c.text) || !strings.Contains(steps[1].Text, ". This affects ") {
					t.Error(steps)
				}
				s.wantSuspended("NO")
			})
		})
	}
}

func TestRun_IgnoreSpeed_PassesSlowStepsWithTheirFindings(t *testing.T) {
	t.Parallel()
	withDelayedCluster(t, slowestChange+time.Second, "slow pulse", func(t *testing.T, s *testCluster) {
		s.ignoreSpeed = true
		steps := s.run(t.Context(), "a published priority", "suspending and resuming", "the cost of the quick check")
		wantStep(t, steps[1], Passed, "but the daemon waits only 10s (--ignore-speed)")
		wantStep(t, steps[2], Passed, "but the daemon waits only 10s (--ignore-speed); an application's puts on QM3 avoided QM2")
		wantStep(t, steps[3], Passed, "takes 300ms; above 250ms it cannot run often enough (--ignore-speed)")
	})
}

func TestRun_IgnoreSpeed_OtherFaultsStillFail(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "senders ignore a suspension", func(t *testing.T, s *testCluster) {
		s.ignoreSpeed = true
		wantStep(t, s.run(t.Context(), "suspending and resuming")[1], Failed, "after 1m0s waiting for puts to avoid the suspended queue manager")
	})
}

func allPassed(t *testing.T, steps []Step) {
	t.Helper()
	for _, s := range steps {
		if s.Result != Passed {
			t.Error(s)
		}
	}
}

func TestRun_NoMessagingOrSecondQMgr_SkipsWithTheReason(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		site := s.site("QM2")
		site.Connect = nil
		list := slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return !slices.Contains(engineSteps, c.name) })
		steps := runChecks(t.Context(), Options{Site: site, Daemon: s}, list)
		for _, step := range steps[1 : len(engineSteps)+1] {
			needsOnlyCommands := step.Name == "the time of a command"
			if (step.Result == Skipped) == needsOnlyCommands || step.Text == "" {
				t.Error(step)
			}
		}
	})
}

// An acceptance test that was killed has left modified objects with messages. All of them are open.
func TestRun_OpenLeftovers_AreReusedAndLeaveTheCluster(t *testing.T) {
	t.Parallel()
	for _, quirk := range []string{"", "alias needs FORCE", "open namelist"} {
		withTestCluster(t, quirk, func(t *testing.T, s *testCluster) {
			const marked = " DESCR('" + mark + "') "
			var releases []func()
			for _, qmgr := range []string{"QM2", "QM3"} {
				for _, queue := range []string{statusQueue, moveQueue, routeQueue, bindQueue, baseQueue} {
					s.must(qmgr, "DEFINE QLOCAL("+queue+")"+marked)
					if err := s.cluster.QMgr(qmgr).Put(t.Context(), queue, []byte("old")); err != nil {
						t.Fatal(err)
					}
					releases = append(releases, s.hold(qmgr, queue, mqi.MQOO_OUTPUT))
					s.must(qmgr, "ALTER QLOCAL("+queue+") CLUSTER(C1) PUT(DISABLED) GET(DISABLED) MAXMSGL(0) CLWLRANK(1)")
				}
				s.must(qmgr, "DEFINE QALIAS("+aliasQueue+") TARGET("+baseQueue+") CLUSTER(C1)"+marked)
				releases = append(releases, s.hold(qmgr, aliasQueue, mqi.MQOO_OUTPUT))
				s.must(qmgr, "DEFINE QLOCAL("+manyPrefix+"7)"+marked)
				s.must(qmgr, "DEFINE NAMELIST("+listName+")"+marked)
				s.must(qmgr, "DEFINE NAMELIST("+recordPrefix+"ROUTE)")
			}
			for range 2 {
				steps := s.run(t.Context(), append(slices.Clone(engineSteps), "a long list")...)
				allPassed(t, steps)
				if last := steps[len(steps)-1]; !strings.Contains(last.Text, moveQueue+" on QM3") || !strings.Contains(steps[0].Text, "reused") {
					t.Error(steps[0], last)
				}
				for _, row := range append(s.must("QM2", "DISPLAY QUEUE(SITD.TEST.*) ALL"), s.must("QM3", "DISPLAY QUEUE(SITD.TEST.*) ALL")...) {
					if row["CLUSTER"] != "" || row["TYPE"] == "QLOCAL" && row["CURDEPTH"] != "0" || row["QUEUE"] == manyPrefix+"7" {
						t.Errorf("%s is left with CLUSTER(%s) CURDEPTH(%s)", row["QUEUE"], row["CLUSTER"], row["CURDEPTH"])
					}
				}
			}
			for _, release := range releases {
				release()
			}
			s.quirk = ""
			allPassed(t, s.run(t.Context()))
			for _, qmgr := range []string{"QM2", "QM3"} {
				if left := append(s.must(qmgr, "DISPLAY QUEUE(SITD.TEST.*)"), s.must(qmgr, "DISPLAY NAMELIST(SITD.*)")...); len(left) > 0 {
					t.Errorf("left on %s: %v", qmgr, left)
				}
			}
		})
	}
}

func TestRun_QueueOfAUser_IsLeftAlone(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		s.must("QM3", "DEFINE QLOCAL("+routeQueue+") DESCR('mine')")
		steps := s.run(t.Context())
		if left := s.must("QM3", "DISPLAY QUEUE(SITD.TEST.*) DESCR"); steps[0].Result != Failed || len(left) != 1 || left[0]["DESCR"] != "mine" {
			t.Error(steps, left)
		}
	})
}

func TestRun_Interrupted_FailsAndCleansUp(t *testing.T) {
	t.Parallel()
	withTestCluster(t, "", func(t *testing.T, s *testCluster) {
		ctx, cancel := context.WithTimeout(t.Context(), visibleAge/2)
		defer cancel()
		steps := s.run(ctx, engineSteps...)
		if len(steps) != 3 || steps[1].Text != "the test was interrupted" || steps[2].Text != "nothing of the test is left" {
			t.Error(steps)
		}
	})
}
