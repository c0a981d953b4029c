package mqi

import (
	"context"
	"errors"
	"fmt"

	"github.com/situationd/situationd/ibmmq"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/pcf"
)

// Subscribe opens a cluster queue for output and closes it: the queue manager then asks
// the full repositories for its instances.
func (r *Runner) Subscribe(ctx context.Context, queue string) error {
	if err := r.acquire(ctx); err != nil {
		return err
	}
	defer r.release()
	h, _, err := r.conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_OUTPUT|mqi.MQOO_BIND_NOT_FIXED|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return err
	}
	return r.conn.Close(ctx, h, 0)
}

// WithMQI runs fn with the connection, while no command uses it. fn must close the handles that it opens.
func (r *Runner) WithMQI(ctx context.Context, fn func(local.Conn) error) error {
	if err := r.acquire(ctx); err != nil {
		return err
	}
	defer r.release()
	return fn(r.conn)
}

// Carrier opens another connection for moving messages.
func (r *Runner) Carrier(ctx context.Context) (ibmmq.Carrier, error) {
	var c *Conn
	err := r.login.Try(func() (err error) { // the password may have changed since Open
		c, err = Dial(ctx, r.opt)
		return err
	})
	if err != nil {
		return nil, err // a nil *Conn would make a non-nil Carrier
	}
	return c, nil
}

// Lock opens a queue exclusively and keeps it open until the connection ends. held is false while
// another program has the queue open for input. Repeated calls are allowed.
func (r *Runner) Lock(ctx context.Context, queue string) (held bool, err error) {
	if err := r.acquire(ctx); err != nil {
		return false, err
	}
	defer r.release()
	if r.lockedQueue == queue {
		return true, nil
	}
	h, _, err := r.conn.Open(ctx, mqi.OD{ObjectName: queue}, mqi.MQOO_INPUT_EXCLUSIVE|mqi.MQOO_FAIL_IF_QUIESCING)
	if errors.Is(err, mqi.MQRC_OBJECT_IN_USE) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	r.lockedQueue, r.lockHandle = queue, h
	return true, nil
}

// Unlock closes the queue that Lock opened, if any.
func (r *Runner) Unlock(ctx context.Context) error {
	if err := r.acquire(ctx); err != nil {
		return err
	}
	defer r.release()
	if r.lockedQueue == "" {
		return nil
	}
	if err := r.conn.Close(ctx, r.lockHandle, 0); err != nil {
		return err
	}
	r.lockedQueue = ""
	return nil
}

// Protected reports whether a security policy of Advanced Message Security signs or
// encrypts the messages of a queue.
func (r *Runner) Protected(ctx context.Context, queue string) (bool, error) {
	if err := r.acquire(ctx); err != nil {
		return false, err
	}
	defer r.release()
	protected, known := false, false
	var reason mqi.Reason
	err := r.exchange(ctx, pcf.InquirePolicy(queue), func(m *pcf.Message) (bool, error) {
		if protects, answered := pcf.Protects(m); answered {
			protected, known = protects, true
		} else if reason == mqi.MQRC_NONE {
			reason = m.Reason
		}
		return m.Last, nil
	})
	if err == nil && !known {
		err = fmt.Errorf("the security policy of %s cannot be read: %w", queue, reason)
	}
	return protected, err
}
