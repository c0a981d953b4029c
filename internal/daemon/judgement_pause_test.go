package daemon

import (
	"testing"
	"time"

	"github.com/situationd/situationd/internal/judgement"
	"github.com/situationd/situationd/situations"
)

func TestAddPause_RemembersOnlyAPauseOfAnEmbeddedQueueManager(t *testing.T) {
	t.Parallel()
	now := time.Now()
	before := now.Add(-time.Minute)
	sampled := situations.Status{SampledAt: before}
	failed := situations.Status{SampledAt: before, SampleErr: "context deadline exceeded"}
	for name, c := range map[string]struct {
		facts judgement.Facts
		want  time.Time
	}{
		"it answers":              {facts: judgement.Facts{Runner: sampled, Next: now}},
		"a sample fails":          {judgement.Facts{Runner: failed}, now},
		"a sample hangs":          {judgement.Facts{Runner: sampled, Next: before}, now},
		"the daemon's disk hangs": {facts: judgement.Facts{Runner: sampled, Next: before, WaitsForWrite: true}},
		"before the first sample": {facts: judgement.Facts{Runner: situations.Status{SampleErr: "not connected"}}},
		"IBM MQ":                  {facts: judgement.Facts{Runner: failed, OnIBM: true}},
	} {
		var j judge
		c.facts.At = now
		j.addPause(&c.facts)
		later := judgement.Facts{At: now.Add(time.Second), Runner: situations.Status{SampledAt: now}}
		j.addPause(&later)
		if !later.PausedAt.Equal(c.want) {
			t.Errorf("%s: paused at %v, want %v", name, later.PausedAt, c.want)
		}
	}
}
