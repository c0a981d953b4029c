package service

// Stage lists the steps of an outage that are due, beyond the lowering. A step that has begun lasts until the restore.
type Stage struct {
	// Overdue is set once the outage has lasted half of max_wait, or the messages have waited that long. The rule then
	// alerts, and moves the messages.
	Overdue bool
}

// LowersAtOnce reports whether the problem that Judge has found needs no second sample to confirm it.
func (t *Tracker) LowersAtOnce(r *Rule) bool { return t.Newest.Backlog.isOld(&r.Limits) }

// NextStage returns the stage after a sample at which Judge has found a problem.
func (t *Tracker) NextStage(stage Stage, s *Sample, r *Rule) Stage {
	hasLasted := s.DueAt.Sub(t.LastServedAt) >= r.Overdue-s.slack()
	if hasLasted || t.Newest.Backlog.isOld(&r.Limits) {
		stage.Overdue = true
	}
	return stage
}

// RestoresAtOnce reports whether one served sample is enough to restore the instance, whatever its relapses.
func (t *Tracker) RestoresAtOnce(s *Sample, r *Rule) bool {
	return t.Spared != "" || noOtherKeepsUp(s.Row, r.Lever)
}
