package rest

import (
	"os"
	"os/exec"
	"testing"
	_ "time/tzdata" // for hosts without a zone database

	"github.com/situationd/situationd/mqengine/mqsc"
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

// MQSC shows the host's time, and the API shows UTC.
func TestStamp_LocalTime_BecomesUTC(t *testing.T) {
	t.Parallel()
	if !inTestZone(t) {
		return
	}
	fields := []mqsc.Field{{Key: "ALTDATE", Values: []string{"2026-03-15"}}, {Key: "ALTTIME", Values: []string{"01.30.00"}}}
	if got := stamp(fields, "ALTDATE", "ALTTIME"); got != "2026-03-14T20:00:00.000Z" {
		t.Errorf("01:30 in %s is %v", testZone, got)
	}
}
