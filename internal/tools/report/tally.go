package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// maxEvents limits the lowerings and runs of a part.
const maxEvents = 200_000

// tally collects the lowerings and the moved messages of a period from the journal, by queue.
type tally struct {
	period         Span
	lowered, would map[string][]int64
	moved          map[string]int
	runs           map[string]int // the messages counted so far, by attempt
	events         int
	// sought are the queues whose last lowering or restoring before the period is not found yet. before has
	// those for which it is a lowering.
	sought, before map[string]bool
}

func newTally(p Period) *tally {
	return &tally{
		period: p.span(), lowered: map[string][]int64{}, would: map[string][]int64{}, moved: map[string]int{}, runs: map[string]int{},
		before: map[string]bool{},
	}
}

func (t *tally) full() bool { return t.events >= maxEvents }

// add takes a line. Lines come newest first.
func (t *tally) add(e *journal.Entry) {
	at := e.Time.UnixMilli()
	if at < t.period.From && t.sought[e.Queue] && e.Result == journal.Done && e.Attribute != "CLWLUSEQ" &&
		(lowers(e) || e.Action == string(situations.VerbRevert)) {
		delete(t.sought, e.Queue)
		t.before[e.Queue] = lowers(e)
	}
	if e.Queue == "" || at < t.period.From || at > t.period.To {
		return
	}
	switch {
	case e.Moved > 0 && e.Result != journal.Would:
		// A later line repeats the count of its attempt, with the messages that have arrived since.
		attempt := e.Queue + " " + journal.AttemptKey(e.ID, e.Attempt)
		t.moved[e.Queue] += max(e.Moved-t.runs[attempt], 0)
		t.runs[attempt] = max(e.Moved, t.runs[attempt])
	case e.Result == journal.Done && lowers(e):
		t.lowered[e.Queue] = append(t.lowered[e.Queue], at)
	case e.Result == journal.Would && lowers(e):
		t.would[e.Queue] = append(t.would[e.Queue], at)
	default:
		return
	}
	t.events++
}

// lowers reports whether a line is about lowering a queue's PUT, rank or priority.
func lowers(e *journal.Entry) bool {
	word, wanted, _ := strings.Cut(e.Action, " ")
	verb := situations.Verb(word)
	if e.Attribute != "" && e.Attribute != verb.Attr() { // only CLWLUSEQ changed
		return false
	}
	switch verb {
	case situations.VerbPut:
		return wanted == situations.Disabled
	case situations.VerbRank, situations.VerbPriority:
		if e.Before == nil {
			return wanted == "0"
		}
		value, _, _ := strings.Cut(*e.Before, " ")
		before, errBefore := strconv.Atoi(value)
		after, errAfter := strconv.Atoi(wanted)
		return errBefore == nil && errAfter == nil && after < before
	default:
		return false
	}
}

func (t *tally) fill(q *PartQueue) {
	q.Lowered, q.Would, q.Moved = t.lowered[q.Name], t.would[q.Name], t.moved[q.Name]
	q.LoweredBefore = t.before[q.Name]
	slices.Sort(q.Lowered)
	slices.Sort(q.Would)
}
