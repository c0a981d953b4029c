package daemon

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/tools/importer/ruletext"
	"github.com/situationd/situationd/situations"
)

// inspector describes local instances for situationd protect.
type inspector struct {
	facts *protector
	trial *dryRunner
	// describe adds what the daemon holds from earlier runs of protect.
	describe func(out *httpapi.Inspection, queues []string)
}

// Inspect judges a new sample under a trial rule for the queues.
func (x *inspector) Inspect(ctx context.Context, queues []string) (out httpapi.Inspection, err error) {
	if len(queues) == 0 {
		return out, badRequest("name a queue or a pattern")
	}
	text := "version: 2\nsituations:\n  - availability: {name: trial, queue: " + ruletext.List(queues) + ", by: priority, redistribute: true}\n"
	rules, problems := situations.Load(situations.File{Name: "queue", Data: []byte(text)})
	if rules == nil {
		return out, badRequest("%s", rulecheck.FirstError(problems))
	}
	if x.facts.link.Standby() {
		out.Instances = []setup.Instance{}
		x.describe(&out, queues)
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()
	select {
	case x.trial.turn <- struct{}{}:
		defer func() { <-x.trial.turn }()
	case <-ctx.Done():
		return out, fmt.Errorf("%w: a dry run or another inspection is under way", httpapi.ErrUnavailable)
	}
	if out, err = x.inspect(ctx, rules); err != nil {
		return out, fmt.Errorf("%w: cannot read the queues: %w", httpapi.ErrUnavailable, err)
	}
	x.describe(&out, queues)
	return out, nil
}

func (x *inspector) inspect(ctx context.Context, rules *situations.RuleSet) (out httpapi.Inspection, err error) {
	wants := x.trial.wants(rules)
	needs := wants.Needs()
	needs.Attributes = append(slices.Clone(needs.Attributes), "DEFBIND", "MONQ")
	wants.Needs = func() situations.Needs { return needs }
	obs, err := x.facts.source.Peek(ctx, wants)
	if err != nil {
		return out, err
	}
	defined, err := backend.ReadDefinitions(ctx, x.facts.link, protection.MoveSources(rules, obs))
	if err != nil {
		return out, err
	}
	receivers, err := backend.Display(ctx, x.facts.link, "CLUSQMGR", obs.QMgr)
	if err != nil {
		return out, err
	}
	f := x.facts.daemonFacts(&backend.Latest{Observation: obs})
	f.Rules, f.QMgr, f.Immovable, f.Nonpersistent = rules, defined.QMgr, defined.Immovable, defined.Nonpersistent
	byHand := *x.facts.rules()
	byHand.Situations = slices.DeleteFunc(slices.Clone(byHand.Situations), func(s *situations.Situation) bool { return filepath.Base(s.File) == rulecheck.StoredFile })
	out.Instances = protection.Instances(&f, &byHand)
	for i := range out.Instances {
		in := &out.Instances[i]
		if in.NoMonQ {
			queue, err := backend.Display(ctx, x.facts.link, "QLOCAL", in.Base)
			if err != nil {
				return out, err
			}
			if len(queue) == 1 && slices.Contains([]string{"LOW", "MEDIUM", "HIGH"}, queue[0]["MONQ"]) { // an ALTER would not help
				in.NoMonQ, in.Unmonitored = false, true
			}
		}
		for _, r := range receivers {
			if priority, err := strconv.Atoi(r["CLWLPRTY"]); err == nil && slices.Contains(in.Clusters, r["CLUSTER"]) {
				in.ChannelPriority = max(in.ChannelPriority, priority)
			}
		}
	}
	return out, nil
}
