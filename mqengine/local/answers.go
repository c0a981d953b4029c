package local

import (
	"context"
	"sync/atomic"

	"github.com/situationd/situationd/mqengine/transport"
)

// answers reads the frames from a queue manager. One goroutine at a time has the turn to read. A single
// caller reads its own reply, because waking it from another goroutine costs a tenth of a put. The goroutine
// in run reads everything else: replies to concurrent or abandoned calls, long frames, and events.
type answers struct {
	link  transport.Link
	calls *Calls
	hub   *WatchHub
	lose  func(error)

	events  atomic.Bool   // a watch was requested, so events may arrive at any time
	reading atomic.Bool   // set while a goroutine has the turn to read, and after the link is lost
	turn    chan struct{} // passes that turn to run
	names   Interner      // used only by the goroutine that has the turn
}

// run reads whenever it gets the turn, until the link is lost or ctx ends.
func (a *answers) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.turn:
		}
		for more := true; more; more = a.keepTurn() {
			if !a.read() {
				return
			}
		}
	}
}

// fetch ensures that the reply to call c is read, either by the caller or by run.
func (a *answers) fetch(ctx context.Context, c *Call) {
	if !a.reading.CompareAndSwap(false, true) {
		return
	}
	if len(c.done) == 0 && a.link.Await(ctx) && !a.read() {
		return
	}
	if a.keepTurn() {
		a.turn <- struct{}{}
	}
}

func (a *answers) due() bool { return a.events.Load() || a.calls.unanswered() }

// keepTurn keeps the turn if more frames are expected, and releases it otherwise.
func (a *answers) keepTurn() bool {
	if a.due() {
		return true
	}
	a.reading.Store(false)
	// Check again: a new caller may have found the turn taken just before it was released.
	return a.due() && a.reading.CompareAndSwap(false, true)
}

// read receives and dispatches one frame. It returns false if the link is lost.
func (a *answers) read() bool {
	frame, err := a.link.Receive()
	if err != nil {
		a.lose(ConnectionBroken("the queue manager ended the connection"))
		return false
	}
	rep, list, err := DecodeAnswer(frame, a.names)
	switch {
	case err != nil:
		a.lose(ConnectionBroken("an answer of the queue manager is not valid: " + err.Error()))
		return false
	case list != nil:
		a.hub.Tell(list)
	case !a.calls.Finish(rep):
		a.calls.Late()
	}
	return true
}
