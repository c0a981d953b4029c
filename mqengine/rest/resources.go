package rest

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// display runs a DISPLAY command for a resource. If nothing matches, the result is empty and there is no fault.
func (s *Server) display(c *call, qmgr, text string) ([]mqsc.Response, *fault) {
	cmd, bad := mqsc.Parse(text)
	if bad != nil {
		return nil, badRequest("MQWB0007E", bad.Text, "Correct the name in the URL or in the query.")
	}
	res, f := s.run(c, qmgr, cmd)
	if f != nil || !res.Failed {
		return res.Responses, f
	}
	return nil, commandFault(res, true)
}

// commandFault converts a failed command to a fault. It returns nil for a DISPLAY that found nothing.
func commandFault(res mqsc.Result, display bool) *fault {
	last := res.Responses[len(res.Responses)-1]
	reason := pcf.ReasonOf(last.ID)
	f := &fault{status: http.StatusBadRequest, id: "MQWB0004E", text: last.Line(), reason: reason}
	switch reason {
	case mqi.MQRC_UNKNOWN_OBJECT_NAME, pcf.ReasonNoChannelStatus:
		if display {
			return nil
		}
		f.status, f.id = http.StatusNotFound, "MQWB0102E"
	case mqi.MQRC_NOT_AUTHORIZED:
		f.status, f.id = http.StatusForbidden, "MQWB0103E"
	default: // any other failure is a bad request
	}
	return f
}

// installation reports the IBM MQ version that the engine models, as dspmqver does.
func (s *Server) installation(c *call) *fault {
	if c.r.Method != http.MethodGet {
		return errMethod
	}
	found, f := s.display(c, s.opt.QueueManager.Name(), "DISPLAY QMGR VERSION")
	if f != nil {
		return f
	}
	version := "0.0.0.0"
	if v := value(found[0].Fields, "VERSION"); len(v) == 8 {
		parts := []string{v[:2], v[2:4], v[4:6], v[6:]}
		for i, p := range parts {
			parts[i] = strings.TrimLeft(p[:1], "0") + p[1:]
		}
		version = strings.Join(parts, ".")
	}
	writeJSON(c.w, http.StatusOK, map[string]any{"installation": []any{map[string]any{"name": "situationd", "platform": "unix", "version": version}}})
	return nil
}

// queueManagers handles the qmgr resource. Without a name it lists only this queue manager.
func (s *Server) queueManagers(c *call) *fault {
	if c.r.Method != http.MethodGet {
		return errMethod
	}
	name := s.opt.QueueManager.Name()
	if len(c.path) == 3 {
		name = c.path[2]
	}
	found, f := s.display(c, name, "DISPLAY QMSTATUS ALL")
	if f != nil {
		return f
	}
	one := map[string]any{"name": name}
	fields := found[0].Fields
	query := c.r.URL.Query()
	if name == s.opt.QueueManager.Name() { // a gateway does not report the state of other queue managers
		one["state"] = strings.ToLower(value(fields, "STATUS"))
		if state := query.Get("state"); state != "" && state != one["state"] {
			writeJSON(c.w, http.StatusOK, map[string]any{"qmgr": []any{}})
			return nil
		}
	}
	for path, v := range map[string]any{
		"extended.isDefaultQmgr": false, "extended.permitStandby": "notPermitted", "extended.installationName": "situationd",
	} {
		if selected(query.Get("attributes"), path) {
			setPath(one, path, v)
		}
	}
	for path, v := range map[string]any{
		"status.started": timestamp(fields, "STARTDA", "STARTTI"), "status.channelInitiatorState": strings.ToLower(value(fields, "CHINIT")),
		"status.connectionCount": json.Number(value(fields, "CONNS")), "status.ldapConnectionState": "disconnected", "status.publishSubscribeState": "stopped",
	} {
		if selected(query.Get("status"), path) {
			setPath(one, path, v)
		}
	}
	writeJSON(c.w, http.StatusOK, map[string]any{"qmgr": []any{one}})
	return nil
}

// queueTypes maps the types of the API to those of MQSC.
var queueTypes = map[string]string{"local": "QLOCAL", "alias": "QALIAS", "remote": "QREMOTE", "model": "QMODEL", "cluster": "QCLUSTER"}

// queueNoun returns the MQSC name of a queue type of the API.
func queueNoun(apiType string) (string, *fault) {
	noun, ok := queueTypes[apiType]
	if !ok {
		return "", badRequest("MQWB0007E", "There is no queue type "+apiType+".", "Use local, alias, remote, model or cluster.")
	}
	return noun, nil
}

// queues handles the queue resource of version 1.
func (s *Server) queues(c *call) *fault {
	name := ""
	if len(c.path) == 5 {
		name = c.path[4]
	}
	switch {
	case c.r.Method == http.MethodGet:
		return s.showQueues(c, name)
	case c.r.Method == http.MethodPost && name == "":
		return s.changeQueue(c, "DEFINE", "")
	case c.r.Method == http.MethodPatch && name != "":
		return s.changeQueue(c, "ALTER", name)
	case c.r.Method == http.MethodDelete && name != "":
		return s.deleteQueue(c, name)
	}
	return errMethod
}

