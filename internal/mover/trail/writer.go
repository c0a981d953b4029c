package trail

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/journal"
)

// Options configure a Writer.
type Options struct {
	Path string
	// WarnOnly allows moves even if the file cannot be written (journal.on_failure: warn).
	WarnOnly bool
	Logger   hclog.Logger
}

// Writer appends units of work to the file. Several runs may use it at the same time.
type Writer struct {
	opt    Options
	writes atomic.Uint64

	mu         sync.Mutex
	file       *journal.Journal // nil until the file could be opened
	unrecorded int              // see line.Unrecorded
}

// Open opens or creates the file. A file that cannot be opened prevents only moves, not the daemon's
// other actions, so Open logs the error and each move tries again.
func Open(opt Options) *Writer {
	w := &Writer{opt: opt}
	if err := w.open(); err != nil {
		opt.Logger.Error(unwritable(err).Error())
	}
	return w
}

func unwritable(err error) error {
	return fmt.Errorf("the file of moved messages cannot be written: %w", err)
}

// open opens the file unless it is open. The lock is held.
func (w *Writer) open() (err error) {
	if w.file != nil {
		return nil
	}
	if w.file, err = journal.Open(w.opt.Path); err != nil {
		return err
	}
	if info, err := os.Stat(w.opt.Path); err != nil || info.Size() > 0 {
		return err
	}
	return w.append(&line{Result: created}, false)
}

// append writes one line. The lock is held.
func (w *Writer) append(l *line, sync bool) error {
	defer w.writes.Add(1)
	if err := w.open(); err != nil {
		return err
	}
	l.Version = formatVersion
	l.Time = time.Now().UTC()
	l.Unrecorded = w.unrecorded
	if err := w.file.AppendValue(l, sync); err != nil {
		return err
	}
	w.unrecorded = 0
	return nil
}

// Path returns the path of the file.
func (w *Writer) Path() string { return w.opt.Path }

// Writes returns the number of writes that have ended. It never waits for one.
func (w *Writer) Writes() uint64 { return w.writes.Load() }

// Ready returns an error if no message may move, because the file cannot be written.
func (w *Writer) Ready() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.opt.WarnOnly {
		return nil
	}
	err := w.open()
	if err == nil && !w.file.Ready() {
		err = w.file.Err()
	}
	if err != nil {
		return unwritable(err)
	}
	return nil
}

// Unit is a unit of work that waits for its outcome.
type Unit struct {
	writer   *Writer
	id       string
	run      Run
	recorded []Message // the messages of its first line; nil if that line could not be written
}

// Begin records the messages of a unit of work on disk. After an error the unit must not be committed.
func (w *Writer) Begin(run Run, messages []Message) (*Unit, error) {
	u := w.newUnit(run)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch err := w.append(&line{Unit: u.id, Result: started, Run: run, Messages: messages}, true); {
	case err == nil:
		u.recorded = messages
	case !w.opt.WarnOnly:
		return nil, unwritable(err)
	}
	return u, nil
}

func (w *Writer) newUnit(run Run) *Unit {
	return &Unit{writer: w, id: strconv.FormatUint(rand.Uint64(), 36), run: run}
}

// End records the outcome of the given messages of the unit. Its other messages stayed on their queue.
// The line is synced with the next unit: a power failure before that leaves this unit in doubt.
func (u *Unit) End(result Result, messages []Message, reason string) {
	l := &line{Unit: u.id, Result: result, Reason: reason}
	if !slices.Equal(messages, u.recorded) {
		l.Run, l.Messages = u.run, messages
	}
	w := u.writer
	w.mu.Lock()
	defer w.mu.Unlock()
	err := w.append(l, false)
	if err == nil {
		return
	}
	if u.recorded == nil && result != BackedOut {
		w.unrecorded += len(messages)
	}
	w.opt.Logger.Error(unwritable(err).Error(), "queue", u.run.Queue, "id", u.run.ID, "result", string(result), "messages", len(messages))
}

// Returned records that messages of a run are on their queue again, because their target refused them.
func (w *Writer) Returned(run Run, messages []Message) {
	w.newUnit(run).End(BackedOut, messages, cameBack)
}

// Find is the function Find for this file. It also counts the unrecorded messages that no line reports yet.
func (w *Writer) Find(ctx context.Context, id ID) (Found, error) {
	found, err := Find(ctx, w.opt.Path, id)
	w.mu.Lock()
	defer w.mu.Unlock()
	found.Unrecorded += w.unrecorded
	return found, err
}

// Close syncs and closes the file. Call it after the last run has ended.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.file == nil {
		return nil
	}
	return w.file.Close()
}
