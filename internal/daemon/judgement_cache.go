package daemon

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// A judgement also depends on the time, on the peers' depths and on the checks of protection. So it expires even
// without a change, after reuseFactor times as long as it took.
const (
	reuseFactor  = 50
	longestReuse = 10 * time.Second
)

// judgeInputs holds the facts that are cheap to read. The items change only with a sample.
type judgeInputs struct {
	samples             uint64 // the number of evaluated samples
	sample              *sample.Observation
	rules               *rule.Set
	isLate, drainCounts bool
	closedWays          map[string]string // doctor asks for the verdicts right after its pings
	rest                triage.Facts
}

// inputsOf takes the facts without items, and removes the values that differ at each reading.
func inputsOf(f triage.Facts, samples uint64) *judgeInputs {
	in := &judgeInputs{samples: samples, sample: f.Sample, rules: f.Rules, isLate: f.SampleIsLate(), drainCounts: f.DrainCounts != nil}
	f.At, f.Next, f.Sample, f.Rules, f.LastReader, f.DrainCounts = time.Time{}, time.Time{}, nil, nil, nil, nil
	for i := range f.Blocked {
		f.Blocked[i].PutWait = 0
	}
	in.rest = f
	return in
}

func (in *judgeInputs) equal(other *judgeInputs) bool {
	return in.sample == other.sample && in.rules == other.rules && reflect.DeepEqual(in, other)
}

// sharedJudgement is a judgement with the inputs from which it was made.
type sharedJudgement struct {
	*triage.Judgement
	attention func() *apitype.Attention // computes its result once
	inputs    *judgeInputs
	expires   time.Time
}

// judgementCache holds the newest judgement of one kind.
type judgementCache struct {
	building sync.Mutex
	latest   atomic.Pointer[sharedJudgement]
}

// find returns the judgement of these inputs, or nil. It never waits.
func (c *judgementCache) find(in *judgeInputs) *sharedJudgement {
	if s := c.latest.Load(); s != nil && time.Now().Before(s.expires) && s.inputs.equal(in) {
		return s
	}
	return nil
}

// get is like find, but builds a missing judgement. Concurrent callers wait for the same one.
func (c *judgementCache) get(inputs func() *judgeInputs, build func() *sharedJudgement) *sharedJudgement {
	c.building.Lock()
	defer c.building.Unlock()
	in := inputs() // after the wait, in which they may have changed
	if s := c.find(in); s != nil {
		return s
	}
	begun := time.Now()
	s := build()
	s.inputs, s.expires = in, time.Now().Add(min(reuseFactor*time.Since(begun), longestReuse))
	c.latest.Store(s)
	return s
}
