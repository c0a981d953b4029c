package channel

import (
	"slices"
	"testing"
	"time"
)

// A message in doubt that is no longer on the transmission queue is forgotten at the next Accept.
// Otherwise it would stay in doubt, and block RESET and RESOLVE forever.
func TestSender_InDoubtMessageIsGone_IsForgotten(t *testing.T) {
	t.Parallel()
	for name, gone := range map[string][]uint64{
		"the first": {1}, "one between": {2}, "the last": {4}, "the last two": {3, 4}, "all": {1, 2, 3, 4}, "none": {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, rp := defaults()
			w := newPair(t, p, rp)
			for range 4 {
				w.putOne()
			}
			w.connect()
			for len(w.sender.InDoubt()) < 4 {
				if !w.advance() {
					t.Fatalf("only %v are in doubt", w.sender.InDoubt())
				}
			}
			w.cut() // the frames in flight are lost
			w.out.messages = slices.DeleteFunc(slices.Clone(w.out.messages), func(p uint64) bool { return slices.Contains(gone, p) })
			want := slices.Clone(w.out.messages)
			for range 200 {
				if !w.advance() {
					w.stepSender(Wake{})
					w.pass(time.Second)
				}
			}
			if left := w.sender.InDoubt(); len(left) > 0 || len(w.out.messages) > 0 {
				t.Errorf("%v in doubt and %v on the queue after all was sent", left, w.out.messages)
			}
			if !slices.Equal(w.in.got, want) {
				t.Errorf("arrived %v, want %v", w.in.got, want)
			}
		})
	}
}
