package situations

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/situations/internal/formula"
	"github.com/situationd/situationd/situations/internal/rule"
)

// agedAfter returns the max_wait by which assess judges the age of messages, or 0 if ages do not count.
func agedAfter(s *Situation) time.Duration {
	if s.IgnoreBehind {
		return 0
	}
	return s.MaxWait
}

// movesMessages reports whether an availability rule moves messages.
func (s *liveSituation) movesMessages() bool {
	return slices.ContainsFunc(s.Actions, func(a Action) bool { return a.Verb == VerbRedistribute && !a.Never })
}

// serviceTracker keeps the assessments of earlier samples for an item of NAME.idle.
type serviceTracker struct {
	// scheduled is the result at the last scheduled sample. Extra samples are compared with it and
	// do not replace it, so a burst of changes does not count as several rises.
	scheduled, newest assessment
	lastServedAt      time.Time // time of the last sample that found the instance served, or else of the first sample
	lastReader        Reader    // the last application that had the queue open
	reverted          bool      // a person restored the instance since the last sample
	trial             trial
	clock             waitClock
	noNewMessagesAt   time.Time // the last sample of a trial at which only the old messages waited
	spared            string    // see Runner.Spared
}

func (it *item) existingTracker() *serviceTracker {
	if it.history == nil {
		return nil
	}
	return it.history.tracker
}

// ensureTracker returns the serviceTracker of an item, and creates it if necessary. A new one continues from the
// stored state.
func (it *item) ensureTracker() *serviceTracker {
	h := it.ensureHistory()
	if h.tracker == nil {
		h.tracker = &serviceTracker{}
		if st := it.state; st != nil {
			h.tracker.scheduled.storedFindings, h.tracker.lastServedAt, h.tracker.lastReader = st.outage.findings, st.outage.lastServedAt, st.outage.lastReader
			h.tracker.trial, h.tracker.clock.strandedAt = st.outage.trial, st.outage.lastServedAt
		}
	}
	return h.tracker
}

// hasFindings reports whether an item has storedFindings, so that its state must be stored.
func (it *item) hasFindings() bool {
	tracker := it.existingTracker()
	return tracker != nil && it.situation.checksService() && tracker.newest.storedFindings != storedFindings{}
}

// availabilityVerdict returns the verdict for an item of an availability rule. Its row must be loaded in t.eval.
func (t *tickRun) availabilityVerdict(sl *slot, it *item) Verdict {
	s := it.situation
	if s.checksService() || s.isIdleSituation() && t.rowChanged == nil { // version 1 rules need the assessment only to report a growing backlog to peers
		if known := t.updateTracker(it); s.checksService() {
			return t.serviceVerdict(it, known)
		}
	}
	switch v := it.evaluate(&t.eval, nil); {
	case v != True:
		return v
	case t.eval.Row.Triggered(): // version 1 does not ask whether the trigger can fire
		return False
	case s.idlePartner != nil && t.isOpenNow(sl, s.idlePartner):
		return Hold // NAME.read must not raise the instance until NAME.idle has cleared
	}
	return True
}

// updateTracker adds the loaded row to the item's serviceTracker. It returns false if the row lacks the
// readers or the depth, or has just lost the ages.
func (t *tickRun) updateTracker(it *item) bool {
	s, tracker := it.situation, it.ensureTracker()
	current, ok := readQueueValues(&t.eval, t.at)
	if !ok || it.hasJustLostMonitoring(&current) {
		return false
	}
	if gap := current.at.Sub(tracker.scheduled.latest.at); gap < 0 || gap > (formula.MaxGapIntervals+1)*s.tickInterval {
		tracker.scheduled.latest = queueReading{} // the gap is too long to compare the samples
	}
	tracker.newest = assess(&tracker.scheduled, &current, agedAfter(s.Situation))
	if s.checksService() {
		it.advanceTrial(t.eval.Row)
		tracker.clock.advance(&tracker.newest, !s.IgnoreBehind, s.readersExpected)
	}
	if s.due || tracker.scheduled.latest.at.IsZero() {
		tracker.scheduled = tracker.newest
	}
	tracker.scheduled.storedFindings = tracker.newest.storedFindings
	if tracker.newest.state != StateUnserved || !s.readersExpected || tracker.lastServedAt.IsZero() {
		tracker.lastServedAt = s.effectiveTime(t.at)
	}
	for i := range t.eval.Row.Readers {
		if r := &t.eval.Row.Readers[i]; r.ApplTag != "" {
			tracker.lastReader = *r
			break
		}
	}
	return true
}

