package incident

import "strings"

// Fault is what is wrong with one instance. It is finer than Reader, by which incidents are grouped.
type Fault uint8

// The faults of an instance.
const (
	FaultOther Fault = iota // the rule's own condition
	FaultUnknown
	FaultGetDisabled
	FaultHeldGets
	FaultFailing
	FaultUneven
	FaultOverlooked // a formula stays false beside old messages
	FaultDoubtful
	FaultOver // only an action is left
	FaultRecovering
	FaultCrashLoop
	FaultCatchingUp
	FaultSeldom
	FaultBehind
	FaultTrigger
	FaultNoReader
	FaultStalled
	FaultFull
	FaultReturning
)

// faultWords has the words about a fault. $M stands for the queue manager. A text is empty if it depends on the case.
type faultWords struct {
	reader                 Reader
	note, summary          string
	problem, several, step string
}

const severalAreBehind = "These queues are behind on $M."

var faultTable = map[Fault]faultWords{
	FaultUnknown: {reader: ReaderUnmeasured, summary: "The state on $M is unknown"},
	FaultGetDisabled: {
		reader: ReaderGetDisabled, note: "get is disabled", summary: "Get is disabled on $M", problem: "GET is disabled.",
		several: "Get is disabled for these queues on $M.",
	},
	FaultHeldGets: {reader: ReaderStalled},
	FaultFailing:  {reader: ReaderFailing},
	FaultUneven: {
		reader: ReaderSlow, note: "keeps a backlog", summary: "The instance on $M keeps a backlog",
		problem: "This instance keeps a backlog while another is empty, so its readers are slower. Messages with a short expiry can expire before they count as late.",
		step:    "Check the readers of this instance, and keep max_wait below the messages' expiry.",
	},
	FaultOverlooked: {note: "messages wait too long", summary: "Messages wait too long on $M"},
	FaultDoubtful: {
		reader: ReaderUnconfirmed, summary: "The instance on $M may have lost its reader",
		problem: "A recent sample showed no reader. It is not yet known whether the reader has ended, or only polls.",
	},
	FaultOver: {reader: ReaderOver, summary: "An action has not finished on $M", problem: "The problem is over, but an action has not finished."},
	FaultRecovering: {
		reader: ReaderBack, note: "recovering", summary: "The instance on $M is recovering", problem: "The condition is no longer true.",
		step: "Wait until situationd has confirmed the recovery.",
	},
	FaultCrashLoop: {
		reader: ReaderCrashing, note: "the reader keeps disconnecting", summary: "The reader on $M keeps disconnecting",
		problem: "The reader keeps disconnecting, and leaves a message unfinished.", several: "The readers of these queues keep disconnecting on $M.",
	},
	FaultCatchingUp: {
		reader: ReaderBack, note: "recovering", summary: "The instance on $M is recovering", problem: "The reader on $M is recovering.",
		several: "The readers of these queues are recovering on $M.",
	},
	FaultSeldom: {
		reader: ReaderSlow, note: "behind", summary: "The instance on $M is behind", several: severalAreBehind, step: "Have the reader on $M poll more often.",
	},
	FaultBehind: {reader: ReaderSlow, note: "behind", summary: "The instance on $M is behind", several: severalAreBehind},
	FaultTrigger: {
		reader: ReaderNone, note: "the trigger cannot fire", summary: "The trigger on $M cannot fire",
		several: "The triggers of these queues cannot fire on $M.", step: "Repair the trigger on $M, or start the application by hand.",
	},
	FaultNoReader: {
		reader: ReaderNone, note: "unserved", summary: "The instance on $M has no reader", problem: "No application reads the instance on $M.",
		several: "No application reads these queues on $M.",
	},
	FaultReturning: {
		reader: ReaderReturning, note: "the reader keeps backing out or releasing messages", summary: "The reader on $M keeps backing out or releasing the same messages",
		problem: "The reader on $M gets the same messages again and again, and releases them or backs them out.",
		several: "The readers of these queues keep backing out or releasing the same messages on $M.",
	},
	FaultStalled: {reader: ReaderStalled, note: "unserved", summary: "The reader on $M has stalled", several: "The readers of these queues have stalled on $M."},
	FaultFull:    {summary: "The queue is full on $M", step: "Start or add readers on $M, or raise the queue's MAXDEPTH. Afterwards, retry any dead letters there."},
}

func onMember(text, qmgr string) string { return strings.ReplaceAll(text, "$M", qmgr) }

// Reader returns the state of readers under which an incident lists the fault.
func (f Fault) Reader() Reader { return faultTable[f].reader }

// Note names the fault in a few words, or returns "".
func (f Fault) Note() string { return faultTable[f].note }

// Summary returns the top of the queue's page without a full stop, or "".
func (f Fault) Summary(qmgr string) string { return onMember(faultTable[f].summary, qmgr) }

// Problem returns the first sentences of the problem, or "".
func (f Fault) Problem(qmgr string) string { return onMember(faultTable[f].problem, qmgr) }

// ProblemOfSeveral describes several queues with the fault, or returns "".
func (f Fault) ProblemOfSeveral(qmgr string) string { return onMember(faultTable[f].several, qmgr) }

// Step returns the step that replaces that of the fault's Reader, or "".
func (f Fault) Step(qmgr string) string { return onMember(faultTable[f].step, qmgr) }

// Step returns the usual step for a state of readers.
func (r Reader) Step(qmgr string) string { return onMember(wordsFor[r].next, qmgr) }
