package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/actions/notify"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/backend/trail"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/console"
	"github.com/situationd/situationd/internal/daemon/lease"
	"github.com/situationd/situationd/internal/daemon/probe"
	"github.com/situationd/situationd/internal/datadir"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/tools/replay"
	"github.com/situationd/situationd/internal/tools/report"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/situations"
)

// stopTimeout limits the shutdown of a hosted queue manager.
const stopTimeout = 20 * time.Second

// Daemon is the daemon of one queue manager.
type Daemon struct {
	config   *config.Config
	features config.Features
	qmgr     string
	observe  bool
	speed    float64
	logger   hclog.Logger
	version  Version
	data     string // the data folder
	dir      string // the daemon's folder, daemon/NAME below data

	hosted        *mqengine.QueueManager // nil unless the queue manager runs in this process
	outside       *Outside               // nil except in tests
	systemd       *Systemd               // nil unless systemd started the daemon
	trial         bool                   // see Options.Trial
	recovered     []actions.Out          // lowered values recovered from the journal after state.db was lost
	state         *stateFiles
	journal       *journal.Journal
	recorder      *recorder
	trail         *trail.Writer
	disk          *diskWatch
	link          *backend.Link
	conns         *backend.Connections
	source        *backend.Source
	samples       *sampleCounter
	lastReaders   *lastReaders
	sampleLog     *replay.Log // nil if samples are not recorded
	reports       *report.Service
	meter         *probe.Meter
	programRunner *ownPrograms
	grace         *graceSampler
	runner        *situations.Runner
	engine        *actions.Engine
	mover         *backend.Mover
	alerts        *alerts
	notifier      *notify.Notifier // nil without Alertmanagers
	peers         *peers.Client    // nil without peers
	witness       *witness
	warnings      *warnings
	checkup       *checkup
	protector     *protector
	deadLetters   *deadLetters
	lease         *lease.Lease // nil if no other daemon can act for the queue manager
	leftovers     *leftovers   // nil unless the daemon only observes
	intervals     *intervals
	api           *API
	exporter      *exporter
	metrics       http.Handler
	console       *console.Console
	consoleURL    string // the console's URL; "" without a port
	started       time.Time
	socket        net.Listener
	port          net.Listener // nil if the daemon file has no key http
	web           webFiles
	rules         atomic.Pointer[situations.RuleSet]
	reloads       reloads
	rulesJournal  *rulesJournal
	followers     *followers
	runnerDone    chan struct{} // closed when the runner has ended; no reload can succeed after that
	closers       []closer      // Close runs them in reverse order
}

// closer closes one thing that New opened.
type closer struct {
	name string
	fn   func() error
}

// New validates the rules, opens the daemon's folder and listeners, and starts a hosted queue manager.
// Nothing is sampled or changed before Run. If New fails, it closes what it has opened.
func New(ctx context.Context, o Options) (_ *Daemon, err error) {
	o.setDefaults()
	dir, err := o.Folder, error(nil)
	if dir == "" {
		if dir, err = datadir.DaemonDir(o.Data, o.Config.QueueManager.Name); err != nil {
			return nil, err
		}
	}
	d := &Daemon{
		config: o.Config, qmgr: o.Config.QueueManager.Name, observe: o.Observe || o.Config.Observe, speed: o.Speed,
		logger: o.Logger, version: o.Version, data: o.Data, dir: dir, outside: o.Outside, systemd: o.Systemd, trial: o.Trial,
		features: o.Config.QueueManager.Features(), runnerDone: make(chan struct{}), followers: newFollowers(), started: time.Now(),
	}
	d.intervals = &intervals{qmgr: d.qmgr, rules: d.rules.Load}
	defer func() {
		if err != nil {
			err = errors.Join(err, d.Close())
		}
	}()
	rules, err := d.loadInitialRules()
	if err != nil {
		return nil, err
	}
	binDir, err := d.openFolder()
	if err != nil {
		return nil, err
	}
	if err := d.openListeners(); err != nil {
		return nil, err
	}
	if err := d.openQueueManager(ctx, o.Data); err != nil {
		return nil, err
	}
	if err := d.wire(o.Data, binDir, rules); err != nil {
		return nil, err
	}
	return d, nil
}

func (d *Daemon) onClose(name string, fn func() error) {
	d.closers = append(d.closers, closer{name, fn})
}

// Close closes everything that New opened. Call it after Run has returned.
func (d *Daemon) Close() error {
	var errs []error
	for i := len(d.closers) - 1; i >= 0; i-- {
		if err := d.closers[i].fn(); err != nil {
			errs = append(errs, fmt.Errorf("close %s: %w", d.closers[i].name, err))
		}
	}
	d.closers = nil
	return errors.Join(errs...)
}

// loadInitialRules reads the rules. It runs before anything is opened, so invalid files have no side effects.
func (d *Daemon) loadInitialRules() (*situations.RuleSet, error) {
	d.reloads.begin(rulesDigest(d.config))
	files, err := d.config.RuleFiles()
	if err != nil {
		return nil, err
	}
	rules, problems, err := rulecheck.Load(d.config, files)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadFiles, err)
	}
	if rules == nil {
		return nil, &RulesError{Problems: problems}
	}
	for _, p := range problems {
		d.logger.Warn(p.String())
	}
	if err := peers.CheckFiles(d.config.MemberFiles(), d.dir); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadFiles, err)
	}
	if d.web, err = openWebFiles(d.config, d.dir); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadFiles, err)
	}
	return speedUpRules(rules, d.speed), nil
}

