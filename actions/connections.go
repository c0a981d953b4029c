package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/actions/journal"
	"github.com/situationd/situationd/situations"
)

// ReaderConn is the connection of an application that has a queue open for input.
type ReaderConn struct {
	ID     string // as DISPLAY CONN shows it
	Appl   string // APPLTAG
	PID    int
	User   string
	Client string // CONNAME, blank for a program on this host
	// Idle is the time since its last MQGET; IdleKnown is false where the queue manager
	// does not show it.
	Idle      time.Duration
	IdleKnown bool
	Waiting   bool // an MQGET waits for a message
	// Uncommitted is the number of messages in its open unit of work, -1 if only the unit
	// is known, 0 for none; Since is when the unit began.
	Uncommitted int
	Since       time.Time
	Own         bool // the daemon's, or of a program that it runs
	Stopped     bool // this request ended it
}

// String names the application, its last get and its open unit of work.
func (c *ReaderConn) String() string {
	who := fmt.Sprintf("%s (PID %d, user %s)", c.Appl, c.PID, c.User)
	if c.IdleKnown {
		who += fmt.Sprintf(", no get for %s", c.Idle.Truncate(time.Second))
	}
	switch {
	case c.Uncommitted == 0:
		return who + ", no open unit of work"
	case c.Uncommitted > 0:
		who += fmt.Sprintf(", %d uncommitted messages", c.Uncommitted)
	default:
		who += ", an open unit of work"
	}
	if c.Since.IsZero() {
		return who
	}
	return who + " since " + c.Since.UTC().Format(time.RFC3339)
}

// StopOrder says whose connections are to end. Without IDs every reader is meant that
// has made no MQGET for Idle and does not wait in one.
type StopOrder struct {
	Queue string // the local queue that is read
	IDs   []string
	Idle  time.Duration
}

// Connections lists the readers of a queue, and ends their connections.
type Connections interface {
	Readers(ctx context.Context, queue string) ([]ReaderConn, error)
	// Stop ends connections; Stopped marks them in the answer. Whoever got a message
	// since it was listed keeps its connection.
	Stop(ctx context.Context, o StopOrder) ([]ReaderConn, error)
}

const situationCleared = "the situation has cleared"

// stopConnections ends the connections of readers that hang. The journal names them,
// with their units of work, before anything is done.
func (e *executor) stopConnections(s *step) {
	if e.opt.Connections == nil || e.opt.Careful {
		e.failed(s, errors.New("no rule may end connections here"))
		return
	}
	ctx, cancel := e.deadline(s.action(), callTimeout)
	defer cancel()
	order := StopOrder{Queue: s.row.Base, Idle: s.action().Idle}
	list, err := e.opt.Connections.Readers(ctx, order.Queue)
	if err != nil {
		e.failed(s, err)
		return
	}
	hung, next := hungReaders(list, order.Idle)
	e.mu.Lock()
	again, cleared := s.en.p.Attempt > 0, s.en.p.Parting
	e.mu.Unlock()
	switch {
	case again && !slices.ContainsFunc(list, func(c ReaderConn) bool { return !c.Own }):
		e.stopsNobody(s, "no reader is left", 1) // the attempt before may have ended it
		return
	case cleared:
		e.stopsNobody(s, situationCleared, 0)
		return
	case len(hung) == 0 && next == 0:
		e.stopsNobody(s, "no reader hangs", 0)
		return
	case len(hung) == 0:
		e.mu.Lock()
		e.guards.refund(s)
		s.en.hold([]Hold{{Code: HoldReader, Text: fmt.Sprintf("no reader has been without a get for %s yet", order.Idle)}}, time.Now())
		s.en.retryAt = time.Now().Add(next)
		e.mu.Unlock()
		return
	}
	s.reason = "ends the connection of " + describeReaders(hung)
	if err := e.begin(s, flightOf(s), nil); err != nil || e.withdrawn(s) {
		return
	}
	for i := range hung {
		order.IDs = append(order.IDs, hung[i].ID)
	}
	list, err = e.opt.Connections.Stop(ctx, order)
	stopped := slices.DeleteFunc(list, func(c ReaderConn) bool { return !c.Stopped })
	out := outcome{err: err, reason: "ended the connection of " + describeReaders(stopped), next: func() { s.en.ended(len(stopped)) }}
	if len(stopped) == 0 {
		out.result, out.reason = journal.NoChange, "the reader asked for a message again"
	}
	e.settle(s, out)
}

// stopsNobody goes on to the next action without an attempt; earlier ones count for so
// many ended connections.
func (e *executor) stopsNobody(s *step, reason string, ended int) {
	e.settle(s, outcome{result: journal.NoChange, reason: reason, next: func() {
		e.guards.refund(s)
		s.en.ended(ended)
	}})
}

// ended goes on after a stop_connection that ended so many connections. If the situation
// cleared meanwhile without that, the intent is over. The lock is held.
func (en *entry) ended(connections int) {
	en.p.Ended += connections
	en.advance()
	if en.p.Parting && en.p.Ended == 0 && en.superseded == "" {
		en.superseded = edgeReversed
	}
}

