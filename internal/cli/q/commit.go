package q

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/situationd/situationd/internal/cli/cmdutil"
	"github.com/situationd/situationd/mqengine/local"
)

// fileBatch is the number of messages that share one sync of the output file and one commit.
const fileBatch = 100

// syncFile is the part of os.File that q needs to store its output.
type syncFile interface {
	Stat() (fs.FileInfo, error)
	Sync() error
}

// regularFile returns the regular file behind a writer, or nil for a pipe, a terminal or a device.
func regularFile(w io.Writer) syncFile {
	if f, ok := cmdutil.Raw(w).(syncFile); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return f
		}
	}
	return nil
}

// protectGets puts the gets under syncpoint, so that a message that cannot be written stays on its queue.
// A write to a pipe can block for long, so only a file gets its messages in batches.
func (r *qRun) protectGets() {
	out := r.sink
	if out == nil && !r.quiet {
		out = r.env.Stdout
	}
	if out == nil || r.browse {
		return
	}
	r.disk = regularFile(out)
	switch {
	case r.every > 0:
	case r.disk != nil && r.sleep == 0:
		r.every, r.batch = fileBatch, true
	default:
		r.every = 1
	}
}

// getInBatch is get1, but it commits the open batch before a wait, a signal or an error.
// A written message therefore neither stays uncommitted nor returns to the queue.
func (r *qRun) getInBatch(ctx context.Context, options, wait, most int32) (*local.Message, error) {
	if r.batch && r.unit > 0 {
		if ctx.Err() == nil {
			// A cancelled get might take a message that the commit would then remove unwritten.
			if msg, err := r.get1(context.WithoutCancel(ctx), options, 0, most); err == nil {
				return msg, nil
			}
		}
		if err := r.flush(ctx); err != nil {
			return nil, err
		}
	}
	return r.get1(ctx, options, wait, most)
}

// syncOutput stores the written messages on disk. Some file systems report a full disk only here.
func (r *qRun) syncOutput() error {
	if r.disk == nil {
		return nil
	}
	err := r.disk.Sync()
	if err == nil || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) { // the file system has no sync
		return nil
	}
	return fmt.Errorf("write a message: %w", err)
}
