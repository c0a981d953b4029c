package doctor

import (
	"cmp"
	"strings"

	library "github.com/situationd/situationd/ibmmq/mqi"
	"github.com/situationd/situationd/internal/backend/connect"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// replyModel returns the model of the queue for the command server's replies.
func replyModel(q *config.QueueManager) string {
	return cmp.Or(q.MQI.ModelQueue, library.DefaultModelQueue)
}

// usesSystemUser reports whether the queue manager sees the user of this process, and not a login.
func usesSystemUser(q *config.QueueManager) bool {
	return connect.OnThisHost(q) && q.MQI.User == ""
}

// remedy returns the line of the configuration file, or the command, that corrects a failed connection. It returns
// "" if the error already names the remedy, or if its reason code is unknown.
func remedy(q *config.QueueManager, user string, err error) string {
	start := "start it: strmqm " + q.Name
	if q.Features().BuiltinCommands {
		start = "start it: " + cmdline.Own("strmqm", q.Name)
	}
	client := q.Connect == config.MQI && q.MQI.Binding == "client"
	switch mqi.ReasonOf(err) {
	case mqi.MQRC_Q_MGR_NAME_ERROR:
		if q.Features().BuiltinCommands {
			return "check queue_manager.name; for a queue manager of IBM MQ add queue_manager.connect: mqi, runmqsc or mqweb"
		}
		return "check queue_manager.name"
	case mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_Q_MGR_STOPPING, mqi.MQRC_Q_MGR_QUIESCING:
		if client {
			return "check queue_manager.mqi.host, and that the queue manager and its listener run"
		}
		return start
	case mqi.MQRC_HOST_NOT_AVAILABLE:
		if q.Connect == config.MQWeb {
			return "check queue_manager.mqweb.url, and that the mqweb server runs: dspmqweb"
		}
		return "check queue_manager.mqi.host, and that the listener runs"
	case mqi.MQRC_UNKNOWN_CHANNEL_NAME:
		return "check queue_manager.mqi.channel, or define it: DEFINE CHANNEL(" + mqsc.Quote(q.MQI.Channel) + ") CHLTYPE(SVRCONN) HBINT(10)"
	case mqi.MQRC_NOT_AUTHORIZED:
		return authorityRemedy(q, user, err)
	default:
		return ""
	}
}

// authorityRemedy returns the grant for the queue that the error names. If it names none, the
// cause may be the password, or any authority that the connection needs.
func authorityRemedy(q *config.QueueManager, user string, err error) string {
	type queue struct{ name, rights string }
	commands := queue{"SYSTEM.ADMIN.COMMAND.QUEUE", "PUT"}
	login := ""
	own := "CONNECT,INQ,DSP"
	var queues []queue
	switch {
	case q.Features().BuiltinCommands:
		return "check the permissions of the queue manager's folder"
	case q.Connect == config.MQWeb:
		own = "CONNECT,DSP"
		login, queues = "check queue_manager.mqweb.user and its password_file; the user needs ", []queue{commands, {"SYSTEM.REST.REPLY.QUEUE", "PUT,GET,BROWSE,INQ"}}
	case q.Connect == config.MQI:
		queues = []queue{commands, {replyModel(q), "GET,DSP"}}
		if q.MQI.Binding == "client" {
			login = "check queue_manager.mqi.user, its password_file, and the channel authentication records; the user needs "
		}
	}
	if usesSystemUser(q) && user != "" { // IBM MQ reads a user's groups from the system, not from the process
		login = "usermod -aG mqm " + user + ", then REFRESH SECURITY TYPE(AUTHSERV); or, as LDAP authorization requires, grant only "
	}
	grantee := connect.Grantee(q, user)
	grants := []string{command("QMGR", "", grantee, own)}
	for _, needed := range queues {
		grant := command("QUEUE", needed.name, grantee, needed.rights)
		if strings.Contains(err.Error(), needed.name) {
			return grant
		}
		if q.Connect == config.MQWeb { // the server does not always name the queue
			grants = append(grants, grant)
		}
	}
	return login + strings.Join(grants, " and ")
}
