package apitype

// StallLevel is the urgency of a StalledChannel.
type StallLevel string

// The levels of a StalledChannel, worst first.
const (
	// StallLate means that a protected queue's message has waited for its rule's max_wait.
	StallLate StallLevel = "late"
	// StallUnknown means that old messages may wait, and the look has reached a limit before it knew their queues.
	StallUnknown StallLevel = "unknown"
	// StallWarning means that old messages wait for unprotected queues, or that the daemon cannot browse.
	StallWarning StallLevel = "warning"
)

// StalledChannel is a cluster sender channel of this queue manager for which messages have waited too long.
type StalledChannel struct {
	// Channel is "" if the daemon cannot tell for which channel the messages of the transmission queue wait.
	Channel string `json:"channel"`
	// State is the channel's STATUS, such as STOPPED or RETRYING. It is "" if unknown.
	State string `json:"state"`
	// Member is the queue manager to which the channel leads. It is "" if unknown.
	Member string `json:"member"`
	XmitQ  string `json:"xmitq"`
	// Level is late, unknown or warning.
	Level StallLevel `json:"level"`
	// Queues lists the protected queues whose messages wait, the longest wait first.
	Queues []WaitingQueue `json:"queues"`
	// Others counts the messages of the unprotected queues that have waited too long. The cluster's own messages never count.
	Others int `json:"others"`
	// Problem and Helps are whole sentences.
	Problem string `json:"problem"`
	Helps   string `json:"helps"`
	// Commands repeats the commands in Helps.
	Commands []string `json:"-"`
}

// WaitingQueue describes the messages for one protected queue that wait for a channel.
type WaitingQueue struct {
	// Queue is the name under which the rule protects it.
	Queue string `json:"queue"`
	// Messages counts the messages whose headers were read. More may wait.
	Messages int `json:"messages"`
	// WaitS is the longest wait, and MaxWaitS the rule's max_wait, both in seconds.
	WaitS    float64 `json:"wait_s"`
	MaxWaitS float64 `json:"max_wait_s"`
	// Late is set if the longest wait within the rule's served hours exceeds max_wait.
	Late bool `json:"late"`
}
