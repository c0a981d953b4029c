package situations

import (
	"slices"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// outage is the stored state of an instance with a problem. Only situations that check service use it.
type outage struct {
	availability.Memory
	availability.Stage
	// lever and move describe the actions of the last edge, so that the daemon notices if the rule is edited
	// during an outage, even across a restart. move is blank if that edge moved nothing.
	lever sample.Verb
	move  string
}

// atOnce is the persistence of a change that needs no second sample.
var atOnce = rule.Persistence{Samples: 1}

// actionsAt returns the actions of an open item at a stage of its outage.
func (s *liveSituation) actionsAt(stage availability.Stage) []rule.Action {
	switch {
	case !s.IsAvailability():
		return s.Actions
	case !stage.Moves() || !s.serviceRule.Moves:
		return s.Actions[:1]
	}
	actions := slices.Clone(s.Actions)
	if !stage.Overdue && !stage.Backouts { // the reader may return, and then fail alone
		actions[1].OnceLater = actions[1].BackedOutOnce
		actions[1].BackedOutOnce = false
	}
	if !stage.MovesOnlyToIdle() { // its stricter choice of targets must not hold up the other moves
		actions[1].ToIdle = false
	}
	if !stage.Overran {
		actions[1].MaxJob = 0
	}
	return actions
}

// moveAt returns the value for outage.move at a stage: the redistribute settings, or "" if nothing moves.
func (s *liveSituation) moveAt(stage availability.Stage) string {
	actions := s.actionsAt(stage)
	if len(actions) < 2 {
		return ""
	}
	return rule.FormatRedistribute(&actions[1])
}

// nextIdleState is nextState for the situation NAME.idle. It adds the longer wait after a relapse. For a
// situation that checks service, it also adds the stages of an outage.
func (t *tickRun) nextIdleState(it *item, settings *machineSettings, before *State, in machineInput, row *sample.Row) (State, stepResult) {
	if in.verdict == formula.Unknown || in.verdict == formula.Gone {
		return nextState(settings, *before, in)
	}
	s := it.situation
	tracker := it.ensureTracker()
	state := *before
	sample := t.serviceSample(it, row)
	if tracker.reverted {
		tracker.reverted = false
		state.relapses = availability.Relapses{}
		settings.clearAfter = atOnce
	}
	settings.clearAfter = state.relapses.ExtendClearFor(settings.clearAfter, s.tickInterval, s.FlapMemory)
	isRestart := tracker.IsRestart(state.outage.Stage, state.relapses, &s.serviceRule)
	isOver := isRestart || tracker.HasJustEndedToIdle()
	if state.isOpen() && (isOver || tracker.IsNeededBack(&sample, &s.serviceRule)) {
		settings.clearAfter = atOnce
	}
	if tracker.Newest.ToIdle.IsOn() || tracker.HasJustEndedToIdle() { // these changes have their own bound
		settings.neverFlaps = true
	}
	if state.Phase == Recovering { // a person may have restored the instance during the wait, so a relapse lowers it again
		in.reapply = true
	}
	leverChanged := s.hasOtherLever(&state) && !in.inMaintenance && (!state.overruled || in.reapply)
	if leverChanged {
		in.verdict = formula.False
		settings.clearAfter = atOnce
	}
	state.restarts = state.restarts.Forget(in.at, &s.serviceRule.Limits)
	stage := state.outage.Stage
	if s.IsAvailability() && in.verdict == formula.True {
		if tracker.LowersAtOnce(state.restarts, &s.serviceRule) {
			settings.openAfter = atOnce
		}
		stage = tracker.NextStage(stage, state.relapses, &sample, &s.serviceRule)
		if s.moveAt(stage) != state.outage.move && !state.overruled {
			in.reapply = true
		}
	}
	after, result := nextState(settings, state, in)
	switch {
	case leverChanged, tracker.HasJustEndedToIdle() && result.edge == rule.EdgeClear:
	case isRestart && result.edge == rule.EdgeClear:
		after.restarts = after.restarts.Add(in.at)
	default:
		after.relapses = it.nextRelapses(&after, result.edge, &sample)
	}
	after.outage = it.nextOutage(&after, result.edge, stage)
	return after, result
}

// hasOtherLever reports whether the rule's lever was edited during an outage. The last-instance guard watches only one
// lever (PUT, rank or priority) for each outage, so the item must clear and open again.
func (s *liveSituation) hasOtherLever(st *State) bool {
	if !s.IsAvailability() || st.outage.lever == "" {
		return false
	}
	return st.outage.lever != s.Actions[0].Verb
}

// nextRelapses returns the relapses of an item after the state machine has run.
func (it *item) nextRelapses(after *State, edge rule.Edge, current *availability.Sample) availability.Relapses {
	s, relapses := it.situation, after.relapses
	newest := &it.ensureTracker().Newest
	// With messages that expire, each early restore would risk some of them.
	isBehind := s.IsAvailability() && newest.State == sample.StateBehind && newest.Backlog.Expiry.Limit == 0
	switch {
	case edge == rule.EdgeOpen && isBehind: // a reader that is only behind has not failed
		return availability.Relapses{}
	case edge == rule.EdgeOpen && after.restarts.IsCrashLoop(current.DueAt, &s.serviceRule.Limits):
		return relapses.Add()
	case edge == rule.EdgeOpen:
		return relapses.AfterLowering(current.DueAt, s.FlapMemory)
	case edge == rule.EdgeClear:
		return relapses.AfterRestore(current.DueAt)
	case !after.isOpen():
		return relapses.WhileRestored(current.DueAt, s.FlapMemory)
	}
	return relapses
}

// nextOutage returns the outage of an item after the state machine has run.
func (it *item) nextOutage(after *State, edge rule.Edge, stage availability.Stage) outage {
	s, tracker := it.situation, it.ensureTracker()
	if !s.IsAvailability() {
		return outage{}
	}
	next := outage{Memory: availability.Memory{Facts: tracker.Newest.StoredFacts(), Trial: tracker.Trial}}
	if after.isOpen() {
		next.Stage = stage
	}
	if after.Phase != Inactive {
		next.LastReader = tracker.LastReader
	}
	if after.Phase == Pending || after.Phase == Open {
		next.LastServedAt = tracker.LastServedAt
		next.Stranding = tracker.Stranding()
	}
	switch {
	case !after.Acted:
	case edge == "":
		next.lever = after.outage.lever
		next.move = after.outage.move
	default:
		next.lever = s.Actions[0].Verb
		next.move = s.moveAt(next.Stage)
	}
	return next
}

// describeNextStage describes the steps of an outage that are still to come, or returns "".
func (s *liveSituation) describeNextStage(st *State) string {
	if !s.IsAvailability() || st.outage.Alerts() {
		return ""
	}
	when := yamlfile.FormatDuration(s.serviceRule.Overdue) + " after the instance was last served"
	if st.outage.Facts.ToIdle.IsOn() {
		when = yamlfile.FormatDuration(s.serviceRule.Behind) + " after the first of them arrived"
	}
	if st.outage.move != "" {
		return "the messages are already moving, and the alert follows " + when
	}
	return "the alert and any move follow " + when
}
