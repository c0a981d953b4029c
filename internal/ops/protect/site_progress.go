package protect

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

// looksPerLimit is the number of questions about the progress within one limit.
const looksPerLimit = 4

// patience limits the time in which none of some daemons makes progress.
type patience struct {
	daemons []*estate.Daemon
	id      string // of the change
	limit   time.Duration
}

// request returns a step without queues. The daemons give up the change some time after the command's last request.
func (p *patience) request(step apitype.ProtectStep) apitype.ProtectRequest {
	return apitype.ProtectRequest{ID: p.id, Step: step, WithinS: int(4 * p.limit.Seconds())}
}

// watch returns a context that ends at a standstill. The caller must call stop.
func (p *patience) watch(ctx context.Context) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		p.awaitStandstill(ctx)
		cancel(fmt.Errorf("no answer within %v", p.limit))
	})
	return ctx, func() {
		cancel(nil)
		watching.Wait()
	}
}

func (p *patience) awaitStandstill(ctx context.Context) {
	for end := time.Now().Add(p.limit); time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return
		case <-time.After(min(p.limit/looksPerLimit, time.Until(end))):
		}
		if later := p.lastProgress(ctx).Add(p.limit); later.After(end) {
			end = later
		}
	}
}

// lastProgress returns the zero time if no daemon reports any.
func (p *patience) lastProgress(ctx context.Context) time.Time {
	times := make([]time.Time, len(p.daemons))
	estate.Again(ctx, p.daemons, estate.Options{Timeout: p.limit / looksPerLimit}, func(ctx context.Context, d *estate.Daemon) error {
		var answer apitype.ProtectOutcome
		err := d.Post(ctx, "/api/v1/protect", p.request(apitype.StepWait), &answer)
		if err == nil && answer.QuietS != nil {
			times[slices.Index(p.daemons, d)] = time.Now().Add(-time.Duration(*answer.QuietS) * time.Second)
		}
		return err
	})
	return slices.MaxFunc(append(times, time.Time{}), time.Time.Compare)
}