// RulesError reports the problems in invalid rule files.
type RulesError struct{ Problems []situations.Problem }

func (e *RulesError) Error() string {
	return ErrBadFiles.Error() + ": " + rulecheck.FirstError(e.Problems)
}

// Unwrap lets errors.Is find ErrBadFiles.
func (e *RulesError) Unwrap() error { return ErrBadFiles }

// openFolder locks the daemon's folder, and opens the state and the journal.
func (d *Daemon) openFolder() (binDir string, err error) {
	if err := os.MkdirAll(d.dir, 0o750); err != nil {
		return "", err
	}
	lock, err := datadir.Lock(d.dir, d.qmgr)
	if err != nil {
		return "", err
	}
	d.onClose("lock", lock.Close)
	if err := forgetUnusedWebFiles(d.config, d.dir); err != nil {
		return "", err
	}
	if binDir, err = programFolder(&d.config.QueueManager, d.dir); err != nil {
		return "", err
	}
	if d.state, err = openState(d.dir, d.observe, d.logger); err != nil {
		return "", err
	}
	d.onClose("state", d.state.Close)
	if d.journal, err = journal.Open(d.journalPath()); err != nil {
		return "", err
	}
	d.onClose("journal", d.journal.Close)
	d.trail = openTrail(d.dir, d.journalPath(), d.config, d.logger)
	d.onClose("file of moved messages", d.trail.Close)
	if err := d.recoverLowerings(); err != nil {
		return "", err
	}
	return binDir, d.saveSettings()
}

// programFolder returns the first folder in the PATH of a rule's programs. It holds the
// commands of the queue manager, such as runmqsc.
func programFolder(qmgr *config.QueueManager, dir string) (string, error) {
	if qmgr.Features().BuiltinCommands {
		return datadir.MakeLinks(dir)
	}
	return connect.CommandFolder(qmgr), nil
}

// recoverLowerings rebuilds the lowered values from the journal after state.db was lost.
func (d *Daemon) recoverLowerings() error {
	if d.observe {
		return nil // observe mode lowers nothing
	}
	lowered, err := d.state.Restore(d.journalPath(), d.qmgr)
	if err != nil {
		return fmt.Errorf("read lowered values from the journal: %w", err)
	}
	d.recovered = lowered
	for _, o := range lowered {
		item := o.Target.Item()
		d.logger.Warn("the daemon's state is new, but the journal has this lowered value; its rule or `situationd revert` restores it, `situationd lowered` lists it",
			string(item.Group), item.Name, "attribute", o.Attr, "value", o.After, "before", o.Before, "situation", o.Situation, "id", o.ID)
	}
	return nil
}

// openListeners binds the socket and the port. Requests wait until Run serves them.
func (d *Daemon) openListeners() (err error) {
	if d.outside != nil {
		return nil
	}
	if d.socket, err = datadir.ListenSocket(datadir.SocketPath(d.dir)); err != nil {
		return err
	}
	d.onClose("socket", ignoreClosed(d.socket.Close))
	if d.config.HTTP == nil {
		return nil
	}
	if d.port, err = net.Listen("tcp", d.config.HTTP.Listen); err != nil {
		return fmt.Errorf("http: %w", err)
	}
	d.onClose("port", ignoreClosed(d.port.Close))
	return nil
}

func ignoreClosed(fn func() error) func() error {
	return func() error {
		if err := fn(); err != nil && !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil
	}
}

// Addr returns the address of the daemon's port, or "".
func (d *Daemon) Addr() string {
	if d.port == nil {
		return ""
	}
	return d.port.Addr().String()
}

// HostedAddr returns the address of the hosted queue manager's listener, or "".
func (d *Daemon) HostedAddr() string {
	if d.hosted == nil {
		return ""
	}
	return d.hosted.Addr()
}

