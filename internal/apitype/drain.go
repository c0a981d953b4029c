package apitype

import (
	"fmt"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/internal/util/wording"
)

// DrainTimeout limits one request about a drain. No request waits for queues to become empty.
const DrainTimeout = 90 * time.Second

// DrainRequest is the body of the requests that change a drain.
type DrainRequest struct {
	// Force overrides DrainState.Risks, and the waits that a sender can prolong.
	Force  bool   `json:"force"`
	Reason string `json:"reason"` // for the journal
	// Except has the names and patterns of the queues and inbound channels that do not count.
	Except []string `json:"except,omitempty"`
	// Empty also waits until the queues outside the clusters are empty, for a queue manager that will not come back.
	Empty bool `json:"empty,omitempty"`
	// TimeoutS is how long the caller waits in all. The verdict's own waits take at most half of it. 0 sets no limit.
	TimeoutS float64 `json:"timeout_s,omitempty"`
}

// Limits of a DrainRequest.
const (
	maxDrainExcepts = 1000
	maxDrainTimeout = 24 * time.Hour // a longer one has the same effect
)

// queuePattern matches the name of a queue, with wildcards.
var queuePattern = regexp.MustCompile(`^[A-Za-z0-9._/%*?]{1,48}$`)

// Timeout returns TimeoutS.
func (r *DrainRequest) Timeout() time.Duration {
	return time.Duration(min(r.TimeoutS, maxDrainTimeout.Seconds()) * float64(time.Second))
}

// Check returns an error for a value that makes no sense.
func (r *DrainRequest) Check() error {
	if r.TimeoutS < 0 || math.IsNaN(r.TimeoutS) {
		return fmt.Errorf("%w: timeout_s must be a number of seconds, not %v", ErrBadRequest, r.TimeoutS)
	}
	if len(r.Except) > maxDrainExcepts {
		return fmt.Errorf("%w: except has more than %d names; use a pattern such as 'REPLY.*'", ErrBadRequest, maxDrainExcepts)
	}
	for _, name := range r.Except {
		if !queuePattern.MatchString(name) {
			return fmt.Errorf("%w: except takes the name of a queue, or a pattern such as 'REPLY.*', not %.60q", ErrBadRequest, name)
		}
	}
	return nil
}

// Query returns the request as the parameters of GET /api/v1/drain.
func (r *DrainRequest) Query() string {
	return url.Values{"force": {strconv.FormatBool(r.Force)}, "except": r.Except, "timeout_s": {fmt.Sprint(r.TimeoutS)}}.Encode()
}

// Drained describes the drain of a queue manager.
type Drained struct {
	By    string    `json:"by"` // "" if unknown
	Since time.Time `json:"since"`
	// Clusters lists the clusters in which the drain made the suspension, and which an undo resumes.
	Clusters []string `json:"clusters"`
	// Active lists the clusters in which the queue manager is not suspended, for example after a RESUME QMGR.
	Active []string `json:"active"`
	// Lowered lists the queues that the drain has lowered.
	Lowered []string `json:"lowered,omitempty"`
}

// Summary describes the drain in a few words.
func (d *Drained) Summary() string {
	text := "drained"
	if d.By != "" {
		text += " by " + d.By
	}
	text += " since " + d.Since.Format(time.RFC3339)
	if len(d.Active) > 0 {
		text += ", but not suspended in " + wording.Series(d.Active)
	}
	return text
}

// DrainedOf converts a drain. It returns nil for nil.
func DrainedOf(d *actions.Drain) *Drained {
	if d == nil {
		return nil
	}
	return &Drained{By: d.By, Since: d.Since.UTC(), Clusters: append([]string{}, d.Clusters...), Active: append([]string{}, d.Active...), Lowered: d.Queues}
}