// hungReaders are those that hang, and how long until the next one may; 0 if all others
// wait for a message.
func hungReaders(list []ReaderConn, idle time.Duration) (hung []ReaderConn, next time.Duration) {
	for i := range list {
		c := &list[i]
		switch {
		case c.Own || c.Waiting || !c.IdleKnown:
		case c.Idle >= idle:
			hung = append(hung, *c)
		case next == 0 || idle-c.Idle < next:
			next = max(idle-c.Idle, 10*time.Millisecond)
		}
	}
	return hung, next
}

// maxNamed bounds how many readers one line of the journal names.
const maxNamed = 10

func describeReaders(list []ReaderConn) string {
	names := make([]string, 0, maxNamed)
	for i := range list[:min(len(list), maxNamed)] {
		names = append(names, list[i].String())
	}
	text := strings.Join(names, "; ")
	if more := len(list) - maxNamed; more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}

// outlives reports whether an intent goes on although its situation cleared: a formula
// that asks for readers is false as soon as the hung one is gone, and the messages behind
// it still have to move. A sample may show that before the attempt has its answer.
func (en *entry) outlives(in *situations.Intent) bool {
	ending := en.p.Attempt > 0 && en.action() != nil && en.action().Verb == situations.VerbStopConnection
	return (en.p.Ended > 0 || ending) && in.Edge == situations.EdgeClear && len(in.Actions) == 0 &&
		slices.ContainsFunc(en.in.Actions, func(a situations.Action) bool { return a.Verb == situations.VerbRedistribute && !a.Never })
}

// emptied reports whether an intent whose situation cleared has nothing left to move: the
// queue is empty or is read again.
func (e *workers) emptied(tg *target, en *entry) bool {
	good := e.guards.view.good
	if !en.p.Parting || en.action() != nil || good == nil || e.guards.view.obs.Err != nil || !good.At.After(en.move.ended) {
		return false
	}
	row, ok := rowOf(good, tg.Queue)
	return ok && (depthOf(&row) == 0 || readers(&row) > 0)
}

// ErrHeldQueue refuses what a person asks for on a queue that a person holds.
var ErrHeldQueue = errors.New("the queue is held")

// StopReaders ends connections because a person asks for it. The journal names them, with
// their units of work, before anything is done. item is the queue as people name it.
func (e *Engine) StopReaders(ctx context.Context, by, reason, item string, o StopOrder) ([]ReaderConn, error) {
	now := time.Now().UTC()
	e.mu.Lock()
	hold := HoldOf(e.guards.holds.list, item, now)
	e.mu.Unlock()
	if hold != nil {
		return nil, fmt.Errorf("%w: %s", ErrHeldQueue, hold.Sentence())
	}
	list, err := e.opt.Connections.Readers(ctx, o.Queue)
	if err != nil {
		return nil, err
	}
	meant := slices.DeleteFunc(slices.Clone(list), func(c ReaderConn) bool { return !o.covers(&c) })
	if len(meant) == 0 {
		return list, nil
	}
	o.IDs = nil
	for i := range meant {
		o.IDs = append(o.IDs, meant[i].ID)
	}
	line := journal.Entry{
		Time: now, ID: fmt.Sprintf("%s:%s:stop_connection:%d", e.opt.QMgr, item, now.UnixNano()), Attempt: 1, QMgr: e.opt.QMgr, Queue: item,
		Edge: situations.EdgeManual, Action: string(situations.VerbStopConnection), By: by, Result: journal.Started,
		Reason: because("ends the connection of "+describeReaders(meant), reason),
	}
	if err := e.opt.Journal.Append(line, true); err != nil {
		return nil, fmt.Errorf("no connection was ended, since the journal cannot be written: %w", err)
	}
	list, err = e.opt.Connections.Stop(ctx, o)
	stopped := slices.DeleteFunc(slices.Clone(list), func(c ReaderConn) bool { return !c.Stopped })
	line.Time = time.Now().UTC()
	line.DurationMS = line.Time.Sub(now).Milliseconds()
	line.Result, line.Reason = journal.Done, because("ended the connection of "+describeReaders(stopped), reason)
	switch {
	case err != nil:
		line.Result, line.Reason = journal.Failed, err.Error()
	case len(stopped) == 0:
		line.Result, line.Reason = journal.NoChange, "the reader asked for a message again"
	}
	e.write(line, situations.VerbStopConnection)
	return list, err
}

func because(what, reason string) string {
	if reason == "" {
		return what
	}
	return what + ": " + reason
}

// covers reports whether a connection is meant.
func (o *StopOrder) covers(c *ReaderConn) bool {
	if c.Own {
		return false
	}
	if len(o.IDs) > 0 {
		return slices.ContainsFunc(o.IDs, func(id string) bool { return strings.EqualFold(id, c.ID) })
	}
	return c.IdleKnown && !c.Waiting && c.Idle >= o.Idle
}
