package situations

import (
	"runtime"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// Each sample and each scrape repeats this work for every queue, so its garbage sets the daemon's peak memory.
func TestAllocations_ForEachIdleQueue(t *testing.T) {
	const queues = 10_000
	rules := ruleText([]string{"CURDEPTH > 99 and LGETAGE > 600"})
	at := time.Unix(1000, 0)
	r := Runner{evaluator: newEvaluator("QM1", mustLoad(t, rules), at)}
	obs := &sample.Observation{QMgr: "QM1", At: at, Complete: true, Rows: benchRows(queues)}
	for i := range obs.Rows {
		obs.Rows[i].Missing = []string{"LGETAGE", "LPUTAGE"}
	}
	tick := func() {
		r.evaluator.live[0].due = true
		out := r.evaluator.tick(obs, at)
		r.evaluator.apply(&out)
	}
	tick()
	for name, tt := range map[string]struct {
		work func()
		most uint64
	}{
		"sample":  {tick, 1500},
		"outline": {func() { r.Outline() }, 1000},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		tt.work()
		runtime.ReadMemStats(&after)
		bytes := (after.TotalAlloc - before.TotalAlloc) / queues
		t.Logf("%s: %d bytes", name, bytes)
		if bytes > tt.most {
			t.Errorf("%s: want at most %d bytes", name, tt.most)
		}
	}
}
