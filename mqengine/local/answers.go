package local

import (
	"context"
	"sync/atomic"

	"github.com/situationd/situationd/mqengine/transport"
)

// answers reads what a queue manager sends. A caller that is alone reads its own answer,
// because waking it from another goroutine costs a tenth of a put. The goroutine in run
// reads all else: for callers that overlap or have given up, long frames, and events.
type answers struct {
	link  transport.Link
	calls *Calls
	hub   *WatchHub
	lose  func(error)

	events  atomic.Bool   // they were asked for, and may come at any time
	reading atomic.Bool   // set while a goroutine has the turn to read, and after the link is lost
	turn    chan struct{} // passes that turn to run
	names   Interner      // belongs to whoever has the turn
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

// fetch makes sure that the answer to a call that was sent is read.
func (a *answers) fetch(ctx context.Context, c *Call) {
	if !a.reading.CompareAndSwap(false, true) {
		return
	}
	link, ok := a.link.(transport.Awaiter)
	if ok && len(c.done) == 0 && link.Await(ctx) && !a.read() {
		return
	}
	if a.keepTurn() {
		a.turn <- struct{}{}
	}
}

func (a *answers) due() bool { return a.events.Load() || a.calls.unanswered() }

// keepTurn gives up the turn unless more is due.
func (a *answers) keepTurn() bool {
	if a.due() {
		return true
	}
	a.reading.Store(false)
	// A caller may have come in between, and found the turn taken.
	return a.due() && a.reading.CompareAndSwap(false, true)
}

// read passes on one frame, and reports whether the link is still good.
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
