package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/mqi"
)

// sender is the application that puts requests on putterQM at a steady rate.
type sender struct {
	conn   mqengine.Conn
	handle mqengine.Handle
	gap    time.Duration // between two requests
	due    time.Time     // of the next request
	sent   int           // in both outages
}

// openSender opens the queue without a binding, so the cluster routes each request separately.
func openSender(ctx context.Context, c *cluster, gap time.Duration) (*sender, error) {
	conn, err := c.connect(ctx, putterQM, "sender")
	if err != nil {
		return nil, err
	}
	handle, _, err := conn.Open(ctx, mqi.OD{ObjectName: queueName}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
	if err != nil {
		return nil, errors.Join(err, conn.Disconnect(ctx))
	}
	return &sender{conn: conn, handle: handle, gap: gap}, nil
}

// send puts n requests, each when it is due. After a slow put it catches up, so the average rate stays the same.
func (s *sender) send(ctx context.Context, n int, l *ledger) error {
	for range n {
		if err := sleepUntil(ctx, s.due); err != nil {
			return err
		}
		s.due = s.due.Add(s.gap)
		body := s.nextBody()
		l.recordPut(body, time.Now()) // before the put, because a reader may get the request before Put returns
		if err := s.put(ctx, body); err != nil {
			return fmt.Errorf("put %s: %w", body, err)
		}
	}
	return nil
}

func (s *sender) nextBody() string {
	s.sent++
	return fmt.Sprintf("request %d", s.sent)
}

func (s *sender) put(ctx context.Context, body string) error {
	msg := &mqengine.Message{MD: mqi.NewMD(), Body: []byte(body)}
	_, err := s.conn.Put(ctx, s.handle, msg, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
	return err
}

func (s *sender) describe() string {
	return fmt.Sprintf("sends %.0f requests a second", 1/s.gap.Seconds())
}

func sleepUntil(ctx context.Context, at time.Time) error {
	timer := time.NewTimer(time.Until(at))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}
