package daemon

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/backend"
)

const (
	deadLettersInterval = 10 * time.Second
	maxDeadLetters      = 1000 // messages that one survey browses
	maxDeadLetterGroups = 20   // causes that the status lists
)

// deadLetters surveys the dead-letter queue periodically, so that the status can show why
// messages are there.
type deadLetters struct {
	link   *backend.Link
	logger hclog.Logger
	last   atomic.Pointer[[]apitype.DeadLetters]
}

// current returns the result of the last successful survey.
func (d *deadLetters) current() []apitype.DeadLetters {
	if list := d.last.Load(); list != nil {
		return *list
	}
	return nil
}

func (d *deadLetters) run(ctx context.Context) {
	select {
	case <-d.link.Tried():
	case <-ctx.Done():
		return
	}
	tick := time.NewTicker(deadLettersInterval)
	defer tick.Stop()
	for {
		if err := d.survey(ctx); err != nil && ctx.Err() == nil {
			d.logger.Debug("cannot browse the dead-letter queue", "error", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (d *deadLetters) survey(ctx context.Context) error {
	queue, groups, err := d.link.DeadLetters(ctx, maxDeadLetters)
	if err != nil {
		return err
	}
	var list []apitype.DeadLetters
	for _, g := range groups[:min(len(groups), maxDeadLetterGroups)] {
		list = append(list, apitype.DeadLetters{
			Queue:     queue,
			Reason:    g.Reason.String(),
			DestQueue: g.DestQ,
			DestQMgr:  g.DestQMgr,
			From:      g.From,
			Program:   g.Program,
			Count:     g.Count,
		})
	}
	d.last.Store(&list)
	return nil
}
