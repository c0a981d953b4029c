package rest

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/object"
	"github.com/situationd/situationd/mqengine/pcf"
)

// commandReply is the response to a command. A failed command also gets HTTP status 200, and the completion
// and reason codes report the failure.
type commandReply struct {
	Items    []commandItem `json:"commandResponse"`
	CompCode int           `json:"overallCompletionCode"`
	Reason   int           `json:"overallReasonCode"`
}

// commandItem is one reply message. For DISPLAY it describes one object.
type commandItem struct {
	CompCode   int            `json:"completionCode"`
	Reason     int            `json:"reasonCode"`
	Parameters map[string]any `json:"parameters,omitempty"`
	Message    []string       `json:"message,omitempty"`
	Text       []string       `json:"text,omitempty"`
}

// newReply returns a reply without items, and the reason code of the failure or 0.
func newReply(cmd *mqsc.Command, res mqsc.Result) (*commandReply, int) {
	r := &commandReply{Items: []commandItem{}}
	if !res.Failed {
		return r, 0
	}
	r.CompCode, r.Reason = int(mqi.MQCC_FAILED), int(mqi.MQRCCF_COMMAND_FAILED)
	if cmd.Verb == "DISPLAY" && cmd.Absent != "" {
		return r, int(mqi.MQRC_UNKNOWN_OBJECT_NAME) // an unimplemented type, such as topics, has no objects
	}
	reason := mqi.MQRCCF_COMMAND_FAILED
	for _, m := range res.Responses {
		if m.ID != "AMQ8405I" && len(m.Fields) == 0 { // AMQ8405I only repeats the command
			reason = pcf.ReasonOf(m.ID)
			break
		}
	}
	return r, int(reason)
}

// textReply builds the response to runCommand, with one line per reply message.
func textReply(cmd *mqsc.Command, res mqsc.Result) *commandReply {
	r, reason := newReply(cmd, res)
	for _, m := range res.Responses {
		r.Items = append(r.Items, commandItem{CompCode: r.CompCode, Reason: reason, Text: []string{m.Line()}})
	}
	return r
}

// jsonReply builds the response to runCommandJSON, with one item per object.
func jsonReply(cmd *mqsc.Command, res mqsc.Result) *commandReply {
	r, reason := newReply(cmd, res)
	var messages []string
	for _, m := range res.Responses {
		switch {
		case len(m.Fields) > 0:
			r.Items = append(r.Items, commandItem{Parameters: parameters(m.Fields)})
		case res.Failed:
			messages = append(messages, m.Line())
		}
	}
	typ, _ := cmd.Param("TYPE")
	listsHandles := len(typ.Values) == 1 && typ.Values[0] == "HANDLE"
	listsAllOfConn := len(typ.Values) == 1 && typ.Values[0] == "ALL" && cmd.Noun == "CONN"
	if listsHandles || listsAllOfConn {
		r.Items = nest(r.Items)
	}
	if res.Failed {
		r.Items = append(r.Items, commandItem{CompCode: r.CompCode, Reason: reason, Message: messages})
	}
	if len(r.Items) == 0 {
		r.Items = append(r.Items, commandItem{})
	}
	return r
}

// parameters converts an object's attributes to JSON, with lower-case keys and unquoted numbers.
func parameters(fields []mqsc.Field) map[string]any {
	out := make(map[string]any, len(fields))
	for _, f := range fields {
		key, value := strings.ToLower(f.Key), any(nil)
		switch a := object.Lookup(f.Key); {
		case f.Bare && a != nil && a.Keyword != f.Key:
			key, value = strings.ToLower(a.Keyword), "NO"
		case f.Bare:
			value = "YES"
		case (a != nil && a.Type == object.List) || len(f.Values) > 1:
			list := make([]any, 0, len(f.Values))
			for _, v := range f.Values {
				list = append(list, scalar(a, v))
			}
			value = list
		default:
			value = scalar(a, f.Values[0])
		}
		out[key] = value
	}
	return out
}

func scalar(a *object.Attr, v string) any {
	if a != nil && (a.Type == object.Int || a.Type == object.Pair) {
		if n, err := strconv.ParseInt(v, 10, 64); err == nil {
			return json.Number(strconv.FormatInt(n, 10))
		}
	}
	return v
}

// parentKeys are the attributes that the handles of one queue or connection share.
var parentKeys = []string{"queue", "conn", "extconn", "type"}

// nest puts the handles of one queue or connection into one item, under "objects".
func nest(items []commandItem) []commandItem {
	var out []commandItem
	index := map[any]int{}
	for _, item := range items {
		p := item.Parameters
		key := p["queue"]
		if p["conn"] != nil {
			key = p["conn"]
		}
		at, seen := index[key]
		if !seen {
			at = len(out)
			index[key] = at
			parent := map[string]any{}
			for _, k := range parentKeys {
				if p[k] != nil {
					parent[k] = p[k]
				}
			}
			if p["type"] == "CONN" {
				parent = p
			}
			parent["objects"] = []map[string]any{}
			out = append(out, commandItem{Parameters: parent})
		}
		if p["type"] == "CONN" {
			continue
		}
		for _, k := range parentKeys {
			delete(p, k)
		}
		objects, _ := out[at].Parameters["objects"].([]map[string]any)
		out[at].Parameters["objects"] = append(objects, p)
	}
	return out
}
