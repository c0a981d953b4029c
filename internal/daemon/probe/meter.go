package probe

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/procfs"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Options of a Meter.
type Options struct {
	QMgr string
	// Folder selects the disk whose usage is measured.
	Folder string
	// Programs runs the commands of probes, if they are allowed.
	Programs Programs
	Logger   hclog.Logger
}

// Programs runs programs from an allow list.
type Programs interface {
	Run(ctx context.Context, p program.Program, started func(program.Process)) program.Ended
	Allowed(ctx context.Context, name string, limit time.Duration) (file string, err error)
}

// Meter takes the measurements that the active rules need. It is safe for concurrent use.
type Meter struct {
	opt     Options
	changed chan struct{}

	mu      sync.Mutex
	needs   rule.Needs
	probes  []rule.Probe
	results map[string]*result
	host    host
	// draftHost serves MeasureDraft, so that a dry run does not change the period over which host measures the CPU.
	draftHost host
}

// New returns a Meter. Call Run to start the probes.
func New(opt Options) *Meter {
	return &Meter{
		opt:       opt,
		changed:   make(chan struct{}, 1),
		results:   map[string]*result{},
		host:      host{procRoot: procfs.DefaultMountPoint, ownPID: os.Getpid()},
		draftHost: host{procRoot: procfs.DefaultMountPoint, ownPID: os.Getpid()},
	}
}

// Want sets the measurements and probes that the active rules need.
func (m *Meter) Want(needs rule.Needs, probes []rule.Probe) {
	m.mu.Lock()
	m.needs, m.probes = needs, probes
	m.mu.Unlock()
	select {
	case m.changed <- struct{}{}:
	default: // a change is already pending
	}
}

// Measure returns the current measurements, and the rows of the hosts, processes and probes that
// rules watch. It returns nil if no rule needs any.
func (m *Meter) Measure(now time.Time) (*sample.Surroundings, []sample.Row) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.measure(&m.host, &m.needs, m.probes, now)
}

// MeasureDraft is Measure for rules that are not loaded. It runs no probe, so only the probes that run already, with
// the same settings, have a result. For the host's CPU it takes a second.
func (m *Meter) MeasureDraft(ctx context.Context, needs *rule.Needs, probes []rule.Probe) (*sample.Surroundings, []sample.Row) {
	if needs.Host {
		m.mu.Lock()
		m.draftHost.restart(time.Now())
		m.mu.Unlock()
		select {
		case <-time.After(leastGap):
		case <-ctx.Done():
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	running := slices.DeleteFunc(slices.Clone(probes), func(draft rule.Probe) bool {
		return !slices.ContainsFunc(m.probes, func(p rule.Probe) bool { return same(&p, &draft) })
	})
	return m.measure(&m.draftHost, needs, running, time.Now())
}

func (m *Meter) measure(h *host, n *rule.Needs, probes []rule.Probe, now time.Time) (*sample.Surroundings, []sample.Row) {
	if !n.Host && !n.Processes && len(probes) == 0 {
		return nil, nil
	}
	out := &sample.Surroundings{Probes: map[string]sample.ProbeResult{}}
	var rows []sample.Row
	if n.Host {
		out.Host = h.use(now, m.opt.Folder)
	}
	if n.HostItem {
		rows = append(rows, hostRow(m.opt.QMgr, out.Host))
	}
	if n.Processes {
		known := h.hidden
		out.Processes = h.processes(now)
		if h.hidden && !known {
			m.opt.Logger.Warn("/proc hides the processes of other users, so rules about processes are unknown; remove ProtectProc= from the unit, or hidepid from the mount")
		}
	}
	out.CountProcesses(slices.Concat(n.Watched, n.ProcessPatterns))
	for _, name := range n.Watched {
		rows = append(rows, processRow(m.opt.QMgr, name, out.Processes, now))
	}
	for i := range probes {
		p := &probes[i]
		if r := m.results[p.Name]; r != nil {
			r = r.asOf(now, p)
			out.Probes[p.Name] = r.ProbeResult
			rows = append(rows, m.probeRows(p, r)...)
		}
	}
	return out, rows
}

// Run runs the probes of the active rules until ctx ends.
func (m *Meter) Run(ctx context.Context) {
	var wait sync.WaitGroup
	defer wait.Wait()
	running := map[string]running{}
	for {
		m.mu.Lock()
		wanted := m.probes
		m.mu.Unlock()
		for name, r := range running {
			if !slices.ContainsFunc(wanted, func(p rule.Probe) bool { return same(&p, &r.probe) }) {
				r.stop()
				<-r.over
				delete(running, name)
				m.forget(name)
			}
		}
		for _, p := range wanted {
			if _, there := running[p.Name]; there {
				continue
			}
			probing, stop := context.WithCancel(ctx)
			r := newRunning(p, stop)
			running[p.Name] = r
			wait.Go(func() {
				defer close(r.over)
				defer stop()
				m.repeat(probing, &p)
			})
		}
		select {
		case <-ctx.Done():
			return
		case <-m.changed:
		}
	}
}

// running is a probe whose goroutine has been started.
type running struct {
	probe rule.Probe
	stop  context.CancelFunc
	over  chan struct{}
}

func newRunning(p rule.Probe, stop context.CancelFunc) running {
	return running{probe: p, stop: stop, over: make(chan struct{})}
}

func same(a, b *rule.Probe) bool {
	return a.Name == b.Name && a.HTTP == b.HTTP && a.TCP == b.TCP && slices.Equal(a.Command, b.Command) && a.Items == b.Items && a.Every == b.Every && a.Timeout == b.Timeout
}

// repeat runs one probe at its interval.
func (m *Meter) repeat(ctx context.Context, p *rule.Probe) {
	tick := time.NewTicker(p.Every)
	defer tick.Stop()
	for {
		result := m.make(ctx, p)
		if ctx.Err() != nil {
			return // the result of a cancelled probe is meaningless
		}
		m.note(p, result)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// note stores the result of a probe, and logs when it starts to fail or recovers.
func (m *Meter) note(p *rule.Probe, now *result) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.results[p.Name]
	now.Reason = redact.Echo(now.Reason, strings.Join(p.Command, " ")) // a program may repeat an address in its arguments
	if len(p.Command) > 0 {
		now.Reason = wording.Printable(redact.Arguments(now.Reason, p.Command[1:]))
	}
	now.at = time.Now()
	m.results[p.Name] = now
	switch {
	case !now.OK && before != nil && now.items == nil:
		now.items = before.items // the items become unknown instead of disappearing
	case now.OK && before != nil && !before.OK:
		m.opt.Logger.Info("a probe succeeds again", "probe", p.Name)
	}
	hasFailedBefore := before != nil && !before.OK && !before.Unknown
	switch {
	case now.Unknown && (before == nil || before.ProbeResult != now.ProbeResult):
		m.opt.Logger.Warn("a probe cannot run", "probe", p.Name, "reason", now.Reason)
	case !now.OK && !now.Unknown && !hasFailedBefore:
		m.opt.Logger.Warn("a probe fails", "probe", p.Name, "reason", now.Reason)
	}
}

// forget drops the result of a probe that no rule asks for any more.
func (m *Meter) forget(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.results, name)
}
