package report

import (
	"fmt"
	"time"
)

// Version is the version of the format of a Part.
const Version = 1

// Period is the time that a report covers.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// ParsePeriod parses the beginning and the end of a period, using the function moment. A blank end means now.
// An error begins with the name of the invalid value.
func ParsePeriod(since, until string, now time.Time, moment func(text string, now time.Time) (time.Time, error)) (p Period, err error) {
	now = now.UTC().Truncate(time.Millisecond)
	if p.From, err = moment(since, now); err != nil {
		return p, fmt.Errorf("since: %w", err)
	}
	p.To = now
	if until != "" {
		if p.To, err = moment(until, now); err != nil {
			return p, fmt.Errorf("until: %w", err)
		}
	}
	if p.span().length() <= 0 {
		return p, fmt.Errorf("since: %s is not before the end of the report, %s", stamp(p.span().From), stamp(p.span().To))
	}
	return Period{p.From.UTC(), p.To.UTC()}, nil
}

func stamp(milli int64) string { return time.UnixMilli(milli).UTC().Format(time.RFC3339) }

func (p Period) span() Span { return Span{From: p.From.UnixMilli(), To: p.To.UnixMilli()} }

// Part is one daemon's contribution to a report. It must not be modified.
type Part struct {
	Version int    `json:"version"`
	QMgr    string `json:"qmgr"`
	Period
	// Progress is set only while the daemon is still reading, in percent. The part is then empty.
	Progress *int `json:"progress,omitempty"`
	// Sampled is the time for which the daemon has samples.
	Sampled []Span      `json:"sampled"`
	Queues  []PartQueue `json:"queues"`
	// Notes are the reasons why the part is incomplete, each with its remedy.
	Notes []string `json:"notes"`
	// Shortage explains why there are too few samples. It is ignored if another host has the missing samples.
	Shortage string `json:"shortage,omitempty"`
}

// Check rejects an answer that is not a part in a known format.
func (p *Part) Check() error {
	if p.Version != Version || p.QMgr == "" {
		return fmt.Errorf("the answer is not a report of version %d; use the same release of situationd on both sides", Version)
	}
	return nil
}

// CheckFrom is Check for the answer of a known queue manager.
func (p *Part) CheckFrom(qmgr string) error {
	if err := p.Check(); err != nil || p.QMgr == qmgr {
		return err
	}
	return fmt.Errorf("the report is for another queue manager, %.48q", p.QMgr)
}

// PartQueue is a local queue. All times are Unix milliseconds.
type PartQueue struct {
	Name     string   `json:"queue"`
	Type     string   `json:"type"`
	Clusters []string `json:"clusters,omitempty"`
	// Rule names the rule that lowers the queue or moves its messages. Acts is false if the rule or the
	// daemon only observes.
	Rule string `json:"rule,omitempty"`
	Acts bool   `json:"acts,omitempty"`
	// Instances has the local instance first. The timelines of the others come from the peers' reports.
	Instances []PartInstance `json:"instances"`
	// InstancesKnown is set if the cluster's repository confirmed that there is no further instance.
	InstancesKnown bool `json:"instances_known"`
	// Lowered and Would are the times at which the daemon lowered the local instance, or would have.
	Lowered []int64 `json:"lowered,omitempty"`
	Would   []int64 `json:"would,omitempty"`
	Moved   int     `json:"moved,omitempty"`
	// InDoubt counts the messages whose move has no recorded outcome.
	InDoubt int `json:"in_doubt,omitempty"`
	// Waits describes the local instance.
	Waits *PartWaits `json:"waits,omitempty"`
	// LoweredBefore is set if the priority is 0 and the daemon had lowered the instance when the period began.
	LoweredBefore bool `json:"lowered_before,omitempty"`
}

// PartWaits is the timeline of an instance's waits. In the sampled time outside its spans, no message was late.
type PartWaits struct {
	Longest int64 `json:"longest_ms"`
	// Late is the time in which a message had waited longer than max_wait.
	Late []Span `json:"late,omitempty"`
	// Unknown is the time without MONQ, or without a sample of the queue.
	Unknown []Span `json:"unknown,omitempty"`
}

// PartInstance is the timeline of an instance. In the sampled time outside its spans, it was served.
type PartInstance struct {
	QMgr string `json:"qmgr"`
	Definition
	Unserved []Span `json:"unserved,omitempty"`
	Unknown  []Span `json:"unknown,omitempty"`
}

// Definition has the attributes of an instance at the last sample that showed them.
type Definition struct {
	Seen      int64  `json:"seen"`     // the time of that sample
	Priority  int    `json:"clwlprty"` // unknownPriority if no sample showed it
	DefBind   string `json:"defbind,omitempty"`
	Triggered bool   `json:"triggered,omitempty"`
	// Rank, ChannelRank and ChannelPriority take precedence over Priority in the workload algorithm.
	Rank            int `json:"clwlrank,omitempty"`
	ChannelRank     int `json:"channel_clwlrank,omitempty"`
	ChannelPriority int `json:"channel_clwlprty,omitempty"`
	// GetDisabled, NoShare and Triggered are known only for a local instance.
	GetDisabled bool `json:"get_disabled,omitempty"`
	NoShare     bool `json:"noshare,omitempty"`
	Deleted     bool `json:"deleted,omitempty"`
	// NoMonQ names the local queue whose MONQ is off: the instance itself, or the base of an alias.
	NoMonQ string `json:"no_monq,omitempty"`
}

const unknownPriority = -1
