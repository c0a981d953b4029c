package actions

import (
	"context"
	"fmt"

	"github.com/situationd/situationd/situations/sample"
)

// entryState is the stage of an entry's life cycle. An entry is live until a newer intent, a person or
// the loss of its target supersedes it.
//
//	          supersede           markEndJournaled
//	stateWaiting ──► stateSuperseded ──► stateClosed
//	   │    ▲           │    ▲              │    ▲
//	 start stop       start stop          start stop
//	   ▼    │           ▼    │              ▼    │
//	stateRunning ──► stateEnding ──────► stateClosing
//
// Invariants:
//
//   - The engine's lock guards the state, and only the methods in this file change it.
//   - At most one entry of a target is running, ending or closing. Only its worker starts and ends attempts.
//   - A superseded entry never becomes live again. It starts no new attempt, but
//     its worker still resolves an attempt in doubt, and checks messages in transit.
//   - endReason is blank if and only if the entry is live.
//   - The journal gets at most one line that reports the entry as superseded.
//   - An entry can be interrupted only while its worker carries out a step.
type entryState uint8

const (
	stateWaiting    entryState = iota // live; it waits for a sample, a guard, a retry or the worker
	stateRunning                      // live; the worker carries out a step
	stateSuperseded                   // superseded; it waits for its removal
	stateEnding                       // superseded; the worker carries out a step
	stateClosing                      // like stateEnding, but the "superseded" line is already in the journal
	stateClosed                       // like stateSuperseded, but the "superseded" line is already in the journal
)

func (s entryState) String() string {
	return [...]string{"waiting", "running", "superseded", "ending", "closing", "closed"}[s]
}

// live reports whether the entry has not been superseded.
func (en *entry) live() bool { return en.state == stateWaiting || en.state == stateRunning }

// running reports whether the worker carries out a step of the entry.
func (en *entry) running() bool {
	return en.state == stateRunning || en.state == stateEnding || en.state == stateClosing
}

// unjournaledEndReason returns why the entry was superseded, or "" if that reason is already in the
// journal.
func (en *entry) unjournaledEndReason() string {
	if en.state == stateClosing || en.state == stateClosed {
		return ""
	}
	return en.endReason
}

// start marks the entry as being processed by its target's worker.
func (en *entry) start() {
	switch en.state {
	case stateWaiting:
		en.state = stateRunning
	case stateSuperseded:
		en.state = stateEnding
	case stateClosed:
		en.state = stateClosing
	case stateRunning, stateEnding, stateClosing:
		panic(fmt.Sprintf("actions: a second worker for intent %s, which is %v", en.intent.ID, en.state))
	}
}

// stop marks the entry as no longer being processed.
func (en *entry) stop() {
	en.interruptible.cancel = nil
	switch en.state {
	case stateRunning:
		en.state = stateWaiting
	case stateEnding:
		en.state = stateSuperseded
	case stateClosing:
		en.state = stateClosed
	case stateWaiting, stateSuperseded, stateClosed:
	}
}

// supersede marks the entry as superseded. Later calls keep the first reason. See also
// outbox.supersede.
func (en *entry) supersede(why string) {
	switch en.state {
	case stateWaiting:
		en.state, en.endReason = stateSuperseded, why
	case stateRunning:
		en.state, en.endReason = stateEnding, why
	case stateSuperseded, stateEnding, stateClosing, stateClosed:
	}
}

// markEndJournaled records that the journal already reports the entry as superseded. It does nothing
// for a live entry.
func (en *entry) markEndJournaled() {
	switch en.state {
	case stateEnding:
		en.state = stateClosing
	case stateSuperseded: // at startup, before any worker runs
		en.state = stateClosed
	case stateWaiting, stateRunning, stateClosing, stateClosed:
	}
}

// interruptibleWork is a step that can be interrupted: a run that moves messages, or a wait for a slot.
type interruptibleWork struct {
	cancel     context.CancelFunc // nil if no such step is running
	verb       sample.Verb
	haltReason string // why it was interrupted although the entry is live
}

// interrupt cancels the entry's interruptible step, and reports whether one was running.
func (en *entry) interrupt() bool {
	if en.interruptible.cancel == nil {
		return false
	}
	en.interruptible.cancel()
	return true
}
