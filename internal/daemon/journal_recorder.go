package daemon

import (
	"sync"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions"
	"github.com/situationd/situationd/actions/journal"
)

// maxUnwritten limits the lines that are buffered while the journal cannot be written. Later lines are
// dropped, because the first ones have the results of the actions that ran when the disk filled.
const maxUnwritten = 1000

// recorder applies the setting journal.on_failure. With refuse, an action does not run if the journal cannot
// be written. With warn, it runs anyway. Lines that could not be written are buffered and written later.
type recorder struct {
	*journal.Journal
	warnOnly bool
	logger   hclog.Logger

	mu        sync.Mutex
	unwritten []journal.Entry
}

var _ actions.Recorder = (*recorder)(nil)

// Append writes the buffered lines and then e. A failed line with sync is not buffered unless on_failure is
// warn, because its action does not run.
func (r *recorder) Append(e journal.Entry, sync bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.writeUnwritten()
	if err == nil {
		err = r.Journal.Append(e, sync)
	}
	if err != nil && (!sync || r.warnOnly) && len(r.unwritten) < maxUnwritten {
		r.unwritten = append(r.unwritten, e)
	}
	if err != nil && r.warnOnly {
		r.logger.Error("the journal cannot be written; actions continue without it (on_failure: warn)", "error", err,
			"action", e.Action, "queue", e.Queue, "result", string(e.Result), "id", e.ID)
		return nil
	}
	return err
}

// catchUp writes the buffered lines, if the journal can be written.
func (r *recorder) catchUp() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Journal.Ready() {
		r.writeUnwritten() //nolint:errcheck // the journal keeps the error, and the next call tries again
	}
}

// writeUnwritten stops at the first line that fails. The lock is held.
func (r *recorder) writeUnwritten() error {
	for ; len(r.unwritten) > 0; r.unwritten = r.unwritten[1:] {
		if err := r.Journal.Append(r.unwritten[0], false); err != nil {
			return err
		}
	}
	r.unwritten = nil
	return nil
}

// Ready reports whether actions may run.
func (r *recorder) Ready() bool { return r.warnOnly || r.Journal.Ready() }

// FileID is "" with on_failure: warn, because an action may then run without its start line.
func (r *recorder) FileID() string {
	if r.warnOnly {
		return ""
	}
	return r.Journal.FileID()
}
