package replay

import (
	"os"
	"os/exec"
	"path/filepath"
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

// The name of a file is its begin in UTC, and Read uses it to skip earlier files.
func TestLog_AnyZone_NamesAreUTC(t *testing.T) {
	t.Parallel()
	if !inTestZone(t) {
		return
	}
	dir := t.TempDir()
	for i := range 3 {
		record(t, newTestLog(dir, 1e6), i, i+1)
	}
	files, err := list(dir)
	if err != nil {
		t.Fatal(err)
	}
	if begun, err := time.Parse(nameForm+suffix, filepath.Base(files[0])); err != nil || time.Since(begun).Abs() > time.Hour {
		t.Errorf("the file %s was begun at %v: %v", files[0], time.Now().UTC(), err)
	}
	read := 0
	if err := Read(dir, "QM1", time.Now().Add(-time.Hour), time.Now(), func(*Record) error { read++; return nil }); err != nil || read != 3 {
		t.Errorf("the last hour has %d of 3 records: %v", read, err)
	}
}
