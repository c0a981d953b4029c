package sample

import "time"

// Surroundings are measurements from outside the queue manager: the daemon's host and the probes.
// Immutable once it is passed on.
type Surroundings struct {
	Host      *Host     // nil: not measured
	Processes []Process // of the host; nil: not listed
	// Matched has the number of processes for each pattern of the rules. Recorded samples have it instead of Processes,
	// because a command line may hold a password.
	Matched map[string]int
	Probes  map[string]ProbeResult
}

// CountProcesses fills Matched, if the processes are listed.
func (s *Surroundings) CountProcesses(patterns []string) {
	if s.Processes == nil {
		return
	}
	s.Matched = make(map[string]int, len(patterns))
	for _, pattern := range patterns {
		s.Matched[pattern], _ = s.MatchingProcesses(pattern)
	}
}

// MatchingProcesses returns the number of processes that match a pattern, and whether it is known.
func (s *Surroundings) MatchingProcesses(pattern string) (n int, known bool) {
	if n, known = s.Matched[pattern]; known {
		return n, true
	}
	for i := range s.Processes {
		if s.Processes[i].Matches(pattern) {
			n++
		}
	}
	return n, s.Processes != nil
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
	return Glob(pattern, p.Name) || Glob(pattern, p.Command) || Glob(pattern, p.Script) || Glob(pattern, p.Title)
}

// ProbeResult is the latest outcome of a probe.
type ProbeResult struct {
	OK bool
	// Unknown is set if the probe could not run, or its result is overdue.
	Unknown bool   `json:",omitempty"`
	Reason  string // why it is not OK
}
