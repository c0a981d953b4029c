package redistribute

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// maxSkipKeys limits the ledger keys that are sent with each unit. If the ledger has more, a dry
	// run first finds the keys that are on the queue.
	maxSkipKeys = 4096
	// The ledger is stored after flushEvery units or after flushAfter; a large unit counts as several. A
	// crash loses only the entries since then, and those messages might move twice.
	flushEvery = 16
	flushAfter = time.Second
	// During a pause the run reads the queue's state at intervals of statePollInterval. It reads the
	// state again before the next unit if the last reading is older than maxStateAge.
	maxStateAge       = 100 * time.Millisecond
	statePollInterval = time.Second
)

// Job is one run over one queue.
type Job struct {
	Name   string // the queue's name in the ledger
	Queue  Queue
	Ledger *Ledger
	Rules  Rules
	// Started, if set, is called once before the first message moves. It is not called if there is
	// nothing to move. An error from it ends the run.
	Started func() error
	// Progress, if set, is called after every unit with the counts so far. Report.Taken is only known
	// at the end.
	Progress func(Report)
}

// Run moves the messages that may move, at most as many as there were at the start. If ctx is
// cancelled, it waits for the units in progress and ends.
func (j *Job) Run(ctx context.Context) Report {
	r := runner{Job: j, start: time.Now(), report: Report{To: map[string]int{}, rateLimited: j.Rules.Rate > 0}}
	if err := ctx.Err(); err != nil {
		return r.finish(End{Outcome: Cancelled}, nil)
	}
	s, readSpan, err := r.readState(ctx)
	if ctx.Err() != nil {
		return r.finish(End{Outcome: Cancelled}, nil)
	}
	if err != nil {
		return r.finish(End{Outcome: Failed, Reason: err.Error()}, err)
	}
	r.first = s
	r.recordState(s, readSpan)
	plan, end := Begin(r.start, j.Rules, s)
	if end != nil {
		return r.finish(*end, nil)
	}
	r.plan = plan
	if err := r.findReturned(ctx); ctx.Err() != nil {
		return r.finish(End{Outcome: Cancelled}, nil)
	} else if err != nil {
		return r.finish(End{Outcome: Failed, Reason: err.Error()}, err)
	}
	if j.Started != nil {
		if err := j.Started(); err != nil {
			return r.finish(End{Outcome: Failed, Reason: err.Error()}, err)
		}
	}
	r.runUnits(ctx)
	r.awaitLastArrivals(ctx)
	r.flush()
	last, err := r.refreshState(context.WithoutCancel(ctx))
	if err != nil && r.err == nil {
		r.err = err
	}
	j.Ledger.Forget(j.Name, plan.tracker.fate.Back)
	r.flush()
	return r.finish(plan.Finish(last, err), r.err)
}

// runner is the state of a run.
type runner struct {
	*Job
	plan   *Plan
	start  time.Time
	report Report
	first  State
	skip   []Key
	err    error

	unflushedUnits int           // units since the ledger was stored
	flushedAt      time.Time     // when the ledger was last stored
	lastInTransit  int           // messages in transit when pollArrivals last read the queue's state
	arrivalPause   time.Duration // pause before pollArrivals reads the state again
	stateReadAt    time.Time     // when the read of the state in the report began
	stateSpan      span          // logical start and end of that read
	clock          atomic.Uint64
}

// span is the start and end of one read of the queue's state, on the run's logical clock.
type span struct {
	at       time.Time
	from, to uint64
}

func (r *runner) finish(end End, err error) Report {
	r.report.End = end
	r.report.Took = time.Since(r.start)
	r.report.Err = err
	if r.plan != nil {
		r.report.copyOutcomes(r.plan)
		r.report.Doubt = r.plan.Doubt()
	}
	r.report.computeTaken()
	return r.report
}

func (r *runner) readState(ctx context.Context) (State, span, error) {
	ctx, cancel := context.WithTimeout(ctx, unitTimeout)
	defer cancel()
	readSpan := span{at: time.Now(), from: r.clock.Add(1)}
	s, err := r.Queue.Look(ctx)
	readSpan.to = r.clock.Add(1)
	return s, readSpan, err
}

