package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/internal/peers/estate"
	"github.com/situationd/situationd/internal/util/safejson"
	"github.com/situationd/situationd/internal/util/wording"
)

// Bounds of actions --members, which sorts the lines of all journals in memory.
const (
	maxMergedLines = 200_000 // shared equally among the daemons
	journalTimeout = 30 * time.Second
)

// journalSource is a daemon whose journal a command reads.
type journalSource interface {
	get(ctx context.Context, path string, value any) error
}

type memberSource struct{ daemon *estate.Daemon }

func (m memberSource) get(ctx context.Context, path string, value any) error {
	return m.daemon.Get(ctx, path, value)
}

// timedLine is a line of a journal with its time.
type timedLine struct {
	at   time.Time
	text json.RawMessage
}

// printOfMembers prints the journals of all hosts of the chosen members as one, ordered by time.
func (f *actionsFlags) printOfMembers(ctx context.Context, env *cmdutil.Env) error {
	chosen, err := f.which.chosenMembers(env)
	if err != nil {
		return err
	}
	daemons := 0
	for i := range chosen {
		daemons += len(chosen[i].Endpoints)
	}
	share, each := maxMergedLines/daemons, *f
	if f.last == 0 || f.last > share {
		each.last = share + 1 // the extra line shows that there are more
	}
	ctx, o, end := f.which.beginAsking(ctx, env, chosen, estate.Options{Work: journalTimeout})
	answers := estate.Ask(ctx, chosen, o, each.readTimed)
	end()
	var (
		all []timedLine
		cut []string
	)
	for i := range answers {
		for _, r := range answers[i].Replies {
			if len(r.Value) > share {
				r.Value = r.Value[len(r.Value)-share:]
				cut = append(cut, answers[i].QMgr)
			}
			all = append(all, r.Value...)
		}
	}
	slices.SortStableFunc(all, func(x, y timedLine) int { return x.at.Compare(y.at) })
	if f.last > 0 {
		all = all[max(len(all)-f.last, 0):]
	}
	lines := make([]json.RawMessage, len(all))
	for i := range all {
		lines[i] = all[i].text
	}
	if err := printActions(env, f.format, lines); err != nil {
		return err
	}
	if len(cut) > 0 {
		fmt.Fprintf(env.Stderr, "note: only the newest %d lines of %s are listed; narrow the list with --since, --queue or --qmgr\n", share, wording.List(slices.Compact(cut), 5))
	}
	return reportSilent(env, answers, (*estate.Answer[[]timedLine]).Failures)
}

// readTimed reads the last journal lines of one daemon. An unreadable line is an error for that daemon only.
func (f *actionsFlags) readTimed(ctx context.Context, d *estate.Daemon) ([]timedLine, error) {
	lines, err := f.readLast(ctx, memberSource{d})
	if err != nil {
		return nil, err
	}
	out := make([]timedLine, len(lines))
	for i, line := range lines {
		var row actionRow
		if err := safejson.Decode(line, &row, maxEntries); err != nil {
			return nil, fmt.Errorf("a line of the journal cannot be read: %w", err)
		}
		at, _ := time.Parse(time.RFC3339Nano, row.Time) // a line without a time comes first
		out[i] = timedLine{at, line}
	}
	return out, nil
}
