package actions

import (
	"slices"

	"github.com/situationd/situationd/actions/internal/decide"
	"github.com/situationd/situationd/situations"
)

// moveObstacle checks whether the sample rules out a rule's run. If so, it returns the report for that
// run. It changes nothing.
func (st *state) moveObstacle(in *situations.Intent, a *situations.Action, row *situations.Row) (m Moved, found bool) {
	depth := decide.DepthOf(row)
	m = Moved{Outcome: MoveRefused, Start: depth, Remaining: depth}
	switch {
	case in.By != "":
	case in.Version >= 2 && depth == 0 && !slices.Contains(row.Missing, "CURDEPTH"):
		return Moved{Outcome: MoveEmpty}, true // if messages arrive later, another sample starts a run
	default:
		if m.Reason = decide.MoveRefusal(in, a, row, st.opt.Careful); m.Reason == "" {
			m.Outcome, m.Reason = MoveWaiting, decide.NoTargetReason(in, a, row, st.opt.V6, st.opt.Careful)
		}
	}
	return m, m.Reason != ""
}

// haltWithoutTarget ends a rule's run once a sample shows that no instance may get its messages.
// The lock is held.
func (st *state) haltWithoutTarget(tg *target, en *entry, obs *situations.Observation) {
	row, ok := decide.RowOf(obs, tg.Queue)
	i := slices.IndexFunc(en.intent.Actions, func(a situations.Action) bool { return a.Verb == situations.VerbRedistribute })
	if !ok || i < 0 || en.intent.By != "" {
		return
	}
	if why := decide.NoTargetReason(&en.intent, &en.intent.Actions[i], &row, st.opt.V6, st.opt.Careful); why != "" {
		en.haltMove(why)
	}
}
