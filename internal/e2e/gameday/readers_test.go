package gameday

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

// poisonBody is the body of the message that kills its reader.
const poisonBody = "poison"

// reader is the application that reads one queue of one instance. It gets each request under
// syncpoint, works on it, and commits.
type reader struct {
	play  *play
	at    *instance
	queue string

	process  process
	behavior atomic.Pointer[behavior]
	busy     atomic.Bool  // it is processing a message
	repairs  atomic.Int64 // changes from a failed behavior to a healthy one
}

// behavior describes how a reader reads, or how it fails.
type behavior struct {
	name string
	// run handles one connection, and is called again when it returns. If run is nil, the reader stays
	// connected, and can switch to another such behavior without a restart.
	run     func(context.Context, *reader) error
	healthy bool          // known only to the ideal watchdog and the auditor
	lingers bool          // the reader has failed but keeps the queue open
	orderly bool          // the reader finishes its current message before it switches to this behavior
	slower  float64       // the factor by which its work takes longer; 0 means 1
	period  time.Duration // between two polls
}

var (
	steady = &behavior{name: "works", healthy: true}
	dead   = &behavior{name: "is dead", run: idle}
	ended  = &behavior{name: "has ended", run: idle, orderly: true}
	// stalled never finishes its current message, or its next one if it has none.
	stalled = &behavior{name: "stalls", lingers: true}
	// rejecting backs out every message after its work.
	rejecting = &behavior{name: "backs out", lingers: true}
	triggered = &behavior{name: "is triggered", healthy: true, run: monitorTriggers}

	crashLoop   = crashing(12*time.Second, 71*time.Second, serveForEver)
	backoutLoop = crashing(4*time.Second, 9*time.Second, holdOne)
)

func slow(factor float64) *behavior { return &behavior{name: "is slow", lingers: true, slower: factor} }

// polling returns a behavior that empties the queue once in each period. The instances take turns.
func polling(period time.Duration) *behavior {
	return &behavior{name: "polls", healthy: true, period: period, run: func(ctx context.Context, r *reader) error {
		turn := period * time.Duration(r.at.index) / time.Duration(r.play.site.instances)
		pause(ctx, period-time.Since(r.play.begin.Add(turn-time.Hour))%period)
		return r.serve(ctx, 0)
	}}
}

// crashing returns a behavior that repeatedly stays down for the time down, runs do for the time up, and crashes.
func crashing(up, down time.Duration, do func(context.Context, *reader) error) *behavior {
	return &behavior{name: "crashes in a loop", run: func(ctx context.Context, r *reader) error {
		pause(ctx, down)
		ctx, crash := context.WithTimeout(ctx, up)
		defer crash()
		return do(ctx, r)
	}}
}

func (r *reader) healthy() bool { return r.behavior.Load().healthy }

// become changes the behavior. If that restarts the reader, its current message is backed out.
func (r *reader) become(ctx context.Context, b *behavior) {
	was := r.behavior.Swap(b)
	if was != nil && !was.healthy && b.healthy {
		r.repairs.Add(1)
	}
	if was != nil && was.run == nil && (b.run == nil || b.orderly && r.busy.Load()) {
		return
	}
	r.process.start(ctx, func(ctx context.Context) {
		for ctx.Err() == nil {
			run := r.behavior.Load().run
			if run == nil {
				run = serveForEver
			}
			if err := run(ctx, r); err != nil {
				pause(ctx, time.Second)
			}
		}
	})
}

// input is a queue that is open for input.
type input struct {
	conn   mqengine.Conn
	handle mqengine.Handle
}

// open keeps the named queue open for input while do runs. A reader of the shared queue is also disconnected
// while its own queue manager is down, so that it suffers the same outages.
func (r *reader) open(ctx context.Context, queue string, do func(context.Context, input) error) error {
	home := r.play.home(r.at)
	if home != r.at.member {
		var disconnect context.CancelFunc
		ctx, disconnect = r.at.whileUp(ctx)
		defer disconnect()
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return home.session(ctx, "pay-server", func(conn mqengine.Conn) error {
		h, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED)
		if err != nil {
			return err
		}
		return do(ctx, input{conn, h})
	})
}

func (in input) get(ctx context.Context, options int32) (*mqengine.Message, error) {
	md := mqi.NewMD()
	md.CorrelId = requestID
	return in.conn.Get(ctx, in.handle, md, mqi.GMO{
		Options: options | mqi.MQGMO_SYNCPOINT, WaitInterval: mqi.MQWI_UNLIMITED, MatchOptions: mqi.MQMO_MATCH_CORREL_ID, MaxLength: -1,
	})
}

// serve reads requests. Without MQGMO_WAIT in options it ends when the queue is empty.
func (r *reader) serve(ctx context.Context, options int32) error {
	return r.open(ctx, r.queue, func(ctx context.Context, in input) error {
		for ctx.Err() == nil && !r.behavior.Load().orderly {
			msg, err := in.get(ctx, options)
			switch {
			case errors.Is(err, mqi.MQRC_GET_INHIBITED):
				pause(ctx, time.Second)
			case errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE):
				return nil
			case err != nil:
				return err
			case string(msg.Body) == poisonBody && r.play.poisonous.Load():
				r.behavior.Store(dead)
				r.play.ledger.readerKilled()
				return errors.New("killed by a message")
			default:
				if err := r.work(ctx, in, msg); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// work processes one message and ends the unit of work.
func (r *reader) work(ctx context.Context, in input, msg *mqengine.Message) error {
	r.busy.Store(true)
	defer r.busy.Store(false)
	got, ledger := time.Now(), &r.play.ledger
	pause(ctx, r.workTime())
	for r.behavior.Load() == stalled && pause(ctx, time.Second) {
		ledger.excuse(msg)
	}
	if ctx.Err() != nil || r.behavior.Load() == rejecting {
		ledger.excuse(msg)
		return in.conn.Back(context.WithoutCancel(ctx))
	}
	if err := in.conn.Commit(context.WithoutCancel(ctx)); err != nil {
		ledger.excuse(msg)
		return err
	}
	ledger.read(msg, got, r.at.name)
	return nil
}

func serveForEver(ctx context.Context, r *reader) error { return r.serve(ctx, mqi.MQGMO_WAIT) }

func idle(ctx context.Context, _ *reader) error {
	<-ctx.Done()
	return nil
}

// holdOne gets a request and never commits it.
func holdOne(ctx context.Context, r *reader) error {
	return r.open(ctx, r.queue, func(ctx context.Context, in input) error {
		if msg, err := in.get(ctx, mqi.MQGMO_WAIT); err == nil { // it crashes with or without a request
			r.play.ledger.excuse(msg)
		}
		return idle(ctx, r)
	})
}

// monitorTriggers is a trigger monitor that starts a reader for each trigger message.
func monitorTriggers(ctx context.Context, r *reader) error {
	return r.open(ctx, initiationQueue, func(ctx context.Context, in input) error {
		for {
			_, err := in.conn.Get(ctx, in.handle, mqi.NewMD(), mqi.GMO{Options: mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1})
			if err != nil || !pause(ctx, 500*time.Millisecond) {
				return err
			}
			if err := r.serve(ctx, 0); err != nil {
				return err
			}
		}
	})
}

// workTime returns how long the reader now takes for a message.
func (r *reader) workTime() time.Duration {
	return time.Duration(float64(r.play.site.workTime()) * max(r.behavior.Load().slower, 1))
}
