package testzone

import (
	"os"
	"os/exec"
	"testing"
	_ "time/tzdata" // for hosts without a zone database
)

// Name is a zone that is five and a half hours ahead of UTC all year.
const Name = "Asia/Kolkata"

// Entered reports whether the local time zone is Name. If not, it reruns the test in a child process with that
// zone, and the caller should return. It cannot change time.Local, because other tests in this process read it.
func Entered(t *testing.T) bool {
	t.Helper()
	if os.Getenv("TZ") == Name {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	cmd.Env = append(os.Environ(), "TZ="+Name, "GORACE=atexit_sleep_ms=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("with TZ=%s: %v\n%s", Name, err, out)
	}
	return false
}
