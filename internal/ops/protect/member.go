package protect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

const (
	// inspectTimeout ends an inspection before the client gives up.
	inspectTimeout = 30 * time.Second
	// lostRuleInterval is the sample interval of a rule with the default max_wait.
	lostRuleInterval = 10 * time.Second
	// restoreTimeout limits the wait of Unprotect for the next restored instance.
	restoreTimeout = 8 * time.Second
	// sampleTimePerQueue extends the limits that include a sample.
	sampleTimePerQueue = 25 * time.Millisecond
)

// Host has the parts of a daemon that its Member uses.
type Host struct {
	QMgr    string
	Dir     string // the daemon's folder
	Config  *config.Config
	Logger  hclog.Logger
	Link    *backend.Link
	Manager actions.QueueManager
	Engine  Engine
	Runner  *situations.Runner
	Journal actions.Recorder
	Peers   *peers.Client // nil without peers
	Resets  ResetRecord   // nil if no other daemon can act for the queue manager
	Rules   func() *rule.Set
	Members func() []estate.Member
	// Refusal returns the reason why the daemon accepts no rules, or "".
	Refusal func() string
	// ConfirmLease returns the reason why the daemon may not change its queue manager now, or "".
	ConfirmLease func(context.Context) string
	// Reload activates the rule files.
	Reload func(ctx context.Context, by string) (string, error)
	// Peek takes an extra sample for rules that are not in force.
	Peek func(context.Context, *rule.Set) (protection.Facts, error)
	// Facts returns the daemon's state beside one of its samples.
	Facts func(*sample.Observation) protection.Facts
	// Verdicts judges the selected queues, as the status does. With fresh, it first reads their definitions again.
	Verdicts func(ctx context.Context, include func(queue string) bool, fresh bool) []apitype.Protection
	// AdoptReset is actions.AdoptReset for the daemon's engine.
	AdoptReset func(actions.Reset) (string, bool)
	// Patience returns how long a finding must last before it is a warning.
	Patience func() time.Duration
}

// Engine is the part of actions.Engine that a Member uses.
type Engine interface {
	Holds() []decide.PersonHold
	Lowered() []decide.Standing
	Claims() []decide.Claim
	Touched(queue string) time.Time
}

// Member carries out one daemon's part of situationd protect, a two-phase commit. One member, the decider,
// holds the outcome: it cancels a change that nobody confirms in time, and the other members ask it. So all
// members keep a change or all put it back, even if the command or a daemon dies between two steps. Only a
// decider that is silent for apitype.DeciderWait can end up with another outcome than the rest.
type Member struct {
	host     *Host
	wake     chan struct{}
	rules    *ruleStore
	keeper   *keeper
	findings *findings
	// sample is the last one that the rules have evaluated.
	sample atomic.Pointer[sample.Observation]
	// outcomes maps ids to outcomes. Peers read it without waiting for work.
	outcomes   atomic.Pointer[map[string]apitype.ChangeOutcome]
	unfinished atomic.Pointer[apitype.UnfinishedProtect]
	// waiting is set while the open change is overdue and its outcome is unknown.
	waiting atomic.Bool
	// progressAt is the end of the last piece of work for a command. Until awaitedUntil, the open change is not overdue.
	progressAt, awaitedUntil atomic.Pointer[time.Time]

	work       turn // guards the fields below, and serializes the steps
	state      protectState
	deadline   time.Time // zero after a restart
	firstAsked time.Time // when the waiting began. It is not stored, so that a site that was down waits anew.
}

// turn is a lock that is held during commands. A wait for a sync.Mutex would stop the virtual time of a simulation.
type turn chan struct{}

func (t turn) Lock()   { t <- struct{}{} }
func (t turn) Unlock() { <-t }

// NewMember returns the Member of a daemon, with the change that its last run left open.
func NewMember(host *Host) *Member {
	m := &Member{host: host, wake: make(chan struct{}, 1), work: make(turn, 1), rules: &ruleStore{dir: host.Dir}}
	m.keeper = newKeeper(host)
	m.findings = &findings{host: host, rules: m.rules}
	if err := readJSON(filepath.Join(host.Dir, protectStateFile), &m.state); err != nil {
		host.Logger.Error("cannot read the state of protect; compare the priorities of the queues that it changed last", "error", err)
	}
	m.publish()
	return m
}

// Observe accepts a sample that the rules have evaluated. It does not block.
func (m *Member) Observe(obs *sample.Observation) {
	m.sample.Store(obs)
	m.wakeUp()
}

func (m *Member) wakeUp() {
	select {
	case m.wake <- struct{}{}:
	default: // a signal is pending already
	}
}

// goodSample returns the last sample, or nil if it failed.
func (m *Member) goodSample() *sample.Observation {
	if obs := m.sample.Load(); obs != nil && obs.Err == nil {
		return obs
	}
	return nil
}

// Run settles the changes that a command has left open, and keeps the instances prepared.
func (m *Member) Run(ctx context.Context) {
	for {
		var again <-chan time.Time
		isOpen := m.settle(ctx)
		waitsForPeer := m.keep(ctx)
		waitsForReader := m.sampleLostQueues()
		if isOpen || waitsForPeer || waitsForReader {
			again = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		case <-again:
		}
	}
}

// keep runs the keeper unless a change is open, and reports whether it should run again before the next sample.
func (m *Member) keep(ctx context.Context) bool {
	m.work.Lock()
	defer m.work.Unlock()
	obs := m.goodSample()
	if obs == nil || m.state.Open != nil {
		return false
	}
	return m.keeper.run(ctx, m.rules.current(), obs)
}

// sampleLostQueues requests samples while an instance is lowered by a lost rule, and reports whether one is. The
// daemon may have no other rule that schedules a sample.
func (m *Member) sampleLostQueues() bool {
	if len(m.rules.lostQueues(m.host)) == 0 {
		return false
	}
	if obs := m.sample.Load(); obs != nil && time.Since(obs.At) > lostRuleInterval {
		m.host.Runner.SampleSoon()
	}
	return true
}

// Report returns apitype.PeerStatus.Stored for some queues.
func (m *Member) Report(queues []string) map[string]setup.Keeping {
	rules, steps := m.StoredRules(), m.keeper.lastSteps()
	if slices.Contains(queues, apitype.AllQueues) {
		queues = slices.Collect(maps.Keys(rules))
	}
	out := map[string]setup.Keeping{}
	for _, queue := range queues {
		if rules[queue] != nil {
			out[queue] = cmp.Or(steps[queue].Report, setup.Stores)
		}
	}
	return out
}

// Warnings returns the lasting problems with the protection of queues. Only one goroutine may call it.
func (m *Member) Warnings(now time.Time) []apitype.Warning {
	return m.findings.warnings(m.goodSample(), m.keeper.lastSteps(), now)
}

// readJSON reads a file, if it exists.
func readJSON(path string, into any) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

func writeJSON(path string, value any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, data, 0o640)
}

func badRequest(format string, args ...any) error {
	return fmt.Errorf("%w: %s", apitype.ErrBadRequest, fmt.Sprintf(format, args...))
}
