package decide

import (
	"time"

	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// Backouts is the plan for the backed-out messages that an action may move once: all under `backed_out: once`, and
// without that key those whose readers went on.
type Backouts uint8

// The plans. The messages wait first, because the reader may return, and then fail alone.
const (
	BackoutsStay Backouts = iota
	BackoutsWait
	BackoutsMove
)

// PlanBackouts returns the plan for a run that starts now.
func PlanBackouts(in *rule.Intent, a *rule.Action, row *sample.Row, now time.Time) Backouts {
	switch {
	case a.KeepsFailed, !row.OthersAllowHop():
		return BackoutsStay
	case a.OnceLater:
		return BackoutsWait
	case a.BackedOutOnce, isOverdue(in, row, now):
		return BackoutsMove
	}
	return BackoutsWait
}

// isOverdue reports whether the outage or its oldest message has lasted half of max_wait. A formula has none.
func isOverdue(in *rule.Intent, row *sample.Row, now time.Time) bool {
	env, _ := row.QueueAttrs()
	slack := in.Interval / 10 // the deadline falls on a sample
	outage := now.Sub(in.ServedAt).Abs() + slack
	return max(outage, time.Duration(env.MSGAGE)*time.Second) >= in.MaxWait/2
}
