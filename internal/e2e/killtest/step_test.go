package killtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// ruleVariant is one way to write the rule for a queue without readers, with its expected result.
type ruleVariant struct {
	name string
	rule string
	// attr is the attribute that the rule lowers, or "" for none. lowered and original are its two values.
	attr, lowered, original string
	moves                   bool
	// onIdle and onRead are prefixes of the actions that the journal must record as done after each edge.
	onIdle, onRead []string
	hook, alert    bool
}

var ruleVariants = []ruleVariant{
	{
		name: "put", attr: "PUT", lowered: "DISABLED", original: "ENABLED", moves: true, alert: true,
		rule:   whenIdle("{put: DISABLED}, {redistribute: true}", "revert") + "    severity: critical\n",
		onIdle: []string{"put DISABLED", "redistribute"}, onRead: []string{"revert"},
	},
	{
		name: "rank", attr: "CLWLRANK", lowered: "0", original: "5", moves: true,
		rule:   whenIdle("{rank: 0}, {redistribute: true}", "revert"),
		onIdle: []string{"rank 0", "redistribute"}, onRead: []string{"revert"},
	},
	{
		name: "priority", attr: "CLWLPRTY", lowered: "0", original: "5", moves: true,
		rule:   whenIdle("{priority: 0, useq: any}, {redistribute: true}", "revert"),
		onIdle: []string{"priority 0", "redistribute"}, onRead: []string{"revert"},
	},
	{
		name: "exec", attr: "PUT", lowered: "DISABLED", original: "ENABLED", moves: true,
		rule:   whenIdle(`{exec: [DIR/idle.sh, "${QUEUE}", "${QMGR}"]}`, `[{exec: [DIR/read.sh, "${QUEUE}", "${QMGR}"]}]`),
		onIdle: []string{"exec DIR/idle.sh"}, onRead: []string{"exec DIR/read.sh"},
	},
	{
		name: "mqsc", attr: "PUT", lowered: "DISABLED", original: "ENABLED",
		rule:   whenIdle(`{mqsc: "ALTER QLOCAL(${QUEUE}) PUT(DISABLED)"}`, `[{mqsc: "ALTER QLOCAL(${QUEUE}) PUT(ENABLED)"}]`),
		onIdle: []string{"mqsc ALTER"}, onRead: []string{"mqsc ALTER"},
	},
	{
		name: "webhook", hook: true,
		rule:   whenIdle(`{webhook: "HTTP/idle"}`, `[{webhook: "HTTP/read"}]`),
		onIdle: []string{"webhook HTTP/idle"}, onRead: []string{"webhook HTTP/read"},
	},
}

func whenIdle(do, undo string) string {
	return "  - name: S\n    watch: {queue: Q}\n    formula: IPPROCS == 0\n    actions: [" + do + "]\n    on_clear: " + undo + "\n"
}

// The scripts of the exec variant. A script records "overlap" if the previous one is still running.
// A zombie process does not count as running.
const (
	scriptHead = `#!/bin/sh
if [ -s DIR/pid ] && grep -q ') [^Z]' "/proc/$(cat DIR/pid)/stat" 2>/dev/null; then echo overlap >>DIR/ran; fi
echo $$ >DIR/pid
echo begun >>DIR/ran
`
	idleScript = scriptHead + `echo "ALTER QL($1) PUT(DISABLED)" | runmqsc "$2" || exit
exec q "-I$1" "-m$2" "-o$1" -p1
`
	readScript = scriptHead + `echo "ALTER QL($1) PUT(ENABLED)" | runmqsc "$2"
`
)

// stepEnv has two queue managers with an instance of Q each, and a server that receives webhooks and alerts.
type stepEnv struct {
	ruleVariant
	qm2, qm3 *proctest.QMgr
	dir      string
	server   *httptest.Server

	mu    sync.Mutex
	hooks map[string]int // webhooks by id
	fired int            // alerts posted
}

const defineQ = "DEFINE QLOCAL(Q) CLUSTER(C1) DEFBIND(NOTFIXED) DEFPSIST(YES) CLWLRANK(5) CLWLPRTY(5)\n"

