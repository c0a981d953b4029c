package journal

import "github.com/situationd/situationd/situations/rule"

// EdgeLoad is the edge of the line that records a load of rules.
const EdgeLoad rule.Edge = "load"

// ActionLoad is the action of the line that records a load of rules.
const ActionLoad = "load rules"

// RulesLoad describes one load of rules. The line's Before and After are the old and the new revision. Before is
// nil if the daemon knows of no earlier rules. By is start, changed files, SIGHUP, or the user who asked.
type RulesLoad struct {
	// The lists name situations, and probes as PROBE(NAME).
	Added   []string `json:"added"`
	Changed []string `json:"changed"`
	Removed []string `json:"removed"`
	// Omitted counts the names that the lists leave out, to keep the line short.
	Omitted int `json:"omitted,omitempty"`
}
