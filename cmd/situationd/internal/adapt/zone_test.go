package adapt

import (
	"os"
	"os/exec"
	"testing"
	"time"
	_ "time/tzdata" // for hosts without a zone database
)

// testZone is five and a half hours ahead of UTC all year.
const testZone = "Asia/Kolkata"

// inTestZone reports whether time.Local is testZone. If not, it runs the test again in a
// process with that zone, because other tests of this process read time.Local.
func inTestZone(t *testing.T) bool {
	t.Helper()
	if os.Getenv("TZ") == testZone {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=1m")
	cmd.Env = append(os.Environ(), "TZ="+testZone, "GORACE=atexit_sleep_ms=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("with TZ=%s: %v\n%s", testZone, err, out)
	}
	return false
}

// DISPLAY shows times in the zone of the host.
func TestDisplayedTimes_AreLocal(t *testing.T) {
	t.Parallel()
	if !inTestZone(t) {
		return
	}
	want := time.Date(2026, 3, 14, 14, 30, 0, 0, time.UTC)
	if at, ok := stampOf("2026-03-14", "20.00.00"); !ok || !at.Equal(want) {
		t.Errorf("a channel's time is %v, want %v", at, want)
	}
	_, link := newFakeIBM(t)
	readers, err := NewConnections(link, "", "").Readers(t.Context(), "BASE")
	if err != nil || len(readers) != 1 || !readers[0].Since.Equal(want) {
		t.Errorf("%+v, %v; want a unit of work since %v", readers, err, want)
	}
}
