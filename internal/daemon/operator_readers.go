package daemon

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

// Readers lists the applications that read a queue.
func (op *operator) Readers(ctx context.Context, queue string) (apitype.Readers, error) {
	base, err := op.resolveBaseQueue(queue)
	if err != nil {
		return apitype.Readers{}, err
	}
	list, err := op.conns.Readers(ctx, base)
	if err != nil {
		return apitype.Readers{}, wrapReadersError(err)
	}
	return toReaders(queue, list), nil
}

var connectionID = regexp.MustCompile(`^[0-9A-Fa-f]{16}$`)

// StopReaders ends connections at a person's request. The restrictions for rules do not apply.
func (op *operator) StopReaders(ctx context.Context, by string, r apitype.StopRequest) (apitype.Readers, error) {
	order := actions.StopOrder{IDs: r.Connections}
	switch {
	case (len(r.Connections) > 0) == (r.Idle != ""):
		return apitype.Readers{}, badRequest("either name the connections to end, or give an idle time (how long a reader has made no get), but not both")
	case len(r.Reason) > maxReasonLength:
		return apitype.Readers{}, badRequest("the reason has more than %d characters", maxReasonLength)
	case r.Idle != "":
		d, err := rulefile.ParseDuration(r.Idle)
		if err != nil || d <= 0 {
			return apitype.Readers{}, badRequest("idle must be a duration such as 60s, not %s", r.Idle)
		}
		order.Idle = d
	}
	for _, id := range r.Connections {
		if !connectionID.MatchString(id) {
			return apitype.Readers{}, badRequest("a connection id must be 16 hexadecimal digits, not %q; list the ids with situationd stop-connection %s", id, r.Queue)
		}
	}
	if op.observe {
		return apitype.Readers{}, fmt.Errorf("%w: this daemon only observes; end the connection with STOP CONN in runmqsc", apitype.ErrRefused)
	}
	if order.Idle > 0 && !op.config.QueueManager.Features().IdleTimes {
		return apitype.Readers{}, badRequest("IBM MQ does not show when a connection last got a message; name the connections to end")
	}
	base, err := op.resolveBaseQueue(r.Queue)
	if err != nil {
		return apitype.Readers{}, err
	}
	order.Queue = base
	if err := op.refuseIfHeld(ctx, r.Queue, base); err != nil {
		return apitype.Readers{}, err
	}
	list, err := op.engine.StopReaders(ctx, by, r.Reason, r.Queue, order)
	switch {
	case errors.Is(err, actions.ErrHeldQueue):
		return apitype.Readers{}, fmt.Errorf("%w: %w", apitype.ErrRefused, err)
	case err != nil:
		return apitype.Readers{}, wrapReadersError(err)
	}
	op.runner.SampleSoon()
	out := toReaders(r.Queue, list)
	return out, checkConnectionIDs(r.Connections, &out)
}

// refuseIfHeld returns an error if an alias of a queue is on hold. The engine knows only the queues in the samples.
func (op *operator) refuseIfHeld(ctx context.Context, queue, base string) error {
	holds := op.engine.Holds()
	rows, err := op.source.WithOtherNames(ctx, []sample.Row{{Queue: queue, Base: base}}, actions.HeldNames(holds))
	if err != nil {
		return wrapQueryError(err)
	}
	if h := decide.StrictestHold(holds, queue, &rows[0], time.Now()); h != nil {
		return fmt.Errorf("%w: %w: %s", apitype.ErrRefused, actions.ErrHeldQueue, h.SentenceFor(queue))
	}
	return nil
}

// checkConnectionIDs returns an error if none of the given ids belongs to a reader of the queue.
func checkConnectionIDs(ids []string, list *apitype.Readers) error {
	for _, id := range ids {
		for i := range list.Readers {
			if strings.EqualFold(list.Readers[i].Connection, id) {
				return nil
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return fmt.Errorf("%w: no reader of %s has the connection %s", apitype.ErrNotFound, list.Queue, wording.List(ids, 3))
}

func wrapReadersError(err error) error {
	if errors.Is(err, actions.ErrUnavailable) {
		return fmt.Errorf("%w: %w", apitype.ErrUnavailable, err)
	}
	return err
}

// resolveBaseQueue returns the local queue behind an alias, or else the queue itself.
func (op *operator) resolveBaseQueue(queue string) (string, error) {
	if queue == "" {
		return "", badRequest("name a queue")
	}
	latest := op.source.Latest()
	if latest == nil || latest.Stale {
		if err := op.ready(); err != nil {
			return "", fmt.Errorf("%w: %w", apitype.ErrUnavailable, err)
		}
		return queue, nil
	}
	for i := range latest.Observation.Rows {
		if row := &latest.Observation.Rows[i]; row.Queue == queue {
			return row.Base, nil
		}
	}
	if !op.config.QueueManager.Features().AllQueues {
		return queue, nil // the sample holds only the queues that rules watch
	}
	return "", fmt.Errorf("%w: %s has no local queue %s", apitype.ErrNotFound, op.qmgr, queue)
}

func toReaders(queue string, list []actions.ReaderConn) apitype.Readers {
	out := apitype.Readers{Queue: queue, Readers: []apitype.QueueReader{}}
	for i := range list {
		c := &list[i]
		r := apitype.QueueReader{
			Connection:  c.ID,
			Application: c.Appl,
			PID:         c.PID,
			User:        c.User,
			Client:      c.Client,
			Waiting:     c.Waiting,
			UnitOfWork:  c.Uncommitted != 0,
			Since:       optionalTime(c.Since),
			Own:         c.Own,
			Stopped:     c.Stopped,
		}
		if c.IdleKnown {
			idle := int64(c.Idle.Seconds())
			r.IdleSeconds = &idle
			r.IdleMS = new(c.Idle.Milliseconds())
		}
		if c.Uncommitted >= 0 {
			r.Uncommitted = &c.Uncommitted
		}
		out.Readers = append(out.Readers, r)
	}
	return out
}
