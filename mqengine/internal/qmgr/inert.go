package qmgr

import (
	"cmp"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
)

// inertPrefix is the key prefix of inert definitions, which are stored but have no effect.
const inertPrefix = "inert/"

// inertSystem is the key of the record that shows that the inert system objects were created.
// A queue manager from an earlier release gets them at its next start.
const inertSystem = inertPrefix + "system"

// inerts holds the definitions of object types that this queue manager stores but does not implement.
type inerts struct {
	byKey  map[string]*object.Inert
	system bool // the system objects have been created
}

// restoreInert loads the record of an inert definition. It returns false for any other record.
func (k *catalog) restoreInert(key string, value []byte) (bool, error) {
	if !strings.HasPrefix(key, inertPrefix) {
		return false, nil
	}
	if key == inertSystem {
		k.inert.system = true
		return true, nil
	}
	d, err := object.DecodeInert(value)
	if err == nil {
		k.inert.byKey[d.Key()] = d
	}
	return true, err
}

// addSystemObjects creates the system objects that are missing because an earlier release created
// the queue manager.
func (k *catalog) addSystemObjects(fx *Effects) {
	if k.inert.system {
		return
	}
	k.inert.system = true
	fx.Unit.SetRecord(inertSystem, []byte{recordVersion})
	for _, d := range object.SystemInert() {
		if k.inert.byKey[d.Key()] == nil {
			k.setInert(fx, d)
		}
	}
	for _, o := range object.SystemObjects() {
		if s := spaceOf(o.Kind()); !o.Kind().IsQueue() && k.others[s][o.Name] == nil {
			k.others[s][o.Name] = o
			saveObject(fx, o, 0)
		}
	}
}

func (k *catalog) setInert(fx *Effects, d *object.Inert) {
	k.inert.byKey[d.Key()] = d
	fx.Unit.SetRecord(inertPrefix+d.Key(), d.Encode())
	fx.Unit.Sync = true
}

func (k *catalog) deleteInert(fx *Effects, d *object.Inert) {
	delete(k.inert.byKey, d.Key())
	fx.Unit.DeleteRecord(inertPrefix + d.Key())
	fx.Unit.Sync = true
}

// inertsWhere returns the definitions of an MQSC noun that pick selects, sorted by key.
func (k *catalog) inertsWhere(noun string, pick func(*object.Inert) bool) []*object.Inert {
	var out []*object.Inert
	for _, key := range sortedStrings(k.inert.byKey) {
		if d := k.inert.byKey[key]; d.Noun == noun && (pick == nil || pick(d)) {
			out = append(out, d)
		}
	}
	return out
}

// inertReplyIDs holds MQ's reply ids for each noun. An id is blank where no source for it was found;
// the reply then uses an id of this project.
var inertReplyIDs = map[string]replyIDs{
	"AUTHINFO": {created: "AMQ8563I", changed: "AMQ8567I", deleted: "AMQ8564I", shown: "AMQ8566I"},
	"AUTHREC":  {created: "AMQ8862I", changed: "AMQ8862I", shown: "AMQ8864I"},
	"CHANNEL":  {created: "AMQ8014I", changed: "AMQ8016I", deleted: "AMQ8015I", exists: "AMQ8226E", shown: "AMQ8414I"},
	"CHLAUTH":  {created: "AMQ8877I", changed: "AMQ8877I", shown: "AMQ8878I"},
	"COMMINFO": {created: "AMQ8858I"},
	"LISTENER": {created: "AMQ8626I", changed: "AMQ8623I", deleted: "AMQ8628I", shown: "AMQ8630I"},
	"SERVICE":  {created: "AMQ8625I", changed: "AMQ8624I", deleted: "AMQ8627I", shown: "AMQ8629I"},
	"SUB":      {created: "AMQ8094I", shown: "AMQ8096I"},
	"TOPIC":    {created: "AMQ8690I", changed: "AMQ8691I", deleted: "AMQ8692I", shown: "AMQ8633I"},
}

func subject(cmd *mqsc.Command) string {
	switch {
	case cmd.Noun == "AUTHREC":
		return "AUTHREC of " + cmp.Or(param(cmd, "PROFILE"), "the queue manager")
	case cmd.Name == "":
		return cmd.Noun
	}
	return cmd.Noun + "(" + cmd.Name + ")"
}

// inertReply returns the reply to a command that changed an inert definition.
func inertReply(id string, own string, cmd *mqsc.Command) mqsc.Result {
	var res mqsc.Result
	if id != "" {
		res = done(id)
	} else {
		res.Responses = append(res.Responses, mqsc.Reply(mqi.DefinitionChanged, subject(cmd), own))
	}
	if own != "deleted" {
		res.Responses = append(res.Responses, mqsc.Reply(mqi.KeptWithoutEffect, subject(cmd), cmd.Absent))
	}
	return res
}

