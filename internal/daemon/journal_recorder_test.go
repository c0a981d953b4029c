package daemon

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/journal"
)

// Once the journal is writable again, the results of actions are written in order. The start line of an action
// that was refused is dropped.
func TestRecorder_WritesFailedLinesLater(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for warnOnly, want := range map[bool]string{false: "result next", true: "result start next"} {
		dir := filepath.Join(t.TempDir(), "daemon")
		must(os.Mkdir(dir, 0o750))
		path := filepath.Join(dir, "actions.jsonl")
		file, err := journal.Open(path)
		must(err)
		r := &recorder{Journal: file, warnOnly: warnOnly, logger: hclog.NewNullLogger()}
		must(os.Rename(dir, dir+".away"))
		for _, id := range []string{"result", "start"} {
			if err := r.Append(journal.Entry{ID: id}, id == "start"); (err == nil) != warnOnly {
				t.Errorf("warn %v: %s: %v", warnOnly, id, err)
			}
		}
		must(os.Rename(dir+".away", dir))
		must(r.Append(journal.Entry{ID: "next"}, true))
		if id := r.FileID(); (id == "") != warnOnly {
			t.Errorf("warn %v: the file's id is %q", warnOnly, id)
		}
		must(file.Close())
		page, err := journal.Read(path, "", 10)
		must(err)
		var got []string
		for _, line := range page.Lines {
			var e journal.Entry
			must(json.Unmarshal(line, &e))
			got = append(got, e.ID)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("warn %v: the journal has %v, want %s", warnOnly, got, want)
		}
	}
}
