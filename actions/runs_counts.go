package actions

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
)

// MoveCount is the number of messages that a manual run, or a rule in one outage, has moved off a queue.
type MoveCount struct {
	Moved int
	At    time.Time // of the last report

	id string // see entry.countID
}

// maxEarlierMoves limits the counts of a queue. The oldest are dropped.
const maxEarlierMoves = 128

// MovedSince counts the messages that all rules and people have moved off a queue in runs that reported at or after a time.
// job is that of the queue, or nil.
func (s *Snapshot) MovedSince(queue string, job *Job, since time.Time) (moved int) {
	if job != nil && !job.At.Before(since) {
		moved = job.Moved
	}
	for _, c := range s.EarlierMoves[queue] {
		if !c.At.Before(since) {
			moved += c.Moved
		}
	}
	return moved
}

// countID identifies the count in progress.Moved, which a repeated intent continues.
func (en *entry) countID() string { return cmp.Or(en.move.inheritedCountID, en.intent.ID) }

// replaceJob makes job the status of its queue, and saves the count of the job before it. before may be nil.
func (r *runs) replaceJob(before, job *Job) {
	r.jobs[job.Target] = job
	if before != nil && before.countID != job.countID {
		r.setEarlier(job.Target, MoveCount{id: job.countID}) // the job has that count again
		r.setEarlier(job.Target, MoveCount{before.Moved, before.At, before.countID})
	}
}

// setEarlier replaces the count with the ID of c. It makes a new list, because snapshots share the old one.
func (r *runs) setEarlier(t decide.Target, c MoveCount) {
	list := slices.DeleteFunc(slices.Clone(r.earlier[t.Queue]), func(old MoveCount) bool { return old.id == c.id })
	if c.Moved > 0 {
		list = append(list, c)
	}
	r.earlier[t.Queue] = list[max(0, len(list)-maxEarlierMoves):]
}

// addMoved counts the messages of a step, also for an intent that has meanwhile inherited the count. A manual run is not
// stored, so the newest intent of a rule stores its count for a restart. The lock is held.
func (st *state) addMoved(s *step, moved int) {
	s.entry.progress.Moved += moved
	for _, en := range slices.Backward(s.target.entries) {
		switch {
		case moved == 0, en == s.entry, !en.live():
			continue
		case en.countID() == s.entry.countID():
			en.progress.Moved += moved
		case s.entry.isManualRun() && en.intent.By == "":
			en.progress.MovedByHand += moved
		default:
			continue
		}
		st.outbox.unsavedProgress[en] = true
		return
	}
}
