package datadir

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/util/filelock"
)

// ErrInUse is wrapped when another process holds the lock of a daemon's folder.
var ErrInUse = errors.New("in use by another daemon")

func lockPath(dir string) string { return filepath.Join(dir, "lock") }

// Lock takes the exclusive lock of a daemon's folder. Closing the result releases the lock,
// and so does the end of the process.
func Lock(dir, qmgr string) (io.Closer, error) {
	file, err := os.OpenFile(lockPath(dir), os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return nil, fmt.Errorf("lock the daemon's folder: %w", err)
	}
	err = flockWithRetries(file)
	if errors.Is(err, unix.EWOULDBLOCK) {
		defer file.Close()
		return nil, inUse(dir, qmgr)
	}
	if err == nil {
		err = file.Truncate(0)
	}
	if err == nil {
		_, err = file.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock the daemon's folder: %w", err), filelock.Release(file))
	}
	return heldLock{file}, nil
}

type heldLock struct{ file *os.File }

func (l heldLock) Close() error { return filelock.Release(l.file) }

// inUse returns ErrInUse with the process id of the lock's holder.
func inUse(dir, qmgr string) error {
	pid, _ := os.ReadFile(lockPath(dir)) // the error is still useful without the id
	return fmt.Errorf("queue manager %s: %w (process %s)", qmgr, ErrInUse, strings.TrimSpace(string(pid)))
}

// flockWithRetries retries for 200 ms, because isLocked holds the lock for an instant.
func flockWithRetries(file *os.File) error {
	const tries, pause = 20, 10 * time.Millisecond
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for i := 1; ; i++ {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		busy := errors.Is(err, unix.EWOULDBLOCK) || errors.Is(err, unix.EINTR)
		if !busy || i == tries {
			return err
		}
		<-tick.C
	}
}

// isLocked reports whether a process holds the lock of a daemon's folder.
func isLocked(dir string) bool {
	file, err := os.Open(lockPath(dir))
	if err != nil {
		return false
	}
	defer filelock.Release(file)
	return errors.Is(unix.Flock(int(file.Fd()), unix.LOCK_SH|unix.LOCK_NB), unix.EWOULDBLOCK)
}
