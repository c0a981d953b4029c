package filelock

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestRelease_EndsTheLockWhileACopyIsOpen(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	lock := func() *os.File {
		t.Helper()
		f, err := os.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
			t.Fatalf("lock: %v", err)
		}
		return f
	}
	first := lock()
	inChild, err := unix.Dup(int(first.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(inChild)
	if err := Release(first); err != nil {
		t.Fatal(err)
	}
	if err := Release(lock()); err != nil {
		t.Fatal(err)
	}
}
