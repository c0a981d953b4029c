package daemon

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// sink passes the runner's results to the engine. After each sample it also wakes the checks.
type sink struct{ daemon *Daemon }

var _ situations.Sink = sink{}

// Dispatch passes on confirmed intents.
func (s sink) Dispatch(ctx context.Context, intents []rule.Intent) {
	s.daemon.engine.Dispatch(ctx, intents)
}

// UseRules passes on the rules in force.
func (s sink) UseRules(rules *rule.Set) { s.daemon.engine.UseRules(rules) }

// Rename passes on the new name of a situation.
func (s sink) Rename(from, to rule.Key) { s.daemon.engine.Rename(from, to) }

// Suppress passes on the intents that a maintenance window suppresses.
func (s sink) Suppress(intents []rule.Intent) { s.daemon.engine.Suppress(intents) }

// Observe passes on a sample.
func (s sink) Observe(obs *sample.Observation) {
	s.daemon.checks.judge.samples.Add(1)
	if obs.Woken { // the other receivers expect every queue
		s.daemon.engine.Observe(obs)
		s.daemon.sampling.lastReaders.Observe(obs)
		s.daemon.server.console.AddExtraSample(obs)
		s.daemon.checks.alerts.kick()
		return
	}
	if obs.Err != nil && s.daemon.lease != nil {
		s.daemon.lease.SampleFailed()
	}
	for _, engine := range coordination(s).engines() {
		engine.Observe(obs)
	}
	s.daemon.checks.member.Observe(obs)
	s.daemon.checks.notifySample()
}

// itemLookup implements actions.Items. It reaches the runner through the daemon, because the runner is
// built after the engine.
type itemLookup struct{ daemon *Daemon }

// Flapping reports whether an item changed too often recently.
func (i itemLookup) Flapping(key rule.Key) bool { return i.daemon.runner.Flapping(key) }

// IsOpen reports whether an item exists and is open.
func (i itemLookup) IsOpen(key rule.Key) bool { return i.daemon.runner.IsOpen(key) }

// GainedActions returns the actions that an item would run at once if its rule had these.
func (i itemLookup) GainedActions(key rule.Key, list []rule.Action) []rule.Action {
	return i.daemon.runner.GainedActions(key, list)
}

func (i itemLookup) overrule(keys []rule.Key) { i.daemon.runner.Overrule(keys) }

// overruleIn returns actions.Options.Overruled for a state that no runner uses.
func overruleIn(state situations.StateStore, logger hclog.Logger) func([]rule.Key) {
	return func(keys []rule.Key) {
		if err := situations.OverruleStored(context.Background(), state, keys); err != nil {
			logger.Warn("cannot record the revert; an edit of the rule may lower the values again", "error", err)
		}
	}
}

// Summary returns the sentence that a webhook sends.
func (i itemLookup) Summary(key rule.Key, edge rule.Edge, row *sample.Row) string {
	return i.daemon.runner.Summary(key, edge, row)
}

// Spared returns the reason why an availability rule does not lower its instance despite a problem, or "".
func (i itemLookup) Spared(key rule.Key) string { return i.daemon.runner.Spared(key) }

// ServiceState returns the state of an item's instance at the last sample.
func (i itemLookup) ServiceState(key rule.Key) sample.ServiceState {
	return i.daemon.runner.ServiceStatus(key.Queue).State
}

// Maintained reports whether a maintenance window of the item's situation is open.
func (i itemLookup) Maintained(key rule.Key) bool { return i.daemon.runner.Maintained(key) }

// Outlasts reports whether an item's formula is still true one period after a program ran.
func (i itemLookup) Outlasts(key rule.Key, ranAt, now time.Time) bool {
	return i.daemon.runner.Outlasts(key, ranAt, now)
}

// IsDisabled reports whether a situation has enabled: false.
func (i itemLookup) IsDisabled(situation string) bool {
	return slices.ContainsFunc(i.daemon.rules.Load().Situations, func(s *rule.Situation) bool { return !s.Enabled && s.Name == situation })
}

// Count returns the number of items of a situation.
func (i itemLookup) Count(situation string) int { return i.daemon.runner.Count(situation) }

// NeverRedistribute reports whether a rule forbids moving messages off the queue.
func (i itemLookup) NeverRedistribute(qmgr string, row *sample.Row) bool {
	return i.daemon.rules.Load().NeverRedistribute(qmgr, row)
}

// Cause finds the active rule that accounts for a recorded value. The daemon of situationd accept has only
// test rules, so it must not treat other rules as removed. Neither may a daemon that has lost its stored rules.
func (i itemLookup) Cause(rule, item, attr, value string) situations.Cause {
	cause := i.daemon.runner.Cause(rule, item, attr, value)
	if cause.Gone && cause.Rule == "" {
		cause.Gone = !i.daemon.runsForAccept && !i.daemon.checks.member.AwaitsReader(rule, item)
	}
	return cause
}

// PauseAfterDrain returns the `for` of an item's rule, and whether a drain delays that rule's programs.
func (i itemLookup) PauseAfterDrain(key rule.Key) (rule.Persistence, bool) {
	rules := i.daemon.rules.Load()
	for _, s := range rules.Situations {
		if s.Name == key.Situation {
			return s.For, !s.IsAvailability() && rules.IsAboutReaders(s)
		}
	}
	return rule.Persistence{}, false
}
