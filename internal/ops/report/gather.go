package report

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/mover/trail"
	"github.com/situationd/situationd/internal/ops/replay"
	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations"
	"github.com/situationd/situationd/situations/rule"
)

// Sources are the files and settings of one daemon.
type Sources struct {
	QMgr    string
	Samples string // the folder of the sample log
	Journal string
	Moves   string    // the file of moved messages
	Rules   *rule.Set // nil if they are unknown
	Observe bool
	Queues  []string // the only queues to report; empty for all
	// Keep and Size are the limits of the sample log. Size is 0 if the daemon records nothing, and Keep is 0
	// if the limits are unknown.
	Keep time.Duration
	Size int64
}

// Gather reads a daemon's samples, journal and file of moved messages. It passes the percentage that it has read to progress.
// Missing and damaged files are not errors: the part has a note, and their time is unknown.
func Gather(ctx context.Context, s *Sources, p Period, progress func(percent int)) (*Part, error) {
	var (
		c       = newCollector(p, newRuleIndex(s.QMgr, s.Rules, s.Observe))
		damaged int
		cause   string
		stored  int64
	)
	c.only = s.Queues
	scan := replay.Scan{
		Dir: s.Samples, QMgr: s.QMgr, Since: p.From, Until: p.To,
		Record: func(r *replay.Record) error {
			c.add(r)
			return ctx.Err()
		},
		Damaged: func(path string, reason error) {
			damaged++
			if damaged == 1 {
				cause = fmt.Sprintf("cannot read the sample log %s: %v", path, reason)
			}
			c.assessor = situations.Assessor{} // the next sample does not continue the last one
		},
		Progress: func(done, total int64) {
			stored = total
			progress(int(done * 100 / max(total, 1)))
		},
	}
	if err := scan.Run(); err != nil && !errors.Is(err, replay.ErrNone) {
		return nil, err
	}
	done := newTally(p)
	done.sought = c.maybeLowered()
	if err := readJournal(ctx, s.Journal, p, done); err != nil {
		return nil, err
	}
	completeSince, errMoves := trail.Count(ctx, s.Moves, done.addUnit)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if errMoves != nil {
		completeSince = p.To
	}
	done.settleRuns(completeSince)
	part := c.part(p, done)
	if errMoves != nil {
		part.addNote("cannot %v; MOVED comes from the journal, which lacks the moves that a crash interrupted", errMoves)
	}
	switch {
	case damaged > 1:
		part.addNote("%s; the period covered by this file and %s counts as unknown", cause, wording.Count(damaged-1, "more damaged file"))
	case damaged == 1:
		part.addNote("%s; the period covered by this file counts as unknown", cause)
	default:
		part.Shortage = shortage(part, s, stored, c.lastFailure)
	}
	if done.full() {
		part.addNote("the journal has more than %d lowerings and moves in this period, and the oldest are left out; choose a shorter period", maxEvents)
	}
	return part, nil
}

// readJournal reads the journal backwards until one day before the period, in case the clock was set back. It
// continues further while done.sought is not empty.
func readJournal(ctx context.Context, path string, p Period, done *tally) error {
	err := journal.ReadBack(path, time.Time{}, func(line []byte) bool {
		var e journal.Entry
		if json.Unmarshal(line, &e) != nil || e.Time.IsZero() {
			return true // a line that a crash cut off
		}
		if e.Result != journal.Noted {
			done.add(&e)
		}
		return (e.Time.After(p.From.Add(-24*time.Hour)) || len(done.sought) > 0) && !done.full() && ctx.Err() == nil
	})
	return errors.Join(err, ctx.Err())
}
