package daemon

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/alerting/incident"
	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations"
)

func TestIncidentJournal_ContinuesAfterARestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "actions.jsonl")
		runFor := func(d time.Duration, sampleError string) {
			file, err := journal.Open(path)
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			judge := func() *triage.Judgement {
				runner := situations.Status{SampledAt: time.Now(), SampleErr: sampleError}
				return triage.Judge(&triage.Facts{At: time.Now(), QMgr: "QM2", Journal: true, Runner: runner}, nil)
			}
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			(&incidentJournal{qmgr: "QM2", path: path, journal: file, judge: judge, logger: hclog.NewNullLogger()}).run(ctx)
		}
		start := time.Now()
		runFor(15*time.Second, "MQRC_Q_MGR_NOT_AVAILABLE (2059)") // it stops before the line is due
		runFor(59*time.Second, "MQRC_Q_MGR_NOT_AVAILABLE (2059)")
		runFor(time.Minute, "")
		const began, ended = "Cannot connect: MQRC_Q_MGR_NOT_AVAILABLE (2059).", "Connected again after 1m4s."
		for filter, want := range map[journal.Filter]string{
			{}:                "",
			{Result: "noted"}: began + ended,
			{Result: "noted", Until: start.Add(13 * time.Second)}: began,
			{Result: "noted", Since: start.Add(20 * time.Second)}: ended,
			{Result: "noted", Queue: "QMGR(QM2)"}:                 began + ended,
			{Result: "noted", Queue: "PAY"}:                       "",
		} {
			page, err := journal.Find(path, "", 10, filter)
			got := ""
			for _, e := range incident.Timeline(page.Lines) {
				got += e.Text
			}
			if err != nil || got != want {
				t.Errorf("%+v: got %q, %v; want %q", filter, got, err, want)
			}
		}
	})
}
