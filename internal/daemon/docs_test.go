package daemon

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var updateMetrics = flag.Bool("update", false, "write the table of docs/reference/metrics.md from the metrics' help")

// The table in docs/reference/metrics.md is generated from the names, labels and help of the daemon's own metrics.
func TestApp_OwnMetrics_AreDocumented(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile+"alertmanagers: [{url: \"http://127.0.0.1:9\"}]\n", idleRules)
	d := w.start(Options{})
	w.eventually("ready", func() bool { return d.Ready() == nil })
	var rows []string
	for _, f := range d.metricFamilies() {
		if strings.HasPrefix(f.Name, "situationd_") {
			rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |", f.Name, strings.Join(f.Labels, ", "), f.Help))
		}
	}
	slices.Sort(rows)
	want := strings.Join(rows, "\n")

	const page, header = "../../docs/reference/metrics.md", "| metric | labels | value |\n|---|---|---|\n"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(text), header)
	if !found {
		t.Fatalf("%s has no table that begins with %q", page, header)
	}
	got, after, _ := strings.Cut(rest, "\n\n")
	if *updateMetrics {
		if err := os.WriteFile(page, []byte(before+header+want+"\n\n"+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("docs/reference/metrics.md does not match the metrics; run: go test ./internal/daemon -run OwnMetrics -update\n%s", diff)
	}
}
