package pcf

import (
	"encoding/hex"
	"strings"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// Parameters of actions.
const (
	paramForce   int32 = 1005 // MQIACF_FORCE
	paramReplace int32 = 1006 // MQIACF_REPLACE
	paramPurge   int32 = 1007 // MQIACF_PURGE
)

// action is a command that changes something: its MQSC verb and noun. The noun QUEUE
// stands for the queue's type, which is a parameter.
type action struct {
	command    int32
	verb, noun string
	name       int32  // the parameter with the object's name
	extra      []attr // keywords that are not attributes of the object
}

var (
	modes         = words{{"FORCE", 0}, {"QUIESCE", 1}, {"TERMINATE", 2}}
	clusterParams = []attr{name("CLUSTER", 2029), name("CLUSNL", 2030), enum("MODE", 1008, modes)}
)

var actions = []action{
	{1, "ALTER", "QMGR", 0, nil},
	{8, "ALTER", "QUEUE", 2016, nil}, {11, "DEFINE", "QUEUE", 2016, nil}, {12, "DELETE", "QUEUE", 2016, nil}, {9, "CLEAR", "QLOCAL", 2016, nil},
	{21, "ALTER", "CHANNEL", 3501, nil}, {23, "DEFINE", "CHANNEL", 3501, nil}, {24, "DELETE", "CHANNEL", 3501, nil},
	{32, "ALTER", "NAMELIST", 2010, nil}, {34, "DEFINE", "NAMELIST", 2010, nil}, {35, "DELETE", "NAMELIST", 2010, nil},
	{3, "ALTER", "PROCESS", 2012, nil}, {5, "DEFINE", "PROCESS", 2012, nil}, {6, "DELETE", "PROCESS", 2012, nil},
	{93, "ALTER", "LISTENER", 3554, nil}, {95, "DEFINE", "LISTENER", 3554, nil}, {96, "DELETE", "LISTENER", 3554, nil},
	{31, "START", "LISTENER", 3554, nil}, {142, "STOP", "LISTENER", 3554, nil},
	{28, "START", "CHANNEL", 3501, nil},
	{29, "STOP", "CHANNEL", 3501, []attr{enum("MODE", 1008, modes), enum("STATUS", 1527, words{{"INACTIVE", 0}, {"STOPPED", 6}}),
		text("CONNAME", 3506, 0), name("QMNAME", 2015)}},
	{26, "PING", "CHANNEL", 3501, []attr{number("DATALEN", 1512)}},
	{27, "RESET", "CHANNEL", 3501, []attr{number("SEQNUM", 1514)}},
	{39, "RESOLVE", "CHANNEL", 3501, []attr{enum("ACTION", 1516, words{{"BACKOUT", 2}, {"COMMIT", 1}})}},
	{40, "PING", "QMGR", 0, nil},
	{72, "SUSPEND", "QMGR", 0, clusterParams}, {71, "RESUME", "QMGR", 0, clusterParams},
	{73, "REFRESH", "CLUSTER", 2029, []attr{enum("REPOS", 1095, noYes)}},
	{74, "RESET", "CLUSTER", 2029, []attr{enum("ACTION", 1086, words{{"FORCEREMOVE", 1}}), name("QMNAME", 2015), name("QMID", 2032), enum("QUEUES", 1096, noYes)}},
	{78, "REFRESH", "SECURITY", 0, nil},
	{86, "STOP", "CONN", paramConnection, nil},
}

// CommandID returns the number (MQCMD_*) of the PCF equivalent of an MQSC command, or 0 if the table has none.
func CommandID(cmd *mqsc.Command) int32 {
	if cmd.Verb == "DISPLAY" {
		if q := inquiryOf(cmd.Noun); q != nil {
			return q.command
		}
		return 0
	}
	for _, a := range actions {
		matchesNoun := a.noun == cmd.Noun || (a.noun == "QUEUE" && object.ParseKind(cmd.Noun).IsQueue())
		if a.verb == cmd.Verb && matchesNoun {
			return a.command
		}
	}
	return 0
}

// mqsc returns the MQSC equivalent of a message.
func (a *action) mqsc(m *Message) (*mqsc.Command, error) {
	cmd := &mqsc.Command{Verb: a.verb, Noun: a.noun}
	attrs := inquiryOf(a.noun) // the attributes of the object; nil for a cluster
	for i := range m.Params {
		p := &m.Params[i]
		switch {
		case p.ID == a.name && p.Type == TypeString:
			cmd.Name = p.Text
		case p.ID == paramConnection && a.noun == "CONN" && len(p.Bytes) == connectionLength:
			cmd.Name = strings.ToUpper(hex.EncodeToString(p.Bytes[extConnLength:]))
		case p.ID == paramReplace:
			cmd.Replace = p.Int != 0
		case p.ID == paramForce && a.verb == "ALTER":
			cmd.Force = p.Int != 0
		case p.ID == paramPurge:
			cmd.Purge = p.Int != 0
		default:
			if err := a.apply(cmd, attrs, p); err != nil {
				return nil, err
			}
		}
	}
	if cmd.Noun == "QUEUE" {
		cmd.Noun = "QLOCAL" // the default of Delete Queue
	}
	return checked(cmd)
}

// apply sets an attribute or a keyword of the command.
func (a *action) apply(cmd *mqsc.Command, q *inquiry, p *Param) error {
	var row *attr
	for i := range a.extra {
		if a.extra[i].id == p.ID {
			row = &a.extra[i]
		}
	}
	if row == nil && q != nil && (a.verb == "ALTER" || a.verb == "DEFINE" || a.verb == "DELETE") {
		row = q.byID[p.ID]
	}
	if row == nil {
		return fault(ReasonIntegerParam, "%s %s has no parameter %d", a.verb, a.noun, p.ID)
	}
	f := row.field(p, false)
	switch {
	case a.noun == "QUEUE" && row.keyword == "TYPE":
		cmd.Noun = f.Values[0]
	case a.noun == "CHANNEL" && row.keyword == "CHLTYPE":
		if a.verb != "DELETE" {
			cmd.Kind = object.ParseKind(f.Values[0])
		}
	case row.keyword == "QSGDISP": // there are no queue-sharing groups
	case f.Bare:
		cmd.Params = append(cmd.Params, mqsc.Param{Keyword: f.Key})
	default:
		cmd.Params = append(cmd.Params, mqsc.Param{Keyword: f.Key, Values: f.Values})
	}
	return nil
}

// checked prints and reparses cmd, so that the MQSC parser checks its names, words and ranges.
func checked(cmd *mqsc.Command) (*mqsc.Command, error) {
	parsed, bad := mqsc.Parse(cmd.String())
	if bad != nil {
		return nil, fault(ReasonOf(bad.ID), "%v", bad)
	}
	return parsed, nil
}
