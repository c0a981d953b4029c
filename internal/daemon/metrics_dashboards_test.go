package daemon

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// IBM's exporter has the same metric names, so each use of one must select the daemons' job.
func TestDashboards_SelectTheDaemonsJob(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"overview.json", "queue.json"} {
		text, err := os.ReadFile("../../packaging/grafana/" + name)
		if err != nil {
			t.Fatal(err)
		}
		for _, selector := range regexp.MustCompile(`ibmmq_\w+(\{[^}]*\})?`).FindAllString(string(text), -1) {
			if !strings.Contains(selector, `job=\"situationd\"`) {
				t.Errorf("%s: %s also selects IBM's exporter", name, selector)
			}
		}
	}
}
