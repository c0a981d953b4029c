package sample

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Values is the Env of a row for a listener, a process, an item of a probe or a host. The
// attributes are in the order of their table.
type Values struct {
	table   *Table
	numbers []int
	texts   []string
}

// valueTable makes the table of a group whose rows have Values.
func valueTable(g Group, list []Attribute) *Table {
	for i := range list {
		if list[i].Type == TypeText {
			list[i].text = func(l *Loaded) string { return l.values.texts[i] }
		} else {
			list[i].Type = TypeNumber
			list[i].number = func(l *Loaded) int { return l.values.numbers[i] }
		}
	}
	t := newTable(g, list)
	t.UsesValues = true
	return t
}

const (
	fromListener = "DISPLAY LISTENER"
	fromLsStatus = "DISPLAY LSSTATUS"
	fromHost     = "the daemon's host"
	fromProbe    = "the probe"
)

func qmgrAttribute() Attribute {
	return Attribute{Name: "QMGR", Type: TypeText, Command: "the configuration file", Doc: "name of the queue manager"}
}

var listenerTable = valueTable(GroupListener, []Attribute{
	{Name: "LISTENER", Type: TypeText, Command: fromListener, Doc: "name of the listener"},
	qmgrAttribute(),
	{Name: "STATUS", Type: TypeText, Command: fromLsStatus, Doc: "status of the listener", Values: []string{"STOPPED", "STARTING", "RUNNING", "STOPPING"}},
	{Name: "CONTROL", Type: TypeText, Command: fromListener, Doc: "whether the listener starts and stops with the queue manager", Values: []string{"MANUAL", "QMGR", "STARTONLY"}},
	{Name: "TRPTYPE", Type: TypeText, Command: fromListener, Doc: "transport protocol"},
	{Name: "IPADDR", Type: TypeText, Command: fromListener, Doc: "address on which the listener accepts connections; empty for all"},
	{Name: "PORT", Command: fromListener, Doc: "port on which the listener accepts connections"},
	{Name: "DESCR", Type: TypeText, Command: fromListener, Doc: "the description in the definition"},
})

var processTable = valueTable(GroupProcess, []Attribute{
	{Name: "PROCESS", Type: TypeText, Command: fromHost, Doc: "the name or pattern that the rule watches"},
	qmgrAttribute(),
	{Name: "COUNT", Unit: "processes", Command: fromHost, Doc: "processes whose program or command line matches; 0 if none runs"},
	{Name: "UPTIME", Unit: "seconds", Command: fromHost, Doc: "time since the newest matching process started; no value if none runs"},
	{Name: "MEMORY", Unit: "megabytes", Command: fromHost, Doc: "memory of all matching processes"},
})

// HostTable has the attributes of the daemon's host.
var HostTable = valueTable(GroupHost, []Attribute{
	{Name: "HOST", Type: TypeText, Command: fromHost, Doc: "name of the daemon's host"},
	qmgrAttribute(),
	{Name: "CPU", Unit: "percent", Command: fromHost, Doc: "processor time in use"},
	{Name: "MEMORY", Unit: "percent", Command: fromHost, Doc: "memory in use"},
	{Name: "DISK", Unit: "percent", Command: fromHost, Doc: "space in use on the disk of situationd's own folder"},
})

// probeAttributes returns the attributes that every probe has.
func probeAttributes() []Attribute {
	return []Attribute{
		{Name: "PROBE", Type: TypeText, Command: fromProbe, Doc: "name of the probe"},
		qmgrAttribute(),
		{Name: "ITEM", Type: TypeText, Command: fromProbe, Doc: "name of the item, as the probe's program prints it; empty for a probe without items"},
		{Name: "RESULT", Type: TypeText, Command: fromProbe, Doc: "result of the probe's last run", Values: []string{"OK", "FAILED"}},
		{Name: "TIME", Unit: "milliseconds", Command: fromProbe, Doc: "duration of the probe's last run"},
	}
}

// ProbeTable has the attributes that all probes share. See also NewProbeTable.
var ProbeTable = valueTable(GroupProbe, probeAttributes())

// CompatibleWith reports whether formulas compiled for one table can read the rows of another. That is true
// for two loads of the same probe with equal attributes.
func (t *Table) CompatibleWith(o *Table) bool {
	if t == o {
		return true
	}
	return t.Group == GroupProbe && o.Group == GroupProbe && slices.EqualFunc(t.List, o.List, func(a, b Attribute) bool { return a.Name == b.Name && a.Type == b.Type })
}

// NewRow makes a row. Attributes without a value, or with one of another type, are missing.
func (t *Table) NewRow(item Item, values map[string]any) Row {
	v := Values{table: t, numbers: make([]int, len(t.List)), texts: make([]string, len(t.List))}
	row := Row{Queue: item.String()}
	for i := range t.List {
		a, ok := &t.List[i], false
		if a.Type == TypeText {
			v.texts[i], ok = asText(values[a.Name])
		} else {
			v.numbers[i], ok = asNumber(values[a.Name])
		}
		if !ok {
			row.Missing = append(row.Missing, a.Name)
		}
	}
	row.Env = v
	return row
}

// NewRow builds the row of a listener, a process or a host. values maps attribute names to texts
// and numbers; an absent attribute is unknown.
func NewRow(g Group, name string, values map[string]any) Row {
	return TableOf(g).NewRow(Item{g, name}, values)
}

func asText(v any) (string, bool) {
	switch v := v.(type) {
	case string:
		return v, true
	case json.Number:
		return v.String(), true
	case int:
		return strconv.Itoa(v), true
	case bool:
		return strconv.FormatBool(v), true
	}
	return "", false
}

// asNumber converts a value to an int, rounding if necessary.
func asNumber(v any) (int, bool) {
	switch v := v.(type) {
	case int:
		return v, true
	case float64:
		if math.IsNaN(v) || math.Abs(v) > 1e15 {
			return 0, false
		}
		return int(math.Round(v)), true
	case json.Number:
		f, err := v.Float64()
		if err != nil {
			return 0, false
		}
		return asNumber(f)
	case string:
		n, err := strconv.Atoi(strings.TrimSpace(v))
		return n, err == nil
	case bool:
		return map[bool]int{true: 1}[v], true
	}
	return 0, false
}

// Map returns the values of a row by attribute, for JSON output. A missing value is nil.
func (v Values) Map(row *Row) map[string]any {
	out := make(map[string]any, len(v.table.List))
	for i := range v.table.List {
		switch a := &v.table.List[i]; {
		case slices.Contains(row.Missing, a.Name):
			out[a.Name] = nil
		case a.Type == TypeText:
			out[a.Name] = v.texts[i]
		default:
			out[a.Name] = v.numbers[i]
		}
	}
	return out
}

// DeclaredAttributes returns the attributes that a probe's definition declares for its items.
func (t *Table) DeclaredAttributes() []string {
	var out []string
	for i := range t.List[len(ProbeTable.List):] {
		a := &t.List[len(ProbeTable.List)+i]
		if a.Type == TypeText {
			out = append(out, a.Name+":text")
		} else {
			out = append(out, a.Name)
		}
	}
	return out
}

// NewProbeTable returns the table of a probe with the declared attributes.
func NewProbeTable(declared []string) *Table {
	list := probeAttributes()
	for _, s := range declared {
		name, isText := strings.CutSuffix(s, ":text")
		a := Attribute{Name: name, Command: fromProbe, Doc: "as the probe prints it"}
		if isText {
			a.Type = TypeText
		}
		list = append(list, a)
	}
	return valueTable(GroupProbe, list)
}
