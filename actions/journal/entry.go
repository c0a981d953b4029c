package journal

import (
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// Entry is one line of the journal. The keys channel, item, attribute, left, unseen_by, observe, rules and incident are
// omitted when empty. All other keys are always present, and null means unknown. For a channel, queue is
// empty. For the queue manager itself, both channel and queue are empty.
type Entry struct {
	Time      time.Time `json:"time"`
	ID        string    `json:"id"`
	Attempt   int       `json:"attempt"`
	Situation string    `json:"situation"`
	QMgr      string    `json:"qmgr"`
	Queue     string    `json:"queue"`
	Channel   string    `json:"channel,omitempty"`
	// Item names any other kind of item, such as PROCESS(orders) or PROBE(NAME/ITEM).
	Item       string    `json:"item,omitempty"`
	Edge       rule.Edge `json:"edge"`
	Action     string    `json:"action"`
	By         string    `json:"by"`
	Before     *string   `json:"before"`
	After      *string   `json:"after"`
	Result     Result    `json:"result"`
	Reason     string    `json:"reason"`
	SeenBy     []string  `json:"seen_by"`
	Moved      int       `json:"moved"`
	Remaining  int       `json:"remaining"`
	DurationMS int64     `json:"duration_ms"`
	// Attribute is the attribute that the first value in Before and After belongs to. It is empty if
	// the action implies the attribute.
	Attribute string `json:"attribute,omitempty"`
	// Left counts, by reason, the messages that a redistribute run did not deliver to another
	// instance. It is nil for all other actions.
	Left *Left `json:"left,omitempty"`
	// UnseenBy lists the queue managers that do not see a lowering yet, and so still send messages to
	// this instance. SeenBy lists those that see it.
	UnseenBy []string `json:"unseen_by,omitempty"`
	// Observe is set in the lines of a rule that has `observe: true`.
	Observe bool `json:"observe,omitempty"`
	// Rules is set in the line that records a load of rules.
	Rules *RulesLoad `json:"rules,omitempty"`
	// Incident is set in a line with the result Noted.
	Incident *Incident `json:"incident,omitempty"`
}

// Result is the state of an attempt, as the journal spells it.
type Result string

// The results.
const (
	Started    Result = "started"
	Done       Result = "done"
	NoChange   Result = "no_change"
	Blocked    Result = "blocked"
	Failed     Result = "failed"
	Superseded Result = "superseded"
	Would      Result = "would"
	InDoubt    Result = "in_doubt"
	InTransit  Result = "in_transit" // moved messages have not reached another queue yet
	Loaded     Result = "loaded"     // rules were loaded; see RulesLoad
	Noted      Result = "noted"      // an incident began, changed or ended; see Incident
)
