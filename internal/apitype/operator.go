package apitype

import (
	"time"

	"github.com/situationd/situationd/actions/decide"
)

// HoldRequest stops all actions on a queue, or on the queues that match a pattern.
type HoldRequest struct {
	Queue  string `json:"queue"`
	Reason string `json:"reason"`
	For    string `json:"for"` // a duration; "" holds until a release
	// AllowRestore lets lowered instances come back during the hold.
	AllowRestore bool `json:"allow_restore,omitempty"`
}

// ReleaseRequest ends the holds on a queue name or pattern, or resets the breaker of a situation.
type ReleaseRequest struct {
	Queue     string `json:"queue"`
	Situation string `json:"situation"`
	// Reason selects the holds with exactly this reason. Blank selects all.
	Reason string `json:"reason,omitempty"`
	// Since selects only the hold with exactly this name that began at this time.
	Since *time.Time `json:"since,omitempty"`
}

// RevertRequest selects the queue to restore, or all queues.
type RevertRequest struct {
	Queue  string `json:"queue"`
	All    bool   `json:"all"`
	Reason string `json:"reason"` // for the journal
}

// Held is a hold that a person has set.
type Held struct {
	Queue  string     `json:"queue"`
	By     string     `json:"by"`
	Reason string     `json:"reason"`
	Since  time.Time  `json:"since"`
	Until  *time.Time `json:"until"` // null if the hold lasts until a release
	// AllowRestore is set if lowered instances may come back during the hold.
	AllowRestore bool `json:"allow_restore,omitempty"`
	// Shared is set if the hold has a record in the queue manager, so that it counts for all its daemons.
	Shared bool `json:"shared,omitempty"`
	// Note is a remark for the person who set the hold, or empty.
	Note string `json:"note,omitempty"`
	// Unwatched is set, for the person who set the hold, if no rule of the daemon watches the name.
	Unwatched bool `json:"unwatched,omitempty"`
}

// Released lists the holds that ended.
type Released struct {
	Holds []Held `json:"holds"`
	// Remaining lists all holds of the daemon that are still in force.
	Remaining []Held `json:"remaining,omitempty"`
}

// LoweredItem is one attribute value that keeps messages away from an instance.
type LoweredItem struct {
	QMgr      string     `json:"qmgr"`
	Queue     string     `json:"queue"`
	Channel   string     `json:"channel,omitempty"` // for a channel, queue is empty; for the queue manager, both are empty
	Attribute string     `json:"attribute"`
	Value     string     `json:"value"`
	Before    *string    `json:"before"` // the value that will be restored; null if the daemon did not change it
	Situation string     `json:"situation"`
	Action    string     `json:"action"`
	ID        string     `json:"id"` // the id of its lines in the journal
	Since     *time.Time `json:"since"`
	// By is rule, program (run by a rule) or other.
	By Lowerer `json:"by"`
	// Back says how the value will be restored:
	//   - "clear": by its rule, when the situation clears
	//   - "edge": by an action of another rule, or by revert
	//   - "nobody": not automatically
	//   - "would": there is nothing to restore, because the daemon only observes
	Back Restoration `json:"back"`
}

// Lowerer is the origin of a lowered value.
type Lowerer string

// The values of LoweredItem.By.
const (
	ByRule    Lowerer = "rule"
	ByProgram Lowerer = "program"
	ByOther   Lowerer = "other"
)

// Restoration is the way in which a lowered value will be restored.
type Restoration string

// The values of LoweredItem.Back, which explains them.
const (
	BackClear  Restoration = "clear"
	BackEdge   Restoration = "edge"
	BackNobody Restoration = "nobody"
	BackWould  Restoration = "would"
)

// Lowered is the answer of /api/v1/lowered.
type Lowered struct {
	Lowered []LoweredItem `json:"lowered"`
}

// Reverted lists the restored values, and those that are not restored yet.
type Reverted struct {
	Reverted []LoweredItem `json:"reverted"`
	Left     []LoweredItem `json:"left"`
	Reason   string        `json:"reason"` // the reason why some values are not restored yet
}

// Explanation explains the state of one item.
type Explanation struct {
	Situation string     `json:"situation"`
	QMgr      string     `json:"qmgr"`
	Queue     string     `json:"queue"`
	Channel   string     `json:"channel,omitempty"`
	Other     string     `json:"item,omitempty"` // as in status
	State     ItemState  `json:"state"`
	Verdict   Verdict    `json:"verdict"`
	Since     *time.Time `json:"since"`
	Opened    *time.Time `json:"opened"`
	Sampled   *time.Time `json:"sampled"`
	// Next is when the situation is evaluated next. The formula's result is from the newest sample,
	// which another rule may have requested.
	Next     *time.Time        `json:"next_sample"`
	Formula  ExplainedFormula  `json:"formula"`
	Recovery *ExplainedFormula `json:"recovery"`
	// Progress is the time or the samples still needed for the next state; "" if no change is pending.
	Progress string        `json:"progress"`
	Acted    *time.Time    `json:"acted"` // the time of the last edge
	Intent   string        `json:"intent"`
	Held     []ExplainHold `json:"held"`
	Failure  string        `json:"failure"` // of the last attempt
	Remarks  []string      `json:"remarks"`
	Lowered  []LoweredItem `json:"lowered"`
	// Observe is set if the rule only observes.
	Observe bool `json:"observe,omitempty"`
	// WarmsUp is set if the verdict is unknown only because a function such as CHANGE still lacks earlier samples.
	WarmsUp bool `json:"warms_up,omitempty"`
	// LastReader is left out if no sample showed a reader.
	LastReader *LastReader `json:"last_reader,omitempty"`
	ServiceStatus
	// Others lists the other instances with which an availability rule compares this one.
	Others []InstanceService `json:"other_instances,omitempty"`
}

// ExplainedFormula is a condition with the result of each part.
type ExplainedFormula struct {
	Text   string         `json:"text"`
	Result Verdict        `json:"result"`
	Parts  []ExplainedTip `json:"parts"`
}

// ExplainedTip is one comparison, both as written and with values in place of the names.
type ExplainedTip struct {
	Text   string  `json:"text"`
	Values string  `json:"values"`
	Result Verdict `json:"result"`
}

// ExplainHold is a guard that holds an action, with the reason.
type ExplainHold struct {
	Guard  decide.Code `json:"guard"`
	Reason string      `json:"reason"`
}

// Name returns the item's name as holds, tests and commands use it.
func (l *LoweredItem) Name() string { return itemName(l.QMgr, l.Queue, l.Channel, "") }

// Name returns the item's name as holds, tests and commands use it.
func (x *Explanation) Name() string { return itemName(x.QMgr, x.Queue, x.Channel, x.Other) }
