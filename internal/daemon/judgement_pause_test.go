package daemon

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/situations"
)

func TestAddPause_RemembersOnlyAPauseOfAnEmbeddedQueueManager(t *testing.T) {
	t.Parallel()
	now := time.Now()
	before := now.Add(-time.Minute)
	sampled := situations.Status{SampledAt: before}
	failed := situations.Status{SampledAt: before, SampleErr: "context deadline exceeded"}
	for name, c := range map[string]struct {
		facts triage.Facts
		want  time.Time
	}{
		"it answers":              {facts: triage.Facts{Runner: sampled, Next: now}},
		"a sample fails":          {triage.Facts{Runner: failed}, now},
		"a sample hangs":          {triage.Facts{Runner: sampled, Next: before}, now},
		"the daemon's disk hangs": {facts: triage.Facts{Runner: sampled, Next: before, WaitsForWrite: true}},
		"before the first sample": {facts: triage.Facts{Runner: situations.Status{SampleErr: "not connected"}}},
		"IBM MQ":                  {facts: triage.Facts{Runner: failed, OnIBM: true}},
	} {
		var j judge
		c.facts.At = now
		j.addPause(&c.facts)
		later := triage.Facts{At: now.Add(time.Second), Runner: situations.Status{SampledAt: now}}
		j.addPause(&later)
		if !later.PausedAt.Equal(c.want) {
			t.Errorf("%s: paused at %v, want %v", name, later.PausedAt, c.want)
		}
	}
}
