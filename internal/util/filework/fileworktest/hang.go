package fileworktest

import (
	"os"
	"sync"
	"syscall"
	"testing"
	"time"
)

// Hang puts a pipe in the place of a file, so that opening it hangs until thaw is called or the test ends.
func Hang(tb testing.TB, path string) (thaw func()) {
	tb.Helper()
	pipe, content := path+".pipe", path+".content"
	must := func(err error) {
		if err != nil {
			tb.Fatal(err)
		}
	}
	existed := os.Link(path, content) == nil
	must(syscall.Mkfifo(pipe, 0o600))
	must(os.Link(pipe, path+".link"))
	must(os.Rename(path+".link", path))
	thaw = sync.OnceFunc(func() {
		if existed {
			must(os.Rename(content, path))
		} else {
			must(os.Remove(path))
		}
		bothEnds, err := os.OpenFile(pipe, os.O_RDWR, 0)
		must(err)
		must(bothEnds.Close())
	})
	tb.Cleanup(thaw)
	return thaw
}

// Returns fails the test if call hangs.
func Returns(tb testing.TB, what string, call func()) {
	tb.Helper()
	ended := make(chan struct{})
	go func() { defer close(ended); call() }()
	select {
	case <-ended:
	case <-time.After(20 * time.Second):
		tb.Fatalf("%s waits for the disk", what)
	}
}
