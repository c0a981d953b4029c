package actions

import (
	"cmp"
	"container/heap"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations/rule"
	"github.com/situationd/situationd/situations/sample"
)

// workers chooses the next step on each target and passes it to the executor. Each busy target has one
// goroutine.
type workers struct {
	*state
	executor *executor
	alarms   alarms
	mayStart bool          // workers may start
	busy     int           // number of workers
	idle     chan struct{} // set while drain waits; the last worker closes it
}

// start allows workers to start, and starts them for the targets that were sampled before Run.
func (e *workers) start() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mayStart = true
	all := make(map[*target]bool, len(e.outbox.targets))
	for _, tg := range e.outbox.targets {
		all[tg] = true
	}
	now := time.Now()
	for _, tg := range sortByOldestIntent(all) {
		e.startWorker(tg, now)
	}
}

// loop starts workers when a retry is due, and stores the changes that Observe made.
func (e *workers) loop(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		e.mu.Lock()
		wait := e.startDueWorkers(time.Now())
		dirty := e.dirty()
		e.mu.Unlock()
		if dirty {
			e.save()
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return
		case <-e.wake:
		case <-timer.C:
		}
	}
}

// drain ends the engine's work. No new step starts, running steps get Options.Drain to finish, and
// manual runs that have not begun are cancelled.
func (e *workers) drain(stop context.CancelFunc) {
	e.mu.Lock()
	e.stopping = true
	now := time.Now()
	for _, en := range e.outbox.entries {
		en.interrupt()
		if en.isManualRun() && en.live() && !en.finished() && !en.isMoving() {
			e.outbox.supersede(en, reasonStopping)
			e.startWorker(e.outbox.targetOf(en.target), now)
		}
	}
	idle := make(chan struct{})
	e.idle = idle
	e.signalIfIdle()
	e.mu.Unlock()
	timer := time.NewTimer(e.opt.Drain)
	defer timer.Stop()
	select {
	case <-idle:
	case <-timer.C:
		stop()
		<-idle
	}
}

// signalIfIdle wakes drain once the last worker has ended. No worker starts after that. The lock is held.
func (e *workers) signalIfIdle() {
	if e.idle != nil && e.busy == 0 {
		e.mayStart = false
		close(e.idle)
		e.idle = nil
	}
}

// startWorker starts the worker of a target if it has none and there is something to
// do. The lock is held.
func (e *workers) startWorker(tg *target, now time.Time) {
	if !e.mayStart || tg.hasWorker {
		return
	}
	first := e.nextStep(tg, now)
	if first == nil {
		return
	}
	tg.hasWorker = true
	e.busy++
	go e.runWorker(tg, first)
}

// startDueWorkers starts the workers whose retry is due, and returns the time until the next retry.
// The lock is held.
func (e *workers) startDueWorkers(now time.Time) time.Duration {
	for _, tg := range sortByOldestIntent(e.alarms.popDue(now)) {
		e.startWorker(tg, now)
	}
	if len(e.alarms) == 0 {
		return time.Hour
	}
	return min(time.Hour, e.alarms[0].alarm.at.Sub(now))
}

// runWorker performs the steps of a target one after the other, so a target never has two running steps.
func (e *workers) runWorker(tg *target, s *step) {
	defer func() {
		e.mu.Lock()
		e.busy--
		e.signalIfIdle()
		e.mu.Unlock()
	}()
	for s != nil {
		e.executor.perform(s)
		e.mu.Lock()
		s.entry.stop()
		s = e.nextStep(tg, time.Now())
		if s == nil {
			tg.hasWorker = false
		}
		e.mu.Unlock()
	}
	e.wakeLoop()
}

// nextStep returns a step of the target's oldest intent that can proceed, and marks its entry as running.
// The lock is held.
func (e *workers) nextStep(tg *target, now time.Time) *step {
	(&reconciler{e.state}).followEdits(tg, now)
	for _, en := range tg.entries {
		s := e.nextStepOf(tg, en, now)
		if s == nil {
			continue
		}
		s.target = tg
		s.entry = en
		s.at = now
		en.start()
		return s
	}
	e.alarms.schedule(tg)
	return nil
}

