package redistribute

import (
	"context"
	"errors"
	"testing"
)

// repeatingQueue has no positions, and its dry run never reaches the end. IBM MQ behaves like this if the messages
// share their ids, because a unit finds its place by them.
type repeatingQueue struct{ units uint64 }

func (*repeatingQueue) InFlight() int { return 1 }

func (*repeatingQueue) Look(context.Context) (State, error) {
	return State{Depth: 2 * maxUnitSize}, nil
}

func (q *repeatingQueue) MoveUnit(_ context.Context, u Unit) (Result, error) {
	if q.units++; q.units > 5 {
		return Result{}, errors.New("the scan does not end")
	}
	return Result{Moved: make([]Sent, u.Max), More: true, Next: Cursor{Seq: q.units, Valid: true}}, nil
}

func TestForesee_QueueWithoutPositions_EndsAtItsDepth(t *testing.T) {
	t.Parallel()
	job := Job{Queue: &repeatingQueue{}, Ledger: NewLedger(0, nil)}
	f, err := job.Foresee(t.Context(), func(context.Context) (Routes, error) { return Routes{}, nil })
	if err != nil || f.Movable != 2*maxUnitSize {
		t.Errorf("%d movable messages, %v", f.Movable, err)
	}
}
