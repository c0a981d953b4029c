package mqengine

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

func TestErrorLog_AnyZone_LinesAreUTC(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l := openErrorLog(dir, hclog.NewNullLogger())
	l.writeLine(time.Date(2026, 3, 15, 8, 0, 0, 0, time.FixedZone("east", 9*3600)), qmgr.LogEntry{ID: "AMQ8003I", Text: "started"})
	l.close()
	if text, err := os.ReadFile(errorLogName(dir, 1)); err != nil || !strings.HasPrefix(string(text), "2026-03-14T23:00:00.000Z ") {
		t.Errorf("%q, %v", text, err)
	}
}
