package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

// A trial would attract messages to a queue manager that is about to stop. Once a person has resumed the queue
// manager, trials are needed again, although the drain has not been ended.
func TestDrain_PreventsTrialsWhileSuspended(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		sample := func(suspended ...string) {
			for range 3 {
				w.sleep(w.interval)
				obs := w.observation()
				obs.Others = []situations.Row{{
					Queue: situations.QMgrItem("QM2").String(), Clusters: []string{"C1"}, Suspended: suspended, Env: situations.QMgrAttributes{QMGR: "QM2"},
				}}
				w.engine.Observe(obs)
			}
			w.sleep(0)
		}
		in := w.intent("D", open, claimed(put(disabled)))
		in.MaxWait = time.Minute
		w.tick(in)
		w.want(attrPut, disabled)

		must(t, DrainsOf(w.engine).Announce("alice"))
		sample("C1")
		w.items.mu.Lock()
		w.items.spared = "the instance is on trial"
		w.items.mu.Unlock()
		sample("C1")
		w.want(attrPut, disabled)

		sample()
		w.want(attrPut, enabled)
	})
}
