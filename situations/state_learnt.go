package situations

import (
	"fmt"
	"math"
	"time"

	"github.com/situationd/situationd/situations/availability"
	"github.com/situationd/situationd/situations/rule"
)

// droppedValue is a stored, learnt value that made no sense.
type droppedValue struct {
	key  rule.Key
	text string // the name and the value
}

// dropSenselessValues resets the learnt values that are out of range, and describes them. Later samples teach them
// again, so they must not prevent a start. The phase and the claim stay, because the restore depends on them.
func (s *State) dropSenselessValues() (dropped []string) {
	facts := &s.outage.Facts
	if facts.Period < 0 {
		dropped = append(dropped, fmt.Sprintf("polling period %v", facts.Period))
		facts.Period = 0
	}
	checkCount := func(name string, count *int, limit int) {
		if *count < 0 || *count > limit {
			dropped = append(dropped, fmt.Sprintf("%s %d", name, *count))
			*count = 0
		}
	}
	checkCount("unselected messages", &facts.Leftovers, math.MaxInt)
	checkCount("lowerings of to_idle", &facts.ToIdle.BudgetUsed, availability.LoweringBudget)
	checkCount("lowerings of max_job", &facts.ToIdle.MaxJobBudgetUsed, availability.LoweringBudget)
	checkCount("pending lowerings of max_job", &facts.ToIdle.MaxJobPendingCost, availability.LoweringBudget)
	checkCount("relapses", &s.relapses.Count, availability.MaxDoublings)
	checkCount("restarts", &s.restarts.Count, availability.MaxRestarts)
	checkCount("failed probations", &s.outage.Trial.Failures, availability.MaxDoublings)
	checkCount("messages at the start of the probation", &s.outage.Trial.Waiting, math.MaxInt)
	return dropped
}

// limitTimes moves the times that seem still to come to now. The clock was set back, and the item's waits would
// otherwise last until it has caught up.
func (s *State) limitTimes(now time.Time) {
	for _, at := range [...]*time.Time{&s.Opened, &s.LastActed, &s.relapses.RestoredAt, &s.restarts.LastAt} {
		if at.After(now) {
			*at = now.Round(0)
		}
	}
}

// loadState decodes a record without its senseless values. The next tick stores a repaired state, so that only one
// start reports them.
func (ev *evaluator) loadState(r ItemRecord) (State, error) {
	st, err := decodeState(r.Data)
	if err != nil {
		return State{}, err
	}
	dropped := st.dropSenselessValues()
	if len(dropped) == 0 {
		return st, nil
	}
	for _, text := range dropped {
		ev.droppedAtLoad = append(ev.droppedAtLoad, droppedValue{key: r.Key, text: text})
	}
	data, err := st.encode()
	if err != nil {
		return State{}, err
	}
	ev.unstored.changes = append(ev.unstored.changes, ItemChange{Key: r.Key, Data: data})
	return st, nil
}
