package journal

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var firstDay = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// writeDay writes a file with the two lines of a day. Their ids are 2*day and the next number.
func writeDay(t *testing.T, path string, day int) {
	t.Helper()
	var content bytes.Buffer
	for i := range 2 {
		must(t, json.NewEncoder(&content).Encode(Entry{Time: firstDay.AddDate(0, 0, day).Add(time.Duration(i) * time.Hour), ID: fmt.Sprint(2*day + i)}))
	}
	if strings.HasSuffix(path, ".gz") {
		lines := bytes.Clone(content.Bytes())
		content.Reset()
		w := gzip.NewWriter(&content)
		_, err := w.Write(lines)
		must(t, err)
		must(t, w.Close())
	}
	must(t, os.WriteFile(path, content.Bytes(), 0o600))
}

// readEveryWay returns the ids that each way of reading finds, oldest first.
func readEveryWay(t *testing.T, path string) map[string]string {
	t.Helper()
	ids := map[string][]string{}
	add := func(way string, line []byte) bool {
		var e Entry
		must(t, json.Unmarshal(line, &e))
		ids[way] = append(ids[way], e.ID)
		return true
	}
	for after, more := "", true; more; more = after != "" {
		page, err := Find(path, after, 1, Filter{Since: firstDay})
		must(t, err)
		for _, line := range page.Lines {
			add("forward", line)
		}
		after = page.Next
	}
	for before, more := "", true; more; more = before != "" {
		page, err := FindLast(path, before, 1, Filter{})
		must(t, err)
		for _, line := range page.Lines {
			add("backward", line)
		}
		before = page.Prev
	}
	must(t, ReadBack(path, time.Time{}, func(line []byte) bool { return add("ReadBack", line) }))
	must(t, EachFile(path, func(r io.Reader) error {
		content, err := io.ReadAll(r)
		for line := range bytes.Lines(content) {
			add("EachFile", line)
		}
		return err
	}))
	slices.Reverse(ids["backward"])
	slices.Reverse(ids["ReadBack"])
	texts := map[string]string{}
	for _, way := range []string{"forward", "backward", "ReadBack", "EachFile"} {
		texts[way] = strings.Join(ids[way], "")
	}
	return texts
}

func TestArchivesOfLogrotate_AreRead(t *testing.T) {
	t.Parallel()
	for _, days := range [][]string{ // oldest first; + joins the copies of one day
		{"a.jsonl-20261230", "a.jsonl-20261231", "a.jsonl"},
		{"a.jsonl-31-12-2026.gz", "a.jsonl-01-01-2027.gz", "a.jsonl"},
		{"a.jsonl.10.gz", "a.jsonl.9", "a.jsonl.1"},
		{"a.jsonl.1.gz", "a.jsonl.2", "a.jsonl.1"},
		{"a.2.jsonl.gz", "a-20270101.jsonl", "a.jsonl.gz"},
		{"a.jsonl.0", "a.jsonl.1+a.jsonl.1.gz", "a.jsonl+a.jsonl-20270103"},
	} {
		dir := t.TempDir()
		for day, names := range days {
			for name := range strings.SplitSeq(names, "+") {
				writeDay(t, filepath.Join(dir, name), day)
			}
		}
		for _, other := range []string{"a-messages.jsonl", "a-messages.jsonl.1.gz", "a.jsonl.bak", "ba.jsonl.1"} {
			writeDay(t, filepath.Join(dir, other), 4)
		}
		for way, got := range readEveryWay(t, filepath.Join(dir, "a.jsonl")) {
			if got != "012345" {
				t.Errorf("%q, %s: got the lines %s", days, way, got)
			}
		}
	}
}

func TestUnreadableArchive_FailsOnlyTheReadsThatReachIt(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a.jsonl.1.xz", "a.jsonl.1.gz"} {
		path := filepath.Join(t.TempDir(), "a.jsonl")
		writeDay(t, path, 1)
		must(t, os.WriteFile(filepath.Join(filepath.Dir(path), name), []byte("this is not packed by gzip"), 0o600))
		if page, err := FindLast(path, "", 2, Filter{}); err != nil || len(page.Lines) != 2 {
			t.Errorf("beside %s: %d lines, %v", name, len(page.Lines), err)
		}
		_, findErr := FindLast(path, "", 3, Filter{})
		for _, err := range []error{findErr, EachFile(path, func(io.Reader) error { return nil })} {
			if err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s gives %v", name, err)
			}
		}
	}
}
