package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/slowtest"
)

// The daemon detects an unwritable journal even while it has nothing to write. The fault clears once the file
// is back.
func TestStorageFault_FoundWhileIdleAndEndsByItself(t *testing.T) {
	slowtest.Mark(t)
	t.Parallel()
	logs := filepath.Join(t.TempDir(), "logs")
	if err := os.Mkdir(logs, 0o750); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(logs, "actions.jsonl")
	w := newFixture(t, hostedFile+"journal: {path: "+path+"}\n", strings.Replace(idleRules, "== 0", "== 9", 1))
	d := w.start(Options{})
	if err := os.Rename(logs, logs+".away"); err != nil {
		t.Fatal(err)
	}
	// A check that ran during the rename may have passed the journal, and blames the next file.
	w.eventually("a fault of the journal", func() bool {
		_, err := d.checks.disk.current()
		return err != nil && strings.HasPrefix(err.Error(), "cannot write the journal")
	})
	if since, err := d.checks.disk.current(); since.IsZero() || err.Error() != "cannot write the journal "+path+": no such file or directory" {
		t.Errorf("since %v: %v", since, err)
	}
	if d.checks.disk.journalWritable() {
		t.Error("the journal counts as writable")
	}
	if err := os.Rename(logs+".away", logs); err != nil {
		t.Fatal(err)
	}
	w.eventually("no fault", func() bool { since, err := d.checks.disk.current(); return err == nil && since.IsZero() })
}
