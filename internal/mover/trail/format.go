package trail

import (
	"path/filepath"
	"strings"
	"time"
)

// formatVersion is in every line, because a log rotation tool may cut the file anywhere.
const formatVersion = 1

// Path returns the file that belongs to a journal: actions-messages.jsonl for actions.jsonl.
func Path(journalPath string) string {
	return strings.TrimSuffix(journalPath, filepath.Ext(journalPath)) + "-messages.jsonl"
}

// Result is the outcome of the move of one message.
type Result string

// The results.
const (
	Moved     Result = "moved"      // the commit succeeded; the cluster delivers the message
	BackedOut Result = "backed_out" // the message is on its queue again
	InDoubt   Result = "in_doubt"   // the commit was not answered, or its answer was not recorded
)

// Results that only lines of the file have.
const (
	created Result = "created" // the first line, from which the file covers all moves
	started Result = "started" // the unit is about to be committed
)

// cameBack is the reason in a line whose messages had moved, and are on their queue again.
const cameBack = "the other instance refused the message, and it came back"

// Message identifies one message of a unit of work.
type Message struct {
	MsgID    ID        `json:"msg_id"`
	CorrelID ID        `json:"correl_id,omitzero"`
	PutTime  time.Time `json:"put_time,omitzero"`
	Target   string    `json:"target"` // the queue manager that the cluster chose
}

// Run names the run to which a unit of work belongs.
type Run struct {
	ID        string `json:"run,omitempty"` // the id of the run's lines in the journal
	Situation string `json:"situation,omitempty"`
	Queue     string `json:"queue,omitempty"`
}

// line is one line of the file. The line with a unit's outcome lists messages only if they differ from
// those of the first line. The outcome then applies to the listed messages, and the others stayed.
type line struct {
	Version int       `json:"version"`
	Time    time.Time `json:"time"`
	Unit    string    `json:"unit,omitempty"`
	Result  Result    `json:"result"`
	Reason  string    `json:"reason,omitempty"`
	// Unrecorded counts the messages since the previous line that moved without a record.
	Unrecorded int `json:"unrecorded,omitempty"`
	Run
	Messages []Message `json:"messages,omitempty"`
}
