package replay

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/situationd/situationd/internal/e2e/testzone"
)

// A file is named after its start time in UTC, and Read uses the name to skip earlier files.
func TestLog_AnyZone_NamesAreUTC(t *testing.T) {
	t.Parallel()
	if !testzone.Entered(t) {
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
	if begun, err := time.Parse(nameLayout+suffix, filepath.Base(files[0])); err != nil || time.Since(begun).Abs() > time.Hour {
		t.Errorf("the file %s was begun at %v: %v", files[0], time.Now().UTC(), err)
	}
	read := 0
	if err := Read(dir, "QM1", time.Now().Add(-time.Hour), time.Now(), func(*Record) error { read++; return nil }); err != nil || read != 3 {
		t.Errorf("the last hour has %d of 3 records: %v", read, err)
	}
}
