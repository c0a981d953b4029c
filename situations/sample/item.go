package sample

import (
	"cmp"
	"reflect"
	"strings"
)

// Group is the kind of item that a situation watches, as in Tivoli; each has its own
// attributes.
type Group string

// The groups. Listeners, processes, probes and hosts carry no messages, so no action takes them out of the
// balancing.
const (
	GroupQueue    Group = "queue"
	GroupChannel  Group = "channel"
	GroupQMgr     Group = "qmgr"
	GroupListener Group = "listener"
	GroupProcess  Group = "process" // a process on the daemon's host
	GroupProbe    Group = "probe"
	GroupHost     Group = "host"
)

// Groups lists the groups of cluster objects, in the order of the documentation.
func Groups() []Group { return []Group{GroupQueue, GroupChannel, GroupQMgr} }

// AllGroups lists every group, in the order of the documentation.
func AllGroups() []Group {
	return append(Groups(), GroupListener, GroupProcess, GroupProbe, GroupHost)
}

// GroupIndex returns the group's index in arrays of length GroupCount. The order matches the sort order
// of the items' text forms.
func GroupIndex(g Group) int {
	switch g {
	case GroupChannel:
		return 1
	case GroupHost:
		return 2
	case GroupListener:
		return 3
	case GroupProbe:
		return 4
	case GroupProcess:
		return 5
	case GroupQMgr:
		return 6
	case GroupQueue:
	}
	return 0
}

// GroupCount is the number of groups.
const GroupCount = 7

// groupInfo has the names and examples that error messages use for a group.
type groupInfo struct {
	noun           string // name for one item, with its article
	exampleFormula string // example formula
	exampleCommand string // example MQSC command
	prefix         string // prefix of an item's text form, blank for queues
	leverVerbs     []string
	// stableAttributes lists the attributes that stay the same from sample to sample.
	stableAttributes []string
}

var groupInfos = [GroupCount]groupInfo{
	{"a queue", "IPPROCS == 0", `write: mqsc: "ALTER QLOCAL(${QUEUE}) DESCR('idle')"`, "", []string{"put", "rank", "priority"}, []string{"QUEUE", "QMGR", "CLUSTER"}},
	{"a channel", `STATUS == "RETRYING"`, `write: mqsc: "START CHANNEL(${CHANNEL})"`, "CHANNEL(", []string{"weight", "rank", "priority", "stop_channel"}, []string{"CHANNEL", "QMGR", "CLUSTER"}},
	{"a host", "CPU > 90", `write: mqsc: "DISPLAY QMSTATUS"`, "HOST(", nil, []string{"HOST", "QMGR"}},
	{"a listener", `STATUS != "RUNNING"`, `write: mqsc: "START LISTENER(${LISTENER})"`, "LISTENER(", nil, []string{"LISTENER", "QMGR"}},
	{"a probe", `RESULT == "FAILED"`, `write: mqsc: "DISPLAY QMSTATUS"`, "PROBE(", nil, []string{"PROBE", "ITEM", "QMGR"}},
	{"a process", "COUNT == 0", `write: mqsc: "DISPLAY QMSTATUS"`, "PROCESS(", nil, []string{"PROCESS", "QMGR"}},
	{"a queue manager", `CHINIT != "RUNNING"`, `write: mqsc: "START LISTENER('TCP')"`, "QMGR(", []string{"suspend"}, []string{"QMGR", "CLUSTER"}},
}

func (g Group) info() *groupInfo { return &groupInfos[GroupIndex(g)] }

// Noun returns the name for one item of the group, such as "a queue".
func Noun(g Group) string { return g.info().noun }

// ExampleFormula returns an example formula for error messages.
func ExampleFormula(g Group) string { return g.info().exampleFormula }

// ExampleCommand returns an example MQSC command for error messages.
func ExampleCommand(g Group) string { return g.info().exampleCommand }

