package protect

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/peers/estate"
)

// maxAskPause limits the growing pause between two questions about an outcome.
const maxAskPause = 20 * time.Second

// settle ends an overdue change, and reports whether one is still open.
func (m *Member) settle(ctx context.Context) bool {
	m.work.Lock()
	defer m.work.Unlock()
	open := m.state.Open
	if open == nil || time.Now().Before(m.deadline) || m.isAwaited() {
		return open != nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	outcome := apitype.Abandoned // the decider confirms only after all members have altered
	if open.Outcome == apitype.Pending && open.Altered && open.Decider != m.host.QMgr {
		outcome = m.learnOutcome(ctx, open)
		if outcome == apitype.Pending {
			return true
		}
	}
	if err := m.finish(ctx, outcome); err != nil {
		m.host.Logger.Warn("cannot settle an unfinished protect; retrying", "error", err)
		m.deadline = time.Now().Add(2 * time.Second)
	}
	return m.state.Open != nil
}

func (m *Member) isAwaited() bool {
	until := m.awaitedUntil.Load()
	return until != nil && time.Now().Before(*until)
}

// learnOutcome asks the decider, and if that is silent, the other members. While nobody knows the outcome, it
// postpones the deadline and returns Pending. In the end it abandons the change, as the decider does with every
// change that it has not confirmed.
func (m *Member) learnOutcome(ctx context.Context, open *openChange) apitype.ChangeOutcome {
	outcome := m.askDecider(ctx, open.Decider, open.ID)
	if outcome == "" {
		outcome = m.askOthers(ctx, open)
	}
	if outcome == apitype.Confirmed || outcome == apitype.Abandoned {
		return outcome
	}
	if !m.waiting.Swap(true) {
		m.firstAsked = time.Now()
	}
	if waited := time.Since(m.firstAsked); waited < apitype.DeciderWait {
		m.deadline = time.Now().Add(min(waited/4, maxAskPause))
		return apitype.Pending
	}
	m.host.Logger.Error("no member knows the outcome of an unfinished protect, so the previous values are restored; when the member named as decider runs again, "+
		"compare its priorities with those of the other instances, and run protect again", "decider", open.Decider, "by", open.By)
	return apitype.Abandoned
}

// askDecider returns the outcome that the decider reports, or "" if it does not answer.
func (m *Member) askDecider(ctx context.Context, qmgr, id string) apitype.ChangeOutcome {
	for _, a := range m.askOutcome(ctx, id, func(other estate.Member) bool { return other.QMgr != qmgr }) {
		for i := range a.Replies {
			if outcome := a.Replies[i].Value.Outcome; outcome != "" {
				return outcome
			}
		}
		if a.Failures() == "" {
			return apitype.Abandoned // the decider has lost its record
		}
	}
	return ""
}

// askOthers returns the outcome that another member has learnt, or "". Confirmed takes precedence, because only the
// decider can be its source.
func (m *Member) askOthers(ctx context.Context, open *openChange) (outcome apitype.ChangeOutcome) {
	for _, a := range m.askOutcome(ctx, open.ID, func(other estate.Member) bool { return other.QMgr == open.Decider }) {
		for i := range a.Replies {
			switch a.Replies[i].Value.Outcome {
			case apitype.Confirmed:
				return apitype.Confirmed
			case apitype.Abandoned:
				outcome = apitype.Abandoned
			case apitype.Pending:
			}
		}
	}
	return outcome
}

func (m *Member) askOutcome(ctx context.Context, id string, skip func(estate.Member) bool) []estate.Answer[apitype.ProtectOutcome] {
	members := slices.DeleteFunc(m.host.Members(), skip)
	return estate.Ask(ctx, members, estate.Options{}, func(ctx context.Context, d *estate.Daemon) (v apitype.ProtectOutcome, err error) {
		err = d.Get(ctx, "/api/v1/protect/outcome?id="+url.QueryEscape(id), &v)
		return v, err
	})
}

// WaitWarning describes the wait for the decider, or returns "".
func (m *Member) WaitWarning() string {
	if open := m.unfinished.Load(); open != nil && m.waiting.Load() {
		return open.DescribeWait()
	}
	return ""
}

// busyError refuses a change because another is open.
func (m *Member) busyError() error {
	if text := m.WaitWarning(); text != "" {
		return fmt.Errorf("%w: %s", apitype.ErrBusy, text)
	}
	return fmt.Errorf("%w: another protect is unfinished; try again when the daemons have settled it, usually within a minute", apitype.ErrBusy)
}