func newStepEnv(t *testing.T, w ruleVariant) *stepEnv {
	t.Helper()
	s := &stepEnv{ruleVariant: w, dir: t.TempDir(), hooks: map[string]int{}}
	s.server = httptest.NewServer(http.HandlerFunc(s.serve))
	t.Cleanup(s.server.Close)
	data, front := testdir.Short(t), [2]*proctest.Proxy{proctest.NewProxy(t), proctest.NewProxy(t)}
	channel := func(to int, kind string) string {
		return fmt.Sprintf("DEFINE CHANNEL(TO.QM%d) CHLTYPE(%s) CONNAME('%s') CLUSTER(C1) SHORTTMR(1)\n", to+2, kind, front[to].ConnName())
	}
	s.qm2 = proctest.NewQMgr(t, &program, data, "QM2", "ALTER QMGR REPOS(C1)\n"+channel(0, "CLUSRCVR")+defineQ, front[0])
	s.qm3 = proctest.NewQMgr(t, &program, data, "QM3", channel(1, "CLUSRCVR")+channel(0, "CLUSSDR")+defineQ, front[1])
	s.qm2.Start(t)
	s.qm3.Start(t)
	proctest.WaitFor(t, "QM3's instance known", func() (bool, error) {
		return len(s.qm2.MQSC(t, "DISPLAY QUEUE(Q) TYPE(QCLUSTER)")) >= 2, nil
	})
	s.write(t, "rules.yaml", "version: 3\ndefaults: {sample: {every: 100ms, on_change: true}, for: 1 sample}\nsituations:\n"+w.rule)
	s.write(t, "idle.sh", idleScript)
	s.write(t, "read.sh", readScript)
	s.write(t, "d2.yaml", fmt.Sprintf("queue_manager: {name: QM2}\nrules: [rules.yaml]\ndata: %q\nexec: {allow: [.]}\nmqsc: {allow: [ALTER]}\n"+
		"startup_grace: 100ms\nalertmanagers: [{url: HTTP}]\n", data))
	return s
}

// expand replaces DIR and HTTP in text with the test's folder and the server's URL.
func (s *stepEnv) expand(text string) string {
	return strings.NewReplacer("DIR", s.dir, "HTTP", s.server.URL).Replace(text)
}

func (s *stepEnv) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(s.expand(text)), 0o700); err != nil {
		t.Fatal(err)
	}
}

func (s *stepEnv) serve(_ http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if id := r.Header.Get("Idempotency-Key"); id != "" {
		s.hooks[id]++
	} else {
		s.fired++
	}
}

func (s *stepEnv) alerts() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fired
}

func (s *stepEnv) folder() string { return filepath.Join(s.qm2.Data, "daemon", "QM2") }

func (s *stepEnv) journal(t *testing.T) []journal.Entry {
	t.Helper()
	return readJournal(t, s.qm2)
}

// readJournal returns the journal of a queue manager's daemon.
func readJournal(t *testing.T, m *proctest.QMgr) []journal.Entry {
	t.Helper()
	page, err := journal.Read(filepath.Join(m.Data, "daemon", m.Name, "actions.jsonl"), "", journal.MaxPage)
	if err != nil {
		t.Fatal(err)
	}
	lines := make([]journal.Entry, len(page.Lines))
	for i, text := range page.Lines {
		if err := json.Unmarshal(text, &lines[i]); err != nil {
			t.Fatal(err)
		}
	}
	return lines
}

// cycle is one run of a rule from open to clear: a reader disconnects and comes back. Meanwhile the daemon is
// killed at one point, and optionally at a second point after its restart.
type cycle struct {
	*stepEnv
	kill     *killer
	second   int // the point after the restart at which the daemon is killed again, or 0
	daemon   *proctest.Process
	killedAt []point
	expects  []expectation
	finished []string // the programs whose work the test has done
	posted   int      // alerts posted before this cycle
}

func (a *cycle) start(t *testing.T, n int) {
	t.Helper()
	a.kill = newKiller(n)
	a.daemon = a.kill.spawn(t, program.Command(t, a.qm2.Data, "situationd", "run", "--config", filepath.Join(a.dir, "d2.yaml")))
}

// restartIfKilled notes the expected results and restarts the daemon, if it was killed.
func (a *cycle) restartIfKilled(t *testing.T) {
	t.Helper()
	if !a.kill.hasKilled() {
		return
	}
	a.daemon.Kill()
	a.killedAt = append(a.killedAt, a.kill.at)
	a.noteExpectations(t)
	a.start(t, a.second)
	a.second = 0
	a.kill.arm()
}

