package decide

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func TestHoldIfOnlyRejecting(t *testing.T) {
	t.Parallel()
	const interval, unknownAge = 10 * time.Second, -1
	for name, c := range map[string]struct {
		rejects    int // in three samples
		depth, age int
		// waited is the number of intervals since the first hold, at which the depth was 1.
		waited time.Duration
		isHeld bool
	}{
		"it rejects all, and the first message waits": {8, 1, 0, 0, true},
		"it rejects as many as arrive":                {75, 150, 59, 6, true},
		"it rejects half as many":                     {39, 150, 59, 6, true},
		"it rejects a fifth as many":                  {15, 150, 59, 6, false},
		"a small batch adds to the arrivals":          {8, 19, 31, 0, true},
		"a trickle, soon after the death":             {8, 6, 2, 0, false},
		"a trickle on a quiet queue":                  {1, 1, 0, 0, false},
		"a leftover hides the arrivals at first":      {8, 26, 3600, 0, true},
		"their growth shows them":                     {8, 26, 3600, 1, false},
		"a trickle without MONQ":                      {8, 26, unknownAge, 1, false},
		"a failure without MONQ":                      {75, 26, unknownAge, 1, true},
		"it has traffic of its own":                   {30, 1, 10, 1, false},
	} {
		now := time.Unix(1e9, 0)
		f := &Facts{Now: now, Row: sample.Row{Env: sample.Attributes{CURDEPTH: c.depth, MSGAGE: max(c.age, 0)}}}
		if c.age == unknownAge {
			f.Row.Missing = []string{"MSGAGE"}
		}
		if c.waited > 0 {
			f.RejectWait = RejectWait{"QM3", now.Add(-c.waited * interval), 1}
		}
		other := sample.Instance{QMgr: "QM3", Put: true, Reachable: true}
		other.Peer.Known = true
		other.Peer.ServiceReport = sample.ServiceReport{State: sample.StateKeepsUp, Fails: true, RejectRate: sample.RejectRate{Rejects: c.rejects, Samples: 3}}
		f.Row.Instances = []sample.Instance{{Local: true, Put: true}, other}
		if hold := holdIfOnlyRejecting(&f.Row, f, interval); (hold != nil) != c.isHeld {
			t.Errorf("%s: the hold is %+v", name, hold)
		}
		f.Row.Instances = append(f.Row.Instances, sample.Instance{QMgr: "QM4", Put: true, Reachable: true})
		if hold := holdIfOnlyRejecting(&f.Row, f, interval); hold != nil {
			t.Errorf("%s: beside a third instance, the hold is %+v", name, hold)
		}
	}
}
