package apitype

import (
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// QueuesPath is the route of the records.
const QueuesPath = "/api/v1/queues"

// QueueStatus is the state of a queue now. It is "" for a queue that no rule watches.
type QueueStatus string

// The statuses.
const (
	QueueCritical QueueStatus = "critical" // messages are late, or a person is needed
	QueueWarning  QueueStatus = "warning"  // any other open fault
	QueueUnknown  QueueStatus = "unknown"
	QueueOK       QueueStatus = "ok"
)

// QueueStatuses lists the statuses, worst first.
var QueueStatuses = []QueueStatus{QueueCritical, QueueWarning, QueueUnknown, QueueOK}

// QueueProtection states whether a queue would survive one more failed reader. It is "" for a queue without a cluster,
// unless a rule tries to protect it.
type QueueProtection string

// The words for protection.
const (
	NotProtected      QueueProtection = "unprotected"
	ProtectionUnknown QueueProtection = "unknown"
	PartlyProtected   QueueProtection = "partly"
	Protected         QueueProtection = "protected"
)

// QueueProtections lists the words for protection, worst first.
var QueueProtections = []QueueProtection{NotProtected, ProtectionUnknown, PartlyProtected, Protected}

// Phrase returns the protection in the words that follow "the queue is".
func (p QueueProtection) Phrase() string {
	switch p {
	case PartlyProtected:
		return "partly protected"
	case ProtectionUnknown:
		return "of unknown protection"
	default:
		return string(p)
	}
}

// ProtectionReason is a common reason for a queue's protection, in a few words.
type ProtectionReason string

// The reasons.
const (
	ReasonNoReader     ProtectionReason = "no reader"
	ReasonNoSpare      ProtectionReason = "no spare reader"
	ReasonOnHold       ProtectionReason = "on hold"
	ReasonOutsideHours ProtectionReason = "outside its hours"
	ReasonOnlyObserved ProtectionReason = "only observed"
	ReasonNoRule       ProtectionReason = "no rule"
	ReasonNoAnswer     ProtectionReason = "no answer"
	ReasonByFormula    ProtectionReason = "by a formula"
)

// Note returns the reason as it follows a word for protection, or "".
func (r ProtectionReason) Note() string {
	if r == "" {
		return ""
	}
	return " (" + string(r) + ")"
}

// ReaderState is the state of the readers of one instance.
type ReaderState string

// The states of readers.
const (
	ReaderOK      ReaderState = "ok"
	ReaderSlow    ReaderState = "slow"
	ReaderStalled ReaderState = "stalled"
	ReaderFailing ReaderState = "failing" // it crashes, rejects its messages, or may not get them
	ReaderNone    ReaderState = "none"
	ReaderUnknown ReaderState = "unknown"
)

// Place is a queue manager with the address of its console.
type Place struct {
	QMgr string `json:"qmgr"`
	// Console is "" for the daemon that shows the site, and if no console answers.
	Console string `json:"console"`
	Local   bool   `json:"-"`
}

// QueueRecord is the verdict on one queue of the site. Every page and command prints it. Unknown values are null.
type QueueRecord struct {
	Queue string `json:"queue"`
	// Status is critical, warning, unknown or ok. It is "" if no rule watches the queue.
	Status QueueStatus `json:"status"`
	// Protection is unprotected, unknown, partly or protected. It is "" for a queue without a cluster.
	Protection QueueProtection `json:"protection"`
	// Reason is no reader, no spare reader, on hold, outside its hours, only observed, no rule, no answer or by a formula.
	// It is left out for any other finding.
	Reason ProtectionReason `json:"reason,omitempty"`
	// Detail explains the protection, and Fix is the step that improves it.
	Detail string `json:"detail,omitempty"`
	Fix    string `json:"fix,omitempty"`
	// Guarded is set if a rule lowers an instance or moves its messages, or would if it did not only observe.
	Guarded  bool     `json:"guarded"`
	Clusters []string `json:"clusters,omitempty"`
	Rules    []string `json:"rules,omitempty"`
	// Messages and Readers are sums over the instances. Messages includes the last depth of a silent member.
	Messages *int `json:"messages"`
	Readers  *int `json:"readers"`
	// SumsArePartial is set if some instance does not report these numbers now.
	SumsArePartial bool `json:"sums_are_partial"`
	// MaxWaitS is the shortest max_wait of any instance, in seconds.
	MaxWaitS *float64 `json:"max_wait_s"`
	// Hours has the served hours of its rule, as written. It is left out if readers are always expected.
	Hours string `json:"hours,omitempty"`
	// WaitS is the longest known wait in seconds, on an instance or for a channel. WaitsAt names that place.
	WaitS   *float64 `json:"wait_s"`
	WaitsAt string   `json:"waits_at"`
	// WaitIsPartial is set if the wait on some instance is unknown.
	WaitIsPartial bool `json:"wait_is_partial"`
	// Instances is sorted worst first.
	Instances []InstanceRecord `json:"instances"`

	// Condition is the worst one among the instances, and among the channels for which messages of the queue wait.
	Condition Condition `json:"condition"`
	// ByFormula is set if only formulas protect the queue on some member. They may miss a reader that hangs.
	ByFormula bool `json:"by_formula,omitempty"`
	// Gap is the finding behind Protection, on the queue manager GapOn. Both are left out for a protected queue.
	Gap   *Gap   `json:"gap,omitempty"`
	GapOn string `json:"gap_on,omitempty"`
	// Hold describes a hold on some instance, with the command that ends it. It is left out without one.
	Hold *Gap `json:"hold,omitempty"`
}

// InstanceRecord is one instance of a QueueRecord.
type InstanceRecord struct {
	Place
	Status    QueueStatus `json:"status"`
	Condition Condition   `json:"condition"`
	// Reader is ok, slow, stalled, failing, none or unknown.
	Reader ReaderState `json:"reader"`
	// State describes the instance in a few words, such as "no reader, lowered".
	State   string `json:"state"`
	Depth   *int   `json:"CURDEPTH"`
	Readers *int   `json:"IPPROCS"`
	Lowered bool   `json:"lowered,omitempty"`
	Drained bool   `json:"drained,omitempty"`
	// LastDepth and LastSampled come from the last report of a silent member. They are left out without one.
	LastDepth   *int      `json:"last_depth,omitempty"`
	LastSampled time.Time `json:"last_sampled,omitzero"`
}

// Lacks reports whether no reader takes the messages.
func (r ReaderState) Lacks() bool { return r == ReaderNone || r == ReaderStalled || r == ReaderFailing }

// ProtectionText returns the protection with its reason, such as "unprotected (on hold)".
func (q *QueueRecord) ProtectionText() string { return string(q.Protection) + q.Reason.Note() }

// Sum formats Messages or Readers, or returns "". A question mark follows a partial sum.
func (q *QueueRecord) Sum(n *int) string {
	switch {
	case n == nil:
		return ""
	case q.SumsArePartial:
		return wording.Number(*n) + "?"
	}
	return wording.Number(*n)
}

// MaxWait formats max_wait as a rule states it, or returns "".
func (q *QueueRecord) MaxWait() string { return formatSeconds(q.MaxWaitS, time.Millisecond) }

// LongestWait formats the longest wait like max_wait. A question mark follows it if another may be longer.
func (q *QueueRecord) LongestWait() string {
	text := formatSeconds(q.WaitS, time.Second)
	switch {
	case q.WaitS == nil, !q.WaitIsPartial:
		return text
	case *q.WaitS < 1: // it would read as no wait
		return ""
	}
	return text + "?"
}

func formatSeconds(s *float64, unit time.Duration) string {
	if s == nil {
		return ""
	}
	return yamlfile.FormatDuration(time.Duration(*s * float64(time.Second)).Round(unit))
}

// maxShownInstances limits the instances that a row shows.
const maxShownInstances = 8

// Shown returns the worst instances, as many as fit a row.
func (q *QueueRecord) Shown() []InstanceRecord {
	return q.Instances[:min(len(q.Instances), maxShownInstances)]
}

// Rest counts the instances that Shown leaves out, or returns "".
func (q *QueueRecord) Rest() string {
	if n := len(q.Instances) - maxShownInstances; n > 0 {
		return "and " + wording.Number(n) + " more"
	}
	return ""
}

// QueueCounts counts the queues of the site by status, and by protection.
type QueueCounts struct {
	Status     map[QueueStatus]int     `json:"status"`
	Protection map[QueueProtection]int `json:"protection"`
}
