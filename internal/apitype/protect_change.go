package apitype

import (
	"github.com/situationd/situationd/internal/protection/setup"
)

// ChangeOutcome is the result of a change, as far as a daemon knows it.
type ChangeOutcome string

// The outcomes of a change.
const (
	Pending   ChangeOutcome = "pending"
	Confirmed ChangeOutcome = "confirmed"
	Abandoned ChangeOutcome = "abandoned"
)

// ProtectStep is the step of a change that a ProtectRequest asks for.
type ProtectStep string

// The steps of a change.
const (
	StepBegin   ProtectStep = "begin"
	StepAlter   ProtectStep = "alter"
	StepConfirm ProtectStep = "confirm"
	StepCancel  ProtectStep = "cancel"
	StepStore   ProtectStep = "store"
	StepWait    ProtectStep = "wait" // extends the time of an open change, and asks for the daemon's progress
)

// ProtectRequest is one step of a change on all members.
type ProtectRequest struct {
	ID   string      `json:"id"`
	Step ProtectStep `json:"step"` // begin, alter, and then confirm or cancel; store for a daemon that alters nothing; wait during a slow step
	// Decider is the queue manager whose daemon holds the outcome. It cancels the change after WithinS seconds.
	Decider string         `json:"decider,omitempty"`
	WithinS int            `json:"within_s,omitempty"`
	Queues  []ProtectQueue `json:"queues,omitempty"`
}

// ProtectQueue is the rule of a queue, and the new priority of the local instance; 0 keeps the priority.
type ProtectQueue struct {
	Rule     setup.Rule `json:"rule"`
	Priority int        `json:"priority,omitempty"`
	// Seen is the priority on which the plan relies. The daemon refuses if the instance has another.
	Seen *int `json:"seen,omitempty"`
}

// ProtectOutcome is the state of a change.
type ProtectOutcome struct {
	Outcome ChangeOutcome `json:"outcome"` // pending, confirmed or abandoned; "" if unknown
	// QuietS is the time since the daemon last made progress with a protect or an unprotect. Only the step wait reports it.
	QuietS *int `json:"quiet_s,omitempty"`
}

// UnprotectRequest selects stored rules by the names or patterns of their queues.
type UnprotectRequest struct {
	Queues []string `json:"queues"`
	DryRun bool     `json:"dry_run,omitempty"`
}

// Unprotected lists the queues whose rules were removed, and those of them that are not restored yet.
type Unprotected struct {
	Removed []string `json:"removed"`
	Lowered []string `json:"lowered"`
}
