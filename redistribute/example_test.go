package redistribute_test

import (
	"context"
	"fmt"
	"sync"

	"github.com/situationd/situationd/redistribute"
)

// A job leaves a queue alone while it has a reader. Once the reader is gone, the job moves the messages in
// units of work.
func Example() {
	orders := &countingQueue{depth: 120, readers: 1}
	job := redistribute.Job{
		Name:   "ORDERS",
		Queue:  orders,
		Ledger: redistribute.NewLedger(redistribute.LedgerTTL, nil), // in memory only
		Rules:  redistribute.Rules{Lever: "PUT"},                    // PUT(DISABLED) keeps new messages away
	}
	report := job.Run(context.Background())
	fmt.Printf("%s: %d moved, %d remain\n", report.Outcome, report.Moved, report.Remaining)

	orders.readers = 0
	report = job.Run(context.Background())
	fmt.Printf("%s: %d moved to QM3, %d remain\n", report.Outcome, report.To["QM3"], report.Remaining)
	// Output:
	// reader: 0 moved, 120 remain
	// empty: 120 moved to QM3, 0 remain
}

// countingQueue is a Queue that only counts its messages. One other instance is ready, on QM3.
type countingQueue struct {
	mu             sync.Mutex
	depth, readers int
}

func (q *countingQueue) InFlight() int { return 1 }

func (q *countingQueue) Look(context.Context) (redistribute.State, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return redistribute.State{Depth: q.depth, Readers: q.readers, Ready: 1, ReadyKnown: true, DefBind: "NOTFIXED"}, nil
}

// MoveUnit moves up to u.Max messages. A real Queue gets and puts them under syncpoint, and commits.
func (q *countingQueue) MoveUnit(_ context.Context, u redistribute.Unit) (redistribute.Result, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	var result redistribute.Result
	for range min(u.Max, q.depth) {
		var key redistribute.Key
		copy(key.MsgID[:], fmt.Sprint("message ", q.depth))
		result.Moved = append(result.Moved, redistribute.Sent{Key: key, QMgr: "QM3"})
		q.depth--
	}
	result.More = q.depth > 0
	return result, nil
}
