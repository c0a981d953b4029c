package actions

import (
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// drainDelay returns why a program must wait for a drain, or "". Its rule does not open during a drain, but an
// earlier edge may have attempts left. The lock is held.
func (st *state) drainDelay(in *rule.Intent, a *rule.Action, f *decide.Facts) string {
	if a.Verb != sample.VerbExec {
		return ""
	}
	queue, isQueue := f.Row.QueueAttrs()
	if !isQueue || queue.CURDEPTH > 0 || slices.Contains(f.Row.Missing, "CURDEPTH") {
		return ""
	}
	wait, applies := st.opt.Items.PauseAfterDrain(in.Key)
	pause := max(wait.Duration, time.Duration(wait.Samples-1)*in.Interval)
	switch {
	case !applies:
	case st.currentDrain().InEffect():
		return st.opt.QMgr + " is drained, and the queue is empty"
	case st.undoing > 0, f.Now.Sub(st.undoneAt) < pause:
		return "the drain has just ended, and readers may still be starting"
	}
	return ""
}
