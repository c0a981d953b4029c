package protect

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/situationd/situationd/actions"
)

// recordRetry is the pause after the queue manager has refused to show or change the record.
const recordRetry = time.Minute

// ResetRecord lists, in the queue manager, the reset instances that still wait for their priority.
type ResetRecord interface {
	ReadReset(context.Context) ([]string, error)
	KeepReset(ctx context.Context, queues []string) error
}

// handover passes unfinished work on to the daemon that acts after a failover. MONQ and DEFBIND are prepared at once,
// so that daemon would see only a lone 0.
type handover struct {
	host *Host
	// connected identifies the connection on which recorded was read. It is zero while another daemon may act.
	connected time.Time
	recorded  []string
	failedAt  time.Time
}

// take returns the recorded queues when this daemon begins to act, and otherwise nothing.
func (h *handover) take(ctx context.Context, v *view) []string {
	if h.host.Resets == nil || !v.mayAct() {
		h.connected = time.Time{}
		return nil
	}
	if h.connected.Equal(v.Sample.Connected) {
		return nil
	}
	h.connected = time.Time{}
	var queues []string
	read := func(ctx context.Context) (err error) {
		queues, err = h.host.Resets.ReadReset(ctx)
		return err
	}
	if !h.try(ctx, read) {
		return nil
	}
	h.connected = v.Sample.Connected
	h.recorded = queues
	return queues
}

// record stores the sorted queues that wait, if they have changed.
func (h *handover) record(ctx context.Context, queues []string) {
	if h.connected.IsZero() || slices.Equal(queues, h.recorded) {
		return
	}
	if h.try(ctx, func(ctx context.Context) error { return h.host.Resets.KeepReset(ctx, queues) }) {
		h.recorded = queues
	}
}

func (h *handover) try(ctx context.Context, call func(context.Context) error) bool {
	if time.Since(h.failedAt) < recordRetry {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, alterTimeout)
	defer cancel()
	err := call(ctx)
	if err != nil && !errors.Is(err, actions.ErrUnavailable) {
		h.failedAt = time.Now()
		h.host.Logger.Warn("cannot use the record of reset queues in the queue manager; after a failover those queues may stay at priority 0", "error", err)
	}
	return err == nil
}
