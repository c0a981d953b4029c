package largeqm

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

const (
	commandQueueDepth = 3000 // as on IBM MQ
	maxLog            = 1_000_000
	logTime           = "15:04:05.000"

	filterRefused mqi.Reason = 3150 // MQRCCF_FILTER_ERROR
)

// Command is an entry of the command server's log.
type Command struct {
	Text         string
	Began        time.Time
	Waited, Took time.Duration // Waited is the time on the command queue
	Replies      int
}

func (c Command) String() string {
	return fmt.Sprintf("%s waited %.3f took %.3f replies %d %s", c.Began.Format(logTime), c.Waited.Seconds(), c.Took.Seconds(), c.Replies, c.Text)
}

// Log returns the commands that have begun since a time. The last one may still run.
func (q *QMgr) Log(since time.Time) []Command {
	q.mu.Lock()
	defer q.mu.Unlock()
	first, _ := slices.BinarySearchFunc(q.log, since, func(c Command, t time.Time) int { return c.Began.Compare(t) })
	return slices.Clone(q.log[first:])
}

// BusyShare returns the share of the time since then for which the command server has worked.
func (q *QMgr) BusyShare(since time.Time) float64 {
	var busy time.Duration
	period := time.Since(since)
	for _, c := range q.Log(time.Time{}) {
		began := c.Began.Sub(since)
		busy += max(0, min(began+c.Took, period)-max(began, 0))
	}
	return busy.Seconds() / period.Seconds()
}

// request is a message on the command queue.
type request struct {
	from    local.Conn // its authorities apply
	replyTo *replyQueue
	id      mqi.MsgId
	putAt   time.Time
	message *pcf.Message
}

func (q *QMgr) newID() (id mqi.MsgId) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.serial++
	binary.BigEndian.PutUint64(id[:], q.serial)
	return id
}

// serveCommands runs one command at a time. A command takes its whole time even if its sender stops waiting.
func (q *QMgr) serveCommands(ctx context.Context) {
	var free time.Time
	for {
		var r request
		select {
		case r = <-q.requests:
		case <-q.engine.Done():
			return
		}
		select {
		case <-time.After(time.Until(free)):
		case <-q.engine.Done():
			return
		}
		began := time.Now()
		text, replies := q.respond(ctx, r)
		took := q.shape.timeFor(len(replies))
		free = began.Add(took)
		q.mu.Lock()
		if len(q.log) < maxLog {
			q.log = append(q.log, Command{Text: text, Began: began, Waited: began.Sub(r.putAt), Took: took, Replies: len(replies)})
		}
		q.mu.Unlock()
		answer := make([]reply, len(replies))
		for i := range replies {
			answer[i] = reply{id: r.id, body: replies[i].Append(nil), due: began.Add(q.shape.arrival(i, len(replies)))}
		}
		r.replyTo.add(answer)
	}
}

// respond runs a command, and returns its text for the log.
func (q *QMgr) respond(ctx context.Context, r request) (text string, replies []pcf.Message) {
	m := r.message
	refuse := func(reason mqi.Reason) []pcf.Message { return []pcf.Message{pcf.Refusal(m, reason)} }
	if none := pcf.NoPolicy(m); none != nil {
		return "DISPLAY POLICY", []pcf.Message{*none}
	}
	cmd, err := commandOf(m)
	if err != nil {
		return err.Error(), refuse(mqi.MQRCCF_COMMAND_FAILED)
	}
	text = cmd.String()
	if cmd.Where != nil && q.shape.RefusesFilters {
		return "refused: " + text, refuse(filterRefused)
	}
	conn := r.from
	if m.InquiresQueueNames() { // it needs no authority on the queues
		conn, text = q.admin, "names: "+text
	}
	res, err := conn.Command(ctx, cmd)
	if err != nil {
		return text, refuse(mqi.ReasonOf(err))
	}
	res = q.withClients(cmd, res)
	if m.Command == pcf.CommandEscape {
		return text, escapeReplies(cmd, res)
	}
	return text, pcf.Responses(m, res)
}

func commandOf(m *pcf.Message) (*mqsc.Command, error) {
	text, isEscape, err := m.EscapeText()
	switch {
	case err != nil:
		return nil, err
	case isEscape:
		return mqsc.ParseCommand(text)
	}
	return pcf.Command(m)
}

func escapeReplies(cmd *mqsc.Command, res mqsc.Result) []pcf.Message {
	reason := mqi.MQRC_NONE
	if res.Failed {
		reason = mqi.MQRCCF_COMMAND_FAILED
	}
	var lines []string
	for _, r := range res.Responses {
		lines = append(lines, r.Line())
	}
	return pcf.EscapeResponses(pcf.CommandID(cmd), reason, lines...)
}
