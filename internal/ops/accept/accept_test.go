package accept

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/datadir"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// fakeSystem fakes two queue managers and a daemon in memory. broken names the injected fault.
type fakeSystem struct {
	Daemon // nil; the steps that need its other methods are tested in engine_test.go
	broken string

	mu            sync.Mutex
	queues        map[string]map[string]map[string]string // attributes, by queue manager and queue
	messages      map[string]map[string][]*local.Message
	readers       int
	next          byte
	knowsLowering bool // the daemon knows that it lowered the queue, from its state or from a record
	runs          int
	since         time.Time // when the oldest message arrived on its queue
}

var attribute = regexp.MustCompile(`([A-Z]+)\('?([^')]*)'?\)`)

func (w *fakeSystem) site(name string) *Site {
	return &Site{
		Name: name, Command: func(_ context.Context, text string) ([]map[string]string, error) { return w.command(name, text) },
		Connect: func(context.Context) (local.Conn, error) { return &conn{w: w, site: name}, nil },
	}
}

func (w *fakeSystem) command(site, text string) ([]map[string]string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	verb, _, _ := strings.Cut(text, " ")
	if text == "DISPLAY QMGR MONQ" {
		return []map[string]string{{"MONQ": "OFF"}}, nil
	}
	if before, data, ok := strings.Cut(text, " TRIGDATA('"); ok && w.broken != "text" {
		w.queues[site][attribute.FindStringSubmatch(before)[2]]["TRIGDATA"] = strings.ReplaceAll(strings.TrimSuffix(data, "')"), "''", "'")
		return nil, nil
	}
	found := attribute.FindAllStringSubmatch(text, -1)
	object, name := found[0][1], found[0][2]
	if object == "QCLUSTER" {
		return []map[string]string{{"CLUSQMGR": site, "PUT": w.queues[site][name]["PUT"]}}, nil
	}
	if object == "CLUSQMGR" {
		return []map[string]string{{"CLUSTER": "C1"}}, nil
	}
	q := w.queues[site][name]
	switch verb {
	case "DISPLAY":
		if q == nil {
			return nil, nil
		}
		q = maps.Clone(q)
		q["CURDEPTH"] = string(rune('0' + min(9, len(w.messages[site][name]))))
		q["MSGAGE"] = strconv.Itoa(int(time.Since(w.since).Seconds()))
		if w.broken == "list" {
			q["NAMES"] = strings.Replace(q["NAMES"], ",", " ", 1)
		}
		return []map[string]string{q}, nil
	case "DELETE":
		delete(w.queues[site], name)
		return nil, nil
	case "DEFINE":
		if q != nil && w.broken == "commands" {
			return nil, nil
		}
		if q != nil {
			return nil, errors.New("AMQ8150E: IBM MQ object already exists.")
		}
		q = map[string]string{"PUT": "ENABLED"}
		w.queues[site][name] = q
	}
	for _, f := range found[1:] {
		q[f[1]] = f[2]
	}
	if name == lowerQueue && strings.Contains(text, "MAXDEPTH") {
		w.applyRule(q)
	}
	return nil, nil
}

// applyRule lowers or restores the queue, as the daemon would.
func (w *fakeSystem) applyRule(q map[string]string) {
	values := up
	switch {
	case q["MAXDEPTH"] == "1001" && w.broken != "lowering":
		values, w.knowsLowering = down, true
	case q["MAXDEPTH"] == "1000" && w.knowsLowering && w.broken != "restoring":
		w.knowsLowering = false
	default:
		return
	}
	for _, v := range values {
		f := attribute.FindStringSubmatch(v)
		q[f[1]] = f[2]
	}
}

func (w *fakeSystem) Start(_ context.Context, _ string, fresh bool) error {
	w.knowsLowering = w.knowsLowering && (!fresh || w.broken != "elsewhere")
	return nil
}
func (w *fakeSystem) Stop() error           { return nil }
func (w *fakeSystem) Trouble(string) string { return "" }
func (w *fakeSystem) KillHelpers() int      { return 1 }

func (w *fakeSystem) Queue(name string) (Queue, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	q := Queue{Depth: len(w.messages["QM2"][name]), Readers: w.readers, Instances: 1, GetKnown: true}
	if w.broken == "zone" {
		q.SinceGet = time.Hour
	}
	if w.broken == "many" && name == manyPrefix+"2" {
		return Queue{}, false
	}
	if w.broken == "reading" {
		q.Readers = 0
	}
	return q, true
}

func (w *fakeSystem) Disconnected() error       { return nil }
func (w *fakeSystem) SampleTime() time.Duration { return time.Second }

