package runmqsc

import (
	"strings"
	"testing"
	"time"
)

// stdout and stderr use the same kind of buffer. The test fills stderr, whose limit is smaller.
func TestProcess_LongOutput_IsBounded(t *testing.T) {
	t.Parallel()
	r := New(Options{Command: program(t, "printf '%100000s' x >&2"), QMgr: "QM2"})
	rep, err := r.runScript(t.Context(), "")
	if err != nil || rep.exit != 0 || len(rep.stderr) != maxStderr {
		t.Errorf("exit code %d, %v, and %d bytes are kept; want %d", rep.exit, err, len(rep.stderr), maxStderr)
	}
}

func TestRun_EndlessOutput_EndsAtTheLimit(t *testing.T) {
	t.Parallel()
	r := New(Options{Command: program(t, "exec cat /dev/zero"), QMgr: "QM2", Timeout: time.Hour})
	if _, err := r.Run(t.Context(), displayCommands("A")); err == nil || !strings.Contains(err.Error(), "longer than 128 MiB") {
		t.Error(err)
	}
}
