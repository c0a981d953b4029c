package demo

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/httpapi"
	"github.com/situationd/situationd/internal/util/wording"
)

// follower prints the journal of a daemon as it grows.
type follower struct {
	qmgr    string
	actions func(context.Context, httpapi.ActionsQuery) (httpapi.ActionsPage, error)
	last    json.RawMessage // the newest line that has been printed
}

// follow polls until ctx ends, and once more then.
func (f *follower) follow(ctx context.Context, t *timeline) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
		f.look(context.WithoutCancel(ctx), t)
	}
}

// journalPage is more lines than an outage writes, or than the daemon writes between two looks.
const journalPage = 1000

// read returns the newest lines, oldest first.
func (f *follower) read(ctx context.Context, limit int) ([]json.RawMessage, error) {
	page, err := f.actions(ctx, httpapi.ActionsQuery{Last: true, Limit: limit})
	return page.Actions, err
}

func (f *follower) look(ctx context.Context, t *timeline) {
	isLast := func(line json.RawMessage) bool { return bytes.Equal(line, f.last) }
	if newest, err := f.read(ctx, 1); err != nil || slices.ContainsFunc(newest, isLast) {
		return // the file is not there yet, or nothing is new
	}
	lines, _ := f.read(ctx, journalPage) // the next look tries again
	for _, raw := range lines[slices.IndexFunc(lines, isLast)+1:] {
		var e journal.Entry
		if json.Unmarshal(raw, &e) == nil {
			f.printEntry(t, &e)
		}
		f.last = raw
	}
}

// moved returns the number of moved messages according to the journal.
func (f *follower) moved(ctx context.Context) (int, error) {
	lines, err := f.read(ctx, journalPage)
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
	playing := t.inPlayground(e.Time)
	switch {
	case e.Result == journal.Started, e.Result == journal.NoChange, e.Result == journal.Superseded && e.Moved == 0:
		// A later line reports the result of a started action; the other two had nothing to do.
	case e.Rules != nil:
		if playing {
			t.printEvent("rules", f.qmgr, "situationd loads the rules: %s", ruleChanges(e.Rules))
		}
	case t.detailed:
		t.printEvent("action", f.qmgr, "%s", journalWords(e))
	case e.Result == journal.Blocked && isTrial(e): // the trial has a line of its own
	case playing, e.Moved > 0, e.Result == journal.Failed: // during the outages, the stages print the other actions
		t.printEvent("action", f.qmgr, "%s", plainWords(e))
	}
}

// plainWords describes the usual steps of a rescue without MQ's terms, and any other action as the journal does.
func plainWords(e *journal.Entry) string {
	switch {
	case e.Queue != queueName:
	case e.Moved > 0:
		return "situationd has moved " + wording.Count(e.Moved, "waiting request") + " to the other reader"
	case e.Result != journal.Done:
	case e.Action == "priority 0":
		return "situationd steers new requests away from " + e.QMgr
	case isTrial(e):
		return "situationd steers requests to " + e.QMgr + " again, to test its reader"
	case e.Action == "revert":
		return "situationd steers requests to " + e.QMgr + " again" + inBrackets(e.Reason)
	}
	return journalWords(e)
}

func isTrial(e *journal.Entry) bool { return strings.Contains(e.Reason, "on trial") }

func ruleChanges(load *journal.RulesLoad) string {
	var changes []string
	for verb, names := range map[string][]string{"added": load.Added, "changed": load.Changed, "removed": load.Removed} {
		if len(names) > 0 {
			changes = append(changes, verb+" "+strings.Join(names, ", "))
		}
	}
	slices.Sort(changes)
	return cmp.Or(strings.Join(changes, "; "), "no rule has changed")
}

func journalWords(e *journal.Entry) string {
	text := fmt.Sprintf("%s: %s %s", cmp.Or(e.Situation, e.By), e.Action, e.Result)
	if e.Moved > 0 {
		return text + ", " + wording.Count(e.Moved, "message") + " moved"
	}
	return text + inBrackets(e.Reason)
}

func inBrackets(reason string) string {
	if reason == "" {
		return ""
	}
	return " (" + reason + ")"
}
