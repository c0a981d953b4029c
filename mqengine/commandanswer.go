package mqengine

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/caller"
	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/local"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// answer executes one command message and puts the responses to its reply-to queue.
func (s *commandServer) answer(ctx context.Context, msg *local.Message) error {
	if msg.MD.MsgType != mqi.MQMT_REQUEST || msg.MD.ReplyToQ == "" {
		s.qm.logf("AMQ8507E", "Command server: a message of user '%s' is no request with a reply-to queue; it is discarded.", msg.MD.UserIdentifier)
		return nil
	}
	od := mqi.OD{ObjectName: msg.MD.ReplyToQ, ObjectQMgrName: msg.MD.ReplyToQMgr}
	var body []byte
	for _, m := range s.respond(ctx, msg) {
		body = m.Append(body[:0])
		if err := s.reply(ctx, od, msg, body); err != nil {
			return err
		}
	}
	return nil
}

// respond executes a command and returns the response messages.
func (s *commandServer) respond(ctx context.Context, msg *local.Message) []pcf.Message {
	m, err := pcf.Decode(msg.Body, msg.MD.Encoding)
	refuse := func(reason mqi.Reason) []pcf.Message { return []pcf.Message{pcf.Refusal(m, reason)} }
	text := ""
	escape := false
	var escapeErr error
	if err == nil {
		text, escape, escapeErr = m.EscapeText()
	}
	switch {
	case msg.MD.Format != pcf.Format:
		return refuse(mqi.MQRC_FORMAT_ERROR)
	case err != nil:
		return refuse(mqi.ReasonOf(err))
	case m.Type != pcf.TypeCommand && m.Type != pcf.TypeCommandXR:
		return refuse(pcf.ReasonHeaderType)
	case !m.Last:
		return refuse(pcf.ReasonControl)
	case escapeErr != nil:
		return refuse(mqi.ReasonOf(escapeErr))
	case len(text) > local.MaxCommand:
		return refuse(pcf.ReasonStringLength)
	case escape:
		return s.escape(ctx, msg, text)
	}
	if none := pcf.NoPolicy(m); none != nil {
		return []pcf.Message{*none}
	}
	cmd, err := pcf.Command(m)
	if err != nil {
		return refuse(mqi.ReasonOf(err))
	}
	run := s.command
	if m.InquiresQueueNames() {
		run = s.listQueues
	}
	res, reason := run(ctx, msg, cmd)
	if reason != mqi.MQRC_NONE && reason != mqi.MQRCCF_COMMAND_FAILED {
		return refuse(reason)
	}
	return pcf.Responses(m, res)
}

// listQueues runs the DISPLAY behind Inquire Queue Names. As on IBM MQ, the user needs DSP on the queue manager, but
// no authority on the queues.
func (s *commandServer) listQueues(ctx context.Context, msg *local.Message, cmd *mqsc.Command) (mqsc.Result, mqi.Reason) {
	res, reason := s.command(ctx, msg, &mqsc.Command{Verb: "DISPLAY", Noun: "QMGR"})
	if reason != mqi.MQRC_NONE {
		return res, reason
	}
	res, err := s.conn.Command(ctx, cmd)
	return res, mqi.ReasonOf(err)
}

// escape executes the MQSC text of a PCF Escape command. As in MQ, the responses carry the ID of the
// embedded command, and there is one message for each object.
func (s *commandServer) escape(ctx context.Context, msg *local.Message, text string) []pcf.Message {
	var res mqsc.Result
	var command int32
	reason := mqi.MQRCCF_COMMAND_FAILED
	if cmd, bad := mqsc.Parse(text); bad != nil {
		res = mqsc.Result{Failed: true, Responses: bad.Responses()}
	} else {
		command = pcf.CommandID(cmd)
		res, reason = s.command(ctx, msg, cmd)
	}
	if strings.HasPrefix(msg.MD.ReplyToQ, replyPrefix) {
		return pcf.EscapeResponses(pcf.CommandEscape, reason, renderParts(res.Responses)...)
	}
	lines := make([]string, len(res.Responses))
	for i, r := range res.Responses {
		lines[i] = r.Line()
	}
	return pcf.EscapeResponses(command, reason, lines...)
}

