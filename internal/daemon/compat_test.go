package daemon

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/e2e/snapshot"
	"github.com/situationd/situationd/internal/httpapi"
)

// Every metric of the last release still has its type and labels, so dashboards and alerts keep working.
func TestReleased_MetricsAreThere(t *testing.T) {
	t.Parallel()
	snapshot.Check(t, "../../testdata/compat/snapshot/metrics.txt", metricLines(t))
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
	return lines
}
