package rule

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// Watch selects the items of a situation.
type Watch struct {
	Group   sample.Group // empty: queues
	Queue   Names
	Channel Names
	QMgr    Names
	Other   Names // listeners, processes, hosts, or PROBE/ITEM for probes
	Cluster Names // empty matches any item, clustered or not
	// Types are the values of the key type; empty if the rule states none.
	Types []string

	allTypes     bool     // exact names also select Row.Indirect queues
	skipsReplies bool     // see movesByFormula
	impliedTypes []string // see SelectTypes
	// systemNames has the patterns that also match SYSTEM objects; see SystemPatterns.
	systemNames []string
	// lacksOnRemotes is set if the formula decides a remote queue without the attributes that such a queue lacks.
	lacksOnRemotes bool
	// skippedChannels has the types of channel for which the formula cannot hold, with the attributes that they lack.
	skippedChannels map[string]uint64
	acts            bool // see Withheld
}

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
		case sample.IsPattern(s):
			n.patterns = append(n.patterns, s)
			included = true
		default:
			n.exact = append(n.exact, s)
			included = true
		}
	}
	n.all = n.all || !included
	if len(n.exact) > shortList {
		n.sorted = slices.Clone(n.exact)
		slices.Sort(n.sorted)
	}
	return n
}

// LiteralNames returns a list in which every entry is an exact name, even if it looks like a pattern.
func LiteralNames(list ...string) Names { return Names{exact: list, written: list} }

// ExactNames returns the entries of a list that are neither patterns nor excludes.
func ExactNames(n *Names) []string { return n.exact }

// Patterns returns the patterns that a list includes.
func Patterns(n *Names) []string { return n.patterns }

// Exclusions returns the names and patterns that a list excludes, without their leading !.
func Exclusions(n *Names) []string { return n.excluded }

// IncludesAll reports whether a list includes every name that it does not exclude.
func IncludesAll(n *Names) bool { return n.all }

// Empty reports whether no list was written.
func (n *Names) Empty() bool { return len(n.written) == 0 }

// String returns the names as written in the file, separated by commas.
func (n Names) String() string { return strings.Join(n.written, ", ") }

// Match reports whether the list covers a name.
func (n *Names) Match(name string) bool {
	return (n.Exactly(name) || n.all || matchesAny(n.patterns, name)) && !Excludes(n, name)
}

// Exactly reports whether the list contains the exact name and does not exclude it.
func (n *Names) Exactly(name string) bool { return n.Names(name) && !Excludes(n, name) }

// Excludes reports whether a list excludes a name.
func Excludes(n *Names, name string) bool { return matchesAny(n.excluded, name) }

func matchesAny(patterns []string, name string) bool {
	for _, p := range patterns {
		if sample.Glob(p, name) {
			return true
		}
	}
	return false
}

// WatchedGroup returns the watched group. The zero Watch watches queues.
func WatchedGroup(w *Watch) sample.Group {
	if w.Group == "" {
		return sample.GroupQueue
	}
	return w.Group
}

// WatchedNames returns the list of names for the watched group.
func WatchedNames(w *Watch) *Names {
	switch WatchedGroup(w) {
	case sample.GroupQueue:
		return &w.Queue
	case sample.GroupChannel:
		return &w.Channel
	case sample.GroupQMgr:
		return &w.QMgr
	default:
		return &w.Other
	}
}

// Match reports whether the watch selects an item. Most patterns skip SYSTEM.* objects, dynamic queues and
// transmission queues; see SelectTypes.
func (w *Watch) Match(row *sample.Row) bool {
	item := row.Item()
	name := item.Name
	if item.Group != WatchedGroup(w) {
		return false
	}
	if item.Group == sample.GroupProbe && name == WatchedProbe(w) {
		return true // a probe with items has such a row only while it fails without having printed any
	}
	names := WatchedNames(w)
	if w.needsExactName(row, name) {
		if !names.Exactly(name) {
			return false
		}
	} else if !names.Match(name) {
		return false
	}
	return w.admitsType(row) && InWatchedCluster(w, row) && !SkipsChannel(w, row)
}

