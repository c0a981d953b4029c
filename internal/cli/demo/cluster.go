package demo

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/examples"
	"github.com/situationd/situationd/internal/backend/amqpport"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/daemon"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// cluster holds the demo's queue managers: one that only puts, and two that are each hosted by a daemon.
type cluster struct {
	dir      string // the data folder
	ruleFile string // protects the queues
	qm1      *mqengine.QueueManager
	qm1AMQP  *amqpport.Port // nil without Options.Keep
	daemons  map[string]*daemon.Daemon
	begin    chan struct{} // the daemons sample once it is closed
	wait     sync.WaitGroup
	stop     context.CancelFunc

	mu   sync.Mutex
	ends map[string]error // of daemons that ended by themselves
}

const anyLocalPort = "127.0.0.1:0"

// freePorts finds ports that nobody listens on.
func freePorts(n int) ([]int, error) {
	var ports []int
	var held []net.Listener
	defer func() {
		for _, l := range held {
			l.Close()
		}
	}()
	for range n {
		l, err := net.Listen("tcp", anyLocalPort)
		if err != nil {
			return nil, fmt.Errorf("find a free port: %w", err)
		}
		held = append(held, l)
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}

// channels returns the MQSC that defines a member's receiver and its sender to a full repository.
func channels(name string, port int, repository string, repositoryPort int) string {
	return fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(CLUSRCVR) TRPTYPE(TCP) CONNAME('127.0.0.1(%d)') CLUSTER(%s)\n", name, port, clusterName) +
		fmt.Sprintf("DEFINE CHANNEL(TO.%s) CHLTYPE(CLUSSDR) TRPTYPE(TCP) CONNAME('127.0.0.1(%d)') CLUSTER(%s)\n", repository, repositoryPort, clusterName)
}

const fullRepository = "ALTER QMGR REPOS(" + clusterName + ")\n"

// startCluster starts the cluster. It retries with other ports if a port was taken before its listener could
// bind it.
func startCluster(ctx context.Context, o *Options, queues []*playedQueue) (*cluster, error) {
	const attempts = 5
	for attempt := 1; ; attempt++ {
		c, err := startOnFreePorts(ctx, o, queues)
		if !errors.Is(err, syscall.EADDRINUSE) || attempt == attempts {
			return c, err
		}
	}
}

// startOnFreePorts writes the files and starts everything. It leaves nothing running if it fails.
func startOnFreePorts(ctx context.Context, o *Options, queues []*playedQueue) (_ *cluster, err error) {
	dir, err := makeFolder(o.Data)
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	c := &cluster{dir: dir, daemons: map[string]*daemon.Daemon{}, begin: make(chan struct{}), stop: stop, ends: map[string]error{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.close())
		}
	}()
	ports, err := freePorts(5)
	if err != nil {
		return nil, err
	}
	if c.ruleFile, err = c.rules(o); err != nil {
		return nil, err
	}
	if err := c.writeFiles(0o600, startFiles(ports, queues, o.Keep)); err != nil {
		return nil, err
	}
	if err := c.startQM1(ctx, ports[0]); err != nil {
		return nil, err
	}
	for name, own := range map[string]daemonPorts{
		deadQM:   {channels: ports[1], http: ports[3], peer: ports[4]},
		servedQM: {channels: ports[2], http: ports[4], peer: ports[3]},
	} {
		if err := c.startDaemon(running, name, own, o); err != nil {
			return nil, err
		}
	}
	if o.Keep {
		if c.qm1AMQP, err = amqpport.Listen(ctx, config.AMQP{Address: anyLocalPort}); err != nil {
			return nil, err
		}
		c.qm1AMQP.Start(running, c.qm1, hclog.NewNullLogger())
	}
	return c, nil
}