// refreshState reads the queue's state while no unit is in flight. It records the Fate of moved
// messages even after an error, because the run may not read the state again.
func (r *runner) refreshState(ctx context.Context) (State, error) {
	state, readSpan, err := r.readState(ctx)
	r.plan.Follow(time.Now(), state)
	if err == nil {
		r.recordState(state, readSpan)
	}
	return state, err
}

// recordState copies a state into the report. The order of concurrent reads is unknown, so it ignores
// a read that began before the last recorded read ended.
func (r *runner) recordState(s State, readSpan span) {
	if readSpan.from < r.stateSpan.to {
		return
	}
	r.stateReadAt, r.stateSpan = readSpan.at, readSpan
	r.report.updateDepths(&r.first, &s)
}

// findReturned finds the messages that moved before and came back. Messages that this run moves need no
// check: if they come back, they lie past the run's horizon.
func (r *runner) findReturned(ctx context.Context) error {
	known, err := r.Ledger.Known(r.Name, r.start)
	if err != nil {
		return err
	}
	if len(known) <= maxSkipKeys {
		r.skip = known
		return nil
	}
	movedBefore := make(map[Key]bool, len(known))
	for _, k := range known {
		movedBefore[k] = true
	}
	return r.dryRun(ctx, func(res Result) {
		for _, m := range res.Moved {
			if movedBefore[m.Key] {
				r.skip = append(r.skip, m.Key)
			}
		}
	})
}

// dryRun scans the queue with dry-run units and passes every result to the callback. Messages that
// arrive after the first unit are left out. If the Queue has no positions, the first depth ends the scan.
func (r *runner) dryRun(ctx context.Context, each func(Result)) error {
	u := Unit{
		Max: maxUnitSize, Group: maxUnitSize, DryRun: true, EvenIfBound: r.Rules.EvenIfBound, Until: r.plan.Horizon(), Skip: r.skip,
	}
	examined := 0
	for ctx.Err() == nil {
		res, err := r.runUnit(ctx, u)
		if err != nil {
			return err
		}
		each(res)
		if u.Until == 0 {
			u.Until = res.Horizon
			r.plan.Within(u.Until)
		}
		examined += len(res.Moved) + res.Skipped.Total()
		isPastDepth := u.Until == 0 && examined >= r.first.Depth
		if !res.More || res.Next == u.After || isPastDepth {
			return nil
		}
		u.After = res.Next
	}
	return ctx.Err()
}

// runUnit runs one unit of work to its end: cancelling the run does not cancel it.
func (r *runner) runUnit(ctx context.Context, u Unit) (Result, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), unitTimeout)
	defer cancel()
	return r.Queue.MoveUnit(ctx, u)
}

// unitResult is the result of a unit, together with the queue's state after the unit.
type unitResult struct {
	number   int
	unit     Unit
	res      Result
	err      error
	readSpan span // logical start and end of the read of state
	state    State
	lookErr  error
}

// runUnitAndReadState runs a unit of work and then reads the queue's state. The reads of several units
// run concurrently, so that they do not delay the next units.
func (r *runner) runUnitAndReadState(ctx context.Context, u Unit, number int) unitResult {
	a := unitResult{number: number, unit: u}
	a.res, a.err = r.runUnit(ctx, u)
	if a.err == nil {
		a.state, a.readSpan, a.lookErr = r.readState(context.WithoutCancel(ctx))
	}
	return a
}

