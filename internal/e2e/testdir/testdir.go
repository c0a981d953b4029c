package testdir

import (
	"os"
	"testing"
)

// Short is like tb.TempDir, but leaves out the test's name, because the path of a socket is limited to 107 bytes.
func Short(tb testing.TB) string {
	tb.Helper()
	dir, err := os.MkdirTemp("", "sit")
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}
