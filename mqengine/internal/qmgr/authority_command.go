package qmgr

import (
	"cmp"
	"slices"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

func notAuthorized() mqsc.Result { return failed("AMQ8135E") }

// authType returns the type of the authority records that protect the objects of an MQSC noun, or "" if
// the rights on the queue manager apply. A DISPLAY reply has the object's name in the field of that name.
func authType(noun string) string {
	switch noun {
	case "QUEUE", "QLOCAL", "QALIAS", "QREMOTE", "QMODEL", "QCLUSTER", "QSTATUS":
		return authQueue
	case "CHANNEL", "CHSTATUS":
		return authChannel
	case "LISTENER", "LSSTATUS":
		return authListener
	case authNamelist, authProcess:
		return noun
	}
	return ""
}

// verbRights maps each MQSC verb to the right that it needs on its object.
var verbRights = map[string]string{
	"ALTER": "CHG", "DELETE": "DLT", "CLEAR": "CLR", "START": "CTRL", "STOP": "CTRL", "PING": "CTRL", "RESET": "CTRLX", "RESOLVE": "CTRLX",
}

// allowsCommand checks a command before it runs. Every command needs DSP on the queue manager.
// The objects of a DISPLAY are checked afterwards, by visible.
func (a *authority) allowsCommand(cmd *mqsc.Command) bool {
	objType := authType(cmd.Noun)
	switch {
	case !a.allows(authQMgr, "", "DSP"):
		return false
	case cmd.Verb == "DISPLAY", cmd.Verb == "PING" && cmd.Noun == "QMGR":
		return true
	case objType == "":
		return a.allows(authQMgr, "", "CHG")
	case cmd.Verb != "DEFINE":
		return a.allows(objType, cmd.Name, cmp.Or(verbRights[cmd.Verb], "CHG"))
	}
	kind, right := kindOf(cmd), "CRT"
	if cmd.Replace && a.catalog.find(spaceOf(kind), cmd.Name) != nil {
		right = "CHG"
	}
	return a.allows(objType, cmp.Or(cmd.Like, object.DefaultName(kind)), "DSP") && a.allows(objType, cmd.Name, right)
}

// visible removes the objects that the principal may not display from a reply. As on IBM MQ,
// the command fails only if no object is left.
func (a *authority) visible(cmd *mqsc.Command, res mqsc.Result) mqsc.Result {
	objType := authType(cmd.Noun)
	if objType == "" || res.Failed {
		return res
	}
	res.Responses = slices.DeleteFunc(res.Responses, func(r mqsc.Response) bool {
		if cmd.Noun == "CHSTATUS" && r.Value("CHLTYPE") == "CLUSSDR" { // a cluster sender may have no definition
			return !a.allows(authQueue, cmp.Or(r.Value("XMITQ"), "SYSTEM.CLUSTER.TRANSMIT.QUEUE"), "INQ")
		}
		if r.Value("CHLTYPE") == "CLNTCONN" { // client channels have their own authority type
			return !a.allows("CLNTCONN", r.Value(authChannel), "DSP")
		}
		return len(r.Fields) > 0 && !a.allows(objType, r.Value(objType), "DSP")
	})
	switch {
	case len(res.Responses) > 0:
		return res
	case param(cmd, "TYPE") == "HANDLE" && cmd.Generic(): // the permitted queues have no handles
		return notFound(cmd.Name)
	}
	return notAuthorized()
}

// displayEntityAuthority implements DISPLAY ENTAUTH. The user of a connection without authority
// checks has all rights.
func (cs *commands) displayEntityAuthority(c *conn, cmd *mqsc.Command) mqsc.Result {
	entityType := "PRINCIPAL"
	objType := param(cmd, "OBJTYPE")
	name := param(cmd, "OBJNAME")
	if _, ok := cmd.Param("GROUP"); ok {
		entityType = "GROUP"
	}
	entity := param(cmd, entityType)
	lacksName := name == "" && objType != authQMgr
	if entity == "" || objType == "" || lacksName {
		return failed("AMQ8404E", "DISPLAY ENTAUTH needs PRINCIPAL or GROUP, OBJTYPE and OBJNAME.")
	}
	rights := cs.catalog.authorityOf(entity).rights(objType, name)
	if c.appl.Principal == "" && entity == c.appl.UserID {
		rights = slices.Sorted(slices.Values(expandRights([]string{"ALL", "CRT"})))
	}
	if len(rights) == 0 {
		rights = []string{"NONE"}
	}
	reply := mqsc.Reply("AMQ8866I")
	reply.Fields = []mqsc.Field{
		field("OBJNAME", cmp.Or(name, cs.catalog.name)), field("ENTITY", entity), field("ENTTYPE", entityType),
		field("OBJTYPE", objType), field("AUTHLIST", rights...),
	}
	return mqsc.Result{Responses: []mqsc.Response{reply}}
}
