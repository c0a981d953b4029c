package daemon

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/config/rulecheck"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/yamlfile"
)

// loadInitialRules reads the rules. It runs before anything is opened, so invalid files have no side effects.
func (d *Daemon) loadInitialRules() (*situations.RuleSet, error) {
	d.reloads.begin(rulesDigest(d.config, d.dir))
	files, err := rulecheck.Files(d.config, d.dir)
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
	for _, p := range yamlfile.WithoutVersionNotes(problems) {
		d.logger.Warn(p.String())
	}
	if err := peers.CheckFiles(d.config.MemberFiles(), d.dir); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadFiles, err)
	}
	if d.server.web, err = openWebFiles(d.config, d.dir); err != nil {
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

// applyRules passes new rules to all parts except the runner.
func (d *Daemon) applyRules(rules *situations.RuleSet) {
	d.rules.Store(rules)
	needs := rules.Needs(d.qmgr)
	d.checks.member.LoadRules()
	if len(d.checks.member.StoredRules()) > 0 {
		needs.Attributes = slices.Concat(needs.Attributes, preparedAttributes)
	}
	d.sampling.meter.Want(needs, rules.ProbesOf(d.qmgr))
	if d.peers != nil || d.config.HTTP != nil { // reports to peers include capacity and service
		needs.Attributes = append(slices.Clone(needs.Attributes), "GET", "MAXDEPTH", "MAXMSGL")
	}
	if d.folder.sampleLog != nil { // the report reads them from the recorded samples
		needs.Attributes = append(slices.Clone(needs.Attributes), "GET", "DEFBIND", "SHARE")
	}
	if d.features.Careful && d.features.Messages { // they decide which flags a move by hand needs
		needs.Attributes = append(slices.Clone(needs.Attributes), "DEFBIND", "DEFPSIST")
	}
	// Samples also cover items that no rule watches any more, until their values are restored.
	d.source.SetWants(backend.Wants{
		Watch: rules.Acting().Selector(d.qmgr), Observe: rules.Observing().Selector(d.qmgr), Availability: situations.AvailabilityOf(rules, d.qmgr),
		Groups: func(g situations.Group) bool {
			return rules.Watches(d.qmgr, g) || slices.ContainsFunc(coordination{d}.engines(), func(e *actions.Engine) bool { return e.Concerns(g) })
		},
		Needs: func() situations.Needs { return addTrackedItems(needs, coordination{d}.engines()...) },
	})
}

// addTrackedItems adds the items that are lowered, or that have an action in progress, to the needs of the rules.
// It also adds the names in the holds of the first engine.
func addTrackedItems(n situations.Needs, engines ...*actions.Engine) situations.Needs {
	n.Queues = slices.Clone(n.Queues)
	n.Aliases = slices.Concat(n.Aliases, actions.HeldNames(engines[0].Holds()))
	var tracked []string
	for _, e := range engines {
		tracked = append(tracked, e.Kept()...)
	}
	slices.Sort(tracked)
	n.Observed.Queues = slices.DeleteFunc(slices.Clone(n.Observed.Queues), func(name string) bool {
		_, isTracked := slices.BinarySearch(tracked, name)
		return isTracked
	})
	for _, name := range tracked {
		switch item := situations.ParseItem(name); item.Group {
		case situations.GroupQueue:
			n.Queues = append(n.Queues, item.Name)
		case situations.GroupChannel:
			n.Channels = true
		case situations.GroupQMgr:
			n.QMgr = true
		case situations.GroupListener:
			n.Listeners = true
		case situations.GroupProcess, situations.GroupProbe, situations.GroupHost: // only the active rules select these items
		}
	}
	return n
}

// speedUpRules returns a copy of the rules with every duration divided by speed, and every rate multiplied by it.
func speedUpRules(rules *situations.RuleSet, speed float64) *situations.RuleSet {
	if speed == 1 {
		return rules
	}
	scale := func(d time.Duration) time.Duration { return time.Duration(float64(d) / speed) }
	scaleActions := func(list []situations.Action) []situations.Action {
		out := make([]situations.Action, len(list))
		for i, a := range list {
			a.Retry, a.Timeout, a.Rate = scale(a.Retry), scale(a.Timeout), int(math.Ceil(float64(a.Rate)*speed))
			out[i] = a
		}
		return out
	}
	out := *rules
	out.Situations = make([]*situations.Situation, len(rules.Situations))
	for i, s := range rules.Situations {
		c := *s
		c.Schedule.Every = scale(c.Schedule.Every)
		c.For.Duration, c.ClearFor.Duration = scale(c.For.Duration), scale(c.ClearFor.Duration)
		c.ActAgain.After, c.Until.After = scale(c.ActAgain.After), scale(c.Until.After)
		c.MaxWait, c.FlapMemory = scale(c.MaxWait), scale(c.FlapMemory)
		c.Guard.Dwell.Duration = scale(c.Guard.Dwell.Duration)
		c.Actions, c.OnClear = scaleActions(c.Actions), scaleActions(c.OnClear)
		out.Situations[i] = &c
	}
	return &out
}
