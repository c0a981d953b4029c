package gameday

import (
	"context"
	"errors"
	"hash/crc32"
	"sync"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// This file models how common frameworks read a queue.

const (
	beanSessions = 10
	browsedAhead = 5000
	largestBatch = 250
)

var (
	// uncached is Spring's listener container with a transaction manager, and without a connection pool.
	uncached = &behavior{name: "reconnects", healthy: true, run: reconnectForEach}
	// template calls JmsTemplate.receive in a loop. scheduled rests whenever it has found the queue empty.
	template  = receiving(5*time.Second, 0)
	scheduled = receiving(time.Second, 30*time.Second)
	bean      = &behavior{name: "browses", healthy: true, run: browseForSessions}
	// batching is the MQ source of Kafka Connect.
	batching = &behavior{name: "takes batches", healthy: true, run: takeBatches}
	// sleeping keeps the queue open, and sleeps between gets that do not wait.
	sleeping = &behavior{name: "sleeps between gets", healthy: true, run: getWithoutWait}
	// exclusive is an active/passive pair if the reader has two threads.
	exclusive = &behavior{name: "is exclusive", healthy: true, run: readExclusively}
)

// receive gets a message under syncpoint. It returns nil if none comes in time.
func (in input) receive(ctx context.Context, wait time.Duration) (*local.Message, error) {
	options := mqi.GMO{Options: mqi.MQGMO_SYNCPOINT | mqi.MQGMO_WAIT, WaitInterval: int32(wait.Milliseconds()), MaxLength: -1}
	msg, err := in.conn.Get(ctx, in.handle, mqi.NewMD(), options)
	if errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE) {
		return nil, nil
	}
	return msg, err
}

// about varies a time by up to half, so that a reader does not keep step with the samples. A shared random source
// would make the result depend on the order of the goroutines.
func (t *thread) about(d time.Duration) time.Duration {
	key := time.Now().UTC().AppendFormat([]byte{byte(t.at.index), byte(t.number)}, time.StampMicro)
	return d/2 + d*time.Duration(crc32.ChecksumIEEE(key)%1000)/1000
}

// listenOnce waits a second for a message, and works on it.
func (t *thread) listenOnce(ctx context.Context, in input) error {
	msg, err := in.receive(ctx, time.Second)
	if msg == nil {
		return err
	}
	return t.work(ctx, in, msg)
}

func reconnectForEach(ctx context.Context, t *thread) error {
	pause(ctx, t.about(100*time.Millisecond))
	return t.open(ctx, t.queue, t.listenOnce)
}

// receiving returns a behavior that opens the queue for each get, and works with the queue closed.
func receiving(wait, rest time.Duration) *behavior {
	return &behavior{name: "receives", healthy: true, run: func(ctx context.Context, t *thread) error {
		away := rest
		err := t.open(ctx, t.queue, func(ctx context.Context, in input) error {
			msg, err := in.receive(ctx, wait)
			if msg == nil {
				return err
			}
			away = t.workTime(t.play.ledger.take(msg, true))
			return t.commit(ctx, in, msg, time.Now())
		})
		pause(ctx, away+t.about(5*time.Millisecond))
		return err
	}}
}

// browseForSessions is a message-driven bean. One handle, which is also open for input, only browses. The sessions
// get the browsed messages by id, so they never wait in MQGET. The browsing handle does, even while all sessions hang.
func browseForSessions(ctx context.Context, t *thread) error {
	var sessions sync.WaitGroup
	defer sessions.Wait()
	browsed := make(chan mqi.MsgId, browsedAhead)
	defer close(browsed)
	for range beanSessions {
		sessions.Go(func() { t.getBrowsed(ctx, browsed) })
	}
	return t.openWith(ctx, t.queue, mqi.MQOO_INPUT_SHARED|mqi.MQOO_BROWSE, func(ctx context.Context, in input) error {
		next := mqi.GMO{Options: mqi.MQGMO_BROWSE_NEXT | mqi.MQGMO_WAIT, WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1}
		for {
			msg, err := in.conn.Get(ctx, in.handle, mqi.NewMD(), next)
			if err != nil {
				return err
			}
			select {
			case browsed <- msg.MD.MsgId:
			case <-ctx.Done():
				return nil
			}
		}
	})
}

// getBrowsed is one session of a bean.
func (t *thread) getBrowsed(ctx context.Context, browsed <-chan mqi.MsgId) {
	byID := mqi.GMO{Options: mqi.MQGMO_SYNCPOINT, MatchOptions: mqi.MQMO_MATCH_MSG_ID, MaxLength: -1}
	_ = t.open(ctx, t.queue, func(ctx context.Context, in input) error { // the browsing handle fails too, and restarts all
		for id := range browsed {
			md := mqi.NewMD()
			md.MsgId = id
			msg, err := in.conn.Get(ctx, in.handle, md, byID)
			if err != nil { // the message may have moved
				continue
			}
			if err := t.work(ctx, in, msg); err != nil {
				return err
			}
		}
		return nil
	})
}

func takeBatches(ctx context.Context, t *thread) error {
	return t.open(ctx, t.queue, repeatedly(t.takeBatch))
}

// takeBatch waits for one message, and commits it together with those that wait behind it.
func (t *thread) takeBatch(ctx context.Context, in input) error {
	var batch []*local.Message
	for wait := 2 * time.Second; len(batch) < largestBatch; wait = 0 {
		msg, err := in.receive(ctx, wait)
		if msg == nil && len(batch) == 0 {
			return err
		}
		if msg == nil {
			break
		}
		batch = append(batch, msg)
	}
	ledger := &t.play.ledger
	got := time.Now()
	var effort float64
	for _, msg := range batch {
		effort += ledger.take(msg, t.healthy())
	}
	pause(ctx, t.workTime(effort))
	for t.behavior.Load() == stalled && pause(ctx, time.Second) {
		for _, msg := range batch {
			ledger.hold(msg)
		}
	}
	if ctx.Err() != nil {
		for _, msg := range batch {
			ledger.backOut(msg)
		}
		return in.conn.Back(context.WithoutCancel(ctx))
	}
	if err := in.conn.Commit(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	for _, msg := range batch {
		ledger.read(msg, got, t.at.name)
	}
	return nil
}

func getWithoutWait(ctx context.Context, t *thread) error {
	return t.open(ctx, t.queue, repeatedly(func(ctx context.Context, in input) error {
		msg, err := in.receive(ctx, 0)
		if msg == nil {
			pause(ctx, t.about(200*time.Millisecond))
			return err
		}
		return t.work(ctx, in, msg)
	}))
}

func readExclusively(ctx context.Context, t *thread) error {
	return t.openWith(ctx, t.queue, mqi.MQOO_INPUT_EXCLUSIVE, repeatedly(t.listenOnce))
}

func repeatedly(do func(context.Context, input) error) func(context.Context, input) error {
	return func(ctx context.Context, in input) (err error) {
		for err == nil && ctx.Err() == nil {
			err = do(ctx, in)
		}
		return err
	}
}