// command runs a command as the message's user, and logs it unless it is a DISPLAY. The reason is
// MQRCCF_COMMAND_FAILED if the cause of the failure is in the result.
func (s *commandServer) command(ctx context.Context, msg *local.Message, cmd *mqsc.Command) (mqsc.Result, mqi.Reason) {
	failed := func(reason mqi.Reason, r mqsc.Response) (mqsc.Result, mqi.Reason) {
		return mqsc.Result{Failed: true, Responses: []mqsc.Response{r}}, reason
	}
	res, err := s.commandAs(ctx, msg.MD.UserIdentifier, cmd)
	if errors.Is(err, mqi.MQRC_NOT_AUTHORIZED) {
		s.qm.logf("AMQ8077W", "Entity '%s' of queue manager %s has insufficient authority to administer this queue manager.", msg.MD.UserIdentifier, msg.MD.ReplyToQMgr)
		return failed(mqi.MQRC_NOT_AUTHORIZED, mqsc.Reply("AMQ8135E"))
	}
	if err != nil {
		return failed(mqi.ReasonOf(err), mqsc.Reply("AMQ8404E", err.Error()))
	}
	if cmd.Verb != "DISPLAY" {
		s.qm.logf(mqi.RemoteCommand, "Command server: '%s' for user '%s' of queue manager %s.", cmd, msg.MD.UserIdentifier, msg.MD.ReplyToQMgr)
	}
	if res.Failed {
		return res, mqi.MQRCCF_COMMAND_FAILED
	}
	return res, mqi.MQRC_NONE
}

// commandAs runs a command for a user. An administrator may run any; for other users the
// authority records decide.
func (s *commandServer) commandAs(ctx context.Context, user string, cmd *mqsc.Command) (mqsc.Result, error) {
	switch err := s.checkAdmin(user); {
	case err == nil:
		return s.conn.Command(ctx, cmd)
	case errors.Is(err, caller.ErrUnchecked):
		return mqsc.Result{}, mqi.MQRC_RESOURCE_PROBLEM
	case user == "":
		return mqsc.Result{}, mqi.MQRC_NOT_AUTHORIZED
	}
	conn, err := s.qm.Connect(ctx, api.Appl{Tag: commandServerTag, PID: os.Getpid(), Principal: user})
	if err != nil {
		return mqsc.Result{}, err
	}
	defer func() { _ = conn.Disconnect(ctx) }() // there is nothing to commit
	res, err := conn.Command(ctx, cmd)
	if err == nil && res.Failed && len(res.Responses) > 0 && res.Responses[0].ID == "AMQ8135E" {
		err = mqi.MQRC_NOT_AUTHORIZED
	}
	return res, err
}

// renderParts formats responses as runmqsc prints them, split into parts of about replyTextMax bytes. The mqsc
// command of every release prints the parts unchanged.
func renderParts(responses []mqsc.Response) []string {
	var out []string
	var b []byte
	for _, r := range responses {
		b = r.AppendText(b)
		if len(b) >= replyTextMax {
			out = append(out, string(b))
			b = b[:0]
		}
	}
	if len(b) > 0 || len(out) == 0 {
		out = append(out, string(b))
	}
	return out
}

// reply puts one response message. It expires after replyExpiry, and is discarded rather than dead-lettered if
// it cannot be delivered.
func (s *commandServer) reply(ctx context.Context, od mqi.OD, to *local.Message, body []byte) error {
	md := mqi.NewMD()
	md.MsgType = mqi.MQMT_REPLY
	md.Format = pcf.Format
	md.CorrelId = to.MD.MsgId
	md.Priority = to.MD.Priority
	md.Persistence = mqi.MQPER_NOT_PERSISTENT
	md.Report = mqi.MQRO_DISCARD_MSG
	md.Expiry = int32(replyExpiry / (100 * time.Millisecond))
	_, err := s.conn.Put1(ctx, od, &local.Message{MD: md, Body: body}, mqi.PMO{Options: mqi.MQPMO_NO_SYNCPOINT | mqi.MQPMO_FAIL_IF_QUIESCING})
	return err
}
