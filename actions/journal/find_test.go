package journal

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// Find and FindLast both return exactly the matching lines, for any rotation, page size and filter.
func TestFind_BothDirectionsReturnTheMatches(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	testseed.Check(t, func(t *rapid.T) {
		path := filepath.Join(dir, rapid.StringMatching("[a-z]{12}").Draw(t, "name"))
		begin := time.Date(2026, 11, 30, 10, 0, 0, 0, time.UTC)
		filter := Filter{
			Queue: rapid.SampledFrom([]string{"", "A", "CHANNEL(C)", "QMGR(QM2)"}).Draw(t, "queue"), Result: rapid.SampledFrom([]string{"", "done"}).Draw(t, "result"),
			Situation: rapid.SampledFrom([]string{"", "S"}).Draw(t, "situation"),
		}
		if rapid.Bool().Draw(t, "since") {
			filter.Since = begin.Add(time.Duration(rapid.IntRange(-10, 210).Draw(t, "minutes")) * time.Minute)
		}
		var want []string
		for file := rapid.IntRange(0, 4).Draw(t, "old files"); file >= 0; file-- {
			var text []byte
			for i := range rapid.IntRange(0, 40).Draw(t, "lines") {
				e := entryNamed(fmt.Sprint("i", file, ".", i))
				e.Time = begin.Add(time.Duration((4-file)*40+i) * time.Minute)
				e.Situation, e.Result = rapid.SampledFrom([]string{"S", "T"}).Draw(t, "s"), rapid.SampledFrom([]Result{Done, Failed}).Draw(t, "r")
				switch rapid.IntRange(0, 3).Draw(t, "item") {
				case 0:
					e.Queue, e.Channel = "", "C"
				case 1:
					e.Queue = ""
				case 2:
					e.Queue = "A"
				}
				line, err := json.Marshal(e)
				if err != nil {
					t.Fatal(err)
				}
				text = append(append(text, line...), '\n')
				h := entryHead{Queue: e.Queue, Channel: e.Channel, QMgr: e.QMgr}
				if !e.Time.Before(filter.Since) && (filter.Queue == "" || filter.Queue == h.item()) &&
					(filter.Situation == "" || filter.Situation == e.Situation) && (filter.Result == "" || filter.Result == string(e.Result)) {
					want = append(want, e.ID)
				}
			}
			name := path
			if file > 0 {
				name = rotatedPath(path, file)
			}
			if err := os.WriteFile(name, text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		size := rapid.IntRange(1, 60).Draw(t, "page")
		var forward, back []string
		for after := ""; ; {
			page, err := Find(path, after, size, filter)
			if err != nil {
				t.Fatal(err)
			}
			forward = append(forward, names(t, page.Lines)...)
			if after = page.Next; after == "" {
				break
			}
		}
		for before := ""; ; {
			page, err := FindLast(path, before, size, filter)
			if err != nil {
				t.Fatal(err)
			}
			back = append(names(t, page.Lines), back...)
			if before = page.Prev; before == "" {
				break
			}
		}
		if diff := cmp.Diff(want, forward); diff != "" {
			t.Errorf("forward: %s", diff)
		}
		if diff := cmp.Diff(want, back); diff != "" {
			t.Errorf("back: %s", diff)
		}
	})
}

func names(t *rapid.T, lines []json.RawMessage) []string {
	var out []string
	for _, line := range lines {
		var e Entry
		if err := json.Unmarshal(line, &e); err != nil {
			t.Fatal(err)
		}
		out = append(out, e.ID)
	}
	return out
}
