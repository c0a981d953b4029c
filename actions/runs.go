package actions

// runs contains the state of the runs that move messages, for the status and for callers that wait.
// The engine's lock guards it.
type runs struct {
	manual manualRuns
	jobs   map[Target]*Job
}

func newRuns() runs { return runs{jobs: map[Target]*Job{}} }

// updateTransit corrects the counts of a finished run after a check of its messages in transit.
func (r *runs) updateTransit(t Target, inTransit []Landing, moved int) {
	job := r.jobs[t]
	if job == nil || job.State == RunMoving {
		return
	}
	job.Moved, job.Left.InTransit = moved, 0
	for i := range inTransit {
		job.Left.InTransit += inTransit[i].Left.InTransit
	}
}
