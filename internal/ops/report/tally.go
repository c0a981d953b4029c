package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/internal/mover/trail"
	"github.com/situationd/situationd/situations/sample"
)

// maxEvents limits the lowerings and runs of a part.
const maxEvents = 200_000

// tally collects the lowerings and the moved messages of a period from the journal and the file of moved
// messages, by queue.
type tally struct {
	period         Span
	lowered, would map[string][]int64
	moved, inDoubt map[string]int
	attempts       map[string]int          // by attempt: the moved messages counted so far
	runs           map[trail.Run]*runCount // the runs for which the journal counts messages; the keys have no Situation
	events         int
	// sought marks the queues for which the last lowering or restore before the period has not been found
	// yet. before marks the queues for which it was a lowering.
	sought, before map[string]bool
}

// runCount has the messages that one run moved in the period, according to both files.
type runCount struct {
	journal, file int
	recorded      bool // the file of moved messages knows the run
}

func newTally(p Period) *tally {
	return &tally{
		period: p.span(), lowered: map[string][]int64{}, would: map[string][]int64{}, moved: map[string]int{}, inDoubt: map[string]int{},
		attempts: map[string]int{}, runs: map[trail.Run]*runCount{}, before: map[string]bool{},
	}
}

func (t *tally) full() bool { return t.events >= maxEvents }

// add processes a journal line. Lines must come newest first.
func (t *tally) add(e *journal.Entry) {
	at := e.Time.UnixMilli()
	if at < t.period.From && t.sought[e.Queue] && e.Result == journal.Done && e.Attribute != "CLWLUSEQ" &&
		(lowers(e) || e.Action == string(sample.VerbRevert)) {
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
		run := trail.Run{ID: e.ID, Queue: e.Queue}
		t.runs[run] = cmp.Or(t.runs[run], &runCount{})
		t.runs[run].journal += max(e.Moved-t.attempts[attempt], 0)
		t.attempts[attempt] = max(e.Moved, t.attempts[attempt])
	case e.Result == journal.Done && lowers(e):
		t.lowered[e.Queue] = append(t.lowered[e.Queue], at)
	case e.Result == journal.Would && lowers(e):
		t.would[e.Queue] = append(t.would[e.Queue], at)
	default:
		return
	}
	t.events++
}

// addUnit processes a unit of work from the file of moved messages. Call it after the last line of the
// journal.
func (t *tally) addUnit(u *trail.UnitCount) {
	run := t.runs[trail.Run{ID: u.ID, Queue: u.Queue}]
	if run != nil {
		run.recorded = true
	}
	if at := u.Time.UnixMilli(); at < t.period.From || at > t.period.To {
		return
	}
	t.inDoubt[u.Queue] += u.InDoubt
	if run != nil {
		run.file += u.Moved
	} else {
		t.moved[u.Queue] += u.Moved
	}
}

// settleRuns chooses between the two counts of each run. It prefers the file of moved messages, because a run
// that ended in a crash has no count in the journal. The file may lack moves before completeSince; the larger
// count is used if that can affect the run.
func (t *tally) settleRuns(completeSince time.Time) {
	for key, run := range t.runs {
		if run.recorded && completeSince.UnixMilli() <= t.period.From {
			t.moved[key.Queue] += run.file
		} else {
			t.moved[key.Queue] += max(run.file, run.journal)
		}
	}
}

// lowers reports whether a line is about lowering a queue's PUT, rank or priority.
func lowers(e *journal.Entry) bool {
	word, wanted, _ := strings.Cut(e.Action, " ")
	verb := sample.Verb(word)
	if e.Attribute != "" && e.Attribute != verb.Attr() { // only CLWLUSEQ changed
		return false
	}
	switch verb {
	case sample.VerbPut:
		return wanted == sample.Disabled
	case sample.VerbRank, sample.VerbPriority:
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
	q.Lowered = t.lowered[q.Name]
	q.Would = t.would[q.Name]
	q.Moved = max(t.moved[q.Name], 0)
	q.InDoubt = t.inDoubt[q.Name]
	q.LoweredBefore = t.before[q.Name]
	slices.Sort(q.Lowered)
	slices.Sort(q.Would)
}
