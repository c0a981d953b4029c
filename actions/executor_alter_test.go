package actions

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/situationd/situationd/actions/journal"
)

// sight is a cluster in which QM3 sees changes at once, and QM1 after some looks.
type sight struct{ blind, looks int }

func (s *sight) SeenBy(_ context.Context, queue string, values []Value) (seen, notYet []string) {
	if queue != "DCQ1" || len(values) != 1 || values[0] != (Value{Attr: attrPut, Value: disabled}) {
		panic(fmt.Sprint(queue, values))
	}
	if s.looks++; s.looks <= s.blind {
		return []string{"QM3"}, []string{"QM1"}
	}
	return []string{"QM1", "QM3"}, nil
}

// The line of a lowering names who has seen it, and who has not: who doesn't within a
// moment will go on sending messages here.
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
			s := &sight{blind: test.blind}
			bubble(t, func(w *world) { w.opt.Witness = s }, func(t *testing.T, w *world) {
				begun := time.Now()
				w.tick(w.intent("S", open, put(disabled)))
				w.sleep(maxPropagationWait)
				lines := w.journal.all()
				line := lines[len(lines)-1]
				if got := fmt.Sprint(line.SeenBy, line.UnseenBy); line.Result != journal.Done || got != test.want || line.Reason != test.reason {
					t.Errorf("%+v", line)
				}
				if took := line.Time.Sub(begun); took > 2*maxPropagationWait || s.looks > 20 {
					t.Errorf("%s and %d looks", took, s.looks)
				}
				w.tick(w.intent("S", closed, put(enabled))) // nobody waits for what is put back
				w.pass(2)
				w.want(attrPut, enabled)
			})
		})
	}
}
