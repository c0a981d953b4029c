package situations

import (
	"slices"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Surroundings are measurements from outside the queue manager: the daemon's host and the probes.
// Immutable once it is passed on.
type Surroundings struct {
	Host      *Host     // nil: not measured
	Processes []Process // of the host; nil: not listed
	Probes    map[string]ProbeResult
}

// Host has the host's resource usage, in percent.
type Host struct{ CPU, Memory, Disk float64 }

// Process is one process of the host.
type Process struct {
	Name    string // program name, without the path
	Command string // with all arguments
	Memory  int64  // bytes
	Started time.Time
	// Script is the file name of the script, or the module, jar or class, that the program runs.
	Script string
	// Title is the name in the command line, if it differs from Name.
	Title string
}

// Matches reports whether a pattern covers one of the process's names, or its command line.
func (p *Process) Matches(pattern string) bool {
	return glob(pattern, p.Name) || glob(pattern, p.Command) || glob(pattern, p.Script) || glob(pattern, p.Title)
}

// ProbeResult is the latest outcome of a probe.
type ProbeResult struct {
	OK     bool
	Reason string // why it is not OK
}

// hostNames are the fields of HOST.
var hostNames = []string{"CPU", "MEMORY", "DISK"}

// hostRef is a formula's reference to a host or probe value. The value is the same for all items.
type hostRef struct {
	kind, arg string // HOST and CPU, PROCESSES and a pattern, PROBE and a name
	text      string // as written
}

// hostValue is the value of a hostRef at one sample.
type hostValue struct {
	value float64
	known bool
}

// lookup looks up the referenced value in the surroundings.
func (m *hostRef) lookup(s *Surroundings) (out hostValue) {
	if s == nil {
		return out
	}
	switch m.kind {
	case "HOST":
		if s.Host == nil {
			return out
		}
		return hostValue{map[string]float64{"CPU": s.Host.CPU, "MEMORY": s.Host.Memory, "DISK": s.Host.Disk}[m.arg], true}
	case "PROCESSES":
		for i := range s.Processes {
			if s.Processes[i].Matches(m.arg) {
				out.value++
			}
		}
		out.known = s.Processes != nil
	case "PROBE":
		result, known := s.Probes[m.arg]
		out.known = known
		if result.OK {
			out.value = 1
		}
	}
	return out
}

// hostRefs returns the host and probe values that the formula and the recovery use.
func (s *Situation) hostRefs() []hostRef {
	list := s.Formula.hostRefs
	if s.Recovery != nil {
		list = slices.Concat(list, s.Recovery.hostRefs)
	}
	return list
}

// readHostValues looks up the situation's host and probe values, once for all its items.
func (s *liveSituation) readHostValues(surroundings *Surroundings) {
	if len(s.usedHostRefs) == 0 {
		return
	}
	s.hostValues = s.hostValues[:0]
	for i := range s.usedHostRefs {
		s.hostValues = append(s.hostValues, s.usedHostRefs[i].lookup(surroundings))
	}
}

// compileHostRef compiles a host or probe value as a number.
func (c *compiler) compileHostRef(n ast.Node, kind, arg string) func(*evaluation) float64 {
	c.calculates = true
	i := len(c.hostRefs)
	c.hostRefs = append(c.hostRefs, hostRef{kind: kind, arg: arg, text: c.source(n)})
	return func(e *evaluation) float64 {
		if i >= len(e.hostValues) || !e.hostValues[i].known {
			e.failed = true
			return 0
		}
		return e.hostValues[i].value
	}
}

// compileHost compiles HOST.CPU; false if the node is something else.
func (c *compiler) compileHost(n ast.Node) (term, bool) {
	m, ok := n.(*ast.MemberNode)
	if !ok {
		return term{}, false
	}
	id, isName := m.Node.(*ast.IdentifierNode)
	property, isText := m.Property.(*ast.StringNode)
	if !isName || !isText || !strings.EqualFold(id.Value, "HOST") {
		return term{}, false
	}
	if id.Value != "HOST" || !slices.Contains(hostNames, property.Value) {
		c.fail(n, "unknown-attribute", "", "the host has HOST.%s", strings.Join(hostNames, ", HOST."))
		if upper := strings.ToUpper(property.Value); slices.Contains(hostNames, upper) {
			return c.suggest(n, "HOST."+upper), true
		}
		return term{}, true
	}
	return term{kind: kindFloat, float: c.compileHostRef(n, "HOST", property.Value)}, true
}

// compileProcesses compiles PROCESSES("pattern").
func (c *compiler) compileProcesses(n *ast.CallNode) term {
	pattern, ok := singleTextArgument(n)
	if !ok {
		return c.fail(n, "type", `for example: PROCESSES("orders*") == 0`, "PROCESSES needs one pattern of program names, in quotes")
	}
	value := c.compileHostRef(n, "PROCESSES", pattern)
	return intTerm(func(e *evaluation) int { return int(value(e)) })
}

// compileProbe compiles PROBE("name").
func (c *compiler) compileProbe(n *ast.CallNode) term {
	name, ok := singleTextArgument(n)
	if !ok {
		return c.fail(n, "type", `for example: not PROBE("health")`, "PROBE needs the name of one probe, in quotes")
	}
	value := c.compileHostRef(n, "PROBE", name)
	return c.recordComparison(n, term{kind: kindBool, boolean: func(e *evaluation) bool { return value(e) != 0 }})
}

func singleTextArgument(n *ast.CallNode) (string, bool) {
	if len(n.Arguments) != 1 {
		return "", false
	}
	text, ok := n.Arguments[0].(*ast.StringNode)
	if !ok || text.Value == "" {
		return "", false
	}
	return text.Value, true
}

// checkProbes rejects formulas that refer to an undefined probe.
func checkProbes(rs *RuleSet) {
	names := make([]string, len(rs.Probes))
	for i := range rs.Probes {
		names[i] = rs.Probes[i].Name
	}
	for _, s := range rs.Situations {
		if s.Formula == nil || s.formulaNode == nil {
			continue
		}
		for _, m := range s.hostRefs() {
			if m.kind != "PROBE" || slices.Contains(names, m.arg) || s.doc.GaveUp() {
				continue
			}
			hint := ""
			if similar := yamlfile.Nearest(m.arg, names); similar != "" {
				hint = "; did you mean " + similar + "?"
			}
			s.doc.Fail(s.doc.At(s.formulaNode), "name", `write at the top of the file: probes: [{name: `+m.arg+`, http: "http://127.0.0.1:8080/health"}]`,
				"no probe is called %s%s", m.arg, hint)
		}
	}
}