func (w *fakeSystem) Authorities(context.Context) Authorities {
	if w.broken == "authority" {
		return Authorities{Lacking: []string{"sitd lacks CHG"}}
	}
	return Authorities{}
}

func (w *fakeSystem) MoveAlias(context.Context, string) (Moved, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.broken != "alias" { // with the fault, the puts resolve locally
		w.messages["QM3"][baseQueue], w.messages["QM2"][baseQueue] = w.messages["QM2"][baseQueue], nil
	}
	return Moved{}, nil
}

func (w *fakeSystem) Move(_ context.Context, queue string) (Moved, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	here, there := w.messages["QM2"], w.messages["QM3"]
	w.runs++
	if w.broken != "age" {
		w.since = time.Now()
	}
	var stay []*local.Message
	for i, m := range here[queue] {
		switch {
		case m.MD.MsgType == mqi.MQMT_REPLY && w.broken != "kinds":
			stay = append(stay, m)
			continue
		case w.broken == "lost" && w.runs == 1 && i == 1:
			continue
		case w.broken == "killed" && w.runs > 1 && i == 1:
			there[queue] = append(there[queue], m)
		case w.broken == "reply":
			m.MD.ReplyToQMgr = "QM3"
		case w.broken == "changed" && len(m.Props) > 0:
			m.Props = nil
		}
		there[queue] = append(there[queue], m)
	}
	here[queue] = stay
	return Moved{Remaining: len(stay)}, nil
}

// conn implements the part of local.Conn that the steps use.
type conn struct {
	local.Conn
	w      *fakeSystem
	site   string
	queue  string
	browse bool
	at     int
}

func (c *conn) Put1(_ context.Context, od mqi.OD, msg *local.Message, _ mqi.PMO) (api.PutResult, error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.w.next++
	c.w.since = time.Now()
	own := *msg
	own.MD.MsgId[0], own.MD.MsgId[1] = c.w.next, byte(len(c.w.messages[c.site][od.ObjectName])>>8)
	c.w.messages[c.site][od.ObjectName] = append(c.w.messages[c.site][od.ObjectName], &own)
	return api.PutResult{MsgId: own.MD.MsgId}, nil
}

func (c *conn) Open(_ context.Context, od mqi.OD, options int32) (local.Handle, api.OpenResult, error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.queue, c.browse, c.at = od.ObjectName, options == mqi.MQOO_BROWSE, 0
	if !c.browse {
		c.w.readers++
	}
	return 1, api.OpenResult{}, nil
}

func (c *conn) Get(context.Context, local.Handle, mqi.MD, mqi.GMO) (*local.Message, error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	list := c.w.messages[c.site][c.queue]
	if c.at >= len(list) {
		return nil, mqi.Errorf("MQGET", c.queue, mqi.MQRC_NO_MSG_AVAILABLE, "none")
	}
	msg := *list[c.at]
	if c.browse {
		c.at++
	} else {
		c.w.messages[c.site][c.queue] = list[1:]
	}
	return &msg, nil
}

func (c *conn) Close(context.Context, local.Handle, int32) error {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if !c.browse {
		c.w.readers--
	}
	return nil
}

func (c *conn) Disconnect(context.Context) error { return nil }

// Each planted fault fails the step that checks for it, and no independent step.
func TestRun_PlantedFault_FailsItsStep(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ broken, step, text string }{
		{broken: "", step: "", text: ""},
		{"reading", "reading", "the daemon sees 3 messages and 0 readers"},
		{"lowering", "lowering", "PUT(ENABLED)"},
		{"restoring", "restoring", "PUT(DISABLED)"},
		{"elsewhere", "a daemon elsewhere restores", "PUT(DISABLED)"},
		{"restart", "a restarted queue manager", "--restart: exit status 1"},
		{"lost", "moving", "'with properties' is lost"},
		{"changed", "moving", "'with properties' arrived with a different number of properties"},
		{"kinds", "moving", "'a reply' moved, but should have stayed"},
		{"reply", "a JMS message", `ReplyToQMgr is "QM3" instead of "QM2"`},
		{"zone", "the time of a get", "1h0m0s ago"},
		{"commands", "failing commands", "was reported as a success"},
		{"list", "a long list", "comes back changed"},
		{"text", "unusual text", "is read as attributes"},
		{"authority", "authorities", "sitd lacks CHG"},
		{"age", "the age of a moved message", "goes on counting"},
		{"alias", "moving behind an alias", "0 arrived, and 3 are still on the local queue"},
		{"many", "many queues", "2 of 3 queues"},
		{"killed", "a killed helper", "1 are duplicated"},
	} {
		t.Run(c.broken, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := &fakeSystem{broken: c.broken, queues: map[string]map[string]map[string]string{}, messages: map[string]map[string][]*local.Message{}}
				for _, name := range []string{"QM2", "QM3"} {
					w.queues[name], w.messages[name] = map[string]map[string]string{}, map[string][]*local.Message{}
				}
				steps := runChecks(t.Context(), Options{
					Site: w.site("QM2"), Other: w.site("QM3"), Daemon: w, Moves: true, Strict: true, Records: true, Helper: true, Queues: 3,
					Restart: func(context.Context) error {
						if c.broken == "restart" {
							return errors.New("exit status 1")
						}
						return nil
					},
				}, slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return slices.Contains(engineSteps, c.name) }))
				for _, s := range steps {
					if s.Name == c.step && (s.Result != Failed || !strings.Contains(s.Text, c.text) || !strings.Contains(s.Text, ". This affects ")) || s.Name != c.step && s.Result == Failed && !dependsOn(s.Name, c.step) {
						t.Error(s)
					}
				}
				if len(w.queues["QM2"])+len(w.queues["QM3"]) > 0 {
					t.Errorf("left behind: %v", w.queues)
				}
			})
		})
	}
}

