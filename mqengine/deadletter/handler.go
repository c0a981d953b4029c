package deadletter

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
)

// Handler applies a rules table to the messages of a dead-letter queue.
type Handler struct {
	Conn  local.Conn
	Queue string // the dead-letter queue
	Table *Table
	// Log receives a line for each message that is retried, forwarded or discarded, and for each failure.
	Log func(line string)

	queue local.Handle
	qmgr  string
	seed  maphash.Seed
	// failed tracks the messages with at least one failed attempt.
	failed         map[uint64]*attempts
	round          int
	counts         Counts
	loggedNoHeader bool // a message without a header has been logged
}

// Counts has the number of messages by result.
type Counts struct {
	Retried, Forwarded, Discarded int
	Left                          int // still on the queue when Run returned
}

// attempts tracks the failed attempts for one message.
type attempts struct {
	rule      int // the rule that is being tried
	tries     int
	exhausted bool // every rule failed, so the message stays
	round     int  // the last pass that saw the message
}

// maxFailed limits the size of Handler.failed. Attempts for further messages are not counted.
const maxFailed = 100_000

// Run handles messages until ctx ends or the table's WAIT interval expires.
func (h *Handler) Run(ctx context.Context) (Counts, error) {
	h.seed, h.failed = maphash.MakeSeed(), map[uint64]*attempts{}
	h.qmgr, _ = h.Conn.QMgr()
	for _, r := range h.Table.Rules {
		if r.Action == Forward && r.FwdQ == h.Queue && (r.FwdQMgr == "" || r.FwdQMgr == h.qmgr) {
			return h.counts, fmt.Errorf("rules table, line %d: it forwards to %s, the queue that is being read", r.Line, h.Queue)
		}
	}
	var err error
	h.queue, _, err = h.Conn.Open(ctx, mqi.OD{ObjectName: h.Queue}, mqi.MQOO_BROWSE|mqi.MQOO_INPUT_SHARED|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return h.counts, err
	}
	for err == nil {
		var over bool
		over, err = h.pass(ctx)
		if over {
			break
		}
	}
	if ctx.Err() != nil { // cancellation is a normal end
		err = nil
	}
	return h.counts, errors.Join(err, h.Conn.Close(context.WithoutCancel(ctx), h.queue, 0))
}

// pass handles the whole queue, then waits for new messages until the next retry is due. over is true if Run
// should return.
func (h *Handler) pass(ctx context.Context) (over bool, err error) {
	nextRetry := time.Now().Add(time.Duration(h.Table.RetryInterval) * time.Second)
	h.round++
	h.counts.Left = 0
	browse := mqi.MQGMO_BROWSE_FIRST
	var waitUntil time.Time // the end of the current wait; zero if not waiting
	for {
		wait := time.Duration(0)
		if browse == mqi.MQGMO_BROWSE_NEXT && !waitUntil.IsZero() {
			wait = max(time.Until(waitUntil), 0)
		}
		msg, err := h.browse(ctx, browse, wait)
		browse = mqi.MQGMO_BROWSE_NEXT
		switch {
		case mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE && waitUntil.IsZero(): // the end of the queue
			pending := h.pending()
			switch limit := time.Now().Add(time.Duration(h.Table.Wait) * time.Second); {
			case pending == 0 && h.Table.Wait == 0:
				return true, nil
			case pending == 0 && h.Table.Wait > 0 && limit.Before(nextRetry):
				waitUntil, over = limit, true
			default:
				waitUntil, over = nextRetry, false
			}
		case mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE && time.Now().Before(waitUntil): // browse waits at most an hour per call
		case mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_AVAILABLE:
			return over, nil
		case err != nil:
			return false, err
		default:
			if err := h.handle(ctx, msg); err != nil {
				return false, err
			}
			waitUntil = time.Time{} // WAIT restarts after each message
		}
	}
}

// browse returns the next message, truncated to the length of a dead-letter header.
func (h *Handler) browse(ctx context.Context, options int32, wait time.Duration) (*local.Message, error) {
	gmo := mqi.GMO{Options: options | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_ACCEPT_TRUNCATED_MSG | mqi.MQGMO_FAIL_IF_QUIESCING, MaxLength: HeaderLen}
	if wait > 0 {
		gmo.Options |= mqi.MQGMO_WAIT
		gmo.WaitInterval = int32(min(wait, time.Hour).Milliseconds()) + 1
	}
	msg, err := h.Conn.Get(ctx, h.queue, mqi.MD{}, gmo)
	if msg != nil && mqi.ReasonOf(err) == mqi.MQRC_TRUNCATED_MSG_ACCEPTED {
		err = nil
	}
	return msg, err
}

// pending counts the messages that will be retried, and drops the entries of those that have left the queue.
func (h *Handler) pending() int {
	n := 0
	for key, a := range h.failed {
		switch {
		case a.round != h.round:
			delete(h.failed, key)
		case !a.exhausted:
			n++
		}
	}
	return n
}

