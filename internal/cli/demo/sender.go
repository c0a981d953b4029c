package demo

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// requestsInARow go to one queue before the next queue has its turn. The cluster alternates between its two channels,
// whatever the queue, so a pair reaches both instances.
const requestsInARow = 2

// sender is the application that puts requests on putterQM at a steady rate.
type sender struct {
	conn    local.Conn
	handles []local.Handle // of the played queues
	gap     time.Duration  // between two requests
	due     time.Time      // of the next request
	sent    int            // in both outages
}

// openSender opens the queues without a binding, so the cluster routes each request separately.
func openSender(ctx context.Context, c *cluster, queues []string, gap time.Duration) (*sender, error) {
	conn, err := c.connect(ctx, putterQM, "sender")
	if err != nil {
		return nil, err
	}
	s := &sender{conn: conn, gap: gap}
	for _, queue := range queues {
		handle, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED)
		if err != nil {
			return nil, errors.Join(err, conn.Disconnect(ctx))
		}
		s.handles = append(s.handles, handle)
	}
	return s, nil
}

// send puts n requests, each when it is due. After a slow put it catches up, so the average rate stays the same.
func (s *sender) send(ctx context.Context, n int, l *ledger) error {
	for range n {
		if err := sleepUntil(ctx, s.due); err != nil {
			return err
		}
		if err := s.sendNow(ctx, l); err != nil {
			return err
		}
	}
	return nil
}

// sendNow puts the next request, even if it is not due yet. The later requests keep their times.
func (s *sender) sendNow(ctx context.Context, l *ledger) error {
	s.due = s.due.Add(s.gap)
	body := s.nextBody()
	l.recordPut(body, time.Now()) // before the put, because a reader may get the request before Put returns
	if err := s.put(ctx, body); err != nil {
		return fmt.Errorf("put %s: %w", body, err)
	}
	return nil
}

func (s *sender) nextBody() string {
	s.sent++
	return fmt.Sprintf("request %d", s.sent)
}

// turn returns the index of the queue for the newest request.
func (s *sender) turn() int { return (s.sent - 1) / requestsInARow % len(s.handles) }

func (s *sender) put(ctx context.Context, body string) error {
	msg := &local.Message{MD: mqi.NewMD(), Body: []byte(body)}
	_, err := s.conn.Put(ctx, s.handles[s.turn()], msg, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT})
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
