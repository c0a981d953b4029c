package situations

import (
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// Phase is the state of an item: how far its condition is confirmed.
type Phase uint8

// The phases. An item counts as open in both Open and Recovering.
const (
	Inactive Phase = iota
	Pending
	Open
	Recovering
)

// String returns the phase as status output shows it.
func (p Phase) String() string {
	switch p {
	case Pending:
		return "pending"
	case Open:
		return "open"
	case Recovering:
		return "recovering"
	case Inactive:
	}
	return "inactive"
}

// Limits of the state machine, in samples.
const (
	absentSamplesToDrop   = 2 // samples without the queue until the item is dropped
	unknownSamplesToBlind = 3 // unknown samples until the item is reported as blind (it cannot be monitored)
)

// machineSettings contains the settings of a situation that the state machine needs.
type machineSettings struct {
	openAfter   rule.Persistence
	clearAfter  rule.Persistence
	actAgain    rule.ActAgain
	maxOpenTime time.Duration // the item ends after being open this long; 0 for no limit
	interval    time.Duration
	neverFlaps  bool
	// rearmsOffSchedule is set if an item that until ends between the times of a cron line may open at the next one.
	rearmsOffSchedule bool
	// clearsOffSchedule is set if the formula may clear an item between the times of a cron line.
	clearsOffSchedule bool
	// returnsAfterOther is set if an item that another situation has ended opens again when that one clears.
	returnsAfterOther bool
}

// machineInput is one sample of one item. If the queue manager was not queried, there is no input, and the state
// does not change.
type machineInput struct {
	verdict formula.Verdict
	at      time.Time
	// scheduled is set if the sample was due. Extra samples (at start, at the end of grace, on a
	// change) can cause an edge, but do not count toward a required number of samples.
	scheduled bool
	// offSchedule is set for an extra sample of a rule with a cron line.
	offSchedule bool
	// samplesDue is the number of samples that were due since the last good one, including this one. It must
	// be exact only up to formula.MaxGapIntervals+1.
	samplesDue int
	// epoch is assigned to an item that starts a new history.
	epoch int64
	// endedByOther is set if the situation that ends this one is open for the same queue.
	endedByOther bool
	// reapply makes an open item act again.
	reapply bool
	// inMaintenance is set during a maintenance window: phases advance, but no action runs.
	inMaintenance bool
}

// stepResult is the result of nextState, apart from the new state.
type stepResult struct {
	edge rule.Edge // empty for none
	// removed is set if the queue is gone, so the item is dropped.
	removed bool
	// endedByUntil is set if the rule's until key closed the item although its condition is true.
	// endedByOther is set if another situation caused that, and not the time limit.
	endedByUntil, endedByOther bool
	// suppressed is the edge that a maintenance window suppresses.
	suppressed rule.Edge
}

// nextState advances an item by one sample. It returns an edge whenever the confirmed condition differs from the
// last edge that was acted on. So an edge is never lost or doubled, whatever happened in between.
func nextState(settings *machineSettings, s State, in machineInput) (State, stepResult) {
	switch in.verdict {
	case formula.Unknown:
		return s, stepResult{}
	case formula.Gone:
		return nextStateIfAbsent(s, in)
	case formula.True, formula.False, formula.Hold:
	}
	s.Gone = 0
	if in.offSchedule {
		return nextStateOffSchedule(settings, s, in)
	}
	s.addElapsedTime(settings, in)
	changed := s.advancePhase(settings, in)
	ended := s.applyUntil(settings, in)
	s.trackFlapping((changed || ended) && !settings.neverFlaps, in.verdict)
	s.recordSampleTime(in)
	out := s.nextEdge(settings, in)
	out.endedByUntil, out.endedByOther = ended, ended && in.endedByOther
	return s, out
}

// nextStateOffSchedule is nextState between the times of a cron line, where the formula opens no item. An open
// one may clear, end by until, and repeat a change that was undone.
func nextStateOffSchedule(settings *machineSettings, s State, in machineInput) (State, stepResult) {
	if settings.clearsOffSchedule && s.isOpen() {
		s.addElapsedTime(settings, in)
		s.advancePhase(settings, in)
		s.recordSampleTime(in)
	}
	ended := s.applyUntil(settings, in)
	if ended && settings.rearmsOffSchedule {
		s.Disarmed = false
	}
	var out stepResult
	switch {
	case s.Acted && (!s.isOpen() || in.reapply):
		out = s.nextEdge(settings, in)
	case !s.Acted && s.isOpen() && in.inMaintenance:
		out.suppressed = rule.EdgeOpen
	}
	out.endedByUntil, out.endedByOther = ended, ended && in.endedByOther
	return s, out
}

// nextStateIfAbsent counts the samples that lack the queue. It finally removes the item without a clear edge,
// because there is no queue to act on.
func nextStateIfAbsent(s State, in machineInput) (State, stepResult) {
	if in.scheduled {
		s.Gone++
	}
	if s.Gone < absentSamplesToDrop {
		return s, stepResult{}
	}
	return State{}, stepResult{removed: true}
}

// addElapsedTime adds the time since the last good sample to State.Held. After too long a gap it restarts the
// count: two samples an hour apart do not show that a condition was true for an hour.
func (s *State) addElapsedTime(settings *machineSettings, in machineInput) {
	if s.Phase != Pending && s.Phase != Recovering {
		return
	}
	if in.samplesDue > formula.MaxGapIntervals {
		s.Count = 0
		s.Held = 0
		s.LastGood = in.at
		return
	}
	gap := max(in.at.Sub(s.LastGood), 0)
	s.Held += min(gap, settings.interval*3/2)
}

// advancePhase updates the phase, and reports whether a change of the condition was confirmed.
func (s *State) advancePhase(settings *machineSettings, in machineInput) bool {
	if in.verdict == formula.False {
		s.Disarmed = false
	}
	switch in.verdict {
	case formula.True:
		if (s.Disarmed || in.endedByOther) && !s.isOpen() {
			s.cancelConfirmation()
			return false
		}
		switch s.Phase {
		case Inactive:
			s.enter(Pending)
			return s.countSample(settings.openAfter, in, Open)
		case Pending:
			return s.countSample(settings.openAfter, in, Open)
		case Recovering:
			s.enter(Open)
		case Open:
		}
	case formula.Hold:
		s.cancelConfirmation()
	case formula.False:
		switch s.Phase {
		case Pending:
			s.enter(Inactive)
		case Open:
			s.enter(Recovering)
			return s.countSample(settings.clearAfter, in, Inactive)
		case Recovering:
			return s.countSample(settings.clearAfter, in, Inactive)
		case Inactive:
		}
	case formula.Unknown, formula.Gone:
	}
	return false
}

// applyUntil closes an open item when its until condition is met. The item cannot open again until its
// formula has been false once; otherwise the next sample would reopen it. See also returnsAfterOther.
func (s *State) applyUntil(settings *machineSettings, in machineInput) bool {
	expired := settings.maxOpenTime > 0 && in.at.Sub(s.Opened) >= settings.maxOpenTime
	if !s.isOpen() || (!in.endedByOther && !expired) {
		return false
	}
	s.enter(Inactive)
	s.Opened = time.Time{}
	s.Disarmed = in.verdict != formula.False && (expired || !settings.returnsAfterOther)
	return true
}

// cancelConfirmation cancels a confirmation in progress, and returns to the previous phase.
func (s *State) cancelConfirmation() {
	switch s.Phase {
	case Pending:
		s.enter(Inactive)
	case Recovering:
		s.enter(Open)
	case Inactive, Open:
	}
}

// countSample counts a sample toward the next phase, and enters that phase once p is satisfied.
func (s *State) countSample(p rule.Persistence, in machineInput, next Phase) bool {
	if in.scheduled {
		s.Count++
	}
	enough := p.Samples <= 1 || s.Count >= p.Samples
	if !enough || s.Held < p.Duration {
		return false
	}
	s.enter(next)
	if next == Open {
		s.Opened = in.at
	} else {
		s.Opened = time.Time{}
	}
	return true
}

// recordSampleTime records the sample's time while a confirmation is in progress.
func (s *State) recordSampleTime(in machineInput) {
	s.LastGood = time.Time{}
	if s.Phase == Pending || s.Phase == Recovering {
		s.LastGood = in.at
	}
}

// nextEdge returns the edge that is needed to bring the actions in line with the phase.
func (s *State) nextEdge(settings *machineSettings, in machineInput) stepResult {
	isOpen := s.isOpen()
	edge := rule.Edge("")
	switch {
	case isOpen && !s.Acted:
		edge = rule.EdgeOpen
	case !isOpen && s.Acted:
		edge = rule.EdgeClear
	case isOpen && in.verdict == formula.True && s.mustActAgain(settings, in):
		edge = rule.EdgeRepeat
	}
	if s.Epoch == 0 && s.Phase != Inactive {
		s.Epoch = in.epoch
	}
	if edge == "" {
		return stepResult{}
	}
	if in.inMaintenance {
		return stepResult{suppressed: edge}
	}
	s.Acted = isOpen
	s.Sequence++
	s.LastActed = in.at
	return stepResult{edge: edge}
}

// mustActAgain reports whether an open item must repeat its actions.
func (s *State) mustActAgain(settings *machineSettings, in machineInput) bool {
	switch {
	case in.reapply:
		return true
	case settings.actAgain.EverySample:
		return in.scheduled
	case settings.actAgain.After > 0:
		return in.at.Sub(s.LastActed) >= settings.actAgain.After
	}
	return false
}

func (s *State) isOpen() bool { return s.Phase == Open || s.Phase == Recovering }

// enter changes the phase, and begins to count its samples from zero.
func (s *State) enter(phase Phase) {
	s.Phase = phase
	s.Count = 0
	s.Held = 0
}
