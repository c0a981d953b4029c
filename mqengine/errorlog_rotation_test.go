package mqengine

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/mqengine/internal/qmgr"
)

func TestErrorLog_RotatedByAnotherProgram_GoesOnUnderItsName(t *testing.T) {
	t.Parallel()
	rename := func(name string) error { return os.Rename(name, name+".1") }
	for how, rotate := range map[string]func(name string) error{
		"renamed":   rename,
		"removed":   os.Remove,
		"truncated": func(name string) error { return os.Truncate(name, 0) },
		"replaced": func(name string) error {
			_ = rename(name)
			return os.WriteFile(name, nil, 0o600)
		},
	} {
		l := openErrorLog(t.TempDir(), hclog.NewNullLogger())
		l.writeLine(time.Now(), qmgr.LogEntry{ID: "AMQ8003I", Text: "before"})
		if err := rotate(errorLogName(l.dir, 1)); err != nil {
			t.Fatal(err)
		}
		l.writeLine(time.Now(), qmgr.LogEntry{ID: "AMQ8004I", Text: "after"})
		l.close()
		text, err := os.ReadFile(errorLogName(l.dir, 1))
		if !strings.HasSuffix(string(text), "after\n") || int(l.size) != len(text) {
			t.Errorf("%s: the log has %q, and counts %d bytes: %v", how, text, l.size, err)
		}
	}
}
