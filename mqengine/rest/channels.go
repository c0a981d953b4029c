package rest

import (
	"net/http"
	"slices"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// channelTypes pairs the API's channel types with those of MQSC. Like mqweb, the API omits client channels.
var channelTypes = []string{"sender", "SDR", "receiver", "RCVR", "clusterSender", "CLUSSDR", "clusterReceiver", "CLUSRCVR"}

// channels handles the channel resource of version 1.
func (s *Server) channels(c *call) *fault {
	if c.r.Method != http.MethodGet {
		return errMethod
	}
	name, query := c.r.URL.Query().Get("name"), c.r.URL.Query()
	if len(c.path) == 5 {
		name = c.path[4]
	}
	if name == "" {
		name = "*"
	}
	found, f := s.display(c, c.path[2], "DISPLAY CHANNEL("+mqsc.Quote(name)+") ALL")
	if f != nil {
		return f
	}
	states := map[string][]mqsc.Field{}
	if query.Get("status") != "" {
		rows, f := s.display(c, c.path[2], "DISPLAY CHSTATUS("+mqsc.Quote(name)+") ALL")
		if f != nil {
			return f
		}
		for _, r := range rows {
			states[value(r.Fields, "CHANNEL")] = r.Fields
		}
	}
	list := []any{}
	for _, r := range found {
		i := slices.Index(channelTypes, value(r.Fields, "CHLTYPE"))
		wantsOneType := query.Get("type") != "" && query.Get("type") != "all"
		if i < 0 || (wantsOneType && query.Get("type") != channelTypes[i-1]) {
			continue
		}
		list = append(list, channelObject(r.Fields, channelTypes[i-1], states[value(r.Fields, "CHANNEL")], query.Get("attributes"), query.Get("status")))
	}
	if len(c.path) == 5 && len(list) == 0 {
		return &fault{status: http.StatusNotFound, id: "MQWB0102E", text: "There is no message channel " + name + ".", reason: mqi.MQRCCF_CHANNEL_NOT_FOUND}
	}
	writeJSON(c.w, http.StatusOK, map[string]any{"channel": list})
	return nil
}

func channelObject(fields []mqsc.Field, kind string, status []mqsc.Field, attributes, wanted string) map[string]any {
	own := map[string]any{}
	if kind != "receiver" {
		own["connection"] = connections(value(fields, "CONNAME"))
	}
	if kind == "sender" {
		own["transmissionQueueName"] = value(fields, "XMITQ")
	}
	if strings.HasPrefix(kind, "cluster") {
		own["clusterName"], own["clusterNamelist"] = value(fields, "CLUSTER"), value(fields, "CLUSNL")
	}
	one := map[string]any{"name": value(fields, "CHANNEL"), "type": kind}
	if len(own) > 0 {
		one[kind] = own
	}
	for path, v := range map[string]any{
		"general.description": value(fields, "DESCR"), "timestamps.altered": timestamp(fields, "ALTDATE", "ALTTIME"),
	} {
		if selected(attributes, path) {
			setPath(one, path, v)
		}
	}
	if wanted == "" {
		return one
	}
	state := "inactive"
	if status != nil {
		state = strings.ToLower(value(status, "STATUS"))
	}
	one["currentStatus"] = []any{}
	if status != nil {
		one["currentStatus"] = []any{map[string]any{"general": map[string]any{"state": state}}}
	}
	return one
}

// connections splits CONNAME, a list of host(port).
func connections(conname string) []any {
	list := []any{}
	for c := range strings.SplitSeq(conname, ",") {
		host, port, ok := strings.Cut(strings.TrimSpace(c), "(")
		switch {
		case host == "":
		case ok:
			list = append(list, map[string]any{"host": host, "port": count(strings.TrimSuffix(port, ")"))})
		default:
			list = append(list, map[string]any{"host": host})
		}
	}
	return list
}

// subscriptions handles the subscription resource of version 1. The list is always empty.
func (s *Server) subscriptions(c *call) *fault {
	if f := s.checkLocal(c.path[2]); f != nil {
		return f
	}
	if c.r.Method != http.MethodGet {
		return errMethod
	}
	writeJSON(c.w, http.StatusOK, map[string]any{"subscription": []any{}})
	return nil
}
