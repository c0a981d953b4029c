package daemon

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The table in docs/reference/metrics.md lists exactly the daemon's own metrics.
func TestApp_OwnMetrics_AreDocumented(t *testing.T) {
	t.Parallel()
	w := newFixture(t, hostedFile+"alertmanagers: [{url: \"http://127.0.0.1:9\"}]\n", idleRules)
	d := w.start(Options{})
	w.eventually("ready", func() bool { return d.Ready() == nil })
	own := regexp.MustCompile(`^situationd_`)
	var have []string
	for _, f := range d.metricFamilies() {
		if own.MatchString(f.Name) {
			have = append(have, f.Name)
		}
	}
	text, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	var documented []string
	for _, m := range regexp.MustCompile("(?m)^\\| `(situationd_[a-z_]+)` \\|").FindAllStringSubmatch(string(text), -1) {
		documented = append(documented, m[1])
	}
	slices.Sort(have)
	slices.Sort(documented)
	if diff := cmp.Diff(have, documented); diff != "" {
		t.Errorf("metrics (-) and docs/reference/metrics.md (+):\n%s", diff)
	}
}