// handle applies the rules to the message under the cursor. An error is fatal for Run.
func (h *Handler) handle(ctx context.Context, msg *local.Message) error {
	h.counts.Left++
	header, ok := Parse(&msg.MD, msg.Body)
	if !ok {
		if !h.loggedNoHeader {
			h.Log(fmt.Sprintf("a message of %s has no dead-letter header: such messages are left there", h.Queue))
		}
		h.loggedNoHeader = true
		return nil
	}
	key := h.key(msg)
	a, tried := h.failed[key]
	if !tried {
		a = &attempts{}
	}
	a.round = h.round
	for ; a.rule < len(h.Table.Rules); a.rule, a.tries = a.rule+1, 0 {
		rule := &h.Table.Rules[a.rule]
		if !rule.matches(&msg.MD, &header) {
			continue
		}
		if rule.Action == Ignore {
			break
		}
		done, err := h.apply(ctx, rule, &header)
		if done || err != nil {
			delete(h.failed, key)
			return err
		}
		tried = true
		a.tries++
		if a.tries < rule.Tries {
			h.remember(key, a)
			return nil
		}
	}
	if tried {
		a.rule, a.exhausted = len(h.Table.Rules), true
		h.remember(key, a)
	}
	return nil
}

func (h *Handler) remember(key uint64, a *attempts) {
	if len(h.failed) < maxFailed {
		h.failed[key] = a
	}
}

// key identifies a message by its ids and header. Messages with the same key share one attempt count.
func (h *Handler) key(msg *local.Message) uint64 {
	var m maphash.Hash
	m.SetSeed(h.seed)
	for _, b := range [][]byte{msg.MD.MsgId[:], msg.MD.CorrelId[:], msg.Body} {
		_, _ = m.Write(b) // never fails
	}
	return m.Sum64()
}

// apply performs a rule's action on the message under the cursor, in one unit of work. It returns false if the
// action failed and the message is still on the queue.
func (h *Handler) apply(ctx context.Context, rule *Rule, header *Header) (bool, error) {
	msg, err := h.Conn.Get(ctx, h.queue, mqi.MD{}, mqi.GMO{Options: mqi.MQGMO_MSG_UNDER_CURSOR | mqi.MQGMO_SYNCPOINT, MaxLength: -1})
	if mqi.ReasonOf(err) == mqi.MQRC_NO_MSG_UNDER_CURSOR {
		return true, nil // another application got the message
	}
	if err != nil {
		return false, err
	}
	var od mqi.OD
	if rule.Action != Discard {
		od = target(rule, &msg.MD, header)
		if !(rule.Action == Forward && rule.Header) {
			msg.MD, msg.Body = header.Restore(msg.MD), msg.Body[HeaderLen:]
		}
		err = h.put(ctx, od, msg)
	}
	if err == nil {
		err = h.Conn.Commit(ctx)
	}
	if err != nil {
		if lost := h.Conn.Back(ctx); lost != nil {
			return false, lost
		}
		h.Log(fmt.Sprintf("line %d, %s: message %X for %s stays: %v", rule.Line, rule.Action, msg.MD.MsgId, qualifiedName(header.DestQ, header.DestQMgr), err))
		return false, nil
	}
	h.counts.Left--
	switch rule.Action {
	case Discard:
		h.counts.Discarded++
		h.Log(fmt.Sprintf("line %d, DISCARD: message %X for %s, %v", rule.Line, msg.MD.MsgId, qualifiedName(header.DestQ, header.DestQMgr), header.Reason))
	case Forward:
		h.counts.Forwarded++
		h.Log(fmt.Sprintf("line %d, FWD: message %X to %s", rule.Line, msg.MD.MsgId, qualifiedName(od.ObjectName, od.ObjectQMgrName)))
	default:
		h.counts.Retried++
		h.Log(fmt.Sprintf("line %d, RETRY: message %X to %s", rule.Line, msg.MD.MsgId, qualifiedName(od.ObjectName, od.ObjectQMgrName)))
	}
	return true, nil
}

func (h *Handler) put(ctx context.Context, od mqi.OD, msg *local.Message) error {
	switch {
	case od.ObjectName == "":
		return errors.New("the message names no queue")
	case od.ObjectName == h.Queue && (od.ObjectQMgrName == "" || od.ObjectQMgrName == h.qmgr):
		return errors.New("that is the queue that is being read")
	}
	_, err := h.Conn.Put1(ctx, od, msg, mqi.PMO{Options: mqi.MQPMO_SYNCPOINT | mqi.MQPMO_SET_ALL_CONTEXT | mqi.MQPMO_FAIL_IF_QUIESCING})
	return err
}

// target returns the queue to which a rule sends a message.
func target(rule *Rule, md *mqi.MD, header *Header) mqi.OD {
	if rule.Action == Retry {
		return mqi.OD{ObjectName: header.DestQ, ObjectQMgrName: header.DestQMgr}
	}
	value := func(word string) string {
		switch word {
		case "&DESTQ":
			return header.DestQ
		case "&DESTQM":
			return header.DestQMgr
		case "&REPLYQ":
			return md.ReplyToQ
		case "&REPLYQM":
			return md.ReplyToQMgr
		}
		return word
	}
	return mqi.OD{ObjectName: value(rule.FwdQ), ObjectQMgrName: value(rule.FwdQMgr)}
}

// qualifiedName formats a queue name with its queue manager, if there is one.
func qualifiedName(queue, qmgr string) string { return strings.TrimSuffix(queue+" on "+qmgr, " on ") }
