package drain

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations"
)

func TestVerdicts_OneLookIsNoDeadReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		lk := &looker{Options: Options{
			Reporter: &peers.Reporter{Service: func(string) situations.ServiceReport {
				return situations.ServiceReport{Service: situations.ServiceServed, State: situations.StateKeepsUp}
			}},
			LookAt: func(_ context.Context, queue string, _ []situations.Row) (backend.Look, bool) {
				if queue == "CACHED" {
					return backend.Look{At: began.Add(-time.Second), Readers: 1}, true
				}
				return backend.Look{At: time.Now(), JustGot: queue == "REOPENS" && time.Since(began) > time.Second}, true
			},
		}}
		row := func(name, kind string, env situations.Attributes) situations.Row {
			return situations.Row{Queue: name, Type: kind, Clusters: []string{"C1"}, Env: env}
		}
		got := lk.verdicts(t.Context(), []situations.Row{
			row("CACHED", "QLOCAL", situations.Attributes{}),
			row("DEAD", "QLOCAL", situations.Attributes{}),
			row("PUT.ONLY", "QALIAS", situations.Attributes{IPPROCS: 1, GET: situations.Disabled}),
			row("REOPENS", "QLOCAL", situations.Attributes{}),
		}, func(string) bool { return true })
		for queue, want := range map[string]situations.Service{"CACHED": "unserved", "DEAD": "unserved", "PUT.ONLY": "served", "REOPENS": "served"} {
			if got[queue].Service != want {
				t.Errorf("%s: %+v", queue, got[queue])
			}
		}
	})
}
