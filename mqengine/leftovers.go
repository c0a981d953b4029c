package mqengine

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// leftoverAge is the minimum age at which an unlocked work folder counts as abandoned. It covers the moment
// between the folder's creation and its locking.
const leftoverAge = time.Minute

// workFolder creates a temporary folder next to the queue managers' folders, for a creation or deletion. The
// folder is locked until release is called. A killed process leaves the folder unlocked, which lets sweep
// recognize it.
func workFolder(data, purpose string) (dir string, release func() error, err error) {
	if err := sweep(data, time.Now()); err != nil {
		return "", nil, err
	}
	if dir, err = os.MkdirTemp(qmgrsDir(data), workPrefix+purpose); err != nil {
		return "", nil, err
	}
	f, err := os.Open(dir)
	if err == nil {
		err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	}
	if err != nil {
		return "", nil, errors.Join(fmt.Errorf("hold %s: %w", dir, err), f.Close(), os.RemoveAll(dir))
	}
	return dir, f.Close, nil
}

// sweep removes the work folders that killed processes left behind. A failed removal only wastes disk space,
// so it is ignored.
func sweep(data string, now time.Time) error {
	entries, err := os.ReadDir(qmgrsDir(data))
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), workPrefix) || !e.IsDir() {
			continue
		}
		info, err := e.Info()
		if err != nil || now.Sub(info.ModTime()) < leftoverAge {
			continue // already removed, or possibly not locked yet
		}
		sweepOne(filepath.Join(qmgrsDir(data), e.Name()))
	}
	return nil
}

func sweepOne(dir string) {
	f, err := os.Open(dir)
	if err != nil {
		return
	}
	defer f.Close()
	if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil { // a locked folder is still in use
		_ = os.RemoveAll(dir)
	}
}
