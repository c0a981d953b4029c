package protocol

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/internal/amqp/call"
)

// Before the queue manager closes a connection, it waits for the work that is open at that time. A job may need a reply
// to finish, so the readers that may get replies are served meanwhile. A reader with a selector may also get new jobs.
// The close waits for those too, but then serves that reader no more, so that the wait ends.

// readerKind is the use that a program probably makes of a reader's messages. A close stops the kinds in this order.
type readerKind uint8

const (
	getsJobs readerKind = iota + 1
	getsJobsOrReplies
	getsReplies
)

// readerKind judges the reader on an open terminus. A browser counts as one of replies, because it gets no job.
func (t *terminus) readerKind() readerKind {
	isCorrelated := slices.ContainsFunc(t.selectors, func(text string) bool { return strings.Contains(text, "JMSCorrelationID") })
	switch {
	case t.browses, isCorrelated, strings.HasPrefix(t.address, call.TemporaryPrefix):
		return getsReplies
	case len(t.selectors) > 0:
		return getsJobsOrReplies
	}
	return getsJobs
}

// stopNewJobs begins the wait for the open work. A second call has no effect.
func (c *Conn) stopNewJobs() {
	if c.wire.stoppedUpTo != 0 {
		return
	}
	c.wire.stoppedUpTo = getsJobs
	for _, s := range c.sessions {
		for _, d := range s.unsettled {
			d.delaysClose = !d.reader.browses
		}
		for _, t := range s.transactions {
			t.delaysClose = t.hasWork()
		}
	}
}

// awaitsJobs reports whether a close must still wait. It stops the readers with a selector once the first jobs are over.
func (c *Conn) awaitsJobs() bool {
	hasLastJobs := func() bool { return slices.ContainsFunc(c.sessions, (*session).hasLastJobs) }
	if c.wire.stoppedUpTo == getsJobs && !hasLastJobs() {
		c.wire.stoppedUpTo = getsJobsOrReplies
		if !c.IsClosing() {
			c.stepSessions() // cancels their gets
		}
	}
	return hasLastJobs()
}

// hasLastJobs reports whether the session has work from before the close, or a message from a stopped reader.
func (s *session) hasLastJobs() bool {
	for _, d := range s.unsettled {
		if d.delaysClose || d.reader.isStopped(s.wire) {
			return true
		}
	}
	return slices.ContainsFunc(s.transactions, func(t *transaction) bool { return t.delaysClose })
}

// isStopped reports whether a close keeps new messages from the reader.
func (r *reader) isStopped(w *wire) bool { return r.kind <= w.stoppedUpTo }
