package largeqm

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/proctest"
	"github.com/situationd/situationd/internal/e2e/testdir"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/transport"
)

const (
	// protectRule is the rule that `protect --move` writes for a queue.
	protectRule = "  - availability: {queue: %s, cluster: C1, by: priority, max_wait: 1m, redistribute: {backlog: true, early: true}}\n"
	putRule     = `  - {name: StopPuts, watch: {queue: "APP.*"}, formula: CURDEPTH > 5, actions: [{put: DISABLED}], on_clear: revert}` + "\n"
	// stranded is the body of the message that arrives just after a reader's death.
	stranded = "stranded"
)

// build is a version of the programs.
type build struct {
	name, daemon, helper string
	source               string // the folder with its shipped rules
	released             bool
}

// site is the cluster of one run. QM1 sends. QM2 and QM3 have the queues, readers and a daemon each; QM2 has the
// row's shape and monitoring.
type site struct {
	t     *testing.T
	row   row
	build build
	seed  uint64

	data   string
	queues []string // the protected ones
	pager  *httptest.Server
	tasks  sync.WaitGroup
	events sync.Map // from a text to its time

	// These belong to QM2.
	large      *QMgr
	daemon     *proctest.Process
	address    string
	killReader []func() // by queue
}

// settingUp allows one site at a time to start, so that the starts do not compete for processors and ports.
var settingUp sync.Mutex

func newSite(t *testing.T, r row, b build, seed uint64) *site {
	t.Helper()
	settingUp.Lock()
	defer settingUp.Unlock()
	s := &site{t: t, row: r, build: b, seed: seed, data: testdir.Short(t)}
	s.pager = httptest.NewServer(http.HandlerFunc(s.receiveAlerts))
	t.Cleanup(s.pager.Close)
	network := transport.NewMemory(transport.Options{Protocol: transport.ProtocolChannel})
	gateway := s.join(network, "QM1", Shape{})
	s.large = s.join(network, "QM2", r.shape)
	other := s.join(network, "QM3", sized(0, 0))
	t.Cleanup(s.tasks.Wait)

	count := max(deathsInTurn, r.mingled)
	if r.deaths == allAtOnce {
		count = serverQueues
	}
	for i := range count {
		queue := fmt.Sprint("PAY.Q", i+1)
		if r.mingled > 0 {
			queue = Queue(i*r.shape.Queues/count) + ".IN"
		}
		s.queues = append(s.queues, queue)
		s.killReader = append(s.killReader, s.addInstance(s.large, queue))
		s.addInstance(other, queue)
	}
	addresses := freeAddresses(t)
	s.address = addresses[0]
	s.startDaemon("QM3", row{}, addresses[1], addresses[0])
	s.daemon = s.startDaemon("QM2", r, addresses[0], addresses[1])
	for _, queue := range s.queues {
		proctest.WaitFor(t, queue+" known on QM1", func() (bool, error) {
			err := gateway.Run(t.Context(), "DISPLAY QCLUSTER("+queue+")")
			return err == nil, err
		})
	}
	random := rand.New(rand.NewPCG(seed, 2))
	s.repeat(200*time.Millisecond, func() { s.put(gateway, s.queues[random.IntN(count)], "request") })
	return s
}

func (s *site) join(network *transport.Memory, name string, shape Shape) *QMgr {
	const channel = "DEFINE CHANNEL(TO.%s) CHLTYPE(%s) CLUSTER(C1) CONNAME('%[1]s') SHORTTMR(1)"
	q := startQMgr(s.t, network, name, shape)
	role := fmt.Sprintf(channel, "QM1", "CLUSSDR")
	if name == "QM1" {
		role = "ALTER QMGR REPOS(C1)"
	}
	must(s.t, q.Run(s.t.Context(), "DEFINE QLOCAL(SITD.DAEMON)", "ALTER QMGR DEADQ(SYSTEM.DEAD.LETTER.QUEUE)", fmt.Sprintf(channel, name, "CLUSRCVR"), role))
	serve(s.t, q, filepath.Join(s.data, "ibm", name))
	return q
}

