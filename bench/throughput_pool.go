package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/Azure/go-amqp"
	"golang.org/x/sync/errgroup"
)

const (
	poolWorkers = 20
	poolCredit  = 100
	shortestJob = 25 * time.Millisecond
	longestJob  = 75 * time.Millisecond
	poolFor     = 10 * time.Second
	// poolMessages is a quarter more than the workers can do in poolFor, so the queue does not run empty.
	poolMessages = 5000
	// poolWarmUpShare shortens the row's warm-up rounds, in which the workers mostly sleep.
	poolWarmUpShare = 0.2
	receiveMax      = 30 * time.Second
	// emptyFor is how long a new reader waits for a message that the broker should have removed.
	emptyFor = 300 * time.Millisecond
)

// poolReceiver is the part of a go-amqp receiver that the pool uses.
type poolReceiver interface {
	Receive(context.Context, *amqp.ReceiveOptions) (*amqp.Message, error)
	AcceptMessage(context.Context, *amqp.Message) error
}

// measurePool empties a queue with the messages 1 to count, and returns the jobs a second in the first period.
// The period includes connecting, so the time that a broker takes to raise its window counts.
func measurePool(ctx context.Context, url string, count int, period time.Duration) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, period+answerMax)
	defer cancel()
	end := time.Now().Add(period)
	var done int
	err := withReceiver(ctx, url, func(r poolReceiver) (err error) {
		done, err = runPool(ctx, r, count, end)
		return err
	})
	if err != nil {
		return 0, err
	}
	err = withReceiver(ctx, url, func(r poolReceiver) error { return checkEmpty(ctx, r) })
	return float64(done) / period.Seconds(), err
}

// withReceiver calls use with a link on a new connection.
func withReceiver(ctx context.Context, url string, use func(poolReceiver) error) error {
	conn, err := amqp.Dial(ctx, url, &amqp.ConnOptions{SASLType: amqp.SASLTypeAnonymous()})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the link's close confirms the answers
	session, err := conn.NewSession(ctx, nil)
	if err != nil {
		return err
	}
	receiver, err := session.NewReceiver(ctx, jmsQueue, &amqp.ReceiverOptions{Credit: poolCredit, SourceCapabilities: []string{"queue"}})
	if err != nil {
		return err
	}
	if err := use(receiver); err != nil {
		return err
	}
	return receiver.Close(ctx)
}

// runPool does each of the messages 1 to count once, and returns how many it accepted before end.
// Jobs that begin later take no time, so a slow broker does not prolong the round much.
func runPool(ctx context.Context, r poolReceiver, count int, end time.Time) (int, error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(poolWorkers)
	dice := rand.New(rand.NewPCG(1, 0))
	seen := make([]bool, count)
	var inTime atomic.Int64
	for n := range count {
		m, err := receiveUnseen(ctx, r, seen)
		if err != nil {
			return 0, errors.Join(workers.Wait(), fmt.Errorf("after %d of %d messages: %w", n, count, err))
		}
		job := shortestJob + time.Duration(dice.Int64N(int64(longestJob-shortestJob)))
		workers.Go(func() error {
			if time.Now().Before(end) {
				if err := pause(ctx, job); err != nil {
					return err
				}
			}
			err := r.AcceptMessage(ctx, m)
			if time.Now().Before(end) {
				inTime.Add(1)
			}
			return err
		})
	}
	err := workers.Wait()
	return int(inTime.Load()), err
}

// receiveUnseen returns the next message, and marks it in seen. Load.java starts each body with the message's number.
func receiveUnseen(ctx context.Context, r poolReceiver, seen []bool) (*amqp.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, receiveMax)
	defer cancel()
	m, err := r.Receive(ctx, nil)
	if err != nil {
		return nil, err
	}
	if len(m.GetData()) < 4 {
		return nil, errors.New("a message has no number")
	}
	number := int(binary.BigEndian.Uint32(m.GetData()))
	if number < 1 || number > len(seen) {
		return nil, fmt.Errorf("message %d was never sent", number)
	}
	if seen[number-1] {
		return nil, fmt.Errorf("message %d arrived twice", number)
	}
	seen[number-1] = true
	return m, nil
}

// checkEmpty fails if a message arrives, which means that the broker has ignored an accept.
func checkEmpty(ctx context.Context, r poolReceiver) error {
	wait, cancel := context.WithTimeout(ctx, emptyFor)
	defer cancel()
	_, err := r.Receive(wait, nil)
	switch {
	case err == nil:
		return errors.New("the queue still has a message after the pool accepted all")
	case errors.Is(err, context.DeadlineExceeded):
		return ctx.Err()
	}
	return err
}
