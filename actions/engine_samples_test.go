package actions

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// wake passes a woken sample to the engine. Its only row has the given name.
func (w *world) wake(queue string) {
	w.sleep(time.Millisecond)
	obs := *w.observation()
	row := w.row()
	row.Queue, row.Base = queue, queue
	obs.Woken, obs.Complete, obs.Rows, obs.Others = true, false, []sample.Row{row}, nil
	w.engine.Observe(&obs)
	synctest.Wait()
}

func TestWokenSample_CountsOnlyForItsOwnQueues(t *testing.T) {
	withEngine(t, nil, func(t *testing.T, w *world) {
		w.tick()
		w.engine.Dispatch(t.Context(), []rule.Intent{w.intent("S", open, put(disabled))})
		for range samplesToProveDeletion + 1 {
			w.wake("OTHER")
		}
		w.want(attrPut, enabled) // the intent waits for a sample of its queue
		w.wake(w.row().Queue)
		w.want(attrPut, disabled)
		w.wake("OTHER") // the last sample of all queues still shows PUT(ENABLED)
		if lowered := w.engine.Lowered(); len(lowered) != 1 {
			t.Errorf("lowered: %+v", lowered)
		}
	})
}

func TestGrace_OnlyTheDefaultEndsForAReaderThatWasSeenLeaving(t *testing.T) {
	t.Parallel()
	in := rule.Intent{Origin: rule.BuiltInRule, Interval: 10 * time.Second}
	in.Row.Pulse.Deserted = true
	for isDefault, want := range map[bool]time.Duration{true: 0, false: time.Minute} {
		if got := (&Options{Grace: time.Minute, GraceIsDefault: isDefault}).graceOf(&in); got != want {
			t.Errorf("default %v: grace %v, want %v", isDefault, got, want)
		}
	}
}

func TestDeletedLastQueue_IsForgotten(t *testing.T) {
	withEngine(t, failingPrograms, func(t *testing.T, w *world) {
		w.tick(w.customIntent(open, claimed(put(disabled)), script))
		w.wantRunsAndAlerts(1, 1)
		for range samplesToProveDeletion {
			obs := w.observation()
			obs.Rows = nil
			w.engine.Observe(obs)
			w.sleep(w.interval)
		}
		if kept := w.engine.Kept(); len(kept) > 0 {
			t.Errorf("the engine still tracks %v", kept)
		}
	})
}
