package incident

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/util/wording"
)

// Symptom is one fault of one object, as a daemon has seen it.
type Symptom struct {
	// Kind is readers, rule, connection, daemon, channel, or the code of another problem.
	Kind string `json:"kind"`
	// Level is needs_you, warning, pending, handled or standing.
	Level Level `json:"level"`
	// QMgr has the fault. For a channel it is the queue manager to which the channel leads.
	QMgr string `json:"qmgr"`
	// SeenFrom is the reporting queue manager, unless that is QMgr.
	SeenFrom string `json:"seen_from,omitempty"`
	// Partner is another queue manager whose outage would explain the fault.
	Partner string    `json:"partner,omitempty"`
	Item    string    `json:"item,omitempty"`
	Rule    string    `json:"rule,omitempty"`
	Since   time.Time `json:"since,omitzero"`
	// Reader is none, crashing, stalled, get_disabled, failing, returning, slow, unmeasured, unconfirmed, back or over. It is left out if unknown.
	Reader Reader `json:"reader,omitempty"`
	// State is the STATUS of a channel.
	State string `json:"state,omitempty"`

	// CanWait is set for a rule that only warns, and is not about readers. Outages come before it.
	CanWait bool `json:"can_wait,omitempty"`

	Late    bool `json:"late,omitempty"`
	Waiting int  `json:"waiting,omitempty"`
	// WaitS is the wait of the oldest message in seconds. It is left out if unknown.
	WaitS     *float64 `json:"wait_s,omitempty"`
	Moved     int      `json:"moved,omitempty"`
	BackedOut int      `json:"backed_out,omitempty"`
	// Expiry is a sentence on messages that expire before max_wait: their shorter limit, or their loss.
	Expiry string `json:"expiry,omitempty"`
	// Movable is set if redistribute with MoveFlags can move the backed-out messages.
	Movable   bool     `json:"movable,omitempty"`
	MoveFlags []string `json:"move_flags,omitempty"`

	// To lists the queue managers that get new messages while the instance is lowered.
	To []string `json:"to,omitempty"`
	// Bound is set if senders may stay bound to the lowered instance.
	Bound bool `json:"bound,omitempty"`
	// Bypasses lists the clustered aliases and gateway definitions whose messages still reach the lowered instance.
	Bypasses []string `json:"bypasses,omitempty"`
	// NoSpare is set if only one other instance may have a reader.
	NoSpare bool `json:"no_spare,omitempty"`
	// Nowhere is set if all other instances are reported as not served.
	Nowhere bool `json:"nowhere,omitempty"`
	// Shared is set if these instances have connected readers, too.
	Shared bool `json:"shared,omitempty"`

	// Diagnosed is set if Remarks and Step have all that Did and Helps say. These then serve only other releases.
	Diagnosed bool     `json:"diagnosed,omitempty"`
	Remarks   []Remark `json:"remarks,omitempty"`
	// Step replaces the usual step for the fault itself.
	Step string `json:"step,omitempty"`

	// Problem and Did describe whatever the other fields cannot.
	Problem string `json:"problem,omitempty"`
	Did     string `json:"did,omitempty"`
	// Helps replaces the usual next step, and Also follows it. Commands repeats the commands in both.
	Helps    string   `json:"helps,omitempty"`
	Also     string   `json:"also,omitempty"`
	Commands []string `json:"commands,omitempty"`
	Runbook  string   `json:"runbook,omitempty"`

	// Disputed is set if the daemon that SeenFrom cannot reach has answered the caller.
	Disputed bool `json:"-"`

	subject  Subject // as reported; joinReaders may change Kind
	isEffect bool    // of a full queue
}

// The kinds of a Symptom, besides the codes of package catalog.
const (
	KindReaders    = "readers"
	KindRule       = "rule"
	KindConnection = "connection"
	KindDaemon     = "daemon"
	KindChannel    = "channel"
)

// Level is the urgency of a symptom or an incident.
type Level string

// The levels, worst first.
const (
	NeedsYou Level = "needs_you"
	Warning  Level = "warning"
	Pending  Level = "pending" // situationd is still checking or acting
	Handled  Level = "handled"
	Standing Level = "standing" // a condition that is no incident, such as a drain
)

var levels = []Level{NeedsYou, Warning, Pending, Handled, Standing}

func (l Level) rank() int { return slices.Index(levels, l) }

// Word returns the level as a person reads it.
func (l Level) Word() string { return strings.ReplaceAll(string(l), "_", " ") }

// Reader is the state of the readers of an instance.
type Reader string

