package qmgr

import (
	"errors"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// commands implements the MQSC commands for queues and other objects. It delegates the commands for
// channels, clusters and listeners.
type commands struct {
	catalog         *catalog
	queues          *queues
	member          *member
	channels        *channels
	listeners       *listeners
	definitions     *definitions
	sessions        *sessions
	clusterCommands *clusterCommands
}

// commandCall runs one MQSC command and replies. A failed command is reported in the result;
// the call itself fails only if cmd is nil.
func (cs *commands) commandCall(fx *Effects, c *conn, tag uint64, cmd *mqsc.Command) {
	if cmd == nil {
		c.fail(fx, tag, mqi.MQRC_INQUIRY_COMMAND_ERROR)
		return
	}
	var checked *authority
	if c.appl.Principal != "" {
		checked = cs.catalog.authorityOf(c.appl.Principal)
	}
	if checked != nil && !checked.allowsCommand(cmd) {
		c.ok(fx, tag, notAuthorized())
		return
	}
	if cmd.Verb == "DISPLAY" && cmd.Noun == "ENTAUTH" {
		c.ok(fx, tag, cs.displayEntityAuthority(c, cmd))
		return
	}
	if cmd.Verb == "PING" && cmd.Noun == "CHANNEL" && cs.member.repo != nil {
		cs.channels.pingChannel(fx, c, tag, cmd.Name) // replies when the other end responds
		return
	}
	if cmd.Verb == "START" && cmd.Noun == "LISTENER" {
		cs.listeners.startListenerCall(fx, c, tag, cmd) // replies when the port is bound
		return
	}
	if cmd.Verb == "REFRESH" && cmd.Noun == "SECURITY" && param(cmd, "TYPE") == "SSL" {
		cs.clusterCommands.refreshKeys(fx, c, tag) // replies when the key files have been read
		return
	}
	before := cs.member.staleNumbers()
	was := cs.catalog.configured(cmd)
	res := cs.command(fx, cmd)
	cs.channels.notices.configEvents(fx.now, c.appl.UserID, was, cs.catalog.configured(cmd))
	if checked != nil && cmd.Verb == "DISPLAY" {
		res = checked.visible(cmd, res)
	}
	res.Responses = append(res.Responses, cs.member.uninformedRemarks(fx.now, before)...)
	c.ok(fx, tag, res)
}

// command runs one MQSC command.
func (cs *commands) command(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	if cmd.Absent != "" {
		return cs.absentCommand(fx, cmd)
	}
	if res, ok := cs.clusterCommands.clusterCommand(fx, cmd); ok {
		return res
	}
	switch cmd.Verb {
	case "DEFINE":
		return cs.define(fx, cmd)
	case "ALTER":
		return cs.alter(fx, cmd)
	case "DELETE":
		return cs.delete(fx, cmd)
	case "CLEAR":
		return cs.clear(fx, cmd)
	case "DISPLAY":
		return cs.display(fx, cmd)
	case "STOP":
		switch cmd.Noun {
		case "LISTENER":
			return cs.listeners.stopListener(fx, cmd)
		case "CONN":
			return cs.sessions.stopConn(fx, cmd)
		}
	case "REFRESH":
		// Authorities are not cached, so there is nothing to refresh.
		if cmd.Noun == "SECURITY" {
			return done("AMQ8560I", mqsc.Reply(mqi.AcceptedWithoutEffect, "REFRESH SECURITY", "authorities are not kept in a cache"))
		}
	case "PING":
		if cmd.Noun == "QMGR" {
			return done("AMQ8415I")
		}
	}
	return failed("AMQ8404E")
}

// done returns the result of a successful command, with optional remarks.
func done(id string, remarks ...mqsc.Response) mqsc.Result {
	return mqsc.Result{Responses: append([]mqsc.Response{mqsc.Reply(id)}, remarks...)}
}

// failed returns the result of a failed command.
func failed(id string, inserts ...string) mqsc.Result {
	return mqsc.Result{Failed: true, Responses: []mqsc.Response{mqsc.Reply(id, inserts...)}}
}

// notFound returns the result for an unknown object. As in MQ, the text omits a generic name.
func notFound(name string) mqsc.Result {
	if n := len(name); n > 0 && name[n-1] == '*' {
		name = ""
	}
	return failed("AMQ8147E", name)
}

// refused returns the result for invalid attribute values.
func refused(err error) mqsc.Result {
	if conflict, ok := errors.AsType[*object.Conflict](err); ok {
		return mqsc.Result{Failed: true, Responses: []mqsc.Response{{ID: conflict.ID, Text: conflict.Text}}}
	}
	return failed("AMQ8425E", err.Error())
}

// replyIDs holds the AMQ message ids of the replies to commands on one kind of object.
type replyIDs struct{ created, changed, deleted, exists, shown string }

func replyIDsOf(k object.Kind) replyIDs {
	switch {
	case k.IsChannel():
		return replyIDs{"AMQ8014I", "AMQ8016I", "AMQ8015I", "AMQ8226E", "AMQ8414I"}
	case k == object.Namelist:
		return replyIDs{"AMQ8552I", "AMQ8551I", "AMQ8553I", "AMQ8150E", "AMQ8550I"}
	case k == object.Process:
		return replyIDs{"AMQ8010I", "AMQ8012I", "AMQ8011I", "AMQ8150E", "AMQ8407I"}
	case k == object.Listener:
		return replyIDs{"AMQ8626I", "AMQ8623I", "AMQ8628I", "AMQ8150E", "AMQ8630I"}
	case k == object.QMgr:
		return replyIDs{"", "AMQ8005I", "", "", "AMQ8408I"}
	}
	return replyIDs{"AMQ8006I", "AMQ8008I", "AMQ8007I", "AMQ8150E", "AMQ8409I"}
}

// kindOf returns the kind of object that a command refers to. For a channel without CHLTYPE it
// returns Sender, which stands for any channel.
func kindOf(cmd *mqsc.Command) object.Kind {
	if cmd.Kind != object.KindNone {
		return cmd.Kind
	}
	if cmd.Noun == "CHANNEL" {
		return object.Sender
	}
	return object.ParseKind(cmd.Noun)
}
