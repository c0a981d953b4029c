package mqengine

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/situationd/situationd/internal/util/filelock"
)

// inspectLock in another command holds the lock briefly, which can be long on a busy host, so lockFolder
// retries. It gives up after lockTimeout if the file names a live process, else after unknownHolderTimeout.
const (
	lockTimeout          = 200 * time.Millisecond
	unknownHolderTimeout = 10 * time.Second
)

// InUseError means that another process holds a queue manager's folder.
type InUseError struct {
	QMgr string
	PID  int // 0 if unknown
}

func (e *InUseError) Error() string {
	if e.PID == 0 {
		return fmt.Sprintf("queue manager %s is in use by another process", e.QMgr)
	}
	return fmt.Sprintf("queue manager %s is in use by process %d", e.QMgr, e.PID)
}

// folderLock is an exclusive lock on a queue manager's folder. The kernel releases it when the process dies.
type folderLock struct {
	f      *os.File
	before string // the file's first line before this process took the lock
}

// lockFolder takes the lock and writes the process ID to the lock file.
func lockFolder(folder, name string) (*folderLock, error) {
	f, err := os.OpenFile(lockPath(folder), os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return nil, fmt.Errorf("lock queue manager %s: %w", name, err)
	}
	began := time.Now()
	for {
		err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			break
		}
		if !errors.Is(err, unix.EWOULDBLOCK) && !errors.Is(err, unix.EINTR) {
			return nil, errors.Join(fmt.Errorf("lock queue manager %s: %w", name, err), f.Close())
		}
		held, waited := readHolder(f), time.Since(began)
		if waited > unknownHolderTimeout || (waited > lockTimeout && held.alive()) {
			return nil, errors.Join(&InUseError{QMgr: name, PID: held.pid}, f.Close())
		}
		<-time.After(lockTimeout / 20)
	}
	l := &folderLock{f: f, before: firstLine(f)}
	if err := l.checkNotReplaced(folder); err != nil {
		return nil, errors.Join(fmt.Errorf("lock queue manager %s: %w", name, err), filelock.Release(f))
	}
	if err := l.writeState(fmt.Sprintf("starting %d", os.Getpid())); err != nil {
		return nil, errors.Join(fmt.Errorf("lock queue manager %s: %w", name, err), filelock.Release(f))
	}
	return l, nil
}

// checkNotReplaced fails if the lock file was deleted between opening and locking it.
func (l *folderLock) checkNotReplaced(folder string) error {
	own, err := l.f.Stat()
	if err != nil {
		return err
	}
	now, err := os.Stat(lockPath(folder))
	if err != nil {
		return err
	}
	if !os.SameFile(own, now) {
		return errors.New("the folder was replaced meanwhile; try again")
	}
	return nil
}

// running records that the queue manager is ready.
func (l *folderLock) running() error { return l.writeState(fmt.Sprintf("pid %d", os.Getpid())) }

// quiescing records that a controlled end has begun.
func (l *folderLock) quiescing() error { return l.writeState(fmt.Sprintf("quiescing %d", os.Getpid())) }

// writeState replaces the content of the lock file. It truncates after writing, so that a reader never sees an
// empty file. Readers use only the first line.
func (l *folderLock) writeState(line string) error {
	text := []byte(line + "\n")
	if _, err := l.f.WriteAt(text, 0); err != nil {
		return err
	}
	return l.f.Truncate(int64(len(text)))
}

// rollBack releases the lock after a failed start, and restores the previous state. An empty file means that
// the queue manager never started, which is recorded as "ended".
func (l *folderLock) rollBack() error {
	return errors.Join(l.writeState(cmp.Or(l.before, "ended")), filelock.Release(l.f))
}

// release releases the lock. If normally is set, it records an orderly end first.
func (l *folderLock) release(normally bool) error {
	var err error
	if normally {
		err = l.writeState("ended")
	}
	return errors.Join(err, filelock.Release(l.f))
}

// holder is the parsed lock file. It describes the current holder of the lock, or the last one.
type holder struct {
	pid         int
	starting    bool // not ready yet
	isQuiescing bool // a controlled end has begun
	ended       bool // the last holder ended normally
}

func readHolder(f *os.File) holder {
	var h holder
	word, pid, _ := strings.Cut(firstLine(f), " ")
	h.pid, _ = strconv.Atoi(pid) // 0 (unknown) if there is no number
	// An empty file means that the queue manager never started.
	h.starting = word == "starting"
	h.isQuiescing = word == "quiescing"
	h.ended = word == "ended" || word == ""
	return h
}

// alive reports whether the file names a live process that has not recorded its end.
func (h holder) alive() bool {
	return !h.ended && h.pid > 0 && !errors.Is(unix.Kill(h.pid, 0), unix.ESRCH)
}

// firstLine returns the first line of a lock file, or "" if the file is empty or unreadable.
func firstLine(f *os.File) string {
	line := make([]byte, 64)
	n, err := f.ReadAt(line, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return ""
	}
	text, _, _ := strings.Cut(string(line[:n]), "\n")
	return text
}

// inspectLock reports whether a process holds the lock, and returns the state in the lock file.
//
// A holder writes its state just after it takes the lock, and "ended" just before it releases it. The file is
// therefore read only after the lock is tested. While the lock is held, the file is reread until it names a
// live process.
func inspectLock(folder string) (running bool, h holder, err error) {
	f, err := os.Open(lockPath(folder))
	if errors.Is(err, os.ErrNotExist) {
		return false, holder{ended: true}, nil // created and never started
	}
	if err != nil {
		return false, holder{}, err
	}
	defer filelock.Release(f)
	began := time.Now()
	for {
		err := unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB)
		if err == nil {
			return false, readHolder(f), nil // our shared lock excludes writers
		}
		if !errors.Is(err, unix.EWOULDBLOCK) && !errors.Is(err, unix.EINTR) {
			return false, holder{}, fmt.Errorf("look at %s: %w", lockPath(folder), err)
		}
		h = readHolder(f)
		limit := unknownHolderTimeout
		if h.pid > 0 { // it may run in another container, where its process is not visible
			limit = lockTimeout
		}
		if h.alive() || time.Since(began) > limit {
			return true, h, nil
		}
		<-time.After(lockTimeout / 100)
	}
}