func (s *Server) showQueues(c *call, name string) *fault {
	query, exact := c.r.URL.Query(), name != ""
	if name == "" {
		name = query.Get("name")
		if name == "" {
			name = "*"
		}
	}
	text := "DISPLAY QUEUE(" + mqsc.Quote(name) + ") ALL"
	if t := query.Get("type"); t != "" && t != "all" {
		noun, f := queueNoun(t)
		if f != nil {
			return f
		}
		text += " TYPE(" + noun + ")"
	}
	found, f := s.display(c, c.path[2], text)
	if f != nil {
		return f
	}
	if exact && len(found) == 0 {
		return &fault{status: http.StatusNotFound, id: "MQWB0102E", text: "There is no queue " + name + ".", reason: mqi.MQRC_UNKNOWN_OBJECT_NAME}
	}
	status := map[string][]mqsc.Field{}
	if query.Get("status") != "" {
		rows, f := s.display(c, c.path[2], "DISPLAY QSTATUS("+mqsc.Quote(name)+") ALL")
		if f != nil {
			return f
		}
		for _, r := range rows {
			status[value(r.Fields, "QUEUE")] = r.Fields
		}
	}
	list := make([]any, 0, len(found))
	for _, r := range found {
		list = append(list, queueObject(r.Fields, status[value(r.Fields, "QUEUE")], query.Get("attributes"), query.Get("status")))
	}
	writeJSON(c.w, http.StatusOK, map[string]any{"queue": list})
	return nil
}

// queueObject builds the JSON object for one queue, with the attributes and status that the query selects.
func queueObject(fields, status []mqsc.Field, attributes, wanted string) map[string]any {
	one := map[string]any{"name": value(fields, "QUEUE")}
	for apiType, noun := range queueTypes {
		if noun == value(fields, "TYPE") {
			one["type"] = apiType
		}
	}
	for i := range queueMembers {
		m := &queueMembers[i]
		always := m.object == "remote" || m.object == "alias"
		isOnlyForModels := m.object == "model" && one["type"] != "model"
		isWanted := always || selected(attributes, m.path())
		if isOnlyForModels || !isWanted {
			continue
		}
		if m.object == "remote" && one["type"] != "remote" {
			continue
		}
		if v := m.json(fields); v != nil {
			setPath(one, m.path(), v)
		}
	}
	for path, pair := range map[string][2]string{"timestamps.altered": {"ALTDATE", "ALTTIME"}, "timestamps.created": {"CRDATE", "CRTIME"}} {
		if value(fields, pair[0]) != "" && selected(attributes, path) {
			setPath(one, path, timestamp(fields, pair[0], pair[1]))
		}
	}
	if status == nil {
		return one
	}
	uncommitted := value(status, "UNCOM")
	if uncommitted == "NO" {
		uncommitted = "0"
	}
	for path, v := range map[string]any{
		"status.currentDepth": count(value(status, "CURDEPTH")), "status.openInputCount": count(value(status, "IPPROCS")), "status.openOutputCount": count(value(status, "OPPROCS")),
		"status.uncommittedMessages": count(uncommitted), "status.oldestMessageAge": count(value(status, "MSGAGE")),
		"status.lastGet": timestamp(status, "LGETDATE", "LGETTIME"), "status.lastPut": timestamp(status, "LPUTDATE", "LPUTTIME"),
		"status.monitoringRate": strings.ToLower(value(status, "MONQ")),
	} {
		if selected(wanted, path) {
			setPath(one, path, v)
		}
	}
	return one
}

// count converts a status value to a JSON number, or -1 if the value is not measured.
func count(v string) json.Number {
	if v == "" {
		return "-1"
	}
	return json.Number(v)
}

// changeQueue handles POST and PATCH by running DEFINE or ALTER with the attributes in the JSON body.
func (s *Server) changeQueue(c *call, verb, name string) *fault {
	body := map[string]any{}
	if f := c.decode(&body); f != nil {
		return f
	}
	if name == "" {
		name, _ = body["name"].(string)
	}
	cmd := &mqsc.Command{Verb: verb, Noun: "QLOCAL", Name: name}
	if t, ok := body["type"].(string); ok {
		noun, f := queueNoun(t)
		if f != nil {
			return f
		}
		cmd.Noun = noun
	} else if verb == "ALTER" {
		found, f := s.display(c, c.path[2], "DISPLAY QUEUE("+mqsc.Quote(name)+")")
		if f != nil {
			return f
		}
		if len(found) > 0 {
			cmd.Noun = value(found[0].Fields, "TYPE")
		}
	}
	delete(body, "name")
	delete(body, "type")
	if err := collect(cmd, "", body); err != nil {
		return badRequest("MQWB0120E", err.Error()+".", "Correct the body.")
	}
	if f := s.runChecked(c, cmd); f != nil {
		return f
	}
	if verb == "DEFINE" {
		c.w.Header().Set("Location", strings.TrimSuffix(c.r.URL.EscapedPath(), "/")+"/"+strings.ReplaceAll(strings.ReplaceAll(name, "%", "%25"), "/", "%2F"))
		c.w.WriteHeader(http.StatusCreated)
		return nil
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

func (s *Server) deleteQueue(c *call, name string) *fault {
	found, f := s.display(c, c.path[2], "DISPLAY QUEUE("+mqsc.Quote(name)+")")
	if f != nil {
		return f
	}
	cmd := &mqsc.Command{Verb: "DELETE", Noun: "QLOCAL", Name: name, Purge: c.r.URL.Query().Has("purge")}
	if len(found) > 0 {
		cmd.Noun = value(found[0].Fields, "TYPE")
	}
	if f := s.runChecked(c, cmd); f != nil {
		return f
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// runChecked runs a command that was built from JSON, and returns a fault if it fails.
func (s *Server) runChecked(c *call, cmd *mqsc.Command) *fault {
	parsed, bad := mqsc.Parse(cmd.String())
	if bad != nil {
		return badRequest("MQWB0120E", bad.Text, "Correct the body.")
	}
	res, f := s.run(c, c.path[2], parsed)
	if f == nil && res.Failed {
		f = commandFault(res, false)
	}
	return f
}
