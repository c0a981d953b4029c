package rule

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
)

// Probe is a check that the daemon runs in addition to its samples. Immutable.
type Probe struct {
	Name string
	// Exactly one target is set: a URL that must answer with 2xx, a host and port that must accept a
	// connection, or a program that must exit with 0.
	HTTP    string
	TCP     string
	Command []string
	// Items is set if the program prints items, one JSON object on each line. With "once", each run is
	// one sample. With "stream", the program keeps running and prints sample after sample.
	Items   string
	Every   time.Duration
	Timeout time.Duration

	table *sample.Table // attributes of its items
}

// DeclareAttributes sets the attributes that the items of a probe have in addition to the common ones. A text
// attribute has the suffix :text.
func DeclareAttributes(p *Probe, declared []string) { p.table = sample.NewProbeTable(declared) }

// ItemTable returns the attributes of a probe's items.
func ItemTable(p *Probe) *sample.Table { return p.table }

// Row makes the row of an item of the probe; item is blank for a probe without items.
func (p *Probe) Row(item string, values map[string]any) sample.Row {
	name := p.Name
	if item != "" {
		name += "/" + item
	}
	table := p.table
	if table == nil { // not read from a file
		table = sample.ProbeTable
	}
	return table.NewRow(sample.Item{Group: sample.GroupProbe, Name: name}, values)
}

// FindProbe returns the probe with a name, or nil.
func FindProbe(rs *Set, name string) *Probe {
	for i := range rs.Probes {
		if rs.Probes[i].Name == name {
			return &rs.Probes[i]
		}
	}
	return nil
}

// ProbesOf returns the probes that the situations on a queue manager use.
func (rs *Set) ProbesOf(qmgr string) []Probe {
	var out []Probe
	for i := range rs.Probes {
		if slices.ContainsFunc(rs.Situations, func(s *Situation) bool {
			watched := WatchedGroup(&s.Watch) == sample.GroupProbe && WatchedProbe(&s.Watch) == rs.Probes[i].Name
			namesProbe := func(m formula.HostRef) bool { return m.Kind == "PROBE" && m.Arg == rs.Probes[i].Name }
			return s.Runs(qmgr) && (watched || slices.ContainsFunc(HostRefs(s), namesProbe))
		}) {
			out = append(out, rs.Probes[i])
		}
	}
	return out
}

// WatchedProbe returns the name of the watched probe.
func WatchedProbe(w *Watch) string {
	if len(w.Other.written) == 0 {
		return ""
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(w.Other.written[0], "!"), "/")
	return name
}

// probeYAML prints the watch of a probe in rule-file syntax.
func (w *Watch) probeYAML() string {
	name := WatchedProbe(w)
	var items []string
	for _, s := range w.Other.written {
		if bare, excluded := strings.CutPrefix(s, "!"); excluded {
			items = append(items, "!"+strings.TrimPrefix(bare, name+"/"))
		} else if s != name {
			items = append(items, strings.TrimPrefix(s, name+"/"))
		}
	}
	if len(items) == 0 {
		return "probe: " + yamlText(name)
	}
	list := NewNames(items...)
	return fmt.Sprintf("probe: %s, item: %s", yamlText(name), list.toYAML("*"))
}
