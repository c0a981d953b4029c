package daemon

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/ops/doctor"
)

const (
	// maxWriteTime is the time without a finished write after which a disk counts as hung. One transaction of the state
	// has up to three syncs.
	maxWriteTime = 20 * time.Second
	// hungStopTime is how long a stop waits although the disk hangs. It lets the programs of rules end.
	hungStopTime = 15 * time.Second
	// requestWriteTime is how long a request waits for its test of the disk, which makes no sync.
	requestWriteTime = 3 * time.Second
)

// ErrDiskHangs is wrapped in the fault of a disk that does not answer. After Run has returned it, Close would hang too.
var ErrDiskHangs = errors.New("the daemon's disk hangs")

func hangOf(path string, limit time.Duration) error {
	return fmt.Errorf("%w: a write in %s has not ended after %s", ErrDiskHangs, filepath.Dir(path), limit)
}

// timed waits for the check of a file, and records a hang meanwhile. The check may queue behind many slow writes, so each
// finished write restarts the count. Counting ticks keeps a pause of the host from looking like a hang.
func (w *diskWatch) timed(path string, writes func() uint64, check func() error) error {
	result := make(chan error, 1)
	seen, waited := writes(), time.Duration(0)
	go func() { result <- check() }()
	for {
		select {
		case err := <-result:
			return err
		case <-time.After(time.Second):
			waited += time.Second
		}
		if now := writes(); now != seen {
			seen = now
			waited = 0
		} else if waited == maxWriteTime {
			w.record(hangOf(path, maxWriteTime))
		}
	}
}

// hang returns the fault if the disk hangs, or else nil.
func (w *diskWatch) hang() error { return context.Cause(w.untilHang()) }

// untilHang returns a context that ends when the disk hangs.
func (w *diskWatch) untilHang() context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.answering
}

// runUntil checks the files until wait has returned. Once ctx has ended, a hang ends it with an error, and leaves the
// stuck goroutines to the exit of the process. The state is made to survive that, as it survives a crash.
func (w *diskWatch) runUntil(ctx context.Context, wait func()) error {
	checking, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan struct{})
	go func() { wait(); stop() }()
	go func() { w.run(checking); close(ended) }()
	<-ctx.Done()
	for {
		select {
		case <-ended:
			return nil
		case <-time.After(hungStopTime):
		}
		if err := w.hang(); err != nil {
			return fmt.Errorf("%w; the daemon stopped without finishing that write; start it again when the disk answers", err)
		}
	}
}

// waitAlive is the runner's Ping, but it excuses a loop that waits for a hung disk. A new process could not start on
// that disk, so a restart would only end the page.
func (w *diskWatch) waitAlive(ctx context.Context) error {
	excused, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(w.untilHang(), cancel)()
	_ = w.daemon.runner.Ping(excused) // its only error is that of the context
	return ctx.Err()
}

// CheckDisk returns the error for a request while the disk hangs. Its own write finds most hangs before the regular check does.
func (d *Daemon) CheckDisk() error {
	w, path := d.checks.disk, d.folder.state.Path()
	err := w.hang()
	write := func() { _ = w.checkRoom(path, false) } // the change itself reports the other faults
	if err == nil && !w.requesting.RunWithin(requestWriteTime, write) {
		err = hangOf(path, requestWriteTime)
	}
	if err != nil {
		return fmt.Errorf("%w: %w; nothing was changed; check that storage, and try again when it answers", apitype.ErrUnavailable, err)
	}
	return nil
}

// ExamineDisk implements httpapi.Examiner. It writes for doctor, because a process cannot exit while its write hangs.
func (d *Daemon) ExamineDisk() apitype.Examination {
	w := d.checks.disk
	err := w.hang()
	for _, path := range []string{d.folder.state.Path(), d.journalPath()} {
		write := func() { _ = w.checkRoom(path, true) } // the status has the other faults
		if err == nil && !w.examining.RunWithin(doctor.DiskTimeout, write) {
			err = hangOf(path, doctor.DiskTimeout)
		}
	}
	found := apitype.Examination{User: doctor.ProcessUser(), Findings: []apitype.Check{}}
	if err != nil {
		found.Findings = toChecks([]doctor.Finding{{State: apitype.CheckMissing, Check: catalog.CheckDaemon, Text: err.Error(), Fix: catalog.HungDiskFix}})
	}
	return found
}