// hasJustLostMonitoring reports whether MONQ was turned off since the last sample, as a deployment does, and the verdict
// depends on it. A reader that hangs would look healthy, and one that polls would look dead. One sample's delay gives
// the daemon time to turn MONQ on again.
func (it *item) hasJustLostMonitoring(current *queueReading) bool {
	s, last := it.situation, &it.existingTracker().newest
	isLost := s.checksService() && last.latest.monitored && !current.monitored
	isNeeded := last.polls || it.state != nil && it.state.isOpen()
	isNextSample := current.at.Sub(last.latest.at).Abs() < s.tickInterval+s.tickInterval/2
	return isLost && isNeeded && isNextSample
}

// fastSamplesPerInterval is the highest number of samples in one interval.
const fastSamplesPerInterval = 5

// serviceVerdict turns the newest assessment of an item into its verdict, and decides whether the instance may be
// lowered. The item's row must be loaded in t.eval.
func (t *tickRun) serviceVerdict(it *item, known bool) Verdict {
	if !known {
		return Unknown
	}
	s, tracker := it.situation, it.existingTracker()
	a, isOpen := &tracker.newest, it.state != nil && it.state.isOpen()
	catchesUp := isOpen && a.state == StateBusy && a.wait >= s.MaxWait/4 && !a.polls
	if formula.IsServed(a.state) && !catchesUp {
		t.recheckWhenBehind(s, a)
		return False
	}
	local := standing{state: a.state, wait: max(a.wait, t.at.Sub(tracker.lastServedAt)), newStall: a.hasJustStalled(s.MaxWait), loops: a.loops}
	hasBetter := local.hasBetterInstance(t.eval.Row, rule.LeverOf(s.Situation))
	switch {
	case a.state != StateUnserved && !hasBetter && a.wait < s.MaxWait: // beyond max_wait the rule alerts, even if lowering would not help
		tracker.spared = sparedNoneKeepsUp
		return False
	case catchesUp && tracker.spared != "":
		return False
	case catchesUp:
		return Hold
	}
	if tracker.spared = s.whySpared(local, tracker.trial.On, hasBetter); !s.readersExpected {
		return Hold
	}
	if tracker.spared == "" && a.needsFasterSampling(s.MaxWait) && s.movesMessages() && !s.Observe {
		t.recheck(s, 0)
	}
	return True
}

// recheckWhenBehind requests an extra sample for the moment at which the instance will count as behind, so that
// its backlog can start to move. Waiting for the next scheduled sample could cost a third of the time for the move.
func (t *tickRun) recheckWhenBehind(s *liveSituation, a *assessment) {
	left := a.patience(s.MaxWait) - a.wait
	canMove := s.movesMessages() && (s.Actions[1].Backlog || a.samplesUntilSteady > 0)
	if a.wait > 0 && left < s.tickInterval && canMove && !s.Observe &&
		(standing{state: StateBehind}).hasBetterInstance(t.eval.Row, rule.LeverOf(s.Situation)) {
		t.recheck(s, left)
	}
}

// recheck asks for an extra sample after the given time.
func (t *tickRun) recheck(s *liveSituation, after time.Duration) {
	if after = max(after, s.tickInterval/fastSamplesPerInterval); t.recheckAfter == 0 || after < t.recheckAfter {
		t.recheckAfter = after
	}
}

// isOpenNow reports whether a situation is open for a queue, including the state changes of this tick.
func (t *tickRun) isOpenNow(sl *slot, s *liveSituation) bool {
	it := sl.itemFor(s)
	if it == nil {
		return false
	}
	state := it.state
	for i := len(t.out.updates) - 1; i >= 0 && t.out.updates[i].item.slot == sl; i-- {
		if t.out.updates[i].item == it {
			state = t.out.updates[i].state
			break
		}
	}
	return state != nil && state.isOpen()
}

