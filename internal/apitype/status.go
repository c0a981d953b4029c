package apitype

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/sample"
)

// Status is the answer of /api/v1/status and of the command status. Unknown values are null.
type Status struct {
	QMgr  string `json:"qmgr"`
	Ready bool   `json:"ready"`
	// NotReady is the reason why the daemon is not ready, or empty.
	NotReady string `json:"not_ready"`
	// Standby is set if the queue manager is active on another host, and this daemon waits to take over.
	Standby bool `json:"standby"`
	// Waits is the reason why a daemon that is allowed to act does not, for example that another daemon holds the lease.
	Waits string `json:"waits,omitempty"`
	// Drained is left out unless a person has drained the queue manager.
	Drained *Drained `json:"drained,omitempty"`
	// SampleError is the reason why the last sample failed, or empty.
	SampleError string `json:"sample_error,omitempty"`
	// Pulse is left out if no queue needs a pulse, the connection has none, or the daemon does not act.
	Pulse *Pulse `json:"pulse,omitempty"`
	// Scrapes describes the requests for the metrics.
	Scrapes *Scrapes `json:"scrapes,omitempty"`
	// Refusal is the reason why the caller may not make changes, or empty. It is set only in a filtered status.
	Refusal string `json:"refusal,omitempty"`
	// Accepted is a one-line summary of the newest report of situationd accept, or "".
	Accepted string `json:"accepted"`
	Observe  bool   `json:"observe"`
	Rules    Rules  `json:"rules"`
	QMID     string `json:"qmid"` // "" before the first sample
	// Intents are the lowerings that this daemon plans or has just made. Other daemons of the
	// cluster read them before they lower.
	Intents []PlannedLowering `json:"intents"`
	Holds   []Held            `json:"holds"`   // holds that people have set
	Breaker []string          `json:"breaker"` // situations whose breaker is open
	// Warnings lists rules, alerts and files that have no effect.
	Warnings []Warning `json:"warnings"`
	// Slowdowns is left out on a quick queue manager.
	Slowdowns []Slowdown `json:"slowdowns,omitempty"`
	// SilentPeers lists the peers whose last poll failed.
	SilentPeers []SilentPeer `json:"silent_peers,omitempty"`
	// StalledChannels lists the cluster channels for which messages have waited too long, worst first.
	StalledChannels []StalledChannel `json:"stalled_channels,omitempty"`
	// Attention summarizes the problems that need a person, regardless of the filter.
	Attention *Attention `json:"attention,omitempty"`
	// Checks are the findings of situationd doctor. The list is empty while the daemon works normally.
	Checks []Check `json:"checks"`
	// DeadLetters are the causes of messages on the dead-letter queue, the most frequent
	// first.
	DeadLetters []DeadLetters `json:"dead_letters"`

	// Protection has the verdict on the local instance of each watched queue that a rule lowers or drains, or that is
	// in a cluster. /api/v1/queues has the verdict on the whole queue.
	Protection []Protection `json:"protection"`

	// Records are no part of the answer. The commands add them for their tables.
	Records []*QueueRecord `json:"-"`

	Items  []Item  `json:"items"`
	Queues []Queue `json:"queues"`
	Jobs   []Job   `json:"jobs"`
	// Protocol numbers the abilities of the daemon's API.
	Protocol Protocol `json:"protocol,omitempty"`
}

// Scrapes describes the requests for the metrics on the daemon's port.
type Scrapes struct {
	// Seen is set if there was one since the daemon's start.
	Seen bool `json:"seen"`
	// PauseS is the time in seconds since the last one, or else since that start.
	PauseS int `json:"pause_s"`
}

// DeadLetters counts the messages on a dead-letter queue that have the same cause.
type DeadLetters struct {
	Queue     string `json:"queue"`  // the dead-letter queue
	Reason    string `json:"reason"` // such as MQRC_Q_FULL (2053)
	DestQueue string `json:"dest_queue"`
	DestQMgr  string `json:"dest_qmgr"`
	From      string `json:"from"`    // the queue manager where they were put; "" if unknown
	Program   string `json:"program"` // the program that put them
	Count     int    `json:"count"`   // among the first 1,000 messages of the queue
}

// Check is one requirement of the daemon. Its State is ok, missing, warning or unknown.
type Check struct {
	State CheckState `json:"state"`
	Check string     `json:"check"`
	Text  string     `json:"text"`
	Fix   string     `json:"fix"` // the command or setting that fixes it, or empty
	// Queues are all queues that the check is about. Text names only the first few.
	Queues []string `json:"queues,omitempty"`
}

// PlannedLowering is a lowering that a daemon plans.
type PlannedLowering struct {
	QMgr  string `json:"qmgr"`
	QMID  string `json:"qmid"`
	Queue string `json:"queue"`
}