// startFiles returns the files that the cluster needs at its start, by name. The first ports are those of the channels.
func startFiles(ports []int, queues []*playedQueue, withPlayground bool) map[string]string {
	files := map[string]string{
		putterQM + ".mqsc": fullRepository + channels(putterQM, ports[0], deadQM, ports[1]),
		deadQM + ".mqsc":   fullRepository + channels(deadQM, ports[1], putterQM, ports[0]),
		servedQM + ".mqsc": channels(servedQM, ports[2], putterQM, ports[0]),
	}
	for _, q := range queues {
		files[deadQM+".mqsc"] += q.definition()
		files[servedQM+".mqsc"] += q.definition()
	}
	if withPlayground {
		for qmgr, queue := range map[string]string{putterQM: orderQueue, deadQM: spareQueue, servedQM: spareQueue} {
			files[qmgr+".mqsc"] += "DEFINE QLOCAL(" + queue + ") MONQ(MEDIUM)\n"
		}
		files[ownRules] = "version: 3\nsituations: []\n"
	}
	return files
}

// writeFiles writes texts into the cluster's folder, by name.
func (c *cluster) writeFiles(mode fs.FileMode, files map[string]string) error {
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), mode); err != nil {
			return err
		}
	}
	return nil
}

// makeFolder creates the cluster's folder. It must be new, because the demo removes it at the end.
func makeFolder(dir string) (string, error) {
	if dir == "" {
		parent, err := filepath.Abs(os.TempDir())
		if err != nil {
			return "", err
		}
		return os.MkdirTemp(parent, "situationd-demo-")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("%s exists already; the demo needs a folder of its own, and removes it at the end", dir)
		}
		return "", err
	}
	return dir, nil
}

// rules returns the path of the rule file. It writes the example rules if o names no file.
func (c *cluster) rules(o *Options) (string, error) {
	if o.Rules != "" {
		return filepath.Abs(o.Rules)
	}
	path := filepath.Join(c.dir, "rules.yaml")
	return path, os.WriteFile(path, examples.Rules, 0o600)
}

func (c *cluster) startQM1(ctx context.Context, port int) error {
	err := mqengine.Create(ctx, mqengine.CreateOptions{
		Data: c.dir, Name: putterQM, MQSC: []string{filepath.Join(c.dir, putterQM+".mqsc")},
	})
	if err != nil {
		return err
	}
	folder, err := mqengine.Folder(c.dir, putterQM)
	if err != nil {
		return err
	}
	c.qm1, err = mqengine.Start(ctx, mqengine.Options{Name: putterQM, Folder: folder, Listen: fmt.Sprintf("127.0.0.1:%d", port)})
	return err
}

// daemonPorts are the two ports of a daemon, and the HTTP port of the other one.
type daemonPorts struct{ channels, http, peer int }

// configFile returns the configuration file for one of the two daemons.
func configFile(name string, ports daemonPorts, rules string, o *Options) string {
	amqp := ""
	if o.Keep {
		amqp = fmt.Sprintf(", amqp: %q", anyLocalPort)
	}
	text := fmt.Sprintf(`queue_manager:
  name: %s
  connect: hosted
  hosted: {listen: "127.0.0.1:%d", mqsc: [%s.mqsc]%s}
http: {listen: "127.0.0.1:%d"}
peers: [{url: "http://127.0.0.1:%d"}]
exec: {allow: [%q]}
samples: {size: 100MB}
alertmanagers: [{url: %q}]
`, name, ports.channels, name, amqp, ports.http, ports.peer, filepath.Dir(rules), o.alertURL)
	if o.Keep {
		return text + fmt.Sprintf("rules: [%q, %s]\n", rules, ownRules)
	}
	return text + fmt.Sprintf("rules: [%q]\n", rules)
}

