package daemon

import (
	"context"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/mover"
	"github.com/situationd/situationd/internal/ops/doctor"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/wording"
)

// protectTryTimeout limits the try for which protect waits.
const protectTryTimeout = 5 * time.Second

// runTries has a goroutine of its own, because a try may hang.
func (p *protectionCheck) runTries(ctx context.Context) {
	var retry <-chan time.Time
	for p.triesMoves {
		select {
		case <-ctx.Done():
			return
		case <-p.tryDue:
		case <-retry:
		}
		pause := time.Minute // samples may be rare
		if t := p.try(ctx, mover.IfDue); t != nil && len(t.Gaps()) > 0 {
			pause = mover.FirstRetry
		}
		retry = time.After(pause)
	}
}

// try returns nil if the daemon makes no tries, or has no connection.
func (p *protectionCheck) try(ctx context.Context, urgency mover.Urgency) *doctor.Try {
	latest := p.source.Latest()
	if _, _, err := p.link.Conn(); err != nil || !p.triesMoves || latest == nil {
		return nil
	}
	err := p.access.Try(ctx, &protection.Facts{Config: p.config, Rules: p.rules(), Sample: latest.Observation}, urgency)
	if err != nil {
		p.logger.Debug("the test of a move's connection has failed", "error", err)
	}
	return &doctor.Try{Refusals: p.refusals(), Err: err}
}

func (p *protectionCheck) refusals() protection.Refusals {
	return p.access.Refusals(connect.Grantee(&p.config.QueueManager, p.rights.User()))
}

// warnOfRefusals adds one warning, however many queues are affected.
func warnOfRefusals(refusals protection.Refusals, add addWarning) {
	gaps := refusals.Gaps()
	if len(gaps) == 0 {
		return
	}
	more := ""
	if len(gaps) > 1 {
		more = "; situationd doctor shows " + wording.Count(len(gaps)-1, "more refusal")
	}
	add(catalog.MoveRefused, "", "%s; fix: %s%s", gaps[0].Text, gaps[0].Fix, more)
}
