package sample

import (
	"slices"
)

// Attribute is one name that a formula may use. The table of attributes drives
// check, evaluation, `situationd attributes` and docs/reference/attributes.md.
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
	// Bit stands for the attribute in a mask of its table's attributes.
	Bit uint64 `json:"-"`

	number func(*Loaded) int
	text   func(*Loaded) string
}

// counters are the attributes that only grow, until a restart sets them back.
var counters = []string{"GETS", "PUTS", "MSGS", "BATCHES", "BYTSSENT", "BYTSRCVD"}

// IsCounter reports whether the attribute only grows.
func (a *Attribute) IsCounter() bool {
	return a.Group != GroupProbe && slices.Contains(counters, a.Name)
}

// Gauges returns the bits of the attributes that are no counters.
func (t *Table) Gauges() (bits uint64) {
	for i := range t.List {
		if !t.List[i].IsCounter() {
			bits |= t.List[i].Bit
		}
	}
	return bits
}

// Table lists the attributes of one group.
type Table struct {
	keywordBits uint64 // bits of the attributes whose text is one of a few values
	Group       Group
	List        []Attribute
	index       map[string]*Attribute
	// UsesValues is set if the group has no attribute struct of its own, so that Row.Env has the type Values.
	UsesValues bool
}

// TableOf returns the table of a group. The zero Group means queues.
func TableOf(g Group) *Table {
	switch g {
	case GroupChannel:
		return ChannelTable
	case GroupQMgr:
		return QMgrTable
	case GroupListener:
		return listenerTable
	case GroupProcess:
		return processTable
	case GroupProbe:
		return ProbeTable
	case GroupHost:
		return HostTable
	case GroupQueue:
	}
	return QueueTable
}

// newTable builds a table. Each attribute gets one bit of a uint64, so a table has at most 64 attributes.
func newTable(g Group, list []Attribute) *Table {
	t := &Table{Group: g, List: list, index: make(map[string]*Attribute, len(list))}
	for i := range list {
		list[i].Group, list[i].Bit = g, 1<<i
		if list[i].Values == nil {
			list[i].Values = []string{}
		}
		if list[i].Connect == nil {
			list[i].Connect = Ways()
		}
		if list[i].text != nil && len(list[i].Values) > 0 {
			t.keywordBits |= list[i].Bit
		}
		t.index[list[i].Name] = &list[i]
	}
	return t
}

// The values of Attribute.Type.
const (
	TypeNumber = "number"
	TypeText   = "text"
)

// The values of Attribute.Command for queues.
const (
	fromQueue   = "DISPLAY QUEUE"
	fromStatus  = "DISPLAY QSTATUS TYPE(QUEUE)"
	fromHandles = "DISPLAY QSTATUS TYPE(HANDLE)"
	fromConns   = "DISPLAY CONN"
	fromCluster = "DISPLAY QCLUSTER"
	fromPeers   = "the other daemons"
	fromEngine  = "the embedded engine"
)

// AttributeTable lists every name that a formula over a group may use, in the
// order of the documentation. The caller owns the slice.
func AttributeTable(g Group) []Attribute { return slices.Clone(TableOf(g).List) }

// Lookup returns the attribute with a name, or nil.
func (t *Table) Lookup(name string) *Attribute { return t.index[name] }

// Names returns the names of all attributes, in the order of the table.
func (t *Table) Names() []string {
	out := make([]string, len(t.List))
	for i := range t.List {
		out[i] = t.List[i].Name
	}
	return out
}

// Select returns the attributes whose bits are set in a mask, in the order of the table.
func (t *Table) Select(mask uint64) []*Attribute {
	var out []*Attribute
	for i := range t.List {
		if mask&t.List[i].Bit != 0 {
			out = append(out, &t.List[i])
		}
	}
	return out
}

// Bits returns the bit mask of the named attributes.
func (t *Table) Bits(names ...string) (uses uint64) {
	for _, name := range names {
		uses |= t.Lookup(name).Bit
	}
	return uses
}

// Ways lists the ways to connect to a queue manager: the values of the key connect in the configuration file. The
// first two are for the embedded engine, the others for IBM MQ.
func Ways() []string { return []string{"hosted", "local", "mqi", "runmqsc", "mqweb"} }

