package protect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/ops/rulecheck"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// LoadRules reads the stored rules. The daemon calls it whenever it activates its rule files.
func (m *Member) LoadRules() {
	if err := m.rules.load(); err != nil {
		m.host.Logger.Warn("cannot update the stored rules of protect", "error", err)
	}
}

// StoredRules returns the stored rules in force, by queue. The caller must not change them.
func (m *Member) StoredRules() map[string]*setup.Rule { return m.rules.current().byQueue }

// Fault returns the damage to the file of stored rules at the last load, or nil.
func (m *Member) Fault() error { return m.rules.current().fault }

// AwaitsReader reports whether an instance must stay lowered although the daemon lacks the situation that lowered it.
func (m *Member) AwaitsReader(situation, queue string) bool {
	if !m.rules.isLost(m.host, situation, queue) {
		return false
	}
	// An observing rule, such as the survey, also recognizes a reader that hangs.
	state := cmp.Or(m.host.Runner.ServiceStatus(queue).State, m.host.Runner.Service(queue).State)
	return !sample.IsServed(state)
}

// describe adds the stored rules of some queues, the open change, and the reason for a refusal.
func (m *Member) describe(out *apitype.Inspection, queues []string) {
	out.Refusal, out.Unfinished = m.host.Refusal(), m.unfinished.Load()
	stored, err := m.rules.read()
	if err != nil {
		out.Refusal = err.Error()
	}
	out.Damaged = stored.Fault != nil
	names := rule.NewNames(queues...)
	out.Stored = slices.DeleteFunc(stored.Rules, func(r setup.Rule) bool { return !names.Match(r.Queue) })
}

// merged returns the stored rules with the new ones, if they load together with the rules written by hand.
func (m *Member) merged(added []setup.Rule) ([]setup.Rule, error) {
	stored, err := m.rules.read()
	if err != nil {
		return nil, err
	}
	var rules []setup.Rule
	for _, r := range byQueue(slices.Concat(stored.Rules, added)) {
		rules = append(rules, *r)
	}
	if _, err := rulecheck.EncodeStored(rules); err != nil {
		return nil, badRequest("%v", err)
	}
	return rules, checkWithRuleFiles(m.host.Config, m.host.Dir, rules)
}

// checkWithRuleFiles returns an error unless stored rules would load together with the rules written by hand.
func checkWithRuleFiles(cfg *config.Config, dir string, rules []setup.Rule) error {
	names, err := cfg.RuleFiles()
	if err != nil {
		return err
	}
	files, err := rulecheck.ReadFiles(names)
	if err != nil {
		return err
	}
	if len(rules) > 0 {
		files = append(files, yamlfile.File{Name: rulecheck.StoredFile, Data: setup.Render(rules)})
	}
	if v := rulecheck.NewVersion(cfg, dir, files); v.Rules == nil {
		return badRequest("%s", rulecheck.FirstError(v.Refusals))
	}
	return nil
}

func (m *Member) store(ctx context.Context, by string, added []setup.Rule) error {
	rules, err := m.merged(added)
	if err != nil {
		return err
	}
	return m.replace(ctx, by, rules)
}

// replace writes the stored rules and activates them.
func (m *Member) replace(ctx context.Context, by string, rules []setup.Rule) (err error) {
	if err := m.rules.write(rules); err != nil {
		return fmt.Errorf("store the rules: %w", err)
	}
	m.noteProgress()
	_, err = m.host.Reload(ctx, by)
	return err
}

// Unprotect removes stored rules, and waits until the reload has restored the values that they lowered.
func (m *Member) Unprotect(ctx context.Context, by string, r apitype.UnprotectRequest) (apitype.Unprotected, error) {
	out := apitype.Unprotected{Removed: []string{}, Lowered: []string{}}
	if reason := m.host.Refusal(); reason != "" {
		return out, fmt.Errorf("%w: %s", apitype.ErrRefused, reason)
	}
	if len(r.Queues) == 0 {
		return out, badRequest("name a queue or a pattern")
	}
	m.work.Lock()
	defer m.work.Unlock()
	if m.state.Open != nil && !r.DryRun {
		return out, m.busyError()
	}
	stored, err := m.rules.read()
	names := rule.NewNames(r.Queues...)
	rules := slices.DeleteFunc(stored.Rules, func(rule setup.Rule) bool {
		if names.Match(rule.Queue) {
			out.Removed = append(out.Removed, rule.Queue)
		}
		return names.Match(rule.Queue)
	})
	for _, queue := range m.rules.lostQueues(m.host) {
		if names.Match(queue) {
			out.Removed = append(out.Removed, queue)
		}
	}
	if err != nil || len(out.Removed) == 0 {
		return out, err
	}
	// After a failed reload, the removal would take effect only at the next start.
	if err := checkWithRuleFiles(m.host.Config, m.host.Dir, rules); err != nil || r.DryRun {
		return out, err
	}
	if err := m.replace(ctx, by, rules); err != nil {
		return out, err
	}
	for _, queue := range out.Removed {
		m.rules.removed.Store(queue, true)
	}
	if m.host.Link.Standby() { // its state may predate a failover; the active host restores
		return out, nil
	}
	out.Lowered = m.awaitRestored(ctx, out.Removed, m.host.Runner.SampleSoon)
	if _, err := m.keeper.revertRaised(ctx, names, origin{by, "unprotect"}); err != nil {
		m.host.Logger.Warn("cannot set a priority back to 0 after an outage; run situationd revert", "error", err)
	}
	for _, value := range m.Raised() {
		if queue := value.Target.Queue; names.Match(queue) && !slices.Contains(out.Lowered, queue) {
			out.Lowered = append(out.Lowered, queue)
		}
	}
	return out, nil
}

// awaitRestored waits while the queues are being restored, and returns those that stay lowered.
func (m *Member) awaitRestored(ctx context.Context, queues []string, sampleSoon func()) []string {
	limit := restoreTimeout + time.Duration(len(queues))*sampleTimePerQueue
	fewest, restoredAt := len(queues), time.Now()
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		m.noteProgress() // this wait has its own limit
		lowered := m.loweredQueues()
		left := slices.DeleteFunc(slices.Clone(queues), func(q string) bool { return !lowered[q] })
		switch {
		case len(left) == 0:
			return left
		case len(left) < fewest:
			fewest = len(left)
			restoredAt = time.Now()
		case time.Since(restoredAt) > limit:
			return left
		default: // only now, because a sample competes with the restores
			sampleSoon()
		}
		select {
		case <-ctx.Done():
			return left
		case <-time.After(pause):
		}
	}
}

func (m *Member) loweredQueues() map[string]bool {
	queues := map[string]bool{}
	for _, value := range m.host.Engine.Lowered() {
		queues[value.Target.Queue] = true
	}
	return queues
}
