package daemon

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/peers/estate"
)

// maxAskPause limits the growing pause between two questions about an outcome.
const maxAskPause = 20 * time.Second

// run settles changes that the command has left open.
func (t *preparer) run(ctx context.Context) {
	for {
		var again <-chan time.Time
		if t.settle(ctx) {
			again = time.After(time.Second)
		}
		select {
		case <-ctx.Done():
			return
		case <-t.wake:
		case <-again:
		}
	}
}

// settle ends an overdue change, and reports whether one is still open.
func (t *preparer) settle(ctx context.Context) bool {
	t.work.Lock()
	defer t.work.Unlock()
	open := t.state.Open
	if open == nil || time.Now().Before(t.deadline) {
		return open != nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	outcome := httpapi.Abandoned // the decider confirms only after all members have altered
	if open.Outcome == httpapi.Pending && open.Altered && open.Decider != t.d.qmgr {
		if outcome = t.learnOutcome(ctx, open); outcome == httpapi.Pending {
			return true
		}
	}
	if err := t.finish(ctx, outcome); err != nil {
		t.d.logger.Warn("cannot settle an unfinished protect; retrying", "error", err)
		t.deadline = time.Now().Add(2 * time.Second)
	}
	return t.state.Open != nil
}

// learnOutcome asks the decider, and if that is silent, the other members. While nobody knows the outcome, it
// postpones the deadline and returns Pending. In the end it abandons the change, as the decider does with every
// change that it has not confirmed.
func (t *preparer) learnOutcome(ctx context.Context, open *openChange) string {
	outcome := t.askDecider(ctx, open.Decider, open.ID)
	if outcome == "" {
		outcome = t.askOthers(ctx, open)
	}
	if outcome == httpapi.Confirmed || outcome == httpapi.Abandoned {
		return outcome
	}
	if !t.waiting.Swap(true) {
		t.firstAsked = time.Now()
	}
	if waited := time.Since(t.firstAsked); waited < httpapi.DeciderWait {
		t.deadline = time.Now().Add(min(waited/4, maxAskPause))
		return httpapi.Pending
	}
	t.d.logger.Error("no member knows the outcome of an unfinished protect, so its values are put back; when the decider returns, "+
		"compare its priorities with those of the other instances, and run protect again", "decider", open.Decider, "by", open.By)
	return httpapi.Abandoned
}

// askDecider returns the outcome that the decider reports, or "" if it does not answer.
func (t *preparer) askDecider(ctx context.Context, qmgr, id string) string {
	for _, a := range t.askOutcome(ctx, id, func(m estate.Member) bool { return m.QMgr != qmgr }) {
		for i := range a.Replies {
			if outcome := a.Replies[i].Value.Outcome; outcome != "" {
				return outcome
			}
		}
		if a.Failures() == "" {
			return httpapi.Abandoned // the decider has lost its record
		}
	}
	return ""
}

// askOthers returns the outcome that another member has learnt, or "". Confirmed takes precedence, because only the
// decider can be its source.
func (t *preparer) askOthers(ctx context.Context, open *openChange) (outcome string) {
	for _, a := range t.askOutcome(ctx, open.ID, func(m estate.Member) bool { return m.QMgr == open.Decider }) {
		for i := range a.Replies {
			switch a.Replies[i].Value.Outcome {
			case httpapi.Confirmed:
				return httpapi.Confirmed
			case httpapi.Abandoned:
				outcome = httpapi.Abandoned
			}
		}
	}
	return outcome
}

func (t *preparer) askOutcome(ctx context.Context, id string, skip func(estate.Member) bool) []estate.Answer[httpapi.ProtectOutcome] {
	members := slices.DeleteFunc(estateOf(t.d.peers.Members(), t.d.peers.URLs()), skip)
	return estate.Ask(ctx, members, estate.Options{}, func(ctx context.Context, d *estate.Daemon) (v httpapi.ProtectOutcome, err error) {
		err = d.Get(ctx, "/api/v1/protect/outcome?id="+url.QueryEscape(id), &v)
		return v, err
	})
}

// waitWarning describes the wait for the decider, or returns "".
func (t *preparer) waitWarning() string {
	if open := t.unfinished.Load(); open != nil && t.waiting.Load() {
		return open.DescribeWait()
	}
	return ""
}

// busyError refuses a change because another is open.
func (t *preparer) busyError() error {
	if text := t.waitWarning(); text != "" {
		return fmt.Errorf("%w: %s", httpapi.ErrBusy, text)
	}
	return fmt.Errorf("%w: another protect is unfinished; try again when the daemons have settled it, usually within a minute", httpapi.ErrBusy)
}
