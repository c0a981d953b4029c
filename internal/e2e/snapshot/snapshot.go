package snapshot

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var write = flag.Bool("snapshot.write", false, "replace the lists in testdata/compat/snapshot by today's")

// Check fails for each line of a file that today lacks. A new line breaks no program, so it passes.
// With -snapshot.write, Check rewrites the file instead.
func Check(t testing.TB, file string, today []string) {
	t.Helper()
	today = slices.Compact(slices.Sorted(slices.Values(today)))
	if *write {
		if err := os.WriteFile(file, []byte(strings.Join(today, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile(file)
	if err != nil || len(text) == 0 {
		t.Fatalf("read the snapshot %s: it is empty or unreadable (%v); restore it from git", file, err)
	}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if _, found := slices.BinarySearch(today, line); !found {
			t.Errorf("%s: this is gone or changed; restore it, or add the upgrade step to CHANGELOG.md and run this test with -snapshot.write", line)
		}
	}
}