// The states of readers.
const (
	ReaderNone        Reader = "none"
	ReaderCrashing    Reader = "crashing"
	ReaderStalled     Reader = "stalled"
	ReaderGetDisabled Reader = "get_disabled"
	ReaderFailing     Reader = "failing"
	ReaderReturning   Reader = "returning"
	ReaderSlow        Reader = "slow"
	ReaderUnserved    Reader = "unserved" // the reason is unknown
	ReaderUnmeasured  Reader = "unmeasured"
	ReaderUnknown     Reader = ""
	ReaderUnconfirmed Reader = "unconfirmed" // a reader that polls looks like one that has just ended
	ReaderBack        Reader = "back"
	ReaderOver        Reader = "over" // the fault has gone, and only an action is left
)

// readerStates is sorted worst first.
var readerStates = []Reader{
	ReaderNone, ReaderCrashing, ReaderStalled, ReaderUnserved, ReaderGetDisabled, ReaderFailing, ReaderReturning, ReaderSlow,
	ReaderUnmeasured, ReaderUnknown, ReaderUnconfirmed, ReaderOver, ReaderBack,
}

func (r Reader) worksAgain() bool { return r == ReaderBack || r == ReaderOver }

// Subject returns the identity of the symptom.
func (s *Symptom) Subject() Subject { return Subject{s.Kind, s.QMgr, s.Item, s.Rule} }

func (s *Symptom) object() Object { return Object{cmp.Or(s.SeenFrom, s.QMgr), s.Item} }

// canWait reports whether a symptom is a warning that may stand for days, such as a message on a backout queue.
func canWait(s *Symptom) bool {
	kind := catalog.KindOf(s.Kind)
	onlyWarns := kind.Level == catalog.NeedsYou && kind.Alert != ""
	return (s.CanWait || onlyWarns) && !s.Late
}

// isRuleOnReaders reports whether a formula rule has found a fault that an availability rule would name too.
func (s *Symptom) isRuleOnReaders() bool {
	return s.Kind == KindRule && s.Diagnosed && slices.Contains([]Reader{ReaderNone, ReaderCrashing, ReaderReturning, ReaderGetDisabled, ReaderBack}, s.Reader)
}

// joinReaders shows such a fault together with those of all other readers. The timeline and the reports to peers keep
// it under its rule.
func (s *Symptom) joinReaders() {
	if s.isRuleOnReaders() {
		s.Kind = KindReaders
	}
}

// key names the incident of a symptom. The state of readers and the urgency change during an incident, so they are no
// part of it.
func (s *Symptom) key() string {
	if s.Kind == KindRule {
		return s.Kind + "/" + s.QMgr + "/" + s.Rule
	}
	return s.Kind + "/" + s.QMgr
}

// The limits of one symptom, which may come from another daemon.
const (
	maxName     = 128 // characters
	maxSentence = 800
	maxList     = 16
	maxNumber   = 1_000_000_000
)

var plainFlag = regexp.MustCompile(`^--[a-z-]+$`)

// cleaned returns a copy with bounded values, known states, and texts without control characters.
func cleaned(s Symptom) *Symptom {
	s.subject = s.Subject()
	s.chooseWords()
	for _, name := range []*string{&s.Kind, &s.QMgr, &s.SeenFrom, &s.Partner, &s.Item, &s.Rule, &s.State} {
		*name = wording.Plain(*name, maxName)
	}
	for _, text := range []*string{&s.Problem, &s.Did, &s.Helps, &s.Also, &s.Runbook, &s.Expiry} {
		*text = strings.TrimSpace(wording.Plain(*text, maxSentence))
	}
	for _, n := range []*int{&s.Waiting, &s.Moved, &s.BackedOut} {
		*n = min(max(*n, 0), maxNumber)
	}
	s.To = cleanList(s.To, func(string) bool { return true })
	s.MoveFlags = cleanList(s.MoveFlags, plainFlag.MatchString)
	s.Commands = cleanList(s.Commands, func(command string) bool { return command != "" && strings.Contains(s.Helps+s.Also, command) })
	if s.WaitS != nil && (*s.WaitS < 0 || *s.WaitS > maxNumber) {
		s.WaitS = nil
	}
	if s.Level.rank() < 0 || s.Late {
		s.Level = NeedsYou
	}
	if !slices.Contains(readerStates, s.Reader) {
		s.Reader = ReaderUnknown
	}
	return &s
}

func cleanList(list []string, isValid func(string) bool) (out []string) {
	for _, text := range list[:min(len(list), maxList)] {
		if isValid(text) {
			out = append(out, wording.Plain(text, maxSentence))
		}
	}
	return out
}
