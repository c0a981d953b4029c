package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

func TestMoveHistory_LeftNothingToMove(t *testing.T) {
	t.Parallel()
	ended := time.Unix(1_800_000_000, 0)
	for name, tc := range map[string]struct {
		moved, remaining, depth, readers int
		after, maxWait                   time.Duration
		want                             bool
	}{
		"only the backed-out message": {2, 1, 1, 0, time.Second, time.Minute, true},
		"a sample before the end":     {2, 1, 3, 0, -time.Second, time.Minute, true},
		"a new message":               {2, 1, 2, 0, time.Second, time.Minute, false},
		"a movable one was left":      {2, 2, 2, 0, time.Second, time.Minute, false},
		"a reader may have taken it":  {2, 1, 1, 1, time.Second, time.Minute, false},
		"an idle run has its pause":   {0, 1, 1, 0, time.Second, time.Minute, false},
		"max_wait later":              {2, 1, 1, 0, time.Minute, time.Minute, false},
		"a rule without max_wait":     {2, 1, 3, 0, -time.Second, 0, false},
	} {
		h := moveHistory{endedAt: ended, last: Moved{Moved: tc.moved, Remaining: tc.remaining, Left: Left{BackedOut: 1}}}
		row := situations.Row{Env: situations.Attributes{CURDEPTH: tc.depth, IPPROCS: tc.readers}}
		if got := h.leftNothingToMove(&row, ended.Add(tc.after), tc.maxWait); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
