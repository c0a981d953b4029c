package httpapi

import "time"

// WatchesNothing is the code of warnings about a situation without items.
const WatchesNothing = "watches-nothing"

// RestartNeeded is the code of the warning that the daemon file has changed since the start.
const RestartNeeded = "restart-needed"

// The codes of warnings about files that the daemon reads while it runs.
const (
	BadMembers   = "bad-members"
	BadWebConfig = "bad-web-config"
)

// CertificateExpires is the code of the warning that a certificate of the daemon's port expires soon, or has expired.
const CertificateExpires = "certificate-expires"

// UnseenChange is the code of warnings about a change that a member of the cluster has not confirmed.
// In these warnings, Since is the time of the change.
const UnseenChange = "unseen-change"

// The codes of warnings that need a person.
const (
	BadRecord             = "bad-record"              // a record in the queue manager cannot be used
	LoweredWhileObserving = "lowered-while-observing" // no daemon will restore a lowered value
	RuleCannotAct         = "rule-cannot-act"         // a program or command of a rule cannot run
	OldDrain              = "old-drain"               // the queue manager runs, and has been drained for hours
	Marooned              = "marooned"                // messages wait on a queue manager that cannot be reached
)

// The codes of warnings about the protection of queues.
const (
	Starved        = "starved"          // a served instance gets no messages because of its priority
	NotPrepared    = "not-prepared"     // the daemon cannot prepare its instance again
	RuleMissing    = "rule-missing"     // a daemon lacks a stored rule
	Unwatched      = "unwatched"        // messages wait on the instance of such a daemon
	BadStoredRules = "bad-stored-rules" // the file of stored rules is damaged or gone
)

// Warning reports a setting that looks fine but has no effect, such as a rule that matches no queue.
type Warning struct {
	Code      string    `json:"code"`
	Situation string    `json:"situation"` // empty if the warning is not about a situation
	Text      string    `json:"text"`
	Since     time.Time `json:"since"`
}

// Same reports whether two warnings are equal, apart from Since.
func (w *Warning) Same(o *Warning) bool {
	return w.Code == o.Code && w.Situation == o.Situation && w.Text == o.Text
}
