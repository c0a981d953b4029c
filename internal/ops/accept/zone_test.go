package accept

import (
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The newest report is found by its file name, so names must not depend on the time zone.
func TestReport_AnyZone_IsDatedInUTC(t *testing.T) {
	t.Parallel()
	r := Report{Time: time.Date(2026, 3, 15, 8, 0, 0, 0, time.FixedZone("east", 9*3600))}
	path, err := r.Write(t.TempDir())
	if err != nil || filepath.Base(path) != "20260314T230000Z.json" || !strings.Contains(r.Summary(), "2026-03-14") {
		t.Errorf("%s, %v: %s", path, err, r.Summary())
	}
}
