package protocol

import (
	"maps"
	"slices"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

// A program that stops in good order may close its receiver first, and then finish and accept its jobs. Those jobs
// would come back as suspects, and be done again. So they stay with the session for a while.

// leave returns the messages of a reader whose link ends, except those in a transaction and the jobs that it may finish.
func (s *session) leave(r *reader, isOrderly bool) {
	jobs := s.jobsOf(r)
	if !isOrderly || len(jobs) == 0 {
		s.abandon(r, isOrderly)
		return
	}
	r.isDetached = true
	r.leavesAt = s.wire.now.Add(s.wire.idleTimeout)
	s.leavers = append(s.leavers, r)
	s.releaseReady(r)
	if s.sending != nil && s.sending.reader == r {
		s.stopSending()
	}
	for _, d := range s.unansweredOf(r) {
		if i := slices.Index(jobs, d); i >= 0 {
			d.isSpare = i >= r.window.workers()
		} else {
			r.window.returned(d)
			s.finish(d, call.Release)
		}
	}
}

// jobsOf returns the unanswered deliveries on which a reader may be working, oldest first. A transaction with
// deliveries shows the session's jobs itself.
func (s *session) jobsOf(r *reader) []*delivery {
	hasDeliveries := func(t *transaction) bool { return len(t.deliveries) > 0 }
	if s.wire.answersBeforeWork || r.kind == getsReplies || slices.ContainsFunc(s.transactions, hasDeliveries) {
		return nil
	}
	jobs := slices.DeleteFunc(s.unansweredOf(r), func(d *delivery) bool { return d == s.sending || d.rolledBack != 0 })
	if r.window.isPool() {
		return jobs
	}
	return jobs[:min(len(jobs), 1)]
}

// unansweredOf returns a reader's deliveries outside transactions, oldest first.
func (s *session) unansweredOf(r *reader) []*delivery {
	list := slices.DeleteFunc(slices.Collect(maps.Values(s.unsettled)), func(d *delivery) bool { return d.reader != r || d.transaction != nil })
	slices.SortFunc(list, func(a, b *delivery) int { return int(a.part - b.part) })
	return list
}

// endLeavers ends the wait for the jobs of the chosen readers.
func (s *session) endLeavers(isOrderly bool, isChosen func(*reader) bool) {
	s.leavers = slices.DeleteFunc(s.leavers, func(r *reader) bool {
		if !isChosen(r) {
			return false
		}
		s.abandon(r, isOrderly)
		return true
	})
}

func (s *session) endLeaversIfDue() {
	s.endLeavers(true, func(r *reader) bool { return r.window.unanswered == 0 || !s.wire.now.Before(r.leavesAt) })
	for _, r := range s.leavers {
		s.wire.stepAt(r.leavesAt)
	}
}

// abandon returns the messages of a reader that has left, except those in a transaction.
func (s *session) abandon(r *reader, isOrderly bool) {
	r.isDetached = true
	s.releaseReady(r)
	fate := call.Lost
	if isOrderly && s.wire.answersBeforeWork {
		fate = call.Release
	} else if isOrderly {
		fate = call.Closed
	}
	if d := s.sending; d != nil && d.reader == r {
		s.stopSending()
		if r.presettles {
			s.endPart(d, fate)
		}
	}
	left := s.unansweredOf(r)
	if isOrderly && r.hasFinishedJobs(left) {
		s.returnAfterLastJobs(left)
		return
	}
	for _, d := range left {
		isAnswered := d.rolledBack != 0 // by the rollback
		if isOrderly && (isAnswered || d.isSpare) {
			s.finish(d, call.Release)
		} else {
			s.finish(d, fate)
		}
	}
}

// hasFinishedJobs reports whether a pool leaves only messages that are newer than all it has accepted. Each of its last
// answers has brought it another message, which it has probably not begun.
func (r *reader) hasFinishedJobs(left []*delivery) bool {
	return r.window.isPool() && len(left) > 0 && !left[0].isSpare && left[0].part > r.window.pool.newestAccepted
}

// returnAfterLastJobs counts the oldest message as failed, and not as a suspect. It can then move, but only once,
// because it may yet be the cause of the stop.
func (s *session) returnAfterLastJobs(left []*delivery) {
	s.finish(left[0], call.BackOut)
	for _, d := range left[1:] {
		s.finish(d, call.Release)
	}
	s.engine.goOn()
}
