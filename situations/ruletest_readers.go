package situations

import (
	"fmt"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

// The series of a rule test for the facts that a daemon reads from other objects than the queue.
const (
	backoutDepth = "BOQDEPTH"
	backoutUsers = "BOQUSERS" // the number of queues that share the backout queue
	holders      = "HOLDERS"  // the number of readers that hold a message; a fall is a commit
)

var readerSeries = []string{backoutDepth, backoutUsers, holders}

// The values of the expectation `held`.
const (
	heldNone  = "none"
	heldWarns = "warns"
	heldPages = "pages"
)

// maxHolders bounds the work for one column.
const maxHolders = 100

// addReaderFacts sets the backout queue and the units of work of a row, if the test has series for them.
func (w *testCluster) addReaderFacts(q *testQueue, row *sample.Row) {
	if depths := q.series[backoutDepth]; len(depths) > 0 && depths[w.column] != noValue {
		users := q.series[backoutUsers]
		isShared := len(users) > 0 && intOrZero(users[w.column]) != 1
		row.Backout = sample.Backout{Queue: q.queue + ".BACKOUT", Depth: intOrZero(depths[w.column]), Shared: isShared}
	}
	counts := q.series[holders]
	if len(counts) == 0 || counts[w.column] == noValue {
		return
	}
	for _, s := range w.rules.Situations {
		if s.IsAvailability() && s.Watch.Match(row) {
			row.Evidence.Units = w.unitsOf(counts[:w.column+1], s.MaxWait)
			return
		}
	}
}

// unitsOf returns the units of work at the last column of the series HOLDERS. The newest unit ends first.
func (w *testCluster) unitsOf(counts []string, maxWait time.Duration) sample.Units {
	var began []int // the column of each open unit
	committed := 0
	for column, text := range counts {
		n := min(max(intOrZero(text), 0), maxHolders)
		if n < len(began) {
			began = began[:n]
			committed = column
		}
		for len(began) < n {
			began = append(began, column)
		}
	}
	since := func(column int) time.Duration {
		return w.now.Sub(w.test.start) - time.Duration(column)*w.test.columnInterval
	}
	units := sample.Units{Read: true, Open: len(began), SinceCommit: since(committed)}
	for _, column := range began {
		units.Longest = max(units.Longest, since(column))
		if since(column) > maxWait {
			units.Overdue++
		}
	}
	return units
}

// checkReaderFaults returns a message for each of the keys fails and held that is not met.
func checkReaderFaults(x *expectation, got *ServiceStatus) (messages []string) {
	if x.fails != nil && *x.fails != got.Failure.IsOn() {
		messages = append(messages, fmt.Sprintf("fails: want [%t], got [%t]", *x.fails, got.Failure.IsOn()))
	}
	held := heldNone
	if got.Held.AreLate() {
		held = heldPages
	} else if got.Held.IsOn() {
		held = heldWarns
	}
	if x.held != "" && x.held != held {
		messages = append(messages, fmt.Sprintf("held: want [%s], got [%s]", x.held, held))
	}
	return messages
}
