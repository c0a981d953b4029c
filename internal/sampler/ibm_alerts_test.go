package sampler

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/rulefile"
	"github.com/situationd/situationd/situations/sample"
)

const (
	alertRule  = "  - {name: Full, watch: {queue: 'APP.*'}, formula: CURDEPTH > 5, severity: warning}\n"
	actingRule = "  - {name: Stop, watch: {queue: 'APP.7*'}, formula: CURDEPTH > 9, actions: [{put: DISABLED}], on_clear: revert}\n"
)

func wantsOfRules(t *testing.T, list string) Wants {
	t.Helper()
	rules, problems := rulefile.Load(yamlfile.File{Name: "rules.yaml", Data: []byte("version: 3\nsituations:\n" + list)})
	if rules == nil {
		t.Fatal(problems)
	}
	return Wants{Needs: func() rule.Needs { return rules.Needs("QM2") }}
}

// sampleFor takes a sample every ten seconds, reads slices between them, and returns the samples.
func sampleFor(t *testing.T, source *Source, d time.Duration) (samples []*sample.Observation) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	go source.RunSlices(ctx)
	for ctx.Err() == nil {
		obs, err := source.Sample(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		samples = append(samples, obs)
		time.Sleep(10 * time.Second)
	}
	return samples
}

func inNoCluster(string) bool { return false }

func TestAlertQueues_LeaveTheSamplesAfterAFailedListing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		qm := newSlowServer(600, inNoCluster)
		qm.namesErr = errors.New("no reply")
		source := sourceObservingAll(t, qm)
		source.SetWants(wantsOfRules(t, alertRule))
		if first := sampleFor(t, source, time.Second)[0]; len(first.Rows) != 600 {
			t.Fatalf("the plain inquiry has %d queues", len(first.Rows))
		}
		qm.namesErr = nil
		sampleFor(t, source, 2*recountPause)
		if len(source.Latest().Slowdowns) == 0 {
			t.Error("each sample still reads all queues")
		}
	})
}

func TestAlertQueues_AreNotDeletedWithTheirActingRule(t *testing.T) {
	t.Parallel()
	for name, duringSample := range map[string]bool{"between samples": false, "during a sample": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				source := sourceObservingAll(t, newSlowServer(600, inNoCluster))
				before, after := wantsOfRules(t, alertRule+actingRule), wantsOfRules(t, alertRule)
				source.SetWants(before)
				sampleFor(t, source, time.Minute)
				source.SetWants(after)
				if duringSample {
					source.SetWants(Wants{Needs: func() rule.Needs {
						source.SetWants(after)
						return before.Needs()
					}})
				}
				samples := sampleFor(t, source, time.Minute)
				for i, obs := range samples {
					hasQueue := slices.ContainsFunc(obs.Rows, func(r sample.Row) bool { return r.Queue == "APP.77" })
					if !hasQueue && (obs.Complete || !obs.StillReading) {
						t.Errorf("sample %d lacks APP.77; complete: %t, still reading: %t", i, obs.Complete, obs.StillReading)
					}
				}
				if last := samples[len(samples)-1]; !last.Complete || len(last.Rows) != 600 {
					t.Errorf("the last sample has %d queues; complete: %t", len(last.Rows), last.Complete)
				}
			})
		})
	}
}
