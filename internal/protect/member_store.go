package protect

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protect/setup"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/situations"
)

func (m *Member) storedPath() string { return filepath.Join(m.host.Dir, rulecheck.StoredFile) }

// stored returns the stored rules.
func (m *Member) stored() ([]setup.Rule, error) {
	data, err := rulecheck.ReadFile(m.storedPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return setup.Parse(data)
}

// describe adds the stored rules of some queues, the open change, and the reason for a refusal.
func (m *Member) describe(out *httpapi.Inspection, queues []string) {
	out.Refusal, out.Unfinished = m.host.Refusal(), m.unfinished.Load()
	rules, err := m.stored()
	if err != nil {
		out.Refusal = fmt.Sprintf("cannot read %s; correct or delete it: %v", m.storedPath(), err)
	}
	names := situations.NewNames(queues...)
	out.Stored = slices.DeleteFunc(rules, func(r setup.Rule) bool { return !names.Match(r.Queue) })
}

// merged returns the stored rules with the new ones, if they load together with the rules written by hand.
func (m *Member) merged(added []setup.Rule) ([]setup.Rule, error) {
	rules, err := m.stored()
	if err != nil {
		return nil, err
	}
	for _, r := range added {
		rules = append(slices.DeleteFunc(rules, func(old setup.Rule) bool { return old.Queue == r.Queue }), r)
	}
	names, err := m.host.Config.RuleFiles()
	if err != nil {
		return nil, err
	}
	files, err := rulecheck.ReadFiles(names)
	if err != nil {
		return nil, err
	}
	if set, problems := rulecheck.LoadFiles(m.host.Config, append(files, situations.File{Name: rulecheck.StoredFile, Data: setup.Render(rules)})); set == nil {
		return nil, badRequest("%s", rulecheck.FirstError(problems))
	}
	return rules, nil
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
	if len(rules) == 0 {
		err = os.Remove(m.storedPath())
	} else {
		err = atomicfile.Write(m.storedPath(), setup.Render(rules), 0o640)
	}
	if err != nil {
		return fmt.Errorf("store the rules: %w", err)
	}
	_, err = m.host.Reload(ctx, by)
	return err
}

// Unprotect removes stored rules, and waits until the reload has restored the values that they lowered.
func (m *Member) Unprotect(ctx context.Context, by string, r httpapi.UnprotectRequest) (httpapi.Unprotected, error) {
	out := httpapi.Unprotected{Removed: []string{}, Lowered: []string{}}
	if reason := m.host.Refusal(); reason != "" {
		return out, fmt.Errorf("%w: %s", httpapi.ErrRefused, reason)
	}
	if len(r.Queues) == 0 {
		return out, badRequest("name a queue or a pattern")
	}
	m.work.Lock()
	defer m.work.Unlock()
	if m.state.Open != nil && !r.DryRun {
		return out, m.busyError()
	}
	rules, err := m.stored()
	names := situations.NewNames(r.Queues...)
	rules = slices.DeleteFunc(rules, func(rule setup.Rule) bool {
		if names.Match(rule.Queue) {
			out.Removed = append(out.Removed, rule.Queue)
		}
		return names.Match(rule.Queue)
	})
	if err != nil || r.DryRun || len(out.Removed) == 0 {
		return out, err
	}
	if err := m.replace(ctx, by, rules); err != nil {
		return out, err
	}
	if m.host.Link.Standby() { // its state may predate a failover; the active host restores
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, restoreTimeout)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		out.Lowered = slices.DeleteFunc(slices.Clone(out.Removed), func(q string) bool { return !m.isLowered(q) })
		if len(out.Lowered) == 0 || ctx.Err() != nil {
			return out, nil
		}
		m.host.Runner.SampleSoon()
		<-tick.C
	}
}

func (m *Member) isLowered(queue string) bool {
	lowered := m.host.Engine.Lowered()
	for i := range lowered {
		if lowered[i].Target.Queue == queue {
			return true
		}
	}
	return false
}
