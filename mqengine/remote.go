package mqengine

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// replyModel is the model queue for the replies of command servers.
const replyModel = "SYSTEM.MQSC.REPLY.QUEUE"

// replyPrefix starts the names of Remote's reply queues. For such a queue the command server formats its
// responses as runmqsc does, and mqsc prints them unchanged.
const replyPrefix = "RUNMQSC."

// ErrNoResponse means that the command server did not answer in time. The command may still
// run.
var ErrNoResponse = errors.New("the command server did not answer in time")

// Remote runs MQSC commands on another queue manager. Commands and responses travel as messages to and from its
// command server, through the cluster or over channels.
type Remote struct {
	conn    local.Conn
	qmgr    string
	wait    time.Duration
	command local.Handle
	replies local.Handle
	replyTo string
}

// RemoteResult is the reply of a command server, as lines of runmqsc.
type RemoteResult struct {
	Failed bool
	Text   string
}

// OpenRemote opens the queues for sending commands to the named queue manager. wait is the timeout for each
// part of a response. The queues are closed with the connection.
func OpenRemote(ctx context.Context, conn local.Conn, qmgr string, wait time.Duration) (*Remote, error) {
	r := &Remote{conn: conn, qmgr: qmgr, wait: wait}
	var err error
	od := mqi.OD{ObjectName: commandQueue, ObjectQMgrName: qmgr}
	if r.command, _, err = conn.Open(ctx, od, mqi.MQOO_OUTPUT|mqi.MQOO_FAIL_IF_QUIESCING); err != nil {
		return nil, fmt.Errorf("command queue of %s: %w", qmgr, err)
	}
	model := mqi.OD{ObjectName: replyModel, DynamicQName: replyPrefix + "*"}
	h, opened, err := conn.Open(ctx, model, mqi.MQOO_INPUT_EXCLUSIVE|mqi.MQOO_FAIL_IF_QUIESCING)
	if err != nil {
		return nil, fmt.Errorf("reply queue of model %s: %w", replyModel, err)
	}
	r.replies, r.replyTo = h, opened.ResolvedQName
	return r, nil
}

// Command sends one command and collects its response.
func (r *Remote) Command(ctx context.Context, cmd *mqsc.Command) (RemoteResult, error) {
	text := cmd.String()
	if len(text) > local.MaxCommand {
		return RemoteResult{}, fmt.Errorf("command of %d bytes, the limit is %d", len(text), local.MaxCommand)
	}
	md := mqi.NewMD()
	md.MsgType = mqi.MQMT_REQUEST
	md.Format = pcf.Format
	md.ReplyToQ = r.replyTo
	md.Persistence, md.Report = mqi.MQPER_NOT_PERSISTENT, mqi.MQRO_DISCARD_MSG
	if cmd.Verb == "DISPLAY" { // a late answer is useless, so do not queue behind a channel that is down
		md.Expiry = int32(max(1, r.wait/(100*time.Millisecond)))
	}
	put, err := r.conn.Put(ctx, r.command, &local.Message{MD: md, Body: pcf.Escape(text).Append(nil)}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT | mqi.MQPMO_FAIL_IF_QUIESCING})
	if err != nil {
		return RemoteResult{}, fmt.Errorf("command queue of %s: %w", r.qmgr, err)
	}
	return r.collect(ctx, put.MsgId)
}

// maxParts limits the number of parts of a response, and so its memory.
const maxParts = 1 << 14

// collect gets the parts of the response to one request. Nonpersistent messages
// may overtake each other on a channel, so the last part need not come last.
func (r *Remote) collect(ctx context.Context, request mqi.MsgId) (RemoteResult, error) {
	var res RemoteResult
	parts, last := map[int32]string{}, int32(0)
	gmo := mqi.GMO{
		Options:      mqi.MQGMO_WAIT | mqi.MQGMO_NO_SYNCPOINT | mqi.MQGMO_FAIL_IF_QUIESCING,
		WaitInterval: int32(r.wait / time.Millisecond), MatchOptions: mqi.MQMO_MATCH_CORREL_ID, MaxLength: -1,
	}
	for {
		msg, err := r.conn.Get(ctx, r.replies, mqi.MD{CorrelId: request}, gmo)
		switch {
		case errors.Is(err, mqi.MQRC_NO_MSG_AVAILABLE):
			return res, fmt.Errorf("%s: %w (%v)", r.qmgr, ErrNoResponse, r.wait)
		case err != nil:
			return res, fmt.Errorf("reply queue: %w", err)
		}
		part, err := pcf.Decode(msg.Body, msg.MD.Encoding)
		if err != nil || part.Type != pcf.TypeResponse {
			return res, fmt.Errorf("unexpected answer of %s to an Escape: %w", r.qmgr, errors.Join(err, errNotAResponse))
		}
		parts[part.Sequence] = part.ResponseText()
		if part.Last {
			last, res.Failed = part.Sequence, part.CompCode == mqi.MQCC_FAILED
		}
		if len(parts) > maxParts {
			return res, fmt.Errorf("the response of %s has more than %d parts", r.qmgr, maxParts)
		}
		if last > 0 && len(parts) == int(last) {
			var text strings.Builder
			for i := range last {
				text.WriteString(parts[i+1])
			}
			res.Text = text.String()
			return res, nil
		}
	}
}

var errNotAResponse = errors.New("not a response")
