package actions

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/program"
	"github.com/situationd/situationd/internal/util/redact"
	"github.com/situationd/situationd/situations"
)

// Flight is an attempt in progress: it has started, and its result is not stored yet. A Flight that is
// found at startup is in doubt, because the daemon ended during the attempt.
type Flight struct {
	At      time.Time        `json:"at"`
	Index   int              `json:"index"`
	Kind    kind             `json:"kind,omitempty"`
	Owner   string           `json:"owner,omitempty"`
	Changes []change         `json:"changes,omitempty"`
	Drop    []string         `json:"drop,omitempty"`
	Release []string         `json:"release,omitempty"`
	Program *program.Process `json:"program,omitempty"`
	Moving  bool             `json:"moving,omitempty"`
	Guard   bool             `json:"guard,omitempty"` // the last-instance guard is undoing a lowering
}

// Progress records how far an intent has been carried out. It is stored with the intent.
type Progress struct {
	Next    int `json:"next"`    // index of the next action
	Attempt int `json:"attempt"` // number of the last attempt of that action, 0 before the first
	// Begun counts the attempts of each action over the whole life of the intent. A move, or a
	// lowering that the guard undid, can start again, and each attempt needs its own number in the
	// journal.
	Begun   []int     `json:"begun,omitempty"`
	Tries   int       `json:"tries"` // failures in a row, for the backoff
	Flight  *Flight   `json:"flight,omitempty"`
	Lowered []Lowered `json:"lowered,omitempty"`
	Moved   int       `json:"moved,omitempty"` // messages moved by all runs of this intent
	// Landings are the runs that ended with messages in transit.
	Landings []Landing `json:"landings,omitempty"`
	// Ended counts the connections that stop_connection ended. Parting is set if ending them cleared
	// the situation, but the waiting messages still have to be moved.
	Ended   int  `json:"ended,omitempty"`
	Parting bool `json:"parting,omitempty"`
	// Cancelled is the person who cancelled this intent's moves, or "".
	Cancelled string `json:"cancelled,omitempty"`
}

// countAttempt counts one more attempt of an action.
func (p *Progress) countAttempt(index int) {
	for len(p.Begun) <= index {
		p.Begun = append(p.Begun, 0)
	}
	if index == p.Next { // earlier versions stored only Attempt
		p.Begun[index] = max(p.Begun[index], p.Attempt)
	}
	p.Begun[index]++
	p.Attempt = p.Begun[index]
}

// uncountAttempt cancels the count of an attempt that could not be recorded.
func (p *Progress) uncountAttempt(index int) {
	p.Begun[index]--
	p.Attempt = p.Begun[index]
}

// nextAttempt returns the number of an action's next attempt.
func (p *Progress) nextAttempt(index int) int {
	begun := 0
	if index < len(p.Begun) {
		begun = p.Begun[index]
	}
	if index == p.Next {
		begun = max(begun, p.Attempt)
	}
	return begun + 1
}

// notStarted reports whether no attempt has started.
func (p *Progress) notStarted() bool { return p.Next == 0 && p.Attempt == 0 }

func (p Progress) clone() Progress {
	p.Lowered = append([]Lowered(nil), p.Lowered...)
	p.Begun, p.Landings = slices.Clone(p.Begun), slices.Clone(p.Landings)
	if p.Flight != nil {
		f := *p.Flight
		p.Flight = &f
	}
	return p
}

// entry is an intent in the outbox. The engine's lock guards it. Progress is stored; all other
// fields begin anew after a restart.
type entry struct {
	intent   situations.Intent // the actions, and the edge that triggered them
	keyMu    sync.Mutex        // held in addition to the engine's lock while intent.Key changes
	seq      uint64            // order of arrival
	target   Target
	progress Progress // stored with the intent

	state         entryState
	endReason     string            // why it was superseded
	interruptible interruptibleWork // the current step, if it can be interrupted
	removed       chan struct{}     // closed when the entry is removed; nil if no caller waits for that

	// The next step waits until all of these conditions are met:
	afterSample        uint64    // wait for a sample with a higher number; initially the sample that created the intent
	peersRefusedSample uint64    // wait for a sample with a higher number, because the peers refused a lowering
	freshAfter         time.Time // wait for a sample that began later; set after a program ran or the connection was lost
	retryAt            time.Time
	moveNotBefore      time.Time // delays only redistribute; see propagationWait

	// The current action:
	dueSince        time.Time // when the action became due, if that was after the edge; see skipIfOtherActs
	holds           []Hold
	unexpectedHolds unexpectedHolds
	reportedHolds   string // codes of the last "blocked" line in the journal
	failure         string // error of the last attempt, blank after a success
	// unconfirmed is the last attempt to lower, if it reported an error but may still have taken
	// effect.
	unconfirmed *Lowered

	// After the actions:
	outage               outageTimer
	mustPutBack          bool // the last-instance guard has decided to undo progress.Lowered
	move                 moveHistory
	transitCheckedSample uint64 // number of the sample at which the messages in transit were last checked
}

// moveHistory stores the result of the last run, so that a queue with only unmovable messages is not
// searched at every sample.
type moveHistory struct {
	hasRun          bool
	last            Moved
	conditions      moveConditions // from the last sample that was checked
	idleRuns        int            // runs in a row that moved nothing
	lockedSince     time.Time      // since when runs have found only uncommitted messages
	due             time.Time
	endedAt         time.Time // end of the last run
	reportedOutcome Outcome   // the last outcome in the journal
}

