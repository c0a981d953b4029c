package situations

import (
	"slices"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Attribute is one name that a formula may use. The table of attributes drives
// check, evaluation, `situationd attributes` and docs/rules.md.
type Attribute struct {
	Name string `json:"name"`
	// Type is "number" or "text".
	Type string `json:"type"`
	// Unit is the unit of a number, such as messages, seconds or bytes. It may be empty.
	Unit string `json:"unit"`
	// Values lists the possible values of a text; empty if any text is possible.
	Values []string `json:"values"`
	// Command is the MQSC command that returns the attribute.
	Command string `json:"command"`
	// Monitoring is set if the attribute has a value only while MONQ or MONCHL is on.
	Monitoring bool   `json:"monitoring"`
	Doc        string `json:"doc"`
	Group      Group  `json:"group"`
	// Connect lists the kinds of connection that provide the attribute; see Ways.
	Connect []string `json:"connect"`

	number func(*evaluation) int
	text   func(*evaluation) string
	bit    uint64
}

// attributeTable lists the attributes of one group.
type attributeTable struct {
	keywordBits uint64 // bits of the attributes whose text is one of a few values
	group       Group
	list        []Attribute
	index       map[string]*Attribute
	// usesValues is set if the group has no attribute struct of its own, so that Row.Env has the type Values.
	usesValues bool
}

// tableOf returns the table of a group. The zero Group means queues.
func tableOf(g Group) *attributeTable {
	switch g {
	case GroupChannel:
		return channelTable
	case GroupQMgr:
		return qmgrTable
	case GroupListener:
		return listenerTable
	case GroupProcess:
		return processTable
	case GroupProbe:
		return probeTable
	case GroupHost:
		return hostTable
	case GroupQueue:
	}
	return queueTable
}

// newTable builds a table. Each attribute gets one bit of a uint64, so a table has at most 64 attributes.
func newTable(g Group, list []Attribute) *attributeTable {
	t := &attributeTable{group: g, list: list, index: make(map[string]*Attribute, len(list))}
	for i := range list {
		list[i].Group, list[i].bit = g, 1<<i
		if list[i].Values == nil {
			list[i].Values = []string{}
		}
		if list[i].Connect == nil {
			list[i].Connect = Ways()
		}
		if list[i].text != nil && len(list[i].Values) > 0 {
			t.keywordBits |= list[i].bit
		}
		t.index[list[i].Name] = &list[i]
	}
	return t
}

const (
	typeNumber = "number"
	typeText   = "text"

	fromQueue   = "DISPLAY QUEUE"
	fromStatus  = "DISPLAY QSTATUS TYPE(QUEUE)"
	fromHandles = "DISPLAY QSTATUS TYPE(HANDLE)"
	fromCluster = "DISPLAY QCLUSTER"
	fromPeers   = "the other daemons"
	fromEngine  = "the embedded engine"
)

// AttributeTable lists every name that a formula over a group may use, in the
// order of the documentation. The caller owns the slice.
func AttributeTable(g Group) []Attribute { return slices.Clone(tableOf(g).list) }

func queueNumber(name, unit, command, doc string, get func(*Attributes) int) Attribute {
	return Attribute{Name: name, Type: typeNumber, Unit: unit, Command: command, Doc: doc,
		number: func(e *evaluation) int { return get(e.attrs) }}
}

// embeddedOnly marks a counter that only the embedded engine provides. IBM MQ has these counters
// too, but reading them resets them for every other monitor.
func embeddedOnly(a Attribute) Attribute {
	a.Connect = embeddedConnections
	return a
}

func needsMonitoring(a Attribute) Attribute {
	a.Monitoring = true
	return a
}

func queueText(name, command, doc string, get func(*Attributes) string, values ...string) Attribute {
	return Attribute{Name: name, Type: typeText, Command: command, Doc: doc, Values: values,
		text: func(e *evaluation) string { return get(e.attrs) }}
}

func otherInstancesCount(name, command, doc string, get func(*evaluation) int) Attribute {
	return Attribute{Name: name, Type: typeNumber, Unit: "instances", Command: command, Doc: doc, number: get}
}

// queueTable has the attributes of a queue.
var queueTable = newTable(GroupQueue, []Attribute{
	queueText("QUEUE", fromQueue, "name of the queue", func(a *Attributes) string { return a.QUEUE }),
	queueText("QMGR", fromQueue, "name of the queue manager", func(a *Attributes) string { return a.QMGR }),
	queueText("CLUSTER", fromQueue, "name of its cluster, empty if it is in none", func(a *Attributes) string { return a.CLUSTER }),
	queueText("TYPE", fromQueue, "kind of queue", func(a *Attributes) string { return a.TYPE }, "QLOCAL", "QALIAS", "QREMOTE"),
	queueText("DESCR", fromQueue, "its description", func(a *Attributes) string { return a.DESCR }),

	queueNumber("IPPROCS", "handles", fromHandles, "handles open for input, without the daemon's own", func(a *Attributes) int { return a.IPPROCS }),
	queueNumber("OPPROCS", "handles", fromHandles, "handles open for output, without the daemon's own", func(a *Attributes) int { return a.OPPROCS }),
	queueNumber("CURDEPTH", "messages", fromStatus, "messages on the queue, uncommitted puts included", func(a *Attributes) int { return a.CURDEPTH }),
	queueNumber("MAXDEPTH", "messages", fromQueue, "messages the queue can hold", func(a *Attributes) int { return a.MAXDEPTH }),
	queueNumber("MAXMSGL", "bytes", fromQueue, "length of the longest message", func(a *Attributes) int { return a.MAXMSGL }),
	queueNumber("UNCOM", "messages", fromStatus, "messages put or got and not yet committed", func(a *Attributes) int { return a.UNCOM }),
	needsMonitoring(queueNumber("MSGAGE", "seconds", fromStatus, "age of the oldest message", func(a *Attributes) int { return a.MSGAGE })),
	needsMonitoring(queueNumber("LGETAGE", "seconds", fromStatus, "time since the last get", func(a *Attributes) int { return a.LGETAGE })),
	needsMonitoring(queueNumber("LPUTAGE", "seconds", fromStatus, "time since the last put", func(a *Attributes) int { return a.LPUTAGE })),
	needsMonitoring(queueNumber("QTIME", "microseconds", fromStatus, "recent time of messages on the queue, rounded up to a tenth of a second", func(a *Attributes) int { return a.QTIME })),
	embeddedOnly(queueNumber("GETS", "messages", fromEngine, "messages got since the queue manager started", func(a *Attributes) int { return a.GETS })),
	embeddedOnly(queueNumber("PUTS", "messages", fromEngine, "messages put since the queue manager started", func(a *Attributes) int { return a.PUTS })),
	queueNumber("CLWLRANK", "", fromQueue, "rank of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLRANK }),
	queueNumber("CLWLPRTY", "", fromQueue, "priority of this instance, 0 to 9", func(a *Attributes) int { return a.CLWLPRTY }),
	queueNumber("DEFPRTY", "", fromQueue, "priority of messages put without one", func(a *Attributes) int { return a.DEFPRTY }),
	queueNumber("BOTHRESH", "", fromQueue, "backout threshold, 0 for none", func(a *Attributes) int { return a.BOTHRESH }),
	queueNumber("QDEPTHHI", "percent", fromQueue, "depth that counts as high, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHHI }),
	queueNumber("QDEPTHLO", "percent", fromQueue, "depth that counts as low, in percent of MAXDEPTH", func(a *Attributes) int { return a.QDEPTHLO }),

	queueText("PUT", fromQueue, "whether messages may be put", func(a *Attributes) string { return a.PUT }, "ENABLED", "DISABLED"),
	queueText("GET", fromQueue, "whether messages may be got", func(a *Attributes) string { return a.GET }, "ENABLED", "DISABLED"),
	queueText("TRIGGER", fromQueue, "whether the queue triggers", func(a *Attributes) string { return a.TRIGGER }, "YES", "NO"),
	queueText("SHARE", fromQueue, "whether several applications may read it", func(a *Attributes) string { return a.SHARE }, "YES", "NO"),
	queueText("CLWLUSEQ", fromQueue, "whether a put here may go to another instance", func(a *Attributes) string { return a.CLWLUSEQ }, "QMGR", "LOCAL", "ANY"),
	queueText("DEFBIND", fromQueue, "binding of puts that leave it open", func(a *Attributes) string { return a.DEFBIND }, "OPEN", "NOTFIXED", "GROUP"),
	queueText("DEFPSIST", fromQueue, "persistence of messages put without one", func(a *Attributes) string { return a.DEFPSIST }, "YES", "NO"),
	queueText("USAGE", fromQueue, "ordinary or transmission queue", func(a *Attributes) string { return a.USAGE }, "NORMAL", "XMITQ"),
	queueText("DEFTYPE", fromQueue, "how the queue was created", func(a *Attributes) string { return a.DEFTYPE }, "PREDEFINED", "TEMPDYN", "PERMDYN"),
	queueText("MONQ", fromQueue, "monitoring of the queue", func(a *Attributes) string { return a.MONQ }, "QMGR", "OFF", "LOW", "MEDIUM", "HIGH"),

	otherInstancesCount("READY_ELSEWHERE", fromCluster, "other instances that could take messages from here", (*evaluation).readyElsewhere),
	otherInstancesCount("READERS_ELSEWHERE", fromPeers, "applications that read the other instances, as their own daemons see it", (*evaluation).readersElsewhere),
})

// lookup returns the attribute with a name, or nil.
func (t *attributeTable) lookup(name string) *Attribute { return t.index[name] }

// attributesWithValue returns the attributes whose list of possible values contains the given one.
func (t *attributeTable) attributesWithValue(value string) []*Attribute {
	var out []*Attribute
	for i := range t.list {
		if slices.Contains(t.list[i].Values, value) {
			out = append(out, &t.list[i])
		}
	}
	return out
}

func (t *attributeTable) names() []string {
	out := make([]string, len(t.list))
	for i := range t.list {
		out[i] = t.list[i].Name
	}
	return out
}

// otherGroupWith returns another group that has an attribute of this name, for error messages.
func (t *attributeTable) otherGroupWith(name string) (Group, bool) {
	for _, g := range AllGroups() {
		if g != t.group && tableOf(g).lookup(name) != nil {
			return g, true
		}
	}
	return "", false
}

// unknownNameError returns the error message for a name that is not in the table, with a suggestion.
// upperName is the same name in capitals; the suggestion is based on it.
func (t *attributeTable) unknownNameError(upperName, name string) (message, help string) {
	message = name + " is not an attribute of " + t.group.noun()
	if g, ok := t.otherGroupWith(upperName); ok && upperName == name {
		message += "; it is one of " + g.noun()
	} else if n := yamlfile.Nearest(upperName, t.names()); n != "" {
		message += "; did you mean " + n + "?"
	}
	return message, "list them: situationd attributes " + string(t.group)
}
