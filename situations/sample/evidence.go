package sample

import "time"

// PulseMarks are the findings of the pulses, which look for queues without a reader between samples. A reader is
// steady if every pulse for half of max_wait saw it.
type PulseMarks struct {
	// Deserted is set from the second pulse that misses a steady reader, until a reader is back.
	Deserted bool `json:",omitempty"`
	// Exclusive is set with Deserted unless that reader is known to have opened the queue for shared input.
	Exclusive bool `json:",omitempty"`
	// Returned is set while the reader that came back to a deserted queue stays.
	Returned bool `json:",omitempty"`
}

// Evidence is the result of a closer look at a queue whose status can be read in several ways.
type Evidence struct {
	// HandlesRead is set if the states of the input handles (HSTATE) were read since the last sample.
	HandlesRead bool `json:",omitempty"`
	// ReaderWaited is set if a reader then waited in MQGET, although the queue held old messages.
	ReaderWaited bool `json:",omitempty"`
	// Browsed is set if a browse has found the oldest message that a reader could get. A browse does not see the
	// messages in the readers' hands. OldestAvailable is the age of that message, and 0 if there is none.
	Browsed         bool          `json:",omitempty"`
	OldestAvailable time.Duration `json:",omitempty"`
	// Life is the least wait after which one of the first messages expires, and TimeLeft the least time until then. Both
	// are 0 unless that is before max_wait.
	Life, TimeLeft time.Duration `json:",omitempty"`
	// FoundFewer is set if that browse found fewer messages than CURDEPTH. It discards the expired ones.
	FoundFewer bool  `json:",omitempty"`
	Units      Units `json:",omitzero"`
}

// Units describes the open units of work of a queue's readers. Its times are lower bounds.
type Units struct {
	// Read is set if the connections were read at this sample.
	Read bool `json:",omitempty"`
	// Open counts the units, and Overdue those that are older than max_wait.
	Open, Overdue int `json:",omitempty"`
	// Longest is the age of the oldest unit, and Host the CONNAME of its connection.
	Longest time.Duration `json:",omitempty"`
	Host    string        `json:",omitempty"`
	// SinceCommit is the time since any reader has ended a unit of work.
	SinceCommit time.Duration `json:",omitempty"`
}

// Backout describes the queue that BOQNAME names. It is the zero value if there is none, or its depth is unknown.
type Backout struct {
	Queue string
	Depth int `json:",omitempty"`
	// Shared is set if another queue has the same BOQNAME, or that is unknown.
	Shared bool `json:",omitempty"`
}

// Returning describes the messages that AMQP readers release or back out again and again.
type Returning struct {
	IsOn bool
	// Depth is their part of CURDEPTH.
	Depth int `json:",omitempty"`
	// Age is the age of the oldest of them, and OtherAge that of the oldest other message.
	Age, OtherAge time.Duration `json:",omitempty"`
	// Streak counts the messages that have joined them since a reader last committed one. SinceJoin is the time since the last.
	Streak    int           `json:",omitempty"`
	SinceJoin time.Duration `json:",omitempty"`
	// For is the longest time for which one of them has been coming back.
	For time.Duration `json:",omitempty"`
}
