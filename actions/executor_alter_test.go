package actions

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
)

// fakeWitness reports that QM3 sees a change at once, and that QM1 misses it during the first unseenFor calls.
type fakeWitness struct{ unseenFor, calls int }

func (s *fakeWitness) SeenBy(_ context.Context, queue string, values []decide.Value) (seen, notYet []string) {
	if queue != "DCQ1" || len(values) != 1 || values[0] != (decide.Value{Attr: attrPut, Value: disabled}) {
		panic(fmt.Sprint(queue, values))
	}
	if s.calls++; s.calls <= s.unseenFor {
		return []string{"QM3"}, []string{"QM1"}
	}
	return []string{"QM1", "QM3"}, nil
}

// The journal line of a lowering lists the queue managers that have seen it, and those that have not. The
// latter still send messages to this instance.
func TestLowering_SeenBy(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		blind        int
		want, reason string
	}{
		{0, "[QM1 QM3] []", ""},
		{3, "[QM1 QM3] []", ""},
		{1 << 30, "[QM3] [QM1]", "not yet seen by QM1"},
	} {
		t.Run(fmt.Sprint(test.blind), func(t *testing.T) {
			s := &fakeWitness{unseenFor: test.blind}
			withEngine(t, func(w *world) { w.opt.Witness = s }, func(t *testing.T, w *world) {
				begun := time.Now()
				w.tick(w.intent("S", open, put(disabled)))
				w.sleep(maxPropagationWait)
				lines := w.journal.all()
				line := lines[len(lines)-1]
				if got := fmt.Sprint(line.SeenBy, line.UnseenBy); line.Result != journal.Done || got != test.want || line.Reason != test.reason {
					t.Errorf("%+v", line)
				}
				if took := line.Time.Sub(begun); took > 2*maxPropagationWait || s.calls > 20 {
					t.Errorf("%s and %d calls of SeenBy", took, s.calls)
				}
				w.tick(w.intent("S", closed, put(enabled))) // a raising does not wait for propagation
				w.runIntervals(2)
				w.want(attrPut, enabled)
			})
		})
	}
}