// moveConditions summarizes the waiting messages of a queue and their possible targets, as one sample
// shows them.
type moveConditions struct {
	valid              bool
	depth, uncommitted int
	definition         string // the attributes that allow or forbid moving
	ready, readers     int    // other instances that could be chosen, and their readers
}

// justifiesRun reports whether the change since the previous sample makes another run worth trying. If
// nothingMoved is set, the last run could move nothing, and every change counts.
func (c moveConditions) justifiesRun(previous moveConditions, nothingMoved bool) bool {
	switch {
	case !previous.valid:
		return false
	case c.ready > previous.ready || c.readers > previous.readers || c.definition != previous.definition:
		return true
	default:
		return nothingMoved && c != previous
	}
}

func (en *entry) action() *situations.Action {
	if en.progress.Next >= len(en.intent.Actions) {
		return nil
	}
	return &en.intent.Actions[en.progress.Next]
}

// watchingMoveIndex returns the index of a redistribute action that has run and keeps watching the
// queue, or -1.
func (en *entry) watchingMoveIndex() int {
	if en.isManualRun() || en.progress.Cancelled != "" {
		return -1
	}
	for i := range min(en.progress.Next, len(en.intent.Actions)) {
		if a := &en.intent.Actions[i]; a.Verb == situations.VerbRedistribute && !a.Never {
			return i
		}
	}
	return -1
}

// finished reports whether the intent has nothing left to do or to watch.
func (en *entry) finished() bool {
	return en.progress.Next >= len(en.intent.Actions) && en.watchingMoveIndex() < 0 && len(en.progress.Lowered) == 0 && len(en.progress.Landings) == 0
}

// busy reports whether an action of the intent is running or still to be done.
func (en *entry) busy() bool { return en.running() || en.progress.Next < len(en.intent.Actions) }

// opposes reports whether a newer intent sets an attribute to another value than this one. The newer
// intent then wins.
func (en *entry) opposes(newer *situations.Intent) bool {
	for i := range en.intent.Actions {
		if !en.actionInEffect(i) {
			continue
		}
		for j := range newer.Actions {
			if en.intent.Actions[i].Opposes(&newer.Actions[j]) {
				return true
			}
		}
	}
	return false
}

// actionInEffect reports whether an action still matters: it is not done yet, its lowering is in
// force, or the intent still moves messages.
func (en *entry) actionInEffect(i int) bool {
	if i >= en.progress.Next || en.watchingMoveIndex() >= 0 {
		return true
	}
	for _, l := range en.progress.Lowered {
		if l.Action == i {
			return true
		}
	}
	return false
}

// inherit takes over the lowerings and the state of moves from an older intent of the same situation.
func (en *entry) inherit(old *entry) {
	for _, l := range old.progress.Lowered {
		if l.Action < len(en.intent.Actions) && l.Action < len(old.intent.Actions) &&
			en.intent.Actions[l.Action].Verb == old.intent.Actions[l.Action].Verb &&
			en.intent.Actions[l.Action].Value == old.intent.Actions[l.Action].Value {
			en.progress.Lowered = append(en.progress.Lowered, l)
		}
	}
	en.progress.Moved += old.progress.Moved
	en.progress.Cancelled = old.progress.Cancelled
}

// id returns the journal's ID of an action. All its attempts share it.
func (en *entry) id(index int) string { return fmt.Sprintf("%s.%d", en.intent.ID, index) }

// describeAction returns the journal's text for an action.
func describeAction(a *situations.Action, row *situations.Row) string {
	switch a.Verb {
	case situations.VerbRedistribute, situations.VerbRevert:
		return string(a.Verb)
	case situations.VerbExec, situations.VerbMQSC, situations.VerbWebhook:
		args, err := expandArguments(a, row)
		if err != nil {
			return a.String()
		}
		return string(a.Verb) + " " + hideSecrets(a.Verb, strings.Join(args, " "), row)
	case situations.VerbEvent:
		return "event " + situations.Expand(a.Value, row)
	default:
		return a.String()
	}
}

// hideSecrets returns the arguments of an action without the secrets in their addresses.
func hideSecrets(verb situations.Verb, args string, row *situations.Row) string {
	switch verb {
	case situations.VerbWebhook:
		return redact.Address(args, row.Item().Name)
	case situations.VerbExec:
		return redact.Text(args, row.Item().Name)
	default:
		return args
	}
}

// expandArguments expands the placeholders in an action's command, address or program arguments. The
// program's name is not expanded, because a sample must not decide which program runs.
func expandArguments(a *situations.Action, row *situations.Row) ([]string, error) {
	switch a.Verb {
	case situations.VerbMQSC:
		text, err := situations.ExpandMQSC(a.Value, row)
		return []string{text}, err
	case situations.VerbWebhook:
		text, err := situations.ExpandAddress(a.Value, row)
		return []string{text}, err
	default:
	}
	if len(a.Args) == 0 {
		return nil, errors.New("no program is named")
	}
	rest, err := situations.ExpandArgs(a.Args[1:], row)
	if err != nil {
		return nil, err
	}
	return append([]string{a.Args[0]}, rest...), nil
}

const (
	backoffFirst = time.Second
	backoffMax   = time.Minute
)

// backoff returns the wait after the given number of failures in a row.
func backoff(a *situations.Action, tries int) time.Duration {
	if a.Retry > 0 {
		return a.Retry
	}
	d := backoffFirst
	for i := 1; i < tries && d < backoffMax; i++ {
		d *= 2
	}
	return min(d, backoffMax)
}
