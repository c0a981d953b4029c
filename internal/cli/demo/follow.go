package demo

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/apitype"
)

// follower prints the journal of a daemon as it grows.
type follower struct {
	qmgr    string
	actions func(context.Context, apitype.ActionsQuery) (apitype.ActionsPage, error)
	mu      sync.Mutex
	last    json.RawMessage // the newest line that has been printed
}

// follow polls until ctx ends, and once more then.
func (f *follower) follow(ctx context.Context, n *narrator) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
		f.look(context.WithoutCancel(ctx), n)
	}
}

// journalPage is more lines than an outage writes, or than the daemon writes between two looks.
const journalPage = 1000

// read returns the newest lines, oldest first.
func (f *follower) read(ctx context.Context, limit int) ([]json.RawMessage, error) {
	page, err := f.actions(ctx, apitype.ActionsQuery{Last: true, Limit: limit})
	return page.Actions, err
}

// look prints the new lines. It is safe for concurrent use.
func (f *follower) look(ctx context.Context, n *narrator) {
	f.mu.Lock()
	defer f.mu.Unlock()
	isLast := func(line json.RawMessage) bool { return bytes.Equal(line, f.last) }
	if newest, err := f.read(ctx, 1); err != nil || slices.ContainsFunc(newest, isLast) {
		return // the file is not there yet, or nothing is new
	}
	lines, _ := f.read(ctx, journalPage) // the next look tries again
	for _, raw := range lines[slices.IndexFunc(lines, isLast)+1:] {
		var e journal.Entry
		if json.Unmarshal(raw, &e) == nil {
			n.printEntry(f.qmgr, &e)
		}
		f.last = raw
	}
}

// entries returns the newest lines about a queue, oldest first.
func (f *follower) entries(ctx context.Context, queue string) ([]*journal.Entry, error) {
	lines, err := f.read(ctx, journalPage)
	if err != nil {
		return nil, err
	}
	var entries []*journal.Entry
	for _, raw := range lines {
		var e journal.Entry
		if err := json.Unmarshal(raw, &e); err != nil {
			return nil, err
		}
		if e.Queue == queue {
			entries = append(entries, &e)
		}
	}
	return entries, nil
}
