package situations

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// shippedAlertsOn returns the names of the shipped alerts that are open after 12 minutes of the same sample.
func shippedAlertsOn(t *testing.T, obs sample.Observation) string {
	t.Helper()
	b := newEvaluatorBench(t, readDoc(t, "examples/alerts.yaml"))
	for ; b.at.Sub(benchStart) < 12*time.Minute; b.at = b.at.Add(10 * time.Second) {
		b.evaluator.apply(new(b.evaluate(&obs)))
	}
	var names []string
	for _, a := range b.evaluator.alerts() {
		names = append(names, a.Key.Situation)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestShippedAlerts_SkipQueuesThatNeedNoReader(t *testing.T) {
	t.Parallel()
	for want, names := range map[string]string{
		"QueueFull":                  "DLQ QM1.DLQ DLQ.PAY DEV.DEAD.LETTER.QUEUE PAY.BACKOUT PAY_BOQ PAY.BO.1 pay.dlq",
		"NoGet OldMessage QueueFull": "PAY PAY.BOOKING DEADLINE.IN TURBO PAY.BACKOUTS",
	} {
		for name := range strings.FieldsSeq(names) {
			row := sample.Row{Queue: name, Type: "QLOCAL", Env: sample.Attributes{QUEUE: name, CURDEPTH: 9, MAXDEPTH: 10, MSGAGE: 9000}}
			if got := shippedAlertsOn(t, sample.Observation{Rows: []sample.Row{row}}); got != want {
				t.Errorf("%s raises %q, want %q", name, got, want)
			}
		}
	}
}

func TestShippedAlerts_UnknownStatus_PagesOnlyWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	row := downRow("QM2")
	row.Missing = append(row.Missing, sample.AttrStatus)
	if got := shippedAlertsOn(t, sample.Observation{Err: errors.New("timeout"), Others: []sample.Row{row}}); got != "QueueManagerNotRunning" {
		t.Errorf("silence raises %q", got)
	}
	row.Missing = []string{sample.AttrStatus} // z/OS has no DISPLAY QMSTATUS
	if got := shippedAlertsOn(t, sample.Observation{Others: []sample.Row{row}}); got != "" {
		t.Errorf("an answer without STATUS raises %q", got)
	}
}

func TestChange_FirstAnswerAfterAnOutage_IsNotBlind(t *testing.T) {
	t.Parallel()
	b := newEvaluatorBench(t, "version: 3\nsituations:\n  - {name: R, watch: {queue: DCQ1}, sample: 5m, formula: CHANGE(CURDEPTH) > 10, severity: minor}\n")
	for _, letter := range "FFUUUUF" {
		b.tick(letter)
	}
	if it := b.evaluator.slots[0].items[0]; it.verdict != formula.Unknown || it.unknownSamples >= unknownSamplesToBlind {
		t.Errorf("%v for %d samples", it.verdict, it.unknownSamples)
	}
}
