package demo

import (
	"context"
	"errors"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// reader reads one queue on one queue manager.
type reader struct {
	conn   local.Conn
	cancel context.CancelFunc
	done   chan struct{} // closed after its last get
	err    error         // set if a get failed before the reader was stopped
}

// startReader connects, opens the queue for input and reads until it is stopped.
func startReader(ctx context.Context, c *cluster, qmgr, queue string, record func(body string, at time.Time)) (*reader, error) {
	conn, err := c.connect(ctx, qmgr, "reader")
	if err != nil {
		return nil, err
	}
	handle, _, err := conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_SHARED|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return nil, errors.Join(err, conn.Disconnect(ctx))
	}
	reading, cancel := context.WithCancel(ctx)
	r := &reader{conn: conn, cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(r.done)
		if err := read(reading, conn, handle, record); reading.Err() == nil {
			r.err = err
		}
	}()
	return r, nil
}

// read gets messages one at a time, each in its own unit of work. It records a body only after the commit.
func read(ctx context.Context, conn local.Conn, handle local.Handle, record func(body string, at time.Time)) error {
	gmo := mqi.GMO{
		Options:      mqi.MQGMO_WAIT | mqi.MQGMO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING,
		WaitInterval: mqi.MQWI_UNLIMITED, MaxLength: -1,
	}
	for {
		msg, err := conn.Get(ctx, handle, mqi.NewMD(), gmo)
		if err != nil {
			return err
		}
		gotAt := time.Now()
		if err := conn.Commit(context.WithoutCancel(ctx)); err != nil {
			return err
		}
		record(string(msg.Body), gotAt)
	}
}

// failure returns the error that has ended the reader's gets, or nil.
func (r *reader) failure() error {
	select {
	case <-r.done:
		return r.err
	default:
		return nil
	}
}

// hang ends the reader's gets and leaves its queue open.
func (r *reader) hang() {
	r.cancel()
	<-r.done
}

// end stops the reader and waits until it has closed the queue.
func (r *reader) end(ctx context.Context) error {
	r.hang()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	return errors.Join(r.err, r.conn.Disconnect(ctx))
}

// application reads all played queues on one queue manager. The visitor knows it as "the reader".
type application []*reader

// startApplication starts a reader for each queue, or none if one fails.
func startApplication(ctx context.Context, c *cluster, qmgr string, queues []string, record func(body string, at time.Time)) (application, error) {
	var a application
	for _, queue := range queues {
		r, err := startReader(ctx, c, qmgr, queue, record)
		if err != nil {
			return nil, errors.Join(err, a.end(ctx))
		}
		a = append(a, r)
	}
	return a, nil
}

func (a application) failure() error {
	for _, r := range a {
		if err := r.failure(); err != nil {
			return err
		}
	}
	return nil
}

func (a application) hang() {
	for _, r := range a {
		r.hang()
	}
}

func (a application) end(ctx context.Context) error {
	var errs []error
	for _, r := range a {
		errs = append(errs, r.end(ctx))
	}
	return errors.Join(errs...)
}