// outage is the stored state of an unserved instance. Only situations that check service use it.
type outage struct {
	findings     storedFindings
	trial        trial
	lastServedAt time.Time // the last sample that found the instance served; zero while it is served
	lastReader   Reader    // the last application that had the queue open; zero while it is inactive
	// overdue is set in the second stage of an outage, in which the rule alerts and moves the messages. The
	// first stage only lowers the instance.
	overdue bool
	// lever and move describe the actions of the last edge, so that the daemon notices if the rule is edited
	// during an outage, even across a restart. move is blank if that edge moved nothing.
	lever Verb
	move  string
}

// moveDescription returns the value for outage.move under the current rule: its redistribute settings, or "" if
// nothing moves.
func (s *liveSituation) moveDescription(overdue bool) string {
	if !overdue || !s.movesMessages() {
		return ""
	}
	return rule.FormatRedistribute(&s.Actions[1])
}

// nextIdleState is nextState for the situation NAME.idle. It adds the longer wait after a relapse. For a
// situation that checks service, it also adds the two stages of an outage.
func (t *tickRun) nextIdleState(it *item, settings *machineSettings, before *State, in machineInput, row *Row) (State, stepResult) {
	if in.verdict == Unknown || in.verdict == Gone {
		return nextState(settings, *before, in)
	}
	s, tracker, state := it.situation, it.ensureTracker(), *before
	if tracker.reverted {
		state.relapses, settings.clearAfter, tracker.reverted = relapses{}, Persistence{Samples: 1}, false
	}
	settings.clearAfter = state.relapses.extendClearFor(settings.clearAfter, s.tickInterval, s.FlapMemory)
	if state.isOpen() && (tracker.spared != "" || noOtherKeepsUp(row, rule.LeverOf(s.Situation))) {
		settings.clearAfter = Persistence{Samples: 1}
	}
	// A person may have restored the instance during the wait, so a relapse lowers it again.
	in.reapply = in.reapply || state.Phase == Recovering
	// The last-instance guard watches only one lever (PUT, rank or priority) for each outage. So if the
	// rule's lever was edited, the item clears and then opens again.
	leverChanged := s.checksService() && !in.inMaintenance && state.outage.lever != "" && state.outage.lever != s.Actions[0].Verb
	if leverChanged {
		in.verdict, settings.clearAfter = False, Persistence{Samples: 1}
	}
	overdue := state.outage.overdue
	if s.checksService() && in.verdict == True {
		if tracker.newest.old {
			settings.openAfter, overdue = Persistence{Samples: 1}, true
		}
		// The tolerance covers an interval that does not divide rule.OverdueAfter exactly.
		overdue = overdue || in.at.Sub(tracker.lastServedAt) >= rule.OverdueAfter(s.Situation)-s.tickInterval/10
		in.reapply = in.reapply || s.moveDescription(overdue) != state.outage.move
	}
	after, result := nextState(settings, state, in)
	if !leverChanged {
		after.relapses = after.relapses.afterEdge(result.edge, after.Phase, in.at, s.FlapMemory)
	}
	if result.edge == EdgeOpen && tracker.newest.state == StateBehind {
		after.relapses = relapses{} // a reader that is only behind has not failed
	}
	after.outage = outage{}
	if s.checksService() {
		after.outage = outage{findings: tracker.newest.storedFindings, trial: tracker.trial, overdue: overdue && after.isOpen()}
		if after.Phase != Inactive {
			after.outage.lastReader = tracker.lastReader
		}
		if after.Phase == Pending || after.Phase == Open {
			after.outage.lastServedAt = tracker.lastServedAt
		}
		switch {
		case !after.Acted:
		case result.edge == "":
			after.outage.lever, after.outage.move = state.outage.lever, state.outage.move
		default:
			after.outage.lever, after.outage.move = s.Actions[0].Verb, s.moveDescription(after.outage.overdue)
		}
	}
	return after, result
}

