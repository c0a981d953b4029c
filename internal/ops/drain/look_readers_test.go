package drain

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/sample"
)

func TestVerdicts_OneLookIsNoDeadReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		lk := &looker{Options: Options{
			Reporter: &peers.Reporter{Service: func(string) sample.ServiceReport {
				return sample.ServiceReport{Service: sample.ServiceServed, State: sample.StateKeepsUp}
			}},
			LookAt: func(_ context.Context, queue string, _ []sample.Row) (backend.Look, bool) {
				if queue == "CACHED" {
					return backend.Look{At: began.Add(-time.Second), Readers: 1}, true
				}
				return backend.Look{At: time.Now(), JustGot: queue == "REOPENS" && time.Since(began) > time.Second}, true
			},
		}}
		row := func(name, kind string, env sample.Attributes) sample.Row {
			return sample.Row{Queue: name, Type: kind, Clusters: []string{"C1"}, Env: env}
		}
		got := lk.verdicts(t.Context(), []sample.Row{
			row("CACHED", "QLOCAL", sample.Attributes{}),
			row("DEAD", "QLOCAL", sample.Attributes{}),
			row("PUT.ONLY", "QALIAS", sample.Attributes{IPPROCS: 1, GET: sample.Disabled}),
			row("REOPENS", "QLOCAL", sample.Attributes{}),
		}, func(string) bool { return true })
		for queue, want := range map[string]sample.Service{"CACHED": "unserved", "DEAD": "unserved", "PUT.ONLY": "served", "REOPENS": "served"} {
			if got[queue].Service != want {
				t.Errorf("%s: %+v", queue, got[queue])
			}
		}
	})
}