// Run samples, decides and acts until ctx ends or the hosted queue manager stops. Before it returns,
// every running action is finished or recorded in the state.
func (d *Daemon) Run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	d.rulesJournal.record(d.rules.Load(), "start")
	d.warnings.files.check(time.Now()) // stores the files before the port answers
	var parts sync.WaitGroup
	startPart := func(name string, fn func(context.Context) error) {
		parts.Go(func() {
			if err := fn(ctx); err != nil && ctx.Err() == nil {
				stop(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	// The connection and the API outlive the actions. A run needs the connection to finish its unit of
	// work, and a client that follows the run needs the API to get the result.
	connCtx, disconnect := context.WithCancel(context.WithoutCancel(ctx))
	defer disconnect()
	startPart("connection", func(context.Context) error { d.link.Run(connCtx); return nil })
	startPart("grace", func(ctx context.Context) error { d.grace.run(ctx); return nil })
	startPart("actions", func(ctx context.Context) error {
		defer disconnect()
		defer d.followers.wait()
		return coordination{d}.run(ctx)
	})
	d.sampleLog.Opened(openItems(d.runner)) // before the runner's first decision
	startPart("sample log", func(context.Context) error { d.sampleLog.Run(d.runnerDone); return nil })
	startPart("situations", func(ctx context.Context) error {
		defer close(d.runnerDone)
		select {
		case <-d.link.Tried():
		case <-ctx.Done():
		}
		return d.runner.Run(ctx)
	})
	d.startBackground(startPart)
	if d.socket != nil {
		startPart("socket", func(context.Context) error {
			return httpapi.ServeSocket(connCtx, d.socket, d.api, d.metrics, d.logger.Named("http"), d.console.Layer)
		})
	}
	if d.port != nil {
		startPart("http", func(context.Context) error {
			return httpapi.ServePort(connCtx, d.port, d.access(), d.api, d.metrics, d.logger.Named("http"), d.console.Layer)
		})
	}
	if d.peers != nil {
		startPart("peers", func(ctx context.Context) error { d.peers.Run(ctx); return nil })
	}
	if d.notifier != nil {
		startPart("alerts", d.notifier.Run)
	}
	if d.hosted != nil {
		startPart("queue manager", func(ctx context.Context) error { return d.watchHosted(ctx, stop) })
	}
	if d.systemd != nil {
		startPart("systemd", func(ctx context.Context) error {
			d.systemd.run(ctx, d.runner.Pulse, d.statusLine, d.logger)
			return nil
		})
	}
	d.warnIfNoLogin()
	d.logger.Info("daemon started", "qmgr", d.qmgr, "observe", d.observe, "http", d.Addr())
	<-ctx.Done()
	parts.Wait()
	d.logger.Info("daemon ended", "qmgr", d.qmgr)
	if cause := context.Cause(ctx); cause != nil && !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

// startBackground starts the parts that may end in any order.
func (d *Daemon) startBackground(startPart func(name string, run func(context.Context) error)) {
	startPart("probes", func(ctx context.Context) error { d.meter.Run(ctx); return nil })
	startPart("files", func(ctx context.Context) error { d.watchRuleFiles(ctx); return nil })
	startPart("hung readers", func(ctx context.Context) error { d.alerts.hung.run(ctx); return nil })
	startPart("console", func(ctx context.Context) error { d.console.Run(ctx); return nil })
	if d.outside == nil { // simulated connections cannot browse, and count their calls
		startPart("dead letters", func(ctx context.Context) error { d.deadLetters.run(ctx); return nil })
		startPart("protection", func(ctx context.Context) error { d.protector.run(ctx); return nil })
	}
	startPart("disk", func(ctx context.Context) error { d.disk.run(ctx); return nil })
	startPart("reports", func(ctx context.Context) error { d.reports.Run(ctx); return nil })
	startPart("last readers", d.lastReaders.run)
	startPart("checkup", func(ctx context.Context) error { d.checkup.run(ctx); return nil })
	startPart("warnings", func(ctx context.Context) error { d.warnings.run(ctx); return nil })
}

// errHostedEnded describes a stop by endmqm, which is not a failure.
var errHostedEnded = errors.New("the hosted queue manager was ended")

// watchHosted stops the daemon when its hosted queue manager stops.
func (d *Daemon) watchHosted(ctx context.Context, stop context.CancelCauseFunc) error {
	select {
	case <-ctx.Done():
		return nil
	case <-d.hosted.Done():
	}
	if err := d.hosted.Err(); err != nil {
		return err
	}
	d.logger.Info(errHostedEnded.Error(), "qmgr", d.qmgr)
	stop(nil)
	return nil
}

// Ready returns nil once the rules are in force and the first sample is taken. A daemon on a standby
// host is ready too, because it takes over when its queue manager does.
func (d *Daemon) Ready() error {
	if d.link.Standby() {
		return nil
	}
	if d.source.Latest() == nil {
		if _, _, err := d.link.Conn(); err != nil {
			return fmt.Errorf("no sample of %s yet: %w%s", d.qmgr, err, d.systemd.dropInHint(d.config.QueueManager.Connect))
		}
		return fmt.Errorf("no sample of %s yet", d.qmgr)
	}
	return nil
}

// Actions returns a page of the journal.
func (d *Daemon) Actions(_ context.Context, q httpapi.ActionsQuery) (out httpapi.ActionsPage, err error) {
	var page journal.Page
	if q.Last {
		page, err = journal.FindLast(d.journalPath(), q.Before, q.Limit, q.Filter)
	} else {
		page, err = journal.Find(d.journalPath(), q.After, q.Limit, q.Filter)
	}
	if errors.Is(err, journal.ErrCursor) {
		return out, fmt.Errorf("%w: %w", httpapi.ErrBadPlace, err)
	}
	out = httpapi.ActionsPage{Actions: page.Lines, Next: page.Next}
	if q.Last {
		out.Prev = &page.Prev
	}
	return out, err
}

// SampledAt returns the time of the last successful sample.
func (d *Daemon) SampledAt() time.Time { return d.runner.Snapshot().SampledAt }