// dependsOn reports whether step cannot pass once the step named failed has failed. For example, an instance
// that was never lowered cannot be restored.
func dependsOn(step, failed string) bool {
	later := map[string][]string{
		"lowering":                    {"a daemon elsewhere restores", "a restarted queue manager"},
		"restoring":                   {"a daemon elsewhere restores", "a restarted queue manager"},
		"a daemon elsewhere restores": {"a restarted queue manager"},
	}
	return slices.Contains(later[failed], step)
}

func TestLast_IsTheNewestForTheSameKindOfConnection(t *testing.T) {
	t.Parallel()
	data, library := t.TempDir(), &config.QueueManager{Name: "QM2", Connect: config.MQI}
	dir, err := datadir.AcceptDir(data, "QM2")
	if r, _ := Last(data, library); r != nil || err != nil || Unproven(data, library, "MVS") != "z/OS" {
		t.Errorf("without reports: %v %v", r, err)
	}
	var reports []*Report
	for i, connect := range []string{"mqi", "mqi", "runmqsc"} {
		reports = append(reports, &Report{
			QMgr: "QM2", Connect: connect, Platform: "MVS", Time: time.Unix(int64(1_800_000_000+i), 0).UTC(), Steps: []Step{{Name: "reading", Result: Passed, Text: "all"}},
		})
		if _, err := reports[i].Write(dir); err != nil {
			t.Fatal(err)
		}
	}
	got, path := Last(data, library)
	if diff := cmp.Diff(reports[1], got); diff != "" || Unproven(data, library, "MVS") != "" {
		t.Error(diff)
	}
	web := &config.QueueManager{Name: "QM2", Connect: config.MQWeb}
	if r, _ := Last(data, web); r != nil || Unproven(data, web, "MVS") == "" {
		t.Errorf("a report for another kind of connection was used: %v", r)
	}
	text, err := os.ReadFile(strings.TrimSuffix(path, ".json") + ".txt")
	if err != nil || !strings.HasPrefix(string(text), "passed: reading: all\nQM2 on 2027-01-15: 1 passed, 0 failed") {
		t.Errorf("%v %s", err, text)
	}
}

func TestRedact_LeavesNoHostOrSecret(t *testing.T) {
	t.Parallel()
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("Tr0ub$dor\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	q := &config.QueueManager{Name: "QM2"}
	q.MQI.Host, q.MQI.User, q.MQI.PasswordFile = "PRIMARY(1414), backup(1414)", "sitduser", password
	q.RunMQSC.Command = []string{"ssh", "admin@Jump7", "runmqsc", "-e"}
	const kept = "AMQ8135E for DISPLAY QLOCAL('SITD.TEST.MOVE') on QM2: MQRC_NOT_AUTHORIZED (2035) CLWLPRTY(5), z/OS, 1m0s, 12:30:05"
	private := []string{
		"PRIMARY", "backup", "sitduser", "Tr0ub$dor", "Jump7", "admin", "https://u:hunter2@web9:9443/ibmmq", "10.1.2.3", "fd00::17", "2001:db8:1:2:3:4:5:6",
		"mq2.example.com", "mqhost:9443", "other(1414)", "/home/amy/key",
	}
	r := Report{Steps: []Step{{Text: kept}, {Text: "at " + strings.Join(private, " or ")}}}
	r.Redact(Private(q))
	if r.Steps[0].Text != kept {
		t.Errorf("a text without secrets was changed: %s", r.Steps[0].Text)
	}
	if rest := strings.NewReplacer(hidden, "", " or ", "").Replace(r.Steps[1].Text); rest != "at " {
		t.Errorf("private words remain: %s", r.Steps[1].Text)
	}
}
