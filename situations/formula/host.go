package formula

import "github.com/situationd/situationd/situations/sample"

// hostNames are the fields of HOST.
var hostNames = []string{"CPU", "MEMORY", "DISK"}

// HostRef is a formula's reference to a host or probe value. The value is the same for all items.
type HostRef struct {
	Kind, Arg string // HOST and CPU, PROCESSES and a pattern, PROBE and a name
	text      string // as written
}

// HostValue is the value of a HostRef at one sample.
type HostValue struct {
	value float64
	known bool
}

// Lookup returns the referenced value from the surroundings.
func (m *HostRef) Lookup(s *sample.Surroundings) (out HostValue) {
	if s == nil {
		return out
	}
	switch m.Kind {
	case "HOST":
		if s.Host == nil {
			return out
		}
		return HostValue{map[string]float64{"CPU": s.Host.CPU, "MEMORY": s.Host.Memory, "DISK": s.Host.Disk}[m.Arg], true}
	case "PROCESSES":
		n, known := s.MatchingProcesses(m.Arg)
		return HostValue{float64(n), known}
	case "PROBE":
		result, known := s.Probes[m.Arg]
		out.known = known && !result.Unknown
		if result.OK {
			out.value = 1
		}
	}
	return out
}
