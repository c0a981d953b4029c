package wording

// A reader searches for these phrases, because the journals of earlier releases have no code for them.
// The writers use the same constants. A changed phrase would no longer match the earlier texts.
const (
	// SetByOther begins the reason of an action that has left another person's value in place.
	SetByOther = "somebody else set "
	// CancelledBy begins the reason of a run that a person has cancelled.
	CancelledBy = "cancelled by "
	// CannotLookUp begins the error for a host whose name has no address.
	CannotLookUp = "cannot look up the host "
	// DaemonIs begins the answers of /-/healthy and /-/ready.
	DaemonIs = "situationd is "
	// TheChannel begins the name of a limit that changes only when its channel restarts.
	TheChannel = "the channel "
	// QMgrReady begins the line with which a queue manager reports its start.
	QMgrReady = "ready "
	// WrittenByInit is part of the heading of a file that init has written.
	WrittenByInit = "Written by situationd init."
)

// One package writes each of these phrases into an error or a reason, and another package looks for it.
const (
	// OnTrial is part of the reason of an action during a probation. Only the demo looks for it, in its own journals.
	OnTrial = "on probation"
	// CommandServer is the operation of an error that only the command server has caused.
	CommandServer = "command server"
	// DiskHangs follows the name of an embedded queue manager that refuses an inquiry.
	DiskHangs = "'s disk hangs"
	// DurationHelp is the advice for a text that does not resemble a duration.
	DurationHelp = "write 90s, 5m or 1h30m"
	// ValidHere precedes the list of valid words in a syntax error of MQSC.
	ValidHere = " Valid here: "
	// OrBlank ends the description of a valid name in MQSC, if the name may be blank.
	OrBlank = ", or ' '"
)