// DrainState shows how far a queue manager is from a safe stop.
type DrainState struct {
	QMgr    string   `json:"qmgr"`
	Drained *Drained `json:"drained"` // null unless a drain has begun
	// Clusters lists all clusters of the queue manager, and Active those in which it is not suspended.
	Clusters []string `json:"clusters"`
	Active   []string `json:"active"`
	// Refusal is the reason why this daemon cannot drain, even with force, or "".
	Refusal string `json:"refusal"`
	// Safe is the verdict: the queue manager may stop now.
	Safe bool `json:"safe"`
	// Risks lists the reasons not to begin: after the stop, a queue or a cluster might not work.
	Risks []DrainNote `json:"risks"`
	// Remaining lists the cluster queues and transmission queues that have messages of applications.
	Remaining []DrainRemainder `json:"remaining"`
	// Waiting lists the other reasons not to stop yet.
	Waiting []DrainNote `json:"waiting"`
	// Overridden lists the findings that do not count because of DrainRequest.Force.
	Overridden []DrainNote `json:"overridden"`
	// Notes lists the findings that do not affect the verdict.
	Notes []DrainNote `json:"notes"`
	// Senders lists the empty queues on which messages may still arrive despite the suspension.
	Senders []DrainNote `json:"senders"`
	// Unchecked lists the members whose readers and channels are unknown.
	Unchecked []DrainUnchecked `json:"unchecked"`
	// Protocol numbers the abilities of the daemon's API.
	Protocol Protocol `json:"protocol,omitempty"`
}

// NewDrainState returns a state whose lists are empty, not null.
func NewDrainState(qmgr string) DrainState {
	return DrainState{
		QMgr: qmgr, Clusters: []string{}, Active: []string{}, Risks: []DrainNote{}, Remaining: []DrainRemainder{}, Waiting: []DrainNote{},
		Overridden: []DrainNote{}, Notes: []DrainNote{}, Senders: []DrainNote{}, Unchecked: []DrainUnchecked{}, Protocol: CurrentProtocol,
	}
}

// DrainNote is a finding on one queue, or on the queue manager if Queue is "".
type DrainNote struct {
	Queue string    `json:"queue"`
	Text  string    `json:"text"`
	Code  DrainCode `json:"code,omitempty"`
	// Channel is set for a channel from outside the cluster.
	Channel string `json:"channel,omitempty"`
	// Protected is set for a risk of a queue that a rule protects.
	Protected bool `json:"protected,omitempty"`
	// Passing is set for a risk that should end by itself, such as a channel that retries.
	Passing bool `json:"passing,omitempty"`
}

// DrainCode is the kind of a DrainNote.
type DrainCode string

// The kinds of findings.
const (
	DrainUnserved   DrainCode = "unserved"   // no other instance can take over
	DrainNoChannel  DrainCode = "no_channel" // a sender's channel to the served instances is not usable
	DrainNoRoute    DrainCode = "no_route"   // a sender would choose another instance
	DrainRepository DrainCode = "repository"
	DrainUnreadable DrainCode = "unreadable"
	DrainWatching   DrainCode = "watching" // the suspension is too recent
	DrainArriving   DrainCode = "arriving"
	DrainAtSender   DrainCode = "at_sender" // messages wait on a sender's transmission queue
	DrainLowering   DrainCode = "lowering"
	DrainUninformed DrainCode = "uninformed" // a stop might raise an alert
	DrainIdle       DrainCode = "idle"
	DrainInDoubt    DrainCode = "in_doubt"
	DrainInbound    DrainCode = "inbound" // a channel from outside the cluster brings messages
	DrainExcepted   DrainCode = "excepted"
	DrainStays      DrainCode = "stays"       // a queue outside the clusters has messages
	DrainOnlyReader DrainCode = "only_reader" // or a reader, which no other member can replace
)

// DrainUnchecked is a member that has given no fresh answer.
type DrainUnchecked struct {
	QMgr string `json:"qmgr"`
	Why  string `json:"why"`
}

// DrainRemainder is a queue that is not empty.
type DrainRemainder struct {
	Queue       string `json:"queue"`
	Depth       *int   `json:"depth"` // null if unknown
	Uncommitted bool   `json:"uncommitted"`
	Why         string `json:"why"`
}

