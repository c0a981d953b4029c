package channel

import (
	"slices"
	"testing"
)

// After a restart, only persistent messages are still in doubt. Nonpersistent ones are gone, and other messages
// may reuse their positions.
func TestNewSender_ForgetsNonpersistentMessages(t *testing.T) {
	t.Parallel()
	for _, kinds := range [][]bool{{true}, {false}, {true, false, true}, {false, true, false, false}, {false, false}, {true, true, false}} {
		st := state{partner: "QM2_ID", next: uint64(len(kinds)) + 1}
		var want []uint64
		for i, persistent := range kinds {
			e := entry{seq: uint64(i + 1), pos: uint64(100 + i), persistent: persistent}
			st.inDoubt = append(st.inDoubt, e)
			if persistent {
				want = append(want, e.pos)
			}
		}
		s, err := NewSender(SenderParams{Name: "TO.QM2"}, nil, st.encode())
		if err != nil {
			t.Fatal(err)
		}
		if got := s.InDoubt(); !slices.Equal(got, want) {
			t.Errorf("of %v sent, %v are in doubt after a restart, want %v", kinds, got, want)
		}
		if got := s.Stats().LastSeq; got != uint64(len(kinds)) {
			t.Errorf("LastSeq is %d after a restart, want %d: numbers must not be reused", got, len(kinds))
		}
	}
}
