package rest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/mqengine/mqsc"
)

// member maps one attribute of the queue resource between its JSON path and its MQSC keyword. words lists
// pairs of a JSON value and its MQSC value. The JSON values "true" and "false" are encoded as booleans.
type member struct {
	object, name string
	keyword      string
	words        []string
	number       bool
}

func (m *member) path() string { return m.object + "." + m.name }

// Value pairs for member.words: JSON first, MQSC second.
var (
	inhibited  = []string{"true", "DISABLED", "false", "ENABLED"}
	enabled    = []string{"true", "ENABLED", "false", "DISABLED"}
	yesNo      = []string{"true", "YES", "false", "NO"}
	collecting = []string{"asQmgr", "QMGR", "off", "OFF", "on", "ON", "low", "LOW", "medium", "MEDIUM", "high", "HIGH"}
)

func number(object, name, keyword string) member {
	return member{object: object, name: name, keyword: keyword, number: true}
}

func text(object, name, keyword string) member {
	return member{object: object, name: name, keyword: keyword}
}

func words(object, name, keyword string, pairs ...string) member {
	return member{object: object, name: name, keyword: keyword, words: pairs}
}

// queueMembers are the attributes of a queue in version 1 of the API.
var queueMembers = []member{
	text("remote", "queueName", "RNAME"), text("remote", "qmgrName", "RQMNAME"), text("remote", "transmissionQueueName", "XMITQ"),
	text("alias", "targetName", "TARGET"), words("alias", "targetType", "TARGTYPE", "queue", "QUEUE", "topic", "TOPIC"),
	words("model", "type", "DEFTYPE", "permanentDynamic", "PERMDYN", "temporaryDynamic", "TEMPDYN"),
	text("cluster", "name", "CLUSTER"), text("cluster", "namelist", "CLUSNL"), number("cluster", "workloadPriority", "CLWLPRTY"),
	number("cluster", "workloadRank", "CLWLRANK"), words("cluster", "workloadQueueUse", "CLWLUSEQ", "asQmgr", "QMGR", "any", "ANY", "local", "LOCAL"),
	text("cluster", "transmissionQueueForChannelName", "CLCHNAME"),
	text("general", "description", "DESCR"), words("general", "inhibitPut", "PUT", inhibited...), words("general", "inhibitGet", "GET", inhibited...),
	words("general", "isTransmissionQueue", "USAGE", "true", "XMITQ", "false", "NORMAL"),
	number("storage", "maximumDepth", "MAXDEPTH"), number("storage", "maximumMessageLength", "MAXMSGL"),
	words("storage", "messageDeliverySequence", "MSGDLVSQ", "priority", "PRIORITY", "fifo", "FIFO"),
	words("storage", "nonPersistentMessageClass", "NPMCLASS", "normal", "NORMAL", "high", "HIGH"),
	words("trigger", "enabled", "TRIGGER", "true", "TRIGGER", "false", "NOTRIGGER"),
	words("trigger", "type", "TRIGTYPE", "first", "FIRST", "every", "EVERY", "depth", "DEPTH", "none", "NONE"),
	number("trigger", "depth", "TRIGDPTH"), number("trigger", "messagePriority", "TRIGMPRI"), text("trigger", "data", "TRIGDATA"),
	text("trigger", "initiationQueueName", "INITQ"), text("trigger", "processName", "PROCESS"),
	words("extended", "allowSharedInput", "SHARE", "true", "SHARE", "false", "NOSHARE"),
	words("extended", "hardenGetBackout", "HARDENBO", "true", "HARDENBO", "false", "NOHARDENBO"),
	words("extended", "supportDistributionLists", "DISTL", yesNo...), text("extended", "backoutRequeueQueueName", "BOQNAME"),
	number("extended", "backoutThreshold", "BOTHRESH"), text("extended", "custom", "CUSTOM"),
	words("extended", "enableMediaImageOperations", "IMGRCOVQ", "asQmgr", "QMGR", "yes", "YES", "no", "NO"),
	words("applicationDefaults", "clusterBind", "DEFBIND", "onOpen", "OPEN", "notFixed", "NOTFIXED", "onGroup", "GROUP"),
	words("applicationDefaults", "messagePersistence", "DEFPSIST", "persistent", "YES", "nonPersistent", "NO"),
	number("applicationDefaults", "messagePriority", "DEFPRTY"),
	words("applicationDefaults", "messagePropertyControl", "PROPCTL", "compatible", "COMPAT", "all", "ALL", "force", "FORCE", "none", "NONE", "version6Compatible", "V6COMPAT"),
	words("applicationDefaults", "putResponse", "DEFPRESP", "synchronous", "SYNC", "asynchronous", "ASYNC"),
	words("applicationDefaults", "readAhead", "DEFREADA", "no", "NO", "yes", "YES", "disabled", "DISABLED"),
	words("applicationDefaults", "sharedInput", "DEFSOPT", "true", "SHARED", "false", "EXCL"),
	words("dataCollection", "accounting", "ACCTQ", collecting...), words("dataCollection", "monitoring", "MONQ", collecting...),
	words("dataCollection", "statistics", "STATQ", collecting...),
	words("events.depth", "fullEnabled", "QDPMAXEV", enabled...), words("events.depth", "highEnabled", "QDPHIEV", enabled...),
	words("events.depth", "lowEnabled", "QDPLOEV", enabled...), number("events.depth", "highPercentage", "QDEPTHHI"), number("events.depth", "lowPercentage", "QDEPTHLO"),
	number("events.serviceInterval", "duration", "QSVCINT"),
	words("events.serviceInterval", "highEnabled", "QSVCIEV", "true", "HIGH", "false", "NONE", "false", "OK"),
	words("events.serviceInterval", "okEnabled", "QSVCIEV", "true", "OK", "false", "NONE", "false", "HIGH"),
}

