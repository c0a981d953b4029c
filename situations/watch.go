package situations

import (
	"slices"
	"strings"
)

// Names is a list of names and patterns. An entry with a leading ! excludes. In a pattern, *
// matches any characters and ? matches one.
type Names struct {
	exact    []string
	sorted   []string // the exact names of a long list, for a binary search
	patterns []string
	excluded []string
	all      bool
	written  []string // as written in the file
}

// shortList is the number of names up to which a linear search is faster.
const shortList = 16

// Names reports whether the list contains the exact name, ignoring patterns and excludes.
func (n *Names) Names(name string) bool {
	if n.sorted == nil {
		return slices.Contains(n.exact, name)
	}
	_, found := slices.BinarySearch(n.sorted, name)
	return found
}

// Patterns reports whether the list matches names that are not in it.
func (n *Names) Patterns() bool { return n.all || len(n.patterns) > 0 }

// NewNames compiles a list. An empty list, or "all", matches everything.
func NewNames(list ...string) Names {
	n := Names{written: list}
	included := false
	for _, s := range list {
		switch {
		case s == "all":
			n.all, included = true, true
		case strings.HasPrefix(s, "!"):
			n.excluded = append(n.excluded, s[1:])
		case isPattern(s):
			n.patterns, included = append(n.patterns, s), true
		default:
			n.exact, included = append(n.exact, s), true
		}
	}
	n.all = n.all || !included
	if len(n.exact) > shortList {
		n.sorted = slices.Clone(n.exact)
		slices.Sort(n.sorted)
	}
	return n
}

// Empty reports whether no list was written.
func (n *Names) Empty() bool { return len(n.written) == 0 }

// String returns the names as written in the file, separated by commas.
func (n Names) String() string { return strings.Join(n.written, ", ") }

// Match reports whether the list covers a name.
func (n *Names) Match(name string) bool {
	return (n.Exactly(name) || n.all || matchesAny(n.patterns, name)) && !n.excludes(name)
}

// Exactly reports whether the list contains the exact name and does not exclude it.
func (n *Names) Exactly(name string) bool { return n.Names(name) && !n.excludes(name) }

func (n *Names) excludes(name string) bool { return matchesAny(n.excluded, name) }

func matchesAny(patterns []string, name string) bool {
	for _, p := range patterns {
		if glob(p, name) {
			return true
		}
	}
	return false
}

func isPattern(s string) bool { return strings.ContainsAny(s, "*?") }

// glob matches a pattern of * and ? against a name, without backtracking
// beyond the last star, so its cost is bounded by the product of the lengths.
func glob(pattern, name string) bool {
	p, n, star, resumeAt := 0, 0, -1, 0
	for n < len(name) {
		switch {
		case p < len(pattern) && pattern[p] == '*':
			star, resumeAt = p, n
			p++
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == name[n]):
			p++
			n++
		case star >= 0:
			resumeAt++
			p, n = star+1, resumeAt
		default:
			return false
		}
	}
	for p < len(pattern) && pattern[p] == '*' {
		p++
	}
	return p == len(pattern)
}

// group returns the watched group. The zero Watch watches queues.
func (w *Watch) group() Group {
	if w.Group == "" {
		return GroupQueue
	}
	return w.Group
}

// names returns the list of names for the watched group.
func (w *Watch) names() *Names {
	switch w.group() {
	case GroupQueue:
		return &w.Queue
	case GroupChannel:
		return &w.Channel
	case GroupQMgr:
		return &w.QMgr
	default:
		return &w.Other
	}
}

// Match reports whether the watch selects an item. Patterns never match SYSTEM.* objects, dynamic
// queues or transmission queues; these must be named exactly.
func (w *Watch) Match(row *Row) bool {
	item := row.Item()
	name := item.Name
	if item.Group != w.group() {
		return false
	}
	names := w.names()
	if row.System || row.Dynamic || row.Transmission || strings.HasPrefix(name, "SYSTEM.") {
		if !names.Exactly(name) {
			return false
		}
	} else if !names.Match(name) {
		return false
	}
	if w.Cluster.Empty() || row.clustersUnknown() {
		return true
	}
	for _, c := range row.Clusters {
		if w.Cluster.Match(c) {
			return true
		}
	}
	return false
}

// clustersUnknown reports whether an item could not be read and may be in any cluster.
// Its situations stay selected, with unknown values.
func (r *Row) clustersUnknown() bool {
	return len(r.Clusters) == 0 && !r.Absent && slices.Contains(r.Missing, "CLUSTER") && slices.Contains(r.Missing, "CURDEPTH")
}
