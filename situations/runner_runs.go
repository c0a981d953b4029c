package situations

import (
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// Outlasts reports whether an item's formula is still true one period of act_again after a program ran, and no
// maintenance window suppresses the alert about that.
func (r *Runner) Outlasts(k rule.Key, ranAt, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.evaluator.outlasts(k, ranAt, now)
}

// outlasts is Runner.Outlasts. Once it is true, it stays so until the item clears, as any alert does.
func (ev *evaluator) outlasts(k rule.Key, ranAt, now time.Time) bool {
	it := ev.findItem(k)
	if it == nil || !it.isOpen() {
		return false
	}
	s := it.situation
	due := ranAt.Add(s.ActAgain.After)
	wasTrueAfterRun := it.state.LastActed.After(ranAt) // only a true formula repeats
	wasTrueWhenDue := it.verdict == formula.True || it.verdictSince.After(due)
	isMuted := !s.mutedSince.IsZero() && !s.mutedSince.After(due)
	return !now.Before(due) && wasTrueAfterRun && wasTrueWhenDue && !isMuted
}