// InWatchedCluster reports whether an item meets the key cluster of a watch.
func InWatchedCluster(w *Watch, row *sample.Row) bool {
	if w.Cluster.Empty() || ClustersUnknown(row) {
		return true
	}
	return slices.ContainsFunc(ClustersOf(row), w.Cluster.Match)
}

// ClustersUnknown reports whether an item could not be read and may be in any cluster.
// Its situations stay selected, with unknown values.
func ClustersUnknown(r *sample.Row) bool {
	return len(r.Clusters) == 0 && !r.Absent && slices.Contains(r.Missing, "CLUSTER") && slices.Contains(r.Missing, "CURDEPTH")
}

// matchesAnyName is like Match, for all names of the row's local queue. A list that excludes the row's own name does
// not match, or `['*', '!PAY']` would cover PAY through its base queue.
func (w *Watch) matchesAnyName(row *sample.Row) bool {
	if w.Match(row) {
		return true
	}
	if Excludes(&w.Queue, row.Queue) {
		return false
	}
	untyped := *w // the types of the other names are unknown
	untyped.Types = nil
	matches := func(o sample.OtherName) bool {
		return untyped.Match(&sample.Row{Queue: o.Name, Clusters: o.Clusters})
	}
	isAlias := row.Base != "" && row.Base != row.Queue
	return slices.ContainsFunc(row.OtherNames, matches) || (isAlias && matches(sample.OtherName{Name: row.Base}))
}

// Index finds the situations that may watch an item, without matching every one of them. T is a situation, or the
// caller's data about one. The zero value is an empty index.
type Index[T any] struct {
	ByName       map[sample.Item][]T // situations with exact names only
	WithPatterns []T                 // situations with patterns
}

// Add indexes s under the names that w watches.
func (x *Index[T]) Add(w *Watch, s T) {
	names := WatchedNames(w)
	if names.Patterns() || WatchedGroup(w) == sample.GroupProbe { // a probe's own row has none of its items' names
		x.WithPatterns = append(x.WithPatterns, s)
		return
	}
	if x.ByName == nil {
		x.ByName = map[sample.Item][]T{}
	}
	for _, name := range names.exact {
		item := sample.Item{Group: WatchedGroup(w), Name: name}
		x.ByName[item] = append(x.ByName[item], s)
	}
}

// Selector returns a function that reports whether any situation of a queue manager watches a
// queue, or may lower its instance. Its cost does not depend on the number of situations that
// name their queues.
func (rs *Set) Selector(qmgr string) func(*sample.Row) bool {
	var index Index[*Situation]
	var nonQueueSituations []*Situation
	for _, s := range rs.Situations {
		if !s.Runs(qmgr) {
			continue
		}
		index.Add(&s.Watch, s)
		if WatchedGroup(&s.Watch) != sample.GroupQueue {
			nonQueueSituations = append(nonQueueSituations, s)
		}
	}
	return func(row *sample.Row) bool {
		matches := func(s *Situation) bool { return s.Watch.Match(row) }
		return slices.ContainsFunc(index.ByName[row.Item()], matches) || slices.ContainsFunc(index.WithPatterns, matches) ||
			slices.ContainsFunc(nonQueueSituations, func(s *Situation) bool { return s.TakesAway(row) })
	}
}

// Watchers returns a function that lists the situations of a queue manager that watch an item, in their order. Like
// Selector, it does not look at those that name other items.
func (rs *Set) Watchers(qmgr string) func(*sample.Row) []*Situation {
	var index Index[int]
	for i, s := range rs.Situations {
		if s.Runs(qmgr) {
			index.Add(&s.Watch, i)
		}
	}
	return func(row *sample.Row) (list []*Situation) {
		candidates := slices.Concat(index.ByName[row.Item()], index.WithPatterns)
		slices.Sort(candidates)
		for _, i := range slices.Compact(candidates) {
			if s := rs.Situations[i]; s.Watch.Match(row) {
				list = append(list, s)
			}
		}
		return list
	}
}
