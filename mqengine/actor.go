package mqengine

import (
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
	"github.com/situationd/situationd/mqengine/store"
)

// idleWait is how long the actor sleeps when the machine has no deadline.
const idleWait = time.Hour

// actor owns the machine. It drains the mailbox, steps the machine, and passes each turn to the committer.
// Turns are released in order, each as soon as it and all earlier turns are durable.
type actor struct {
	machine   *qmgr.Machine
	mailbox   *mailbox
	clock     *clock
	bodies    *bodyTable
	committer *store.Committer
	// release applies the external effects of a turn. With an error, the turn's callers get that error instead.
	release func(*turn, error)
	// failed is called with the reason when no further turn can be made durable.
	failed func(error)
	space  *spaceGauge

	free     chan *turn
	inFlight atomic.Int64   // turns submitted to the committer and not finished
	applied  *atomic.Uint64 // number of the last turn that the committer finished
	turns    uint64
	items    []item
	armed    time.Time // the deadline that the timer is set to
	broken   bool      // a turn failed, so the machine's state is unusable
}

func newActor(m *qmgr.Machine, box *mailbox, reader bodyReader, budget int) *actor {
	a := &actor{machine: m, mailbox: box, clock: newClock(time.Now()), space: newSpaceGauge(), free: make(chan *turn, turnsMax), applied: new(atomic.Uint64)}
	a.bodies = newBodyTable(reader, budget, a.applied)
	for range turnsMax {
		t := new(turn)
		t.done = func(err error) { a.committed(t, err) }
		a.free <- t
	}
	return a
}

// start runs the machine's Start as the first turn. It must be called before run.
func (a *actor) start(now time.Time) {
	a.clock = newClock(now)
	a.runTurn(<-a.free, func(fx *qmgr.Effects) { a.machine.Start(now, fx) })
}

// run is the actor's goroutine. It ends when the mailbox is closed and empty, or
// when the machine is broken.
func (a *actor) run() {
	timer := time.NewTimer(idleWait)
	defer timer.Stop()
	ticked := false
	for !a.broken {
		a.arm(timer, ticked)
		ticked = false
		select {
		case <-a.mailbox.wake:
		case <-timer.C:
			ticked, a.armed = true, time.Time{}
			a.runTurn(<-a.free, func(fx *qmgr.Effects) { a.machine.Step(a.clock.now(), qmgr.Tick{}, fx) })
			continue
		}
		// The number of turns is limited, so events accumulate in the mailbox while the disk is busy.
		t := <-a.free
		a.items = a.mailbox.take(a.items)
		if len(a.items) == 0 {
			a.free <- t
			if a.mailbox.finished() {
				return
			}
			continue
		}
		a.runTurn(t, a.step)
		clear(a.items)
		a.items = a.items[:0]
		a.readAhead()
	}
}

// readAhead prefetches bodies until the next event arrives.
func (a *actor) readAhead() {
	for more := !a.broken; more && len(a.mailbox.wake) == 0; {
		more = a.bodies.ahead.readSpare(a.bodies.reader)
	}
}

// arm sets the timer to the machine's next deadline. Right after a tick it waits at least a millisecond, so
// that a deadline that stays in the past cannot cause a busy loop.
func (a *actor) arm(timer *time.Timer, ticked bool) {
	at := a.machine.NextDeadline()
	if at.Equal(a.armed) {
		return
	}
	a.armed = at
	wait := idleWait
	if !at.IsZero() {
		wait = min(max(a.clock.until(at), 0), idleWait)
	}
	if ticked {
		wait = max(wait, time.Millisecond)
	}
	timer.Reset(wait)
}

func (a *actor) step(fx *qmgr.Effects) {
	now := a.clock.now()
	a.space.report(now, a.machine, fx)
	for i := range a.items {
		it := &a.items[i]
		if it.body.id != 0 {
			a.bodies.add(it.body)
		}
		for _, b := range it.bodies {
			a.bodies.add(b)
		}
		if it.event != nil {
			a.machine.Step(now, it.event, fx)
		}
		if it.inspect != nil {
			it.inspect(a.machine)
		}
	}
}

// runTurn runs work as one turn, detaches its effects from the actor's state, and commits them.
func (a *actor) runTurn(t *turn, work func(*qmgr.Effects)) {
	a.turns++
	t.number = a.turns
	for i := range a.items {
		if f := a.items[i].after; f != nil {
			t.after = append(t.after, f)
		}
	}
	t.fault = a.try(t, work)
	if t.fault != nil {
		t.fx.Unit.Reset() // a partial turn must not become durable
		a.broken = true
	}
	// A turn that writes nothing bypasses the committer, unless it would overtake an earlier turn.
	if t.fx.Unit.Empty() && a.inFlight.Load() == 0 {
		a.finish(t, nil)
		return
	}
	a.inFlight.Add(1)
	a.committer.Submit(&t.fx.Unit, t.done)
}

// fault is a recovered panic of the machine. Only the error log gets the stack; Error returns one line.
type fault struct {
	value any
	stack []byte
}

func (f *fault) Error() string { return fmt.Sprintf("fault in the queue manager: %v", f.value) }

// try runs work and converts a panic into an error. The error ends this queue manager, but not the rest of
// the process.
func (a *actor) try(t *turn, work func(*qmgr.Effects)) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &fault{r, debug.Stack()}
		}
	}()
	work(&t.fx)
	return t.finish(a.machine, a.bodies)
}

// committed runs in the committer's goroutine, in the order of the turns.
func (a *actor) committed(t *turn, err error) {
	a.applied.Store(t.number)
	a.space.wrote(t.written)
	a.finish(t, err)
	a.inFlight.Add(-1) // must come last: after this the actor may finish turns itself
}

// finish releases a turn and returns it to the free list. Calls never overlap, because the actor calls finish
// only while the committer has no turn.
func (a *actor) finish(t *turn, err error) {
	if err == nil {
		err = t.fault
	}
	if err != nil {
		a.failed(err)
	}
	a.release(t, err)
	t.reset()
	a.free <- t
}
