package mqengine

import "testing"

func TestBalanceByQueue_LastsOverLaterStarts(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	for i, start := range []struct{ asked, want bool }{{false, false}, {true, true}, {false, true}} {
		if got := settleBalance(Options{Folder: folder, BalanceByQueue: start.asked}.withDefaults()); got != start.want {
			t.Errorf("start %d balances by queue: %v", i+1, got)
		}
	}
}
