//go:build !s390x

package main

import (
	"os"
	"os/exec"
	"testing"
	"time"
	_ "time/tzdata" // for hosts without a zone database

	"github.com/situationd/situationd/mqengine/mqi"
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

// PutDate and PutTime of an MQMD are in UTC on every host.
func TestMD_AnyZone_PutTimeIsUTC(t *testing.T) {
	t.Parallel()
	if !inTestZone(t) {
		return
	}
	at := time.Date(2026, 3, 14, 23, 0, 1, 250e6, time.UTC).UnixMilli()
	var d mqmd
	d.fill(&mqi.MD{PutDateTime: at})
	if got := string(d.putDate[:]) + " " + string(d.putTime[:]); got != "20260314 23000125" || d.put() != at {
		t.Errorf("%d is written as %s and read as %d", at, got, d.put())
	}
}