// addInstance defines a queue as `protect` prepares it, and starts its reader.
func (s *site) addInstance(q *QMgr, queue string) (killReader func()) {
	alive, die := context.WithCancel(s.t.Context())
	must(s.t, q.Run(alive, "DEFINE QLOCAL("+queue+") CLUSTER(C1) DEFPSIST(YES) CLWLPRTY(5) MONQ(MEDIUM) DEFBIND(NOTFIXED)"))
	conn, err := q.engine.Connect(alive, api.Appl{Tag: "payments", PID: 1})
	must(s.t, err)
	h, _, err := conn.Open(alive, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED)
	must(s.t, err)
	ended := make(chan struct{})
	s.tasks.Go(func() {
		defer close(ended)
		defer conn.Disconnect(context.WithoutCancel(alive))
		for {
			msg, err := conn.Get(alive, h, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
			if err != nil {
				return
			}
			if string(msg.Body) == stranded {
				s.record("rescue " + queue)
			}
		}
	})
	return func() { die(); <-ended }
}

func (s *site) put(q *QMgr, queue, body string) {
	msg := &local.Message{MD: mqi.NewMD(), Body: []byte(body)}
	if _, err := q.admin.Put1(context.Background(), mqi.OD{ObjectName: queue}, msg, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT}); err != nil {
		s.t.Error(err)
	}
}

func freeAddresses(t *testing.T) (pair [2]string) {
	t.Helper()
	for i := range pair {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		defer l.Close()
		pair[i] = l.Addr().String()
	}
	return pair
}

// startDaemon starts a daemon with the survey, the protective rules and the rules of r.
func (s *site) startDaemon(qmgr string, r row, address, peer string) *proctest.Process {
	dir := s.t.TempDir()
	write := func(name, text string) { must(s.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
	rules := "version: 3\nsituations:\n"
	for _, queue := range s.queues {
		rules += fmt.Sprintf(protectRule, queue)
	}
	if r.putRule {
		rules += putRule
	}
	write("rules.yaml", rules)
	files, shipped := "rules.yaml", []string{"packaging/etc/survey.yaml"}
	if r.alerts {
		shipped = append(shipped, "examples/alerts.yaml")
	}
	for _, path := range shipped {
		text, err := os.ReadFile(filepath.Join(s.build.source, path))
		must(s.t, err)
		write(filepath.Base(path), string(text))
		files += ", " + filepath.Base(path)
	}
	write("daemon.yaml", fmt.Sprintf("queue_manager: {name: %s, connect: mqi, mqi: {library: %q, helper: %q}}\n"+
		"observe: false\nrules: [%s]\nhttp: {listen: %q}\npeers: [{url: %q}]\nalertmanagers: [{url: %q}]\n",
		qmgr, standIn.Library(s.t), s.build.helper, files, address, "http://"+peer, s.pager.URL))
	cmd := program.Command(s.t, s.data, "situationd", "run", "--config", filepath.Join(dir, "daemon.yaml"))
	cmd.Path = s.build.daemon
	cmd.Env = append(cmd.Env, "MQSTANDIN_QMGRS="+filepath.Join(s.data, "ibm"))
	daemon := proctest.Spawn(s.t, cmd)
	proctest.WaitFor(s.t, "the port of "+qmgr+"'s daemon", func() (bool, error) {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return false, err
		}
		return true, conn.Close()
	})
	return daemon
}

func (s *site) receiveAlerts(_ http.ResponseWriter, req *http.Request) {
	var alerts []struct{ Labels map[string]string }
	_ = json.NewDecoder(req.Body).Decode(&alerts) // a probe has no alerts
	for _, a := range alerts {
		name, subject := a.Labels["alertname"], a.Labels["queue"]
		if name != "QueueFull" {
			subject = fmt.Sprint(a.Labels)
		}
		s.record("alert " + name + " " + subject)
	}
}

func (s *site) startMonitoring() {
	if s.row.scrape {
		s.repeat(15*time.Second, func() { s.get("/metrics") })
	}
	if s.row.console {
		for _, path := range []string{"/", "/cluster", "/queue/" + s.queues[0]} {
			s.repeat(5*time.Second, func() { s.get(path) })
		}
	}
}

// get returns a page of QM2's daemon, or "" if the daemon does not answer.
func (s *site) get(path string) string {
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://"+s.address+path, http.NoBody)
	if err != nil {
		return ""
	}
	req.Header.Set("Accept", "text/html,*/*")
	res, err := (&http.Client{Timeout: proctest.Timeout}).Do(req)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	s.record("page " + path + ": " + res.Status)
	body, _ := io.ReadAll(res.Body) // a caller that needs the text notices a missing part
	return string(body)
}

// repeat runs a task until the test ends.
func (s *site) repeat(interval time.Duration, task func()) {
	s.tasks.Go(func() {
		for ticks := time.Tick(interval); ; {
			task()
			select {
			case <-ticks:
			case <-s.t.Context().Done():
				return
			}
		}
	})
}