func (e *workers) nextStepOf(tg *target, en *entry, now time.Time) *step {
	if en.progress.Flight == nil {
		if s := e.nextTransitCheck(en); s != nil {
			return s
		}
	}
	awaitsSample := en.peersRefusedSample > 0 && !e.guards.view.sampledAfter(tg.Queue, en.peersRefusedSample)
	switch {
	case len(en.dropped) > 0:
		return &step{kind: stepReportDropped}
	case e.opt.Manual && en.intent.By == "" && en.live():
		return nil
	case en.progress.Flight != nil:
		// Resolve the attempt in progress even for a superseded intent: the next intent needs to know whether
		// the change was made.
		if e.stopping {
			return nil // the daemon resolves the attempt at its next start
		}
		return e.nextFlightCheck(tg, en, now)
	case !en.live() || en.finished() || e.doneAfterClear(tg, en):
		if en.reportedFailure(now) != nil || en.countedProgram() != decide.None {
			return nil
		}
		return &step{kind: stepRemove, index: en.progress.Next, endReason: en.unjournaledEndReason()}
	case en.outdated, en.hasGainedActions() && e.rules != nil, en.restoresUnwanted() && tg.awaitsReplacement(en, now):
		return nil
	case e.stopping || now.Before(en.retryAt) || awaitsSample:
		return nil
	case en.mustPutBack && len(en.progress.Lowered) > 0:
		l := en.progress.Lowered[0]
		f := e.factsFor(tg, en, &en.intent.Actions[l.Action], now)
		if !f.Sampled || !f.Present || decide.HoldBlocks(f.Person, decide.KindRaising) || f.Inactive != "" {
			return nil // a person's hold may also stop raising
		}
		return &step{kind: stepPutBack, index: l.Action, row: f.Row}
	}
	switch {
	case en.action() == nil:
		return e.nextRepeatRun(tg, en, now)
	case tg.yieldsToRestore(en):
		return nil
	case en.isManualRun():
		return e.nextManualStep(tg, en, now)
	}
	return e.nextAction(tg, en, en.progress.Next, now)
}

// nextAction decides one action, and charges it to the budget.
func (e *workers) nextAction(tg *target, en *entry, index int, now time.Time) *step {
	a := &en.intent.Actions[index]
	e.own.rebuildClaim(tg, en, a)
	f := e.factsFor(tg, en, a, now)
	isRepeatRun := index < en.progress.Next
	if isRepeatRun {
		f.BudgetFree = true // a further run of the same action is free
	} else if s := e.skipIfOtherActs(en, f); s != nil {
		return s
	}
	if a.Verb == sample.VerbRedistribute && (now.Before(en.move.due) || now.Before(en.moveNotBefore)) {
		return nil
	}
	d := decide.Action(&en.intent, index, f)
	if reason := en.reasonToSkip(index, &d); reason != "" {
		d = decide.Decision{Result: decide.NoChange, Reason: reason}
		en.progress.LacksRun = en.progress.LacksRun || reason == reasonNoRunLeft
	}
	en.rejectWait = en.rejectWait.Next(d.Holds, f)
	s := &step{index: index, isRepeatRun: isRepeatRun, decision: d, row: f.Row}
	if d.Result == decide.Act {
		en.keepRefusalOfPeers(d.Kind)
	} else {
		en.setHolds(d.Holds, now)
		en.followPut(a, f)
	}
	if e.otherDaemonActs() {
		en.unexpectedHolds = unexpectedHolds{} // the acting daemon raises the alert, if there is a reason
	}
	switch d.Result {
	case decide.Wait:
		e.guards.unpublish(tg.Target)
		if f.Down != "" {
			e.outbox.splitOffNotifications(en)
		}
		key := decide.ReportKey(d.Holds)
		if key == "" || key == en.reportedHolds || strings.ReplaceAll(key, "?", "") == en.reportedHolds || isRepeatRun {
			return nil
		}
		en.reportedHolds = key
		s.kind = stepReportHold
	case decide.NoChange:
		if isRepeatRun {
			return nil // skip this run; its condition may still become true while the situation is open
		}
		s.kind = stepSkip
	case decide.Act:
		s.kind = stepAct
		if !isRepeatRun && !e.opt.Observe && (d.Kind == decide.KindLowering || d.Kind == decide.KindNeutral) && e.guards.budget.appliesTo(a) {
			e.guards.budget.charge(now)
			s.chargedAt = now
		}
	}
	return s
}

// sortByOldestIntent sorts targets by their oldest intent, so that the longest wait gets the budget
// first.
func sortByOldestIntent(set map[*target]bool) []*target {
	out := make([]*target, 0, len(set))
	for tg := range set {
		if len(tg.entries) > 0 {
			out = append(out, tg)
		}
	}
	slices.SortFunc(out, func(a, b *target) int { return cmp.Compare(a.entries[0].seq, b.entries[0].seq) })
	return out
}

// stepKind is the kind of work that a step does.
type stepKind int

