package rule

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Key names one item of one situation.
type Key struct {
	Situation string
	QMgr      string
	Queue     string // the item's text form: see Item
}

// Edge is the event that caused an intent, usually a confirmed change of a situation's condition.
type Edge string

// The edges. The journal uses the same values.
const (
	EdgeOpen   Edge = "open"   // the situation became true
	EdgeClear  Edge = "clear"  // it became false
	EdgeRepeat Edge = "repeat" // still true, repeated because of act_again
	EdgeRetry  Edge = "retry"
	EdgeManual Edge = "manual"
	EdgeGuard  Edge = "guard" // the last-instance guard undid a lowering
)

// Intent is the ordered list of actions to run after a situation opened or cleared for one item. The list of
// a clear edge may be empty; the intent still ends the waiting actions and retries of an earlier edge with
// the same key.
type Intent struct {
	ID      string // situation, item, epoch and sequence number; never reused, and stable across restarts
	Key     Key
	Edge    Edge
	At      time.Time // time of the sample that caused the edge
	Actions []Action
	// Interval is the situation's sample interval: dwell and retry are counted in it.
	Interval time.Duration
	// Row is the sample that caused the edge, for guards and substitution. Its Env is nil if there was
	// no sample, as when a removed situation's claims are restored.
	Row sample.Row
	// Reason is a further reason for the journal, such as "situation removed"; usually empty.
	Reason string
	// Guard has the situation's limits for lowering.
	Guard GuardLimits
	// By is the person who requested the actions, empty for a rule.
	By string
	// Named is set if the situation watches the queue by its exact name, not by a pattern.
	Named bool
	// Origin is who has asked for the actions.
	Origin Origin `json:"Version,omitempty"`
	// MaxWait is the max_wait of an availability rule. It is 0 for other rules.
	MaxWait time.Duration `json:",omitempty"`
	// ServedAt is the last sample at which the instance of such a rule was served, or zero.
	ServedAt time.Time `json:",omitzero"`
	// Observer is set if the rule only observes, so that its actions must not run. Intents with the same Observer
	// share their simulated values.
	Observer string `json:",omitempty"`
	// Forget is set if an observing rule has stopped observing the item. Its simulated values end.
	Forget bool `json:",omitempty"`
	// Severity is the severity of the alert about a failed action. Only custom rules set it.
	Severity string `json:",omitempty"`
	// IgnoresTrigger is set if the rule does not look at readers, so that an idle triggered queue cannot mislead it.
	IgnoresTrigger bool `json:",omitempty"`
	// RunsWhileDown is set if the actions are also decided on failed samples.
	RunsWhileDown bool `json:",omitempty"`
	// SplitOff is set if the intent runs beside the other intents of its item. It has the notifications of an intent
	// that waits for the queue manager, or restores a value after an edit.
	SplitOff bool `json:",omitempty"`
	// Reapplies is set if the intent repeats only because a restart or a deployment has undone a value.
	Reapplies bool `json:",omitempty"`
	// CountsRuns is Situation.CountsRuns.
	CountsRuns bool `json:",omitempty"`
}

// IntentFor returns the part of an item's intent that the rule alone determines, with all its opening actions.
func (s *Situation) IntentFor(k Key) Intent {
	intent := Intent{Key: k, Actions: s.Actions, Guard: s.Guard, Named: s.Watch.Queue.Names(k.Queue), Origin: s.Origin()}
	if s.IsAvailability() {
		intent.MaxWait = s.MaxWait
		return intent
	}
	intent.Severity = "warning"
	if s.Alert != nil {
		intent.Severity = s.Alert.Severity
	}
	intent.IgnoresTrigger = !looksAtReaders(s)
	intent.RunsWhileDown = s.RunsWhileDown()
	intent.CountsRuns = s.CountsRuns()
	return intent
}

// CountsRuns reports whether the attempts of a program count all its runs in one opening, also the successful ones.
// A cron rule is exempt, because a nightly job would end after some nights.
func (s *Situation) CountsRuns() bool {
	return s.ActAgain.After > 0 && !s.IsCronRule() && slices.ContainsFunc(s.Actions, func(a Action) bool { return a.LimitsRuns() })
}

// looksAtReaders reports whether a situation's condition may depend on the readers of a queue.
func looksAtReaders(s *Situation) bool {
	info := formula.InfoOf(s.Formula)
	return info.UsesReaders || info.UsedAttrs&sample.QueueTable.Bits("IPPROCS") != 0 || len(info.Situations) > 0
}

// Item returns the item of the key.
func (k Key) Item() sample.Item { return sample.ParseItem(k.Queue) }

// GuardLimits restrict when a situation may take an instance out of the balancing. The zero value means the
// defaults: one other instance must stay available, and two sample intervals must pass between opposite
// changes.
type GuardLimits struct {
	// Available is the number of other instances that must remain able to receive messages.
	Available    int  `json:"available,omitempty"`
	Percent      bool `json:"percent,omitempty"` // Available is a percentage of all instances, rounded up
	AvailableSet bool `json:"available_set,omitempty"`
	// Dwell is the minimum time between opposite changes.
	Dwell    Persistence `json:"dwell"`
	DwellSet bool        `json:"dwell_set,omitempty"`
}

// Need returns how many instances must remain available, given their total number.
func (g *GuardLimits) Need(instances int) int {
	switch {
	case !g.AvailableSet:
		return 1
	case g.Percent:
		return (g.Available*instances + 99) / 100
	}
	return g.Available
}

// DwellTime returns the minimum time between opposite changes, given the sample interval.
func (g *GuardLimits) DwellTime(interval time.Duration) time.Duration {
	if !g.DwellSet {
		return 2 * interval
	}
	if g.Dwell.Samples > 1 || g.Dwell.Duration == 0 {
		return time.Duration(g.Dwell.Samples) * interval
	}
	return g.Dwell.Duration
}

func (g *GuardLimits) isEmpty() bool { return !g.AvailableSet && !g.DwellSet }

func (g *GuardLimits) toYAML() string {
	var parts []string
	if g.AvailableSet {
		n := strconv.Itoa(g.Available)
		if g.Percent {
			n += "%"
		}
		parts = append(parts, "min_available: "+n)
	}
	if g.DwellSet {
		dwell := FormatPersistence(&g.Dwell)
		if g.Dwell.Samples == 0 {
			dwell = "0s"
		}
		parts = append(parts, "dwell: "+dwell)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

// AllowsLast reports whether a rule states that an action may lower the last instance.
func (g *GuardLimits) AllowsLast(a *Action) bool {
	return a.AllowLast || (g.AvailableSet && g.Available == 0)
}
