package daemon

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/httpapi"
)

var releasedWrite = flag.String("released.write", "", "add today's metrics to the list, below the heading of this new version")

// Every metric of a released version still exists with the same type and labels, so dashboards and alerts keep
// working.
func TestReleased_MetricsAreThere(t *testing.T) {
	t.Parallel()
	today := metricLines(t)
	name := filepath.Join(releasedRecords(t), "metrics.txt")
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	isComment := func(line string) bool { return line == "" || line[0] == '#' }
	released := slices.DeleteFunc(strings.Split(string(text), "\n"), isComment)
	if len(released) < 50 {
		t.Errorf("%s has only %d lines", name, len(released))
	}
	for _, line := range released {
		if !slices.Contains(today, line) {
			t.Errorf("the released metric %s was removed or changed", line)
		}
	}
	if *releasedWrite != "" {
		for _, line := range today {
			if !slices.Contains(released, line) {
				text = append(text, line+"\n"...)
			}
		}
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if t.Failed() {
		t.Logf("today's metrics:\n%s", strings.Join(today, "\n"))
	}
}

// metricLines lists the metrics that a daemon exports for an embedded queue manager, and for a release of IBM
// MQ that reports its host name.
func metricLines(t *testing.T) []string {
	t.Helper()
	w := newFixture(t, hostedFile+"alertmanagers: [{url: \"http://127.0.0.1:9\"}]\n", idleRules)
	d := w.start(Options{})
	w.eventually("ready", func() bool { return d.Ready() == nil })
	answers := map[string][]map[string]string{
		"QMGR":     {{"PLATFORM": "UNIX", "CMDLEVEL": "940"}},
		"QMSTATUS": {{"CHINIT": "RUNNING", "CMDSERV": "RUNNING", "CONNS": "23", "HOSTNAME": "mq1"}},
	}
	ibm := &httpapi.QMgrMetrics{Name: "QM1", Connected: true, UptimeSeconds: 1}
	new(exporter).addQMgrValues(func(noun, _ string) ([]map[string]string, bool) { return answers[noun], true }, ibm)
	var lines []string
	for _, f := range append(d.metricFamilies(), ibm.Families()...) {
		kind := [...]string{"gauge", "counter", "untyped"}[f.Kind]
		lines = append(lines, strings.TrimSpace(f.Name+" "+kind+" "+strings.Join(f.Labels, ",")))
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// releasedRecords finds testdata/compat above this package.
func releasedRecords(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		records := filepath.Join(dir, "testdata", "compat")
		if _, err := os.Stat(records); err == nil {
			return records
		}
	}
	t.Fatalf("there is no testdata/compat above this package: %v", err)
	return ""
}