// openReader opens QM2's instance for input. The connection never gets a message.
func (a *cycle) openReader(t *testing.T) local.Conn {
	t.Helper()
	conn, err := a.qm2.Dial(t.Context(), "lazy")
	if err == nil {
		_, _, err = conn.Open(t.Context(), mqi.OD{ObjectName: "Q"}, mqi.MQOO_INPUT_SHARED)
	}
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// runCycle runs one cycle and returns the points at which the daemon was killed.
func (s *stepEnv) runCycle(t *testing.T, n, second int) (killedAt []point) {
	t.Helper()
	a := &cycle{stepEnv: s, second: second, posted: s.alerts()}
	for _, name := range []string{s.folder(), filepath.Join(s.dir, "ran"), filepath.Join(s.dir, "pid")} {
		if err := os.RemoveAll(name); err != nil {
			t.Fatal(err)
		}
	}
	ids := messageIDs(n, 3, "s")
	reader := a.openReader(t)
	put := proctest.Do(t, program.Command(t, s.qm2.Data, "q", "-oQ", "-mQM2"), strings.Join(ids, "\n")+"\n")
	if here := browseAll(t, s.qm2, "Q"); put.Exit != 0 || len(here) != len(ids) {
		t.Fatalf("q exits %d, %d messages on QM2: %s", put.Exit, len(here), put.Stderr)
	}
	a.start(t, n)
	proctest.WaitFor(t, "the rule at work", func() (bool, error) {
		out := proctest.Do(t, program.Command(t, s.qm2.Data, "situationd", "status", "--qmgr", "QM2", "-o", "jsonl"), "")
		return strings.Contains(out.Stdout, `"IPPROCS":1`) && strings.Contains(out.Stdout, `"held":[]`), nil
	})
	a.kill.arm()
	if err := reader.Disconnect(t.Context()); err != nil {
		t.Fatal(err)
	}
	a.waitDone(t, "the actions for an idle queue", a.onIdle, a.lowered)
	if a.moves {
		a.checkArrived(t, ids)
	}
	reader = a.openReader(t)
	a.waitDone(t, "the actions for a returned reader", append(slices.Clone(a.onIdle), a.onRead...), a.original)
	a.checkJournal(t)
	a.daemon.Kill()
	if err := reader.Disconnect(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, qm := range []*proctest.QMgr{s.qm2, s.qm3} {
		proctest.Do(t, program.Command(t, qm.Data, "q", "-IQ", "-m"+qm.Name), "")
	}
	return a.killedAt
}

// waitDone waits until the journal has the actions as done and no unfinished attempt, the attribute has the given
// value, and the alert was posted.
func (a *cycle) waitDone(t *testing.T, what string, doneActions []string, value string) {
	t.Helper()
	alerts := a.posted + 1
	if a.original == value {
		alerts++
	}
	proctest.WaitFor(t, what, func() (bool, error) {
		a.restartIfKilled(t)
		lines, left := a.journal(t), doneActions
		if len(unfinishedAttempts(lines)) > 0 {
			return false, fmt.Errorf("under way: %v", unfinishedAttempts(lines))
		}
		for _, l := range lines {
			i := slices.IndexFunc(left, func(begin string) bool { return strings.HasPrefix(l.Action, a.expand(begin)) })
			if i >= 0 && strings.HasPrefix(l.Action, "exec") && (l.Result == "in_doubt" || l.Result == "no_change") {
				a.finishByHand(t, l.Action)
				left = slices.Delete(slices.Clone(left), i, i+1)
				continue
			}
			// If all messages were moved before the kill, the retry has nothing to change.
			if i >= 0 && (l.Result == "done" || l.Result == "no_change" && l.Action == "redistribute") {
				left = slices.Delete(slices.Clone(left), i, i+1)
			}
		}
		if len(left) > 0 {
			return false, fmt.Errorf("not done: %v", left)
		}
		if a.alert && a.alerts() < alerts {
			return false, fmt.Errorf("%d alerts", a.alerts())
		}
		if a.attr == "" {
			return true, nil
		}
		got, err := a.value(t)
		return got == value, err
	})
}

// finishByHand sets the value of a program that a kill has interrupted, because the daemon does not start it again.
// It moves no messages: that would open the queue for input, and clear the situation.
func (a *cycle) finishByHand(t *testing.T, action string) {
	t.Helper()
	if slices.Contains(a.finished, action) {
		return
	}
	a.finished = append(a.finished, action)
	value := a.lowered
	if strings.Contains(action, "read.sh") {
		value = a.original
	}
	a.qm2.MQSC(t, "ALTER QLOCAL(Q) PUT("+value+")")
}

func (a *cycle) value(t *testing.T) (string, error) {
	conn, err := a.qm2.Dial(t.Context(), "watcher")
	if err != nil {
		return "", err
	}
	defer conn.Disconnect(t.Context())
	return proctest.Show(t.Context(), conn, "DISPLAY QLOCAL(Q) PUT CLWLRANK CLWLPRTY", a.attr)
}

// checkArrived checks that every message is on QM3 exactly once.
func (a *cycle) checkArrived(t *testing.T, ids []string) {
	t.Helper()
	var there []string
	proctest.WaitFor(t, "all messages on QM3", func() (bool, error) {
		there = there[:0]
		for _, b := range browseAll(t, a.qm3, "Q") {
			there = append(there, string(b))
		}
		if len(a.finished) > 0 { // an interrupted program leaves the rest on QM2
			return len(there)+len(browseAll(t, a.qm2, "Q")) >= len(ids), nil
		}
		return len(there) >= len(ids), nil
	})
	for _, b := range browseAll(t, a.qm2, "Q") {
		there = append(there, string(b))
	}
	checkReadOnce(t, ids, there)
}
