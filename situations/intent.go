package situations

import (
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations/yamlfile"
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

// Verb is the kind of an action.
type Verb string

// The verbs of a rule file.
const (
	VerbPut          Verb = "put"      // Value ENABLED or DISABLED
	VerbRank         Verb = "rank"     // Value 0..9
	VerbPriority     Verb = "priority" // Value 0..9
	VerbRedistribute Verb = "redistribute"
	VerbExec         Verb = "exec"    // Args
	VerbMQSC         Verb = "mqsc"    // Value: the command, unexpanded
	VerbWebhook      Verb = "webhook" // Value: the address, unexpanded
	VerbEvent        Verb = "event"   // Value: the universal message
	VerbWeight       Verb = "weight"  // Value 1..99, of a channel
	VerbStartChannel Verb = "start_channel"
	VerbStopChannel  Verb = "stop_channel" // Value: the mode, empty for QUIESCE
	VerbSuspend      Verb = "suspend"      // Clusters
	VerbResume       Verb = "resume"       // Clusters
	// VerbStopConnection ends the connections of readers without a get for Idle.
	VerbStopConnection Verb = "stop_connection"
	// VerbRevert restores the values that are recorded under this action's ClaimKey. Without a
	// record it does nothing.
	VerbRevert Verb = "revert"
)

// Action is one item of a rule's actions, checked and compiled. Immutable.
type Action struct {
	Verb  Verb
	Value string
	Args  []string // exec: program and arguments, unexpanded
	// Claim is set if the original value must be recorded, because on_clear: revert or an availability restores it.
	Claim bool
	// ClaimName is the name under which original values are recorded; empty means the situation's name.
	// See ClaimKey.
	ClaimName string
	// All restores everything that the daemon changed on the queue, for any situation.
	All       bool
	AllowLast bool
	UseQ      string // "any" or ""
	OnlyIf    *Formula
	Retry     time.Duration // 0: the verb's default
	Timeout   time.Duration // 0: the verb's default
	// Fields for redistribute only.
	Never       bool
	EvenIfBound bool
	Limit       int // maximum messages in one run, 0 for all
	// Nonpersistent also moves messages that are not persistent, on IBM MQ.
	Nonpersistent bool
	Rate          int // messages a second, 0 for no limit
	// Implied marks the default move of an availability rule in a version 1 rule file, which moves messages
	// even without the key redistribute.
	Implied bool `json:"-"`
	// Confirm forbids a move to an instance whose daemon has not confirmed that it is served.
	Confirm bool `json:",omitempty"`
	// Address allows the mover to name the target queue manager, which a clustered alias needs.
	Address bool `json:",omitempty"`
	// Backlog also moves messages while a reader has the queue open, if that reader hangs or is too slow.
	Backlog bool `json:",omitempty"`
	// BackedOut also moves messages that a reader has backed out fewer than BOTHRESH times. Only an availability
	// rule of version 2 leaves them on the queue otherwise.
	BackedOut bool `json:",omitempty"`
	// Clusters are the clusters for suspend and resume; empty means all clusters of the queue manager.
	Clusters []string
	// Idle is the time without an MQGET after which stop_connection ends the connection of a
	// reader.
	Idle time.Duration `json:",omitempty"`
}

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
	Row Row
	// Reason is a further reason for the journal, such as "situation removed"; usually empty.
	Reason string
	// Guard has the situation's limits for lowering.
	Guard GuardLimits
	// By is the person who requested the actions, empty for a rule.
	By string
	// Named is set if the situation watches the queue by its exact name, not by a pattern.
	Named bool
	// Version is the version of the rule's file if it is 2 or later, else 0.
	Version int `json:",omitempty"`
	// MaxWait is the max_wait of an availability rule. It is 0 for other rules, and in version 1 rule files.
	MaxWait time.Duration `json:",omitempty"`
	// Observer is set if the rule only observes, so that its actions must not run. Intents with the same Observer
	// share their simulated values.
	Observer string `json:",omitempty"`
	// Forget is set if an observing rule has stopped observing the item. Its simulated values end.
	Forget bool `json:",omitempty"`
}

// ClaimKey is the key under which the original value is recorded. The two situations of an availability share
// one, so that a restore always returns to the value from before the first change.
func (a *Action) ClaimKey(k Key) Key {
	if a.ClaimName != "" {
		k.Situation = a.ClaimName
	}
	return k
}

// String returns the action as the journal shows it, before substitution. Addresses are without their secrets.
func (a *Action) String() string {
	switch a.Verb {
	case VerbExec:
		return "exec " + redact.Text(strings.Join(a.Args, " "))
	case VerbWebhook:
		return "webhook " + redact.Address(a.Value)
	case VerbPut, VerbRank, VerbPriority, VerbWeight, VerbMQSC, VerbEvent:
		return string(a.Verb) + " " + a.Value
	case VerbSuspend, VerbResume, VerbStopChannel, VerbStartChannel:
		return strings.Join(strings.Fields(string(a.Verb)+" "+strings.Join(a.Clusters, " ")+" "+a.Value), " ")
	case VerbStopConnection:
		return string(a.Verb) + " " + yamlfile.FormatDuration(a.Idle)
	case VerbRedistribute, VerbRevert:
	}
	return string(a.Verb)
}

// IntentFor returns the part of an item's intent that the rule alone determines, with all its opening actions.
func (s *Situation) IntentFor(k Key) Intent {
	intent := Intent{Key: k, Actions: s.Actions, Guard: s.Guard, Named: s.Watch.Queue.Names(k.Queue)}
	if s.Version >= 2 {
		intent.Version = s.Version
	}
	if s.checksService() {
		intent.MaxWait = s.MaxWait
	}
	return intent
}