// runUnits issues the plan's units until the run is over.
func (r *runner) runUnits(ctx context.Context) {
	maxInFlight := min(max(r.Queue.InFlight(), 1), MaxInFlight)
	answers := make(chan unitResult, maxInFlight)
	cancelled := ctx.Done()
	inFlight := 0
	for {
		for inFlight < maxInFlight && ctx.Err() == nil {
			u, number, ok := r.plan.Next(time.Now())
			if !ok {
				break
			}
			u.Skip = r.skip
			inFlight++
			go func() { answers <- r.runUnitAndReadState(ctx, u, number) }()
		}
		if inFlight == 0 {
			if ctx.Err() != nil {
				r.plan.Cancel()
			}
			if r.plan.Over(time.Now()) {
				return
			}
			if r.plan.Crowded() {
				if state, err := r.pollArrivals(ctx); ctx.Err() == nil {
					r.plan.SawAt(time.Now(), state, err)
				}
				continue
			}
			r.pause(ctx, r.plan.Wait(time.Now()))
			continue
		}
		select {
		case a := <-answers:
			inFlight--
			r.recordAnswer(a)
		case <-cancelled:
			r.plan.Cancel()
			cancelled = nil
		}
	}
}

// recordAnswer records a unit's result in the plan, the ledger and the report.
func (r *runner) recordAnswer(a unitResult) {
	r.plan.Answer(time.Now(), a.number, a.unit, a.res, a.err, a.state, a.lookErr)
	for _, err := range []error{a.err, a.lookErr} {
		if err != nil && r.err == nil {
			r.err = err
		}
	}
	if a.err != nil {
		return
	}
	for _, m := range a.res.Moved {
		r.report.To[m.QMgr]++
	}
	if err := r.Ledger.Note(r.Name, a.res.Moved, time.Now()); err != nil && r.err == nil {
		r.err = err
	}
	r.unflushedUnits += max(len(a.res.Moved)/UnitSize, 1)
	if r.unflushedUnits >= flushEvery {
		r.flush()
	}
	if a.lookErr == nil {
		r.recordState(a.state, a.readSpan)
	}
	if r.Progress != nil {
		rep := r.report
		rep.copyOutcomes(r.plan)
		rep.Took = time.Since(r.start)
		rep.To = nil // the run still modifies this map
		r.Progress(rep)
	}
}

// Limits of the pause between two checks on messages in transit.
const (
	firstArrivalPause = time.Millisecond
	maxArrivalPause   = 50 * time.Millisecond
)

// pollArrivals pauses and then reads the queue's state. The pause grows while no message arrives.
func (r *runner) pollArrivals(ctx context.Context) (State, error) {
	if transit := r.plan.tracker.inTransit(); transit != r.lastInTransit {
		r.lastInTransit, r.arrivalPause = transit, firstArrivalPause
	}
	timer := time.NewTimer(r.arrivalPause)
	defer timer.Stop()
	r.arrivalPause = min(2*r.arrivalPause, maxArrivalPause)
	select {
	case <-timer.C:
	case <-ctx.Done():
		return State{}, ctx.Err()
	}
	state, err := r.refreshState(ctx)
	if err != nil && r.err == nil && ctx.Err() == nil {
		r.err = err
	}
	return state, err
}

// awaitLastArrivals waits for the last messages to arrive, unless the run is cancelled or timed out.
func (r *runner) awaitLastArrivals(ctx context.Context) {
	for r.plan.tracker.inTransit() > 0 && ctx.Err() == nil && !r.plan.timedOut(time.Now()) {
		state, err := r.pollArrivals(ctx)
		if err != nil || !r.plan.Follow(time.Now(), state) {
			return
		}
	}
}

// flush stores the ledger.
func (r *runner) flush() {
	r.unflushedUnits, r.flushedAt = 0, time.Now()
	if err := r.Ledger.Flush(r.Name); err != nil && r.err == nil {
		r.err = err
	}
}

// pause waits until the next unit is due, and then checks that the run may continue.
func (r *runner) pause(ctx context.Context, wait time.Duration) {
	if wait <= 0 {
		return
	}
	if r.unflushedUnits > 0 && time.Since(r.flushedAt) >= flushAfter {
		r.flush()
	}
	timer := time.NewTimer(min(wait, statePollInterval))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
		return
	}
	if time.Since(r.stateReadAt) < maxStateAge && !r.plan.paused() {
		return
	}
	state, err := r.refreshState(ctx)
	if ctx.Err() != nil {
		return
	}
	r.plan.SawAt(time.Now(), state, err)
	if err != nil && r.err == nil {
		r.err = err
	}
}