const (
	stepRemove     stepKind = iota // the intent is finished or superseded
	stepReportHold                 // the action is newly held; write that to the journal
	stepSkip                       // the action has nothing to change
	stepAct
	stepPutBack        // the last-instance guard undoes a lowering
	stepAdopt          // a change begun before a restart was made
	stepRecordInDoubt  // a change begun before a restart was not made
	stepApplyJournaled // the journal has the result of an attempt that the state still shows as unfinished
	stepRefuse         // a manual run is not allowed to begin
	stepUnreachable    // a manual run cannot reach the queue manager
	stepCheckTransit   // check on messages that were in transit when a run ended
	stepReportDropped  // an edit has deleted actions; write that to the journal
)

// step is one piece of work of a worker, decided under the lock.
type step struct {
	kind        stepKind
	target      *target
	entry       *entry
	index       int  // of the action in the intent
	isRepeatRun bool // a finished redistribute runs again for new messages
	decision    decide.Decision
	row         sample.Row
	journaled   bool      // the journal already has the result
	endReason   string    // the reason why the intent is superseded
	reason      string    // for the "started" line
	slotKey     string    // the key of the step's slot; renaming the situation does not change it
	chargedAt   time.Time // when the step was charged to the budget; zero if it was not
	at          time.Time
}

// attempt returns the journal's key of the current attempt. It needs no lock, because only the step's
// worker counts attempts.
func (s *step) attempt() string {
	return journal.AttemptKey(s.entry.id(s.index), max(s.entry.progress.Attempt, 1))
}

func (s *step) action() *rule.Action { return &s.entry.intent.Actions[s.index] }

// lever returns the lever that the step lowers.
func (s *step) lever(v6 bool) decide.Lever {
	return decide.LeverOn(s.target.Target, s.action(), s.decision.Changes, v6)
}

// scheduleRetry sets the time of the next attempt. The lock is held.
func (s *step) scheduleRetry(err error) {
	now := time.Now()
	s.entry.progress.Flight = nil
	s.entry.progress.Tries++
	s.entry.failure = err.Error()
	s.entry.setHolds(nil, now)
	s.entry.retryAt = now.Add(backoff(s.action(), s.entry.progress.Tries))
	if isUnavailable(err) {
		s.entry.freshAfter = now
	}
}

// alarms is a heap of the targets that wait for a time, the earliest first. With thousands of targets,
// the loop cannot afford to scan all of them after every change.
type alarms []*target

// alarm is a target's place in the heap.
type alarm struct {
	at    time.Time // zero if the target is not in the heap
	index int
}

// deadlines returns the times that an entry waits for. A zero time stands for none.
func (en *entry) deadlines() [3]*time.Time {
	return [3]*time.Time{&en.retryAt, &en.moveNotBefore, &en.move.due}
}

// schedule inserts a target at the earliest deadline of its entries. It removes a target that has no
// deadline.
func (a *alarms) schedule(tg *target) {
	var first time.Time
	for _, en := range tg.entries {
		for _, at := range en.deadlines() {
			if !at.IsZero() && (first.IsZero() || at.Before(first)) {
				first = *at
			}
		}
	}
	if !tg.alarm.at.IsZero() {
		heap.Remove(a, tg.alarm.index)
	}
	tg.alarm.at = first
	if !first.IsZero() {
		heap.Push(a, tg)
	}
}

// popDue clears the deadlines that have passed, and returns their targets. The entries then wait only
// for a sample. popDue omits a target that has a worker, because the worker schedules the target
// again.
func (a *alarms) popDue(now time.Time) map[*target]bool {
	due := map[*target]bool{}
	for len(*a) > 0 && !(*a)[0].alarm.at.After(now) {
		tg := (*a)[0]
		heap.Pop(a)
		tg.alarm.at = (time.Time{})
		if tg.hasWorker {
			continue
		}
		due[tg] = true
		for _, en := range tg.entries {
			for _, at := range en.deadlines() {
				if !at.After(now) {
					*at = time.Time{}
				}
			}
		}
	}
	return due
}

// Len implements heap.Interface.
func (a *alarms) Len() int { return len(*a) }

// Less implements heap.Interface.
func (a *alarms) Less(i, j int) bool { return (*a)[i].alarm.at.Before((*a)[j].alarm.at) }

// Swap implements heap.Interface.
func (a *alarms) Swap(i, j int) {
	h := *a
	h[i], h[j] = h[j], h[i]
	h[i].alarm.index, h[j].alarm.index = i, j
}

// Push implements heap.Interface.
func (a *alarms) Push(x any) {
	if tg, ok := x.(*target); ok {
		tg.alarm.index = len(*a)
		*a = append(*a, tg)
	}
}

// Pop implements heap.Interface.
func (a *alarms) Pop() any {
	last := len(*a) - 1
	tg := (*a)[last]
	*a = slices.Delete(*a, last, last+1)
	return tg
}
