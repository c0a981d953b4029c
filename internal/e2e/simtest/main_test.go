package simtest

import (
	"os"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
)

// noPreempt turns off asynchronous preemption, which would interrupt goroutines at different places in every run
// of a seed.
const noPreempt = "asyncpreemptoff=1"

// TestMain re-executes the test binary with noPreempt, because the runtime reads that setting only at startup.
func TestMain(m *testing.M) {
	if now := os.Getenv("GODEBUG"); !strings.Contains(now, noPreempt) {
		if self, err := os.Executable(); err == nil {
			env := append(os.Environ(), "GODEBUG="+strings.Trim(now+","+noPreempt, ","))
			_ = syscall.Exec(self, os.Args, env) // if this fails, seeds are harder to reproduce
		}
	}
	debug.SetGCPercent(400) // the live heap is small, so GC would take a quarter of these tests' time
	os.Exit(m.Run())
}