// ExampleRow returns a row in which every attribute has a value, for testing texts.
func (t *Table) ExampleRow(name string) Row {
	value := func(a *Attribute) string {
		if len(a.Values) > 0 {
			return a.Values[0]
		}
		return name
	}
	item := Item{t.Group, name}
	if t.UsesValues {
		values := map[string]any{}
		for i := range t.List {
			if a := &t.List[i]; a.Type == TypeText {
				values[a.Name] = value(a)
			} else {
				values[a.Name] = 0
			}
		}
		return t.NewRow(item, values)
	}
	v := reflect.New(reflect.TypeOf(t.AttributeStruct())).Elem()
	for i := range t.List {
		if a := &t.List[i]; a.Type == TypeText {
			v.FieldByName(a.Name).SetString(value(a))
		}
	}
	return Row{Queue: item.String(), InstancesKnown: true, Env: v.Interface()}
}

// LeverVerbs returns the group's verbs whose change can be restored.
func LeverVerbs(g Group) []string { return g.info().leverVerbs }

// StableAttributes returns the group's attributes that stay the same from sample to sample.
func StableAttributes(g Group) []string { return g.info().stableAttributes }

// Item is the name of a watched queue, channel or queue manager.
type Item struct {
	Group Group
	Name  string
}

// QueueItem returns the item for a queue.
func QueueItem(name string) Item { return Item{GroupQueue, name} }

// ChannelItem returns the item for a channel.
func ChannelItem(name string) Item { return Item{GroupChannel, name} }

// QMgrItem returns the item for a queue manager.
func QMgrItem(name string) Item { return Item{GroupQMgr, name} }

// ParseItem reads the text form of an item.
func ParseItem(s string) Item {
	if !strings.HasSuffix(s, ")") {
		return Item{GroupQueue, s}
	}
	for _, g := range prefixedGroups {
		if name, ok := strings.CutPrefix(s, g.info().prefix); ok {
			return Item{g, name[:len(name)-1]}
		}
	}
	return Item{GroupQueue, s}
}

// prefixedGroups lists the groups whose items have a prefix in their text form.
var prefixedGroups = AllGroups()[1:]

// String returns the text form that keys, rows, operators' holds and rule tests use. A queue is its bare
// name; other items use MQSC notation, such as CHANNEL(TO.QM1) and QMGR(QM2). Queue names cannot contain
// parentheses, so the forms never collide.
func (i Item) String() string {
	if GroupIndex(i.Group) == 0 {
		return i.Name
	}
	return i.Group.info().prefix + i.Name + ")"
}

// Queue returns the name of a queue, or "" for another item. It is the key "queue" in JSON output.
func (i Item) Queue() string { return i.nameIfGroup(GroupQueue) }

// Channel is the name of a channel, empty for another item.
func (i Item) Channel() string { return i.nameIfGroup(GroupChannel) }

// Other returns the text form of the item, or "" for a queue, channel or queue manager. It is the
// key "item" in JSON output.
func (i Item) Other() string {
	switch i.Group {
	case GroupQueue, GroupChannel, GroupQMgr:
		return ""
	default:
		return i.String()
	}
}

func (i Item) nameIfGroup(g Group) string {
	if i.Group == g {
		return i.Name
	}
	return ""
}

// CompareItems orders items: queues first, then the others by their text forms.
func CompareItems(i Item, o Item) int {
	return cmp.Or(GroupIndex(i.Group)-GroupIndex(o.Group), strings.Compare(i.Name, o.Name))
}

// Item returns the item of the row.
func (r *Row) Item() Item { return ParseItem(r.Queue) }

// SplitProbeItem splits the name of a probe's item into the probe and the item. For other groups it
// returns the name unchanged.
func SplitProbeItem(item Item) (name, part string) {
	if item.Group != GroupProbe {
		return item.Name, ""
	}
	name, part, _ = strings.Cut(item.Name, "/")
	return name, part
}