// DrainUndone is the result of an undo.
type DrainUndone struct {
	QMgr       string   `json:"qmgr"`
	WasDrained bool     `json:"was_drained"`
	Resumed    []string `json:"resumed"` // clusters
	// Suspended lists the clusters in which a person or a rule has suspended the queue manager.
	Suspended []string `json:"suspended"`
	// Lowered lists the queues that stay lowered until their rules find them served.
	Lowered []string `json:"lowered,omitempty"`
}

// PeerDrainView is the answer of /api/v1/peer/drain: a fresh look for the daemon of a member that is being drained.
type PeerDrainView struct {
	// Status describes the local instances of the requested queues.
	Status PeerStatus `json:"status"`
	// Returning is set for a short time after the undo of a drain here.
	Returning bool `json:"returning"`
	// Successors has a key for each queue of which this queue manager knows the member's instance. The value lists the
	// queue managers that would get its messages once the member has stopped.
	Successors map[string][]string `json:"successors"`
	// Down lists the cluster channels that are neither running nor inactive.
	Down []PeerChannel `json:"down,omitempty"`
	// Waiting lists the queues for which messages wait to be sent to the member.
	Waiting []string `json:"waiting,omitempty"`
	// Unreadable lists the transmission queues on which further messages may wait for a channel to the member that is down.
	Unreadable []string `json:"unreadable,omitempty"`
	// SeesActive lists the clusters in which the member does not appear as suspended here.
	SeesActive []string `json:"sees_active,omitempty"`
	// InboundFrom lists the queue managers that are connected here by a channel outside the cluster.
	InboundFrom []string `json:"inbound_from,omitempty"`
	// AwaitsDrain is set if this daemon would take the member's silence for a failure.
	AwaitsDrain bool `json:"awaits_drain"`
}

// PeerChannel is a cluster channel to a queue manager.
type PeerChannel struct {
	QMgr    string `json:"qmgr"`
	Channel string `json:"channel"`
	State   string `json:"state"`
	// Fault is set for an inactive channel that has failed its last ping. Its State is then STOPPED.
	Fault string `json:"fault,omitempty"`
}

// PeerDrain is the stage of a drain that a daemon reports to its peers.
type PeerDrain string

// The stages of a drain.
const (
	DrainAnnounced PeerDrain = "announced" // not suspended in all clusters
	DrainInEffect  PeerDrain = "suspended"
)

// String returns the note with its queue.
func (n DrainNote) String() string {
	if n.Queue == "" {
		return n.Text
	}
	return n.Queue + ": " + n.Text
}

// Obstacle returns the reason why a drain must not begin, or "".
func (s *DrainState) Obstacle(force bool) string {
	if s.Refusal != "" || force || len(s.Risks) == 0 {
		return s.Refusal
	}
	more := ""
	if n := len(s.Risks) - 1; n > 0 {
		more = " (and " + wording.Count(n, "more risk") + ")"
	}
	first := s.Risks[max(slices.IndexFunc(s.Risks, func(n DrainNote) bool { return !n.Passing }), 0)]
	if first.Channel != "" {
		return s.QMgr + " must not stop: " + first.Text + more + "; reroute the messages that use this channel, and stop the channel, or add --except " + first.Channel
	}
	if first.Queue == "" {
		return s.QMgr + " must not stop: " + first.Text + more + "; fix that, or add --force"
	}
	flag := "--except " + first.Queue
	if first.Protected {
		flag = "--force"
	}
	return "not every cluster queue of " + s.QMgr + " is known to be served elsewhere: " + first.String() + more + "; fix that, or add " + flag
}

// IsObstaclePassing reports whether everything that forbids the drain should end by itself.
func (s *DrainState) IsObstaclePassing() bool {
	return s.Refusal == "" && !slices.ContainsFunc(s.Risks, func(n DrainNote) bool { return !n.Passing })
}
