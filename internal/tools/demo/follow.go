package demo

import (
	"context"
	"encoding/json"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
)

// follower prints the journal of a daemon as it grows.
type follower struct {
	qmgr    string
	actions func(context.Context, httpapi.ActionsQuery) (httpapi.ActionsPage, error)
	seen    int
}

// follow polls until ctx ends, and once more then. The journal of a demo is short, so it is read
// from its beginning each time.
func (f *follower) follow(ctx context.Context, t *timeline) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
		f.look(context.WithoutCancel(ctx), t)
	}
}

const journalPage = 1000

func (f *follower) read(ctx context.Context) ([]json.RawMessage, error) {
	page, err := f.actions(ctx, httpapi.ActionsQuery{Limit: journalPage})
	return page.Actions, err
}

func (f *follower) look(ctx context.Context, t *timeline) {
	lines, err := f.read(ctx)
	if err != nil || len(lines) <= f.seen {
		return // the file is not there yet, or nothing is new
	}
	for _, raw := range lines[f.seen:] {
		var e journal.Entry
		if json.Unmarshal(raw, &e) == nil {
			f.printEntry(t, &e)
		}
	}
	f.seen = len(lines)
}

// moved returns the number of moved messages according to the journal.
func (f *follower) moved(ctx context.Context) (int, error) {
	lines, err := f.read(ctx)
	if err != nil {
		return 0, err
	}
	total := 0
	for _, raw := range lines {
		var e journal.Entry
		if err := json.Unmarshal(raw, &e); err != nil {
			return 0, err
		}
		if e.Result != "started" {
			total += e.Moved
		}
	}
	return total, nil
}

func (f *follower) printEntry(t *timeline, e *journal.Entry) {
	switch {
	case e.Result == journal.Started, e.Result == journal.NoChange, e.Result == journal.Superseded && e.Moved == 0:
		return // a later line reports the result of a started action; the other two had nothing to do
	case e.Result == journal.Loaded: // not an action
	case e.Moved > 0 && !t.detailed:
		t.printEvent("action", f.qmgr, "situationd has moved %s to the other reader", wording.Count(e.Moved, "waiting request"))
	case e.Result != journal.Failed && !t.detailed:
	case e.Moved > 0:
		t.printEvent("action", f.qmgr, "%s: %s %s, %s moved", e.Situation, e.Action, e.Result, wording.Count(e.Moved, "message"))
	case e.Reason != "":
		t.printEvent("action", f.qmgr, "%s: %s %s (%s)", e.Situation, e.Action, e.Result, e.Reason)
	default:
		t.printEvent("action", f.qmgr, "%s: %s %s", e.Situation, e.Action, e.Result)
	}
}
