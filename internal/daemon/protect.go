package daemon

import (
	"context"
	"errors"
	"slices"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/protect"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/situations"
)

// wireProtect builds this daemon's part of situationd protect.
func (d *Daemon) wireProtect() {
	d.checks.member = protect.NewMember(&protect.Host{
		QMgr: d.qmgr, Dir: d.dir, Config: d.config, Logger: d.logger, Journal: d.folder.recorder,
		Link: d.link, Manager: backend.NewManager(d.link), Engine: d.engine, Runner: d.runner,
		Rules: d.rules.Load, Reload: d.reloadRules, Refusal: d.protectRefusal, ConfirmLease: coordination{d}.confirmLease, Peek: d.peekForProtect,
		Members: func() []estate.Member { return estateOf(d.peers.Members(), d.peers.URLs()) },
	})
}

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

// peekForProtect takes an extra sample with the attributes that protect prepares.
func (d *Daemon) peekForProtect(ctx context.Context, rules *situations.RuleSet) (protection.Facts, error) {
	trial := d.server.api.dryRunner
	select {
	case trial.turn <- struct{}{}:
		defer func() { <-trial.turn }()
	case <-ctx.Done():
		return protection.Facts{}, errors.New("a dry run or another inspection is under way")
	}
	wants := trial.wants(rules)
	needs := wants.Needs()
	needs.Attributes = append(slices.Clone(needs.Attributes), "DEFBIND", "MONQ")
	wants.Needs = func() situations.Needs { return needs }
	obs, err := d.source.Peek(ctx, wants)
	if err != nil {
		return protection.Facts{}, err
	}
	return d.checks.protector.daemonFacts(&backend.Latest{Observation: obs}), nil
}