// json returns the attribute's JSON value from the fields of a reply, or nil if it is absent.
func (m *member) json(fields []mqsc.Field) any {
	for _, f := range fields {
		value := f.Key // a bare keyword is its own value
		if !f.Bare {
			if f.Key != m.keyword {
				continue
			}
			value = f.Values[0]
		}
		if m.words == nil && f.Bare {
			continue
		}
		if i := slices.Index(m.words, value); i > 0 {
			if b, err := strconv.ParseBool(m.words[i-1]); err == nil {
				return b
			}
			return m.words[i-1]
		}
		if f.Bare {
			continue
		}
		if m.number {
			return json.Number(value)
		}
		return value
	}
	return nil
}

// param converts a JSON value to a parameter of DEFINE or ALTER.
func (m *member) param(value any) (mqsc.Param, error) {
	given := fmt.Sprint(value)
	if m.words == nil {
		return mqsc.Param{Keyword: m.keyword, Values: []string{given}}, nil
	}
	for i := 0; i < len(m.words); i += 2 {
		if m.words[i] != given {
			continue
		}
		word := m.words[i+1]
		if word == m.keyword || word == "NO"+m.keyword {
			return mqsc.Param{Keyword: word}, nil
		}
		return mqsc.Param{Keyword: m.keyword, Values: []string{word}}, nil
	}
	return mqsc.Param{}, fmt.Errorf("%s is %s, not %v", m.path(), strings.Join(jsonValues(m.words), ", "), value)
}

func jsonValues(list []string) []string {
	var out []string
	for i := 0; i < len(list); i += 2 {
		if !slices.Contains(out, list[i]) {
			out = append(out, list[i])
		}
	}
	return out
}

// setPath sets the value at a dotted path and creates missing objects along it.
func setPath(into map[string]any, path string, value any) {
	parts := strings.Split(path, ".")
	for _, p := range parts[:len(parts)-1] {
		next, ok := into[p].(map[string]any)
		if !ok {
			next = map[string]any{}
			into[p] = next
		}
		into = next
	}
	into[parts[len(parts)-1]] = value
}

// selected reports whether a query such as attributes=general,storage.maximumDepth includes path.
func selected(query, path string) bool {
	for q := range strings.SplitSeq(query, ",") {
		isParent := q != "" && strings.HasPrefix(path, q+".")
		if q == "*" || q == path || isParent {
			return true
		}
	}
	return false
}

// value returns the first value of a field, or "" if the field is absent.
func value(fields []mqsc.Field, key string) string {
	for _, f := range fields {
		if f.Key == key && len(f.Values) > 0 {
			return f.Values[0]
		}
	}
	return ""
}

// timestamp converts an MQSC date and time in the host's zone to the API's UTC format.
func timestamp(fields []mqsc.Field, date, clock string) any {
	t, err := time.ParseInLocation("2006-01-02 15.04.05", value(fields, date)+" "+value(fields, clock), time.Local)
	if err != nil {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05.000Z")
}