// embeddedConnections lists the values of connect for the embedded engine.
var embeddedConnections = Ways()[:2]

// ibmConnections lists the values of connect for IBM MQ.
var ibmConnections = Ways()[2:]

// AvailableOnIBMMQ reports whether IBM MQ provides an attribute, and not only the embedded engine.
func AvailableOnIBMMQ(a *Attribute) bool { return slices.Contains(a.Connect, ibmConnections[0]) }

const fromSamples = "earlier samples"

// functions describes the functions of formulas, for the documentation.
var functions = []struct {
	Attribute
	groups []Group // nil for all
}{
	{Attribute{Name: `READERS("PATTERN")`, Unit: "handles", Command: fromHandles, Doc: "readers of the queue whose APPLTAG matches; unknown if IPPROCS is unknown"}, []Group{GroupQueue}},
	{Attribute{Name: "percent(PART, WHOLE)", Unit: "percent", Command: "the formula", Doc: "PART as a percentage of WHOLE"}, nil},
	{Attribute{Name: "known(NAME)", Type: "condition", Command: "the formula", Doc: "whether the attribute has a value"}, nil},
	{Attribute{Name: `SITUATION("NAME")`, Type: "condition", Command: "the daemon", Doc: "whether the named situation is open for this object, or for any object if it does not watch this one; false if it is disabled or runs elsewhere"}, nil},
	{Attribute{Name: "HOST.CPU, HOST.MEMORY, HOST.DISK", Unit: "percent", Command: "the daemon's host", Doc: "use of the host's processors, its memory, and the disk of situationd's own folder; for MQ's disks, use QMFSUSE"}, AllGroups()[:6]}, // a host item has these as attributes
	{Attribute{Name: `PROCESSES("PATTERN")`, Unit: "processes", Command: "the daemon's host", Doc: "processes whose program or command line matches"}, nil},
	{Attribute{Name: `PROBE("NAME")`, Type: "condition", Command: "the daemon", Doc: "whether the last run of the named probe succeeded"}, nil},
	{Attribute{Name: "CHANGE(NAME)", Command: fromSamples, Doc: "change since the last scheduled sample; unknown if a counter such as MSGS has fallen"}, nil},
	{Attribute{Name: `CHANGE(NAME, "10m")`, Command: fromSamples, Doc: "change within that period"}, nil},
	{Attribute{Name: "PCTCHANGE(NAME)", Unit: "percent", Command: fromSamples, Doc: "like CHANGE, but as a percentage of the earlier value; it also takes a period"}, nil},
	{Attribute{Name: "GETRATE", Unit: "messages a second", Command: fromSamples, Connect: embeddedConnections, Doc: "rate of gets since the last sample"}, []Group{GroupQueue}},
	{Attribute{Name: "PUTRATE", Unit: "messages a second", Command: fromSamples, Connect: embeddedConnections, Doc: "rate of puts since the last sample"}, []Group{GroupQueue}},
	{Attribute{Name: `AVG(NAME, "5m")`, Command: fromSamples, Doc: "average of the samples in that period"}, nil},
	{Attribute{Name: `MIN(NAME, "5m")`, Command: fromSamples, Doc: "least value among the samples in that period"}, nil},
	{Attribute{Name: `MAX(NAME, "5m")`, Command: fromSamples, Doc: "greatest value among the samples in that period"}, nil},
}

// FunctionTable lists the functions of formulas over a group, described like attributes:
// the name is an example call. The caller owns the slice.
func FunctionTable(g Group) []Attribute {
	var out []Attribute
	for _, f := range functions {
		if f.groups != nil && !slices.Contains(f.groups, g) {
			continue
		}
		a := f.Attribute
		a.Group, a.Values = g, []string{}
		if a.Type == "" {
			a.Type = TypeNumber
		}
		if a.Connect == nil {
			a.Connect = Ways()
		}
		out = append(out, a)
	}
	return out
}

// AttributeStruct returns the struct whose fields are the attributes of the group.
func (t *Table) AttributeStruct() any {
	switch t.Group {
	case GroupChannel:
		return ChannelAttributes{}
	case GroupQMgr:
		return QMgrAttributes{}
	default:
	}
	return Attributes{}
}
