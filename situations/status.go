package situations

import (
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Status is a copy of the runner's data for the API and the command line.
type Status struct {
	QMgr       string
	Revision   string    // revision of the active rules
	Situations int       // number of situations that run here
	Observing  int       // how many of them only observe
	LoadedAt   time.Time // when these rules took effect
	SampledAt  time.Time // last good sample, zero before the first
	SampleErr  string    // why the last sample failed, empty if it did not
	// CommitErr is the reason why the last tick could not be stored, or empty. No action begins
	// while storing fails.
	CommitErr string
	Items     []ItemStatus // sorted by queue, then in the order of the rules
	// TooSlowAt is when a sample last came too late for an acting rule, or zero.
	TooSlowAt time.Time
}

// ItemStatus is one item of one situation.
type ItemStatus struct {
	Key      rule.Key
	Phase    Phase
	Verdict  formula.Verdict
	Since    time.Time      // time of the last change of the verdict
	Opened   time.Time      // when the item opened; zero if it is not open
	Values   map[string]any // attributes in the formula; nil for an unknown value
	Blind    bool           // unknown for three samples or more
	Flapping bool
	Acted    bool
	Observe  bool // the rule only observes
	// WarmsUp is set if the verdict is unknown only because a function such as CHANGE still lacks earlier samples.
	WarmsUp bool
	// OpeningRow is from the sample that opened the item. It is nil if that was before the start of the runner.
	OpeningRow *sample.Row
	// Alerting is set while the item has an open alert. That can begin later than the item opened.
	Alerting bool
	// LastActed is when an edge of the item was last dispatched, zero for never.
	LastActed time.Time
	// Disarmed is set if the rule's until key ended the item. It reopens only after its formula has been
	// false.
	Disarmed bool
	// Overruled is set if an operator has restored the item's values or cancelled its move in this outage.
	Overruled bool
	// Reapplies is set if the item acts again at the next sample, because a value was undone.
	Reapplies bool
	// UnreadSince is the first of the samples in a row at which an open formula had messages and no reader, or zero.
	UnreadSince time.Time
	// Suppressed are the actions that a maintenance window suppresses.
	Suppressed []rule.Action
	// Reason explains why the instance is not served. Only availability rules set it.
	Reason string
	// Doubtful is set if the instance counts as served, although messages have waited for about an interval and a
	// recent sample had no reader. A reader that polls looks the same as one that has just died.
	Doubtful bool
	// Service has the state of the instance. Only availability rules set it.
	Service ServiceStatus
	// Wait is how long the oldest message had waited for a reader at the last sample that showed it. Leftovers and
	// the time outside the served hours do not count. Only availability rules set it.
	Wait time.Duration
	// Summary is the summary of a custom rule, or else its formula with the values. It is empty for an inactive item.
	Summary string
}

// OpenAlert is an open item of a situation with an alert, as it is sent to Alertmanager. It is
// listed as long as it is open, even while its verdict is unknown.
type OpenAlert struct {
	Key         rule.Key
	Labels      map[string]string // identity: alertname, severity, qmgr, queue or channel, cluster and the rule's own
	Annotations map[string]string // summary, description, runbook_url, with names replaced
	StartsAt    time.Time
	Verdict     formula.Verdict
	Blind       bool
	Flapping    bool
}

// FlappingItem is an item whose condition changes too often.
type FlappingItem struct {
	Key   rule.Key
	Since time.Time
}

// BlindItem is an item that has been unknown for three samples or more. If the whole queue manager
// does not answer, there is a single BlindItem without situation and queue.
type BlindItem struct {
	Key   rule.Key
	Since time.Time
}