// actionsFor returns the actions of an open item. The first stage of an outage only lowers the instance.
func (s *liveSituation) actionsFor(st *State) []Action {
	if s.checksService() && !(st.outage.overdue && s.movesMessages()) {
		return s.Actions[:1]
	}
	return s.Actions
}

// isAlerting reports whether an item has an open alert.
func (it *item) isAlerting() bool {
	st := it.state
	return st != nil && st.isOpen() && it.situation.Alert != nil && !it.muted && (st.outage.overdue || !it.situation.checksService())
}

// outageReason returns the reason why an instance is not served. It is blank for a served instance,
// and for a situation with a formula.
func (it *item) outageReason() string {
	if tracker := it.existingTracker(); tracker != nil && it.verdict == True && it.situation.checksService() {
		return tracker.newest.String()
	}
	return ""
}

// isDoubtful implements ItemStatus.Doubtful.
func (it *item) isDoubtful() bool {
	s, tracker := it.situation, it.existingTracker()
	if tracker == nil || it.verdict != False || !s.checksService() || !s.readersExpected {
		return false
	}
	return tracker.newest.samplesUntilSteady > 0 && tracker.newest.wait >= s.tickInterval*4/5 // MSGAGE is rounded down
}

// annotateOutage adds the reason and the last reader to the alert of an unserved instance.
func (it *item) annotateOutage(annotations map[string]string) {
	if reason := it.outageReason(); reason != "" {
		annotations["reason"] = reason
	}
	if reader := it.state.outage.lastReader; reader != (Reader{}) {
		annotations["last_reader"] = reader.String()
		if it.situation.Alert.Summary == rule.OutageSummary {
			annotations["summary"] += "; last reader: " + reader.String()
		}
	}
}

// explainOutage returns the assessment of an item in the same form as a formula's comparisons.
func (it *item) explainOutage() []Part {
	var a assessment
	if tracker := it.existingTracker(); tracker != nil && it.verdict != Unknown {
		a = tracker.newest
	}
	result := it.verdict
	if result == Hold {
		result = True
	}
	values := string(cmp.Or(a.state, "unknown")) + ": " + a.String()
	if spared := it.serviceStatus().Spared; spared != "" {
		values += "; " + spared
	}
	return []Part{{Text: it.situation.Formula.String(), Values: values, Result: result}}
}

// waitClock measures how long the oldest message of an instance has waited for a reader. Unlike assessment.wait it
// works without MONQ, and leaves out the hours in which no reader is expected.
type waitClock struct {
	wait time.Duration
	// emptyAt is the last sample without a waiting message, and closedAt the last one outside the served hours.
	emptyAt, closedAt time.Time
	// strandedAt is the start of the current run of samples with waiting messages and no working reader.
	strandedAt time.Time
}

// advance adds the newest assessment. agesCount is false under behind: ignore.
func (c *waitClock) advance(a *assessment, agesCount, readersExpected bool) {
	r := &a.latest
	if a.waiting == 0 {
		c.emptyAt = r.at
	}
	if !readersExpected {
		c.closedAt = r.at
	}
	if a.waiting == 0 || a.state != StateUnserved {
		c.strandedAt = time.Time{}
	} else if c.strandedAt.IsZero() {
		c.strandedAt = r.at
	}
	switch {
	case r.monitored && agesCount && r.readers > 0 && r.uncommitted > 0: // MSGAGE may be the age of an uncommitted get
		c.wait = min(a.wait, r.at.Sub(c.emptyAt))
	case r.monitored && agesCount:
		c.wait = a.wait
	case c.strandedAt.IsZero():
		c.wait = 0
	case r.monitored:
		c.wait = min(r.at.Sub(c.strandedAt), r.oldestAge)
	default:
		c.wait = r.at.Sub(c.strandedAt)
	}
	c.wait = max(min(c.wait, r.at.Sub(c.closedAt)), 0)
}

// longestWait implements ItemStatus.Wait.
func (it *item) longestWait() time.Duration {
	if tracker := it.existingTracker(); tracker != nil && it.verdict != Gone {
		return tracker.clock.wait
	}
	return 0
}
