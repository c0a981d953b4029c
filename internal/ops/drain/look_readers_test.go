package drain

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/backend"
	"github.com/situationd/situationd/internal/peers"
	"github.com/situationd/situationd/situations/formula"
)

func TestVerdicts_OneLookIsNoDeadReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		lk := &looker{Options: Options{
			Reporter: &peers.Reporter{Service: func(string) formula.ServiceReport {
				return formula.ServiceReport{Service: formula.ServiceServed, State: formula.StateKeepsUp}
			}},
			LookAt: func(_ context.Context, queue string, _ []formula.Row) (backend.Look, bool) {
				if queue == "CACHED" {
					return backend.Look{At: began.Add(-time.Second), Readers: 1}, true
				}
				return backend.Look{At: time.Now(), JustGot: queue == "REOPENS" && time.Since(began) > time.Second}, true
			},
		}}
		row := func(name, kind string, env formula.Attributes) formula.Row {
			return formula.Row{Queue: name, Type: kind, Clusters: []string{"C1"}, Env: env}
		}
		got := lk.verdicts(t.Context(), []formula.Row{
			row("CACHED", "QLOCAL", formula.Attributes{}),
			row("DEAD", "QLOCAL", formula.Attributes{}),
			row("PUT.ONLY", "QALIAS", formula.Attributes{IPPROCS: 1, GET: formula.Disabled}),
			row("REOPENS", "QLOCAL", formula.Attributes{}),
		}, func(string) bool { return true })
		for queue, want := range map[string]formula.Service{"CACHED": "unserved", "DEAD": "unserved", "PUT.ONLY": "served", "REOPENS": "served"} {
			if got[queue].Service != want {
				t.Errorf("%s: %+v", queue, got[queue])
			}
		}
	})
}