func (c *cluster) startDaemon(ctx context.Context, name string, ports daemonPorts, o *Options) error {
	path := filepath.Join(c.dir, name+".yaml")
	if err := os.WriteFile(path, []byte(configFile(name, ports, c.ruleFile, o)), 0o600); err != nil {
		return err
	}
	cfg, problems, err := config.Load(path)
	if err != nil {
		return err
	}
	if cfg == nil {
		return fmt.Errorf("%w: %s", daemon.ErrBadFiles, problems[0])
	}
	log, err := os.Create(filepath.Join(c.dir, name+".log"))
	if err != nil {
		return err
	}
	daemon, err := daemon.New(ctx, daemon.Options{
		Config: cfg, Data: c.dir, Speed: o.Speed, Version: o.Version,
		Logger: daemon.NewLogger(cfg.Log, hclog.LoggerOptions{Name: "situationd", Output: log}),
	})
	if err != nil {
		return errors.Join(err, log.Close())
	}
	c.daemons[name] = daemon
	c.wait.Go(func() {
		var err error
		select {
		case <-c.begin:
			err = daemon.Run(ctx)
		case <-ctx.Done():
		}
		err = errors.Join(err, daemon.Close(), log.Close())
		if err != nil {
			c.mu.Lock()
			c.ends[name] = err
			c.mu.Unlock()
		}
	})
	return nil
}

// failure returns the error of a daemon that ended unexpectedly, or nil.
func (c *cluster) failure() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, err := range c.ends {
		return fmt.Errorf("the daemon of %s ended: %w", name, err)
	}
	return nil
}

// connect connects to a queue manager through its socket, as an application would.
func (c *cluster) connect(ctx context.Context, name, tag string) (local.Conn, error) {
	folder, err := mqengine.Folder(c.dir, name)
	if err != nil {
		return nil, err
	}
	return mqengine.Dial(ctx, folder, name, api.Appl{Tag: tag})
}

// byMember runs a DISPLAY and returns one attribute of each answer, by the queue manager
// that the answer is about.
func byMember(ctx context.Context, conn local.Conn, display, attribute string) (map[string]string, error) {
	cmd, bad := mqsc.Parse(display + " " + attribute)
	if bad != nil {
		return nil, bad
	}
	result, err := conn.Command(ctx, cmd)
	if err != nil {
		return nil, err
	}
	states := map[string]string{}
	for _, r := range result.Responses {
		fields := map[string]string{}
		for _, f := range r.Fields {
			if len(f.Values) == 1 {
				fields[f.Key] = f.Values[0]
			}
		}
		if fields["CLUSQMGR"] != "" {
			states[fields["CLUSQMGR"]] = fields[attribute]
		}
	}
	return states, nil
}

// depth returns the sum of CURDEPTH of some queues. A deleted queue counts as empty.
func (c *cluster) depth(ctx context.Context, name string, queues ...string) (total int, err error) {
	conn, err := c.connect(ctx, name, "demo")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, conn.Disconnect(ctx)) }()
	sample, err := conn.Sample(ctx, 0)
	if err != nil {
		return 0, err
	}
	for i := range sample.Queues {
		if slices.Contains(queues, sample.Queues[i].Name) {
			total += sample.Queues[i].CurDepth
		}
	}
	return total, nil
}

// close ends everything that runs and removes the folder.
func (c *cluster) close() error {
	c.stop()
	c.wait.Wait()
	c.qm1AMQP.Close()
	var errs []error
	if c.qm1 != nil {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		errs = append(errs, c.qm1.Stop(ctx))
	}
	errs = append(errs, os.RemoveAll(c.dir))
	return errors.Join(errs...)
}

// until polls a condition, and returns false on a timeout. It returns an error if a daemon ends meanwhile.
func (c *cluster) until(ctx context.Context, limit time.Duration, ok func() (bool, error)) (bool, error) {
	deadline := time.Now().Add(limit)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		done, err := ok()
		if done || err != nil {
			return done, err
		}
		if err := c.failure(); err != nil {
			return false, err
		}
		if time.Now().After(deadline) {
			return false, nil
		}
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-tick.C:
		}
	}
}
