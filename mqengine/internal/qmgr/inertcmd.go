package qmgr

import (
	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// absentCommand runs a command for a feature that this queue manager does not implement. It stores
// definitions and accepts requests that would change nothing, both with a remark. It refuses a DISPLAY
// for which it has no data.
func (cs *commands) absentCommand(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	if cmd.Noun == "LISTENER" && cs.catalog.objectNamed(object.Listener, cmd.Name) != nil { // a TCP listener keeps its transport
		return refused(&object.Lack{Keyword: "TRPTYPE", Value: param(cmd, "TRPTYPE"), Why: object.Listener.Attr("TRPTYPE").Absent, Refuse: true})
	}
	switch cmd.Verb {
	case "DEFINE":
		return cs.defineInert(fx, cmd)
	case "ALTER":
		return cs.alterInert(fx, cmd)
	case "DELETE":
		return cs.deleteInerts(fx, cmd)
	case "SET":
		if cmd.Noun != "LOG" {
			return cs.setRecords(fx, cmd)
		}
	case "DISPLAY":
		if mqsc.Kept(cmd.Noun) {
			return cs.displayInert(cmd)
		}
		return failed("AMQ8404E", cmd.Verb+" "+cmd.Noun+" is not in this queue manager: "+cmd.Absent+".")
	}
	return mqsc.Result{Responses: []mqsc.Response{mqsc.Reply(mqi.AcceptedWithoutEffect, cmd.Verb+" "+subject(cmd), cmd.Absent)}}
}

func (cs *commands) defineInert(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	if cmd.Noun == "CHANNEL" && lacksPartnerName(cmd.Name) {
		return failed("AMQ8424E", "Only the name of a CLUSSDR may have "+partnerInsert+".")
	}
	ids := inertReplyIDs[cmd.Noun]
	var like *object.Inert
	if name := param(cmd, "LIKE"); name != "" {
		like = cs.catalog.inertNamed(cmd.Noun, name, param(cmd, "CHLTYPE"))
		if like == nil {
			return notFound(name)
		}
	}
	d := newInert(cmd, like)
	_, replace := cmd.Param("REPLACE")
	taken := cs.catalog.inert.byKey[d.Key()] != nil
	if cmd.Noun == "CHANNEL" && param(cmd, "CHLTYPE") != "CLNTCONN" && cs.catalog.find(spaceChannel, cmd.Name) != nil {
		return failed("AMQ8226E")
	}
	if taken && !replace {
		if ids.exists == "" {
			return failed("AMQ8150E")
		}
		return failed(ids.exists)
	}
	cs.catalog.setInert(fx, d)
	return inertReply(ids.created, "created", cmd)
}

func (cs *commands) alterInert(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	old := cs.catalog.inertNamed(cmd.Noun, cmd.Name, param(cmd, "CHLTYPE"))
	if old == nil {
		return notFound(cmd.Name)
	}
	cs.catalog.setInert(fx, newInert(cmd, old))
	return inertReply(inertReplyIDs[cmd.Noun].changed, "changed", cmd)
}

func (cs *commands) deleteInerts(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	if cmd.Noun == "AUTHREC" {
		return cs.setRecords(fx, cmd)
	}
	d := cs.catalog.inertNamed(cmd.Noun, cmd.Name, "")
	if d == nil { // scripts often delete before they define, and nothing depends on the object
		return mqsc.Result{Responses: []mqsc.Response{mqsc.Reply(mqi.AcceptedWithoutEffect, "DELETE "+subject(cmd), "there is none of that name")}}
	}
	cs.catalog.deleteInert(fx, d)
	return inertReply(inertReplyIDs[cmd.Noun].deleted, "deleted", cmd)
}

// setRecords implements SET CHLAUTH, SET AUTHREC, SET POLICY and DELETE AUTHREC.
func (cs *commands) setRecords(fx *Effects, cmd *mqsc.Command) mqsc.Result {
	id := inertReplyIDs[cmd.Noun].created
	if cmd.Noun == "AUTHREC" {
		cs.setAuthorities(fx, cmd)
		return inertReply(id, "set", cmd)
	}
	d := newInert(cmd, nil)
	switch param(cmd, "ACTION") {
	case "REMOVE":
		if old := cs.catalog.inert.byKey[d.Key()]; old != nil {
			cs.catalog.deleteInert(fx, old)
		}
	case "REMOVEALL":
		typ := param(cmd, "TYPE")
		for _, old := range cs.catalog.inertsWhere(cmd.Noun, func(x *object.Inert) bool { return x.Name == cmd.Name && (typ == "" || x.Value("TYPE") == typ) }) {
			cs.catalog.deleteInert(fx, old)
		}
	default:
		cs.catalog.setInert(fx, d)
	}
	return inertReply(id, "set", cmd)
}

// setAuthorities updates the authority record of each user and group that the command names.
func (cs *commands) setAuthorities(fx *Effects, cmd *mqsc.Command) {
	profile := param(cmd, "PROFILE")
	if profile == "" {
		profile = selfProfile
	}
	for _, who := range []string{"PRINCIPAL", "GROUP"} {
		list, _ := cmd.Param(who)
		for _, entity := range list.Values {
			d := &object.Inert{Noun: cmd.Noun}
			d.Set("PROFILE", []string{profile})
			d.Set("OBJTYPE", []string{param(cmd, "OBJTYPE")})
			d.Set(who, []string{entity})
			old := cs.catalog.inert.byKey[d.Key()]
			if old != nil {
				d = old.Clone()
			}
			d.Set("AUTHLIST", authorities(d, cmd))
			switch {
			case cmd.Verb != "DELETE" && len(d.Value("AUTHLIST")) > 0:
				cs.catalog.setInert(fx, d)
			case old != nil:
				cs.catalog.deleteInert(fx, old)
			}
		}
	}
}

// displayInert implements DISPLAY for inert definitions. Keywords with a value are filters, and
// keywords without one select the attributes to show.
func (cs *commands) displayInert(cmd *mqsc.Command) mqsc.Result {
	r := newReport(cmd, "")
	for _, d := range cs.catalog.inertsWhere(cmd.Noun, func(d *object.Inert) bool { return cmd.Name == "" || mqsc.Generic(cmd.Name, d.Name) }) {
		if rec, ok := inertRecord(cmd, d); ok {
			r.append(rec)
		}
	}
	if len(r.out.Responses) == 0 && r.room >= 0 {
		return notFound(cmd.Name)
	}
	return r.result()
}