// Rules describes the rules in force. Error is the reason why the last reload failed.
type Rules struct {
	Revision   string    `json:"revision"`
	LoadedAt   time.Time `json:"loaded_at"`
	Situations int       `json:"situations"`
	Error      string    `json:"error"`
	// Observing is how many of the situations only observe.
	Observing int `json:"observing"`
}

// Item is one item of one situation.
type Item struct {
	Situation string         `json:"situation"`
	QMgr      string         `json:"qmgr"`
	Queue     string         `json:"queue"`
	Channel   string         `json:"channel,omitempty"` // for a channel, queue is empty; for the queue manager, both are empty
	Other     string         `json:"item,omitempty"`    // PROCESS(NAME) or PROBE(NAME/ITEM); queue and channel are empty then
	State     ItemState      `json:"state"`             // inactive, pending, open, recovering
	Verdict   Verdict        `json:"verdict"`           // true, false, hold, unknown, gone
	Since     *time.Time     `json:"since"`
	Values    map[string]any `json:"values"`
	Held      []string       `json:"held"`
	Flapping  bool           `json:"flapping"`
	Intent    string         `json:"intent"`
	// LastReader is left out for an inactive item, and if no sample showed a reader.
	LastReader *LastReader `json:"last_reader,omitempty"`
	// Observe is set if the rule only observes. Intent and Held then describe what it would do.
	Observe bool `json:"observe,omitempty"`
	// WarmsUp is set if the verdict is unknown only because a function such as CHANGE still lacks earlier samples.
	WarmsUp bool `json:"warms_up,omitempty"`
	ServiceStatus
}

// Name returns the item's name as holds, tests and commands use it.
func (i *Item) Name() string { return itemName(i.QMgr, i.Queue, i.Channel, i.Other) }

// itemName returns other if it is set, or else CHANNEL(NAME), the queue's name or QMGR(NAME).
func itemName(qmgr, queue, channel, other string) string {
	switch {
	case other != "":
		return other
	case channel != "":
		return sample.ChannelItem(channel).String()
	case queue != "":
		return queue
	}
	return sample.QMgrItem(qmgr).String()
}

// Queue is one instance of a queue. Unknown values are null.
type Queue struct {
	Queue    string      `json:"queue"`
	Cluster  string      `json:"cluster"`
	QMgr     string      `json:"qmgr"`
	Source   QueueSource `json:"source"` // own, peer, repository
	IPProcs  *int        `json:"IPPROCS"`
	OPProcs  *int        `json:"OPPROCS"`
	CurDepth *int        `json:"CURDEPTH"`
	Put      *string     `json:"PUT"`
	ClwlRank *int        `json:"CLWLRANK"`
	ClwlPrty *int        `json:"CLWLPRTY"`
	AgeS     float64     `json:"age_s"`
	// LastReader is set for a local instance without a reader, if a sample showed one.
	LastReader *LastReader `json:"last_reader,omitempty"`
	ServiceStatus
}

// QueueSource is the origin of an instance's values.
type QueueSource string

// The sources.
const (
	SourceOwn        QueueSource = "own"        // this daemon's sample of its queue manager
	SourcePeer       QueueSource = "peer"       // the report of the instance's daemon
	SourceRepository QueueSource = "repository" // the cluster's repository
)

// Pulse describes the inquiry for queues without a reader that the daemon sends between its samples.
type Pulse struct {
	// Running is false while the warning NoPulse gives the reason.
	Running bool `json:"running"`
	Queues  int  `json:"queues"`
	// Names has the exact or generic name of each command.
	Names []string `json:"names"`
}

// Sampled returns a pointer to an attribute's value, or nil if the row lacks that attribute.
func Sampled[T any](row *sample.Row, attribute string, value T) *T {
	if slices.Contains(row.Missing, attribute) {
		return nil
	}
	return &value
}

// Job is a run that is moving messages.
type Job struct {
	Queue     string           `json:"queue"`
	QMgr      string           `json:"qmgr"`
	Moved     int              `json:"moved"`
	Remaining int              `json:"remaining"`
	Rate      float64          `json:"rate"`
	State     actions.RunState `json:"state"`
	Skipped   SkipCounts       `json:"skipped"`
	By        string           `json:"by"` // rule, or the person who requested the run
	// Left counts all messages that did not reach another instance, by reason.
	Left journal.Left `json:"left"`
	// ByHand is the command that moves the backed-out messages, if the run left any.
	ByHand string `json:"by_hand,omitempty"`
}

// SilentPeer is a peer that gives no valid answer.
type SilentPeer struct {
	QMgr    string `json:"qmgr,omitempty"` // "" for a peer that is listed by URL and has never answered
	Address string `json:"address"`
	Error   string `json:"error"` // the address and the cause
}

// Slowdown describes values that the daemon reads less often than its rules ask, so that they delay no rescue.
type Slowdown struct {
	Text string `json:"text"`
	// Fix is left out if there is nothing to mend.
	Fix string `json:"fix,omitempty"`
}