// newInert returns the definition that a command describes. It starts from a copy of from, if that is not nil.
func newInert(cmd *mqsc.Command, from *object.Inert) *object.Inert {
	d := &object.Inert{}
	if from != nil {
		d = from.Clone()
	}
	d.Noun, d.Name = cmd.Noun, cmd.Name
	for _, p := range cmd.Params {
		switch p.Keyword {
		case "REPLACE", "NOREPLACE", "LIKE", "ACTION", "IGNSTATE":
		default:
			d.Set(p.Keyword, p.Values)
		}
	}
	return d
}

// inertNamed finds a definition by name, and also by channel type if chlType is not blank.
func (k *catalog) inertNamed(noun, name, chlType string) *object.Inert {
	found := k.inertsWhere(noun, func(d *object.Inert) bool {
		return d.Name == name && (chlType == "" || d.Value("CHLTYPE") == chlType)
	})
	if len(found) == 0 {
		return nil
	}
	return found[0]
}

// authorities returns the rights of an authority record after applying AUTHADD and AUTHRMV.
func authorities(d *object.Inert, cmd *mqsc.Command) []string {
	list := slices.Clone(authList(d))
	if p, ok := cmd.Param("AUTHRMV"); ok {
		list = slices.DeleteFunc(list, func(a string) bool { return slices.Contains(p.Values, a) || slices.Contains(p.Values, "ALL") })
	}
	if p, ok := cmd.Param("AUTHADD"); ok {
		list = append(list, p.Values...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// inertRecord formats a definition for a DISPLAY. It returns false if the command's filters exclude it.
func inertRecord(cmd *mqsc.Command, d *object.Inert) (mqsc.Response, bool) {
	id := inertReplyIDs[cmd.Noun].shown
	rec := mqsc.Reply(id)
	if id == "" {
		rec = mqsc.Reply(mqi.DisplayDefinition, cmd.Noun)
	}
	_, all := cmd.Param("ALL")
	all = all || (!slices.ContainsFunc(cmd.Params, func(p mqsc.Param) bool { return p.Values == nil }) && !strings.HasSuffix(cmd.Name, "*"))
	if d.Name != "" {
		rec.Fields = append(rec.Fields, field(d.Noun, d.Name))
	}
	passes := true
	for _, a := range d.Attrs {
		p, asked := cmd.Param(a.Keyword)
		if asked && len(p.Values) == 1 && p.Values[0] != "ALL" && (len(a.Values) == 0 || !mqsc.Generic(p.Values[0], a.Values[0])) {
			passes = false
		}
		if !all && !asked && !d.IsKey(a.Keyword) && a.Keyword != "CHLTYPE" && a.Keyword != param(cmd, "WHERE") {
			continue
		}
		f := mqsc.Field{Key: a.Keyword, Values: a.Values, Bare: a.Values == nil}
		switch {
		case a.Keyword == "PRINCIPAL" || a.Keyword == "GROUP":
			rec.Fields = append(rec.Fields, field("ENTITY", a.Values...), field("ENTTYPE", a.Keyword))
			continue
		case a.Values != nil && len(a.Values) == 0:
			f.Values = []string{""}
		}
		rec.Fields = append(rec.Fields, f)
	}
	return rec, passes && whereInert(cmd, rec.Fields)
}

// whereInert evaluates WHERE(KEYWORD OP VALUE), which the parser leaves as three words for inert objects.
func whereInert(cmd *mqsc.Command, fields []mqsc.Field) bool {
	p, ok := cmd.Param("WHERE")
	if !ok || len(p.Values) != 3 {
		return true
	}
	w := mqsc.Where{Keyword: p.Values[0], Op: p.Values[1], Value: p.Values[2]}
	return slices.ContainsFunc(fields, func(f mqsc.Field) bool { return f.Key == w.Keyword && w.Match(f) })
}

// inertRecords returns the DISPLAY records for the channels or listeners whose type is stored but never run.
func (k *catalog) inertRecords(cmd *mqsc.Command, chlType string) []mqsc.Response {
	var out []mqsc.Response
	for _, d := range k.inertsWhere(cmd.Noun, func(d *object.Inert) bool { return mqsc.Generic(cmd.Name, d.Name) }) {
		if chlType != "" && chlType != "ALL" && chlType != d.Value("CHLTYPE") {
			continue
		}
		asked := *cmd
		asked.Params = nil
		for _, keyword := range cmd.Show {
			asked.Params = append(asked.Params, mqsc.Param{Keyword: keyword})
		}
		if cmd.All {
			asked.Params = append(asked.Params, mqsc.Param{Keyword: "ALL"})
		}
		if w := cmd.Where; w != nil {
			asked.Params = append(asked.Params, mqsc.Param{Keyword: "WHERE", Values: []string{w.Keyword, w.Op, w.Value}})
		}
		if rec, ok := inertRecord(&asked, d); ok {
			out = append(out, rec)
		}
	}
	return out
}
