package runmqsc

import "testing"

// Both outputs have the same kind of buffer, and that of stderr is the quicker one to fill.
func TestProcess_LongOutput_IsBounded(t *testing.T) {
	t.Parallel()
	r := New(Options{Command: program(t, "printf '%100000s' x >&2"), QMgr: "QM2"})
	rep, err := r.process(t.Context(), "")
	if err != nil || rep.exit != 0 || len(rep.stderr) != maxStderr {
		t.Errorf("exit code %d, %v, and %d bytes are kept; want %d", rep.exit, err, len(rep.stderr), maxStderr)
	}
}
