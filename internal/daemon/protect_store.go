package daemon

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
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/situations"
)

// protectRefusal returns the reason why this daemon accepts no rules, or "".
func (d *Daemon) protectRefusal() string {
	switch {
	case !d.config.AllowProtect:
		return "the daemon file does not allow protect; write protect: {allow: true}, or use --print"
	case !d.server.web.port.UsesTLS():
		return "protect needs TLS on the daemon's port; add a certificate to its web_config"
	case d.config.HTTP.Operators == nil:
		return "protect needs http.operators in the daemon file"
	case d.observe:
		return "the daemon only observes; write observe: false in the daemon file"
	}
	return ""
}

func (t *preparer) storedPath() string { return filepath.Join(t.d.dir, rulecheck.StoredFile) }

// stored returns the stored rules.
func (t *preparer) stored() ([]setup.Rule, error) {
	data, err := rulecheck.ReadFile(t.storedPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return setup.Parse(data)
}

// describe adds the stored rules of some queues, the open change, and the reason for a refusal.
func (t *preparer) describe(out *httpapi.Inspection, queues []string) {
	out.Refusal, out.Unfinished = t.d.protectRefusal(), t.unfinished.Load()
	rules, err := t.stored()
	if err != nil {
		out.Refusal = fmt.Sprintf("cannot read %s; correct or delete it: %v", t.storedPath(), err)
	}
	names := situations.NewNames(queues...)
	out.Stored = slices.DeleteFunc(rules, func(r setup.Rule) bool { return !names.Match(r.Queue) })
}

// merged returns the stored rules with the new ones, if they load together with the rules written by hand.
func (t *preparer) merged(added []setup.Rule) ([]setup.Rule, error) {
	rules, err := t.stored()
	if err != nil {
		return nil, err
	}
	for _, r := range added {
		rules = append(slices.DeleteFunc(rules, func(old setup.Rule) bool { return old.Queue == r.Queue }), r)
	}
	names, err := t.d.config.RuleFiles()
	if err != nil {
		return nil, err
	}
	files, err := rulecheck.ReadFiles(names)
	if err != nil {
		return nil, err
	}
	if set, problems := rulecheck.LoadFiles(t.d.config, append(files, situations.File{Name: rulecheck.StoredFile, Data: setup.Render(rules)})); set == nil {
		return nil, badRequest("%s", rulecheck.FirstError(problems))
	}
	return rules, nil
}

func (t *preparer) store(ctx context.Context, by string, added []setup.Rule) error {
	rules, err := t.merged(added)
	if err != nil {
		return err
	}
	return t.replace(ctx, by, rules)
}

// replace writes the stored rules and activates them.
func (t *preparer) replace(ctx context.Context, by string, rules []setup.Rule) (err error) {
	if len(rules) == 0 {
		err = os.Remove(t.storedPath())
	} else {
		err = atomicfile.Write(t.storedPath(), setup.Render(rules), 0o640)
	}
	if err != nil {
		return fmt.Errorf("store the rules: %w", err)
	}
	_, err = t.d.reloadRules(ctx, by)
	return err
}

// Unprotect removes stored rules, and waits until the reload has restored the values that they lowered.
func (t *preparer) Unprotect(ctx context.Context, by string, r httpapi.UnprotectRequest) (httpapi.Unprotected, error) {
	out := httpapi.Unprotected{Removed: []string{}, Lowered: []string{}}
	if reason := t.d.protectRefusal(); reason != "" {
		return out, fmt.Errorf("%w: %s", httpapi.ErrRefused, reason)
	}
	if len(r.Queues) == 0 {
		return out, badRequest("name a queue or a pattern")
	}
	t.work.Lock()
	defer t.work.Unlock()
	if t.state.Open != nil && !r.DryRun {
		return out, t.busyError()
	}
	rules, err := t.stored()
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
	if err := t.replace(ctx, by, rules); err != nil {
		return out, err
	}
	if t.d.link.Standby() { // its state may predate a failover; the active host restores
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, revertTimeout)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		out.Lowered = slices.DeleteFunc(slices.Clone(out.Removed), func(q string) bool { return !t.isLowered(q) })
		if len(out.Lowered) == 0 || ctx.Err() != nil {
			return out, nil
		}
		t.d.runner.SampleSoon()
		<-tick.C
	}
}

func (t *preparer) isLowered(queue string) bool {
	lowered := t.d.engine.Lowered()
	for i := range lowered {
		if lowered[i].Target.Queue == queue {
			return true
		}
	}
	return false
}
