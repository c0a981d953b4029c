package filelock

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// Release unlocks f, if it is locked, and closes it. Closing alone is not enough: while another goroutine starts
// a program, the child has a copy of each descriptor, and that copy keeps the lock.
func Release(f *os.File) error {
	return errors.Join(unix.Flock(int(f.Fd()), unix.LOCK_UN), f.Close())
}
