package availability

import "time"

// pulseDelay is the time that the pulses need to confirm that a reader has left.
const pulseDelay = 2 * time.Second

// Stage records which steps of an outage are due, beyond the lowering. A step lasts until the restore.
type Stage struct {
	// Early is set if the messages move before the alert.
	Early bool
	// ToIdle is set if they move because another instance had idle readers.
	ToIdle bool
	// Backouts is set if the messages under `backed_out: once` move too, as `to_idle` allows before the alert.
	Backouts bool
	// Overran is set if a job has exceeded max_job. Its reader is then disconnected.
	Overran bool
	// HalfFull is set once the queue was half full behind a reader. The rule then alerts, and moves the messages.
	HalfFull bool
	// Overdue is set once the outage has lasted Rule.Overdue, or the messages are old. The rule then
	// alerts, and moves all messages that it may, including those under `backed_out: once`.
	Overdue bool
}

// Alerts reports whether the rule's alert is due.
func (st Stage) Alerts() bool { return st.Overdue || st.HalfFull }

// Moves reports whether a rule that moves messages does so now.
func (st Stage) Moves() bool { return st.Alerts() || st.Early || st.ToIdle }

// MovesOnlyToIdle reports whether the messages would stay without `to_idle`.
func (st Stage) MovesOnlyToIdle() bool { return st == Stage{ToIdle: true} }

// LowersAtOnce reports whether the problem that Judge has found is confirmed by this one sample. One is enough
// once messages come to harm.
func (t *Tracker) LowersAtOnce(restarts Restarts, r *Rule) bool {
	a := &t.Newest
	switch {
	case a.Backlog.isOld(&r.Limits):
		return true
	case !r.Quick:
		return false
	case a.Backlog.IsHalfFull, a.ToIdle.IsOn():
		return true
	}
	return a.strandsMessages() && !restarts.areFrequent()
}

// strandsMessages reports whether a steady reader has left, and a message waits.
func (a *Assessment) strandsMessages() bool { return a.Reason == ReaderLeft && a.Backlog.Count > 0 }

// NextStage returns the stage after a sample at which Judge has found a problem.
func (t *Tracker) NextStage(stage Stage, relapses Relapses, s *Sample, r *Rule) Stage {
	a := &t.Newest
	hasLasted := s.DueAt.Sub(t.LastServedAt) >= r.Overdue-s.slack()
	// A short life calls for a quick move. A warning for each such lowering would be noise, so only a series warns,
	// unless lost messages page anyway.
	isNews := relapses.isSeries() && a.Backlog.Expiry.Loss == Loss{}
	isRescue := a.Backlog.isOldByExpiry(&r.Limits) && !isNews
	isOld := a.Backlog.isOld(&r.Limits) && !isRescue
	if hasLasted || isOld || a.ToIdle.isAlertDue(&a.Latest, &r.Limits) {
		stage.Overdue = true
	}
	if isRescue {
		stage.Early = true
		stage.Backouts = true
	}
	if a.isHalfFullDespiteReader() {
		stage.HalfFull = true
	}
	if a.movesEarly(r) {
		stage.Early = true
	}
	if a.ToIdle.IsOn() {
		stage.ToIdle = true
	}
	if a.ToIdle.Overran {
		stage.Overran = true
		stage.Backouts = true
	}
	left, applies := t.untilBackoutsMove(r)
	hasWaited := left <= 0 || stage.ToIdle // `to_idle` has already waited that long
	if applies && stage.Early && hasWaited {
		stage.Backouts = true
	}
	return stage
}

// untilBackoutsMove returns the time until the instance has been unserved for a twelfth of max_wait.
func (t *Tracker) untilBackoutsMove(r *Rule) (left time.Duration, applies bool) {
	if r.BackoutWait == 0 || t.clock.strandedAt.IsZero() {
		return 0, false
	}
	unserved := t.Newest.Latest.At.Sub(t.clock.strandedAt) + pulseDelay
	return r.BackoutWait - unserved, true
}

// readerLeftMessages reports whether a reader has gone, and has left a message that was there at its last get.
func (a *Assessment) readerLeftMessages() bool {
	now := &a.Latest
	wasThere := !now.lastGetAt().IsZero() && now.OldestAge >= now.SinceGet
	return wasThere && a.Backlog.Count > 0 && !a.expectsReader()
}

// movesEarly reports whether the messages of an instance without a reader move before the outage is overdue. A move
// changes their order, although the reader may only be restarting.
func (a *Assessment) movesEarly(r *Rule) bool {
	switch {
	case !r.Quick, a.expectsReader():
		return false
	case a.Latest.Exclusive: // such a reader relies on the order, and the mover's handle would lock it out
		return false
	case a.isFull(): // its channel pauses, and the messages on their way would become dead letters
		return true
	}
	return r.MovesEarly && (a.strandsMessages() || a.Backlog.IsHalfFull)
}

// IsRestart reports whether the outage was a mere restart: the reader is back before the alert, and had not failed
// shortly before. The instance is then restored at once, and its next outage is no relapse.
func (t *Tracker) IsRestart(stage Stage, relapses Relapses, r *Rule) bool {
	isBack := r.Quick && t.Newest.Latest.Returned
	return isBack && !stage.Alerts() && relapses.Count == 0
}

// IsNeededBack reports whether one served sample is enough to restore the instance, whatever its relapses. An
// unreliable local reader is the best choice if no other instance keeps up.
func (t *Tracker) IsNeededBack(s *Sample, r *Rule) bool {
	return t.Spared != "" || lacksReplacement(s.Row, r.Lever)
}
