package situations

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/yamlfile"
)

// Unfound describes a situation that finds nothing to watch, or a name in its list that is probably misspelt.
// Such a rule looks healthy and never does anything.
type Unfound struct {
	Situation string // name of the situation, or of its availability
	// Names are the watched names, as written in the rule file.
	Names  string
	Reason string
	// Partly is set if the situation does watch some other items.
	Partly bool

	// absent is set if the only fault is that this queue manager lacks these queues.
	absent *Names
	finder *itemFinder
}

// WatchesElsewhere reports whether a queue of another queue manager is one that the situation lacks here and watches there.
// cluster is blank if it is unknown.
func (u *Unfound) WatchesElsewhere(qmgr, queue, cluster string) bool {
	if u.absent == nil || !u.absent.Match(queue) || u.finder.findRow(queue) != nil {
		return false
	}
	s := u.finder.s
	return s.Runs(qmgr) && (cluster == "" || s.Watch.Cluster.Empty() || s.Watch.Cluster.Match(cluster))
}

// AbsentQueues returns the sorted names and patterns of the queues that the situations lack here.
func AbsentQueues(unfound []Unfound) []string {
	var names []string
	for i := range unfound {
		if absent := unfound[i].absent; absent != nil {
			names = append(names, absent.included()...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Limits of the search for similar names, which is costly.
const (
	maxUnmatched = 1000
	maxExplained = 20
)

// Unfound lists items that situations of this queue manager watch but that do not exist, in
// the order of the rules. It returns nil for an incomplete sample.
func (rs *RuleSet) Unfound(obs *Observation) []Unfound {
	if obs == nil || obs.Err != nil || !obs.Complete {
		return nil
	}
	rows, others := sortedRows(obs.Rows), sortedRows(obs.Others)
	var out []Unfound
	for _, s := range rs.Situations {
		if !s.Runs(obs.QMgr) || len(s.Expect) > 0 || s.isSurvey() || len(out) >= maxUnmatched {
			continue
		}
		f := itemFinder{s: s, qmgr: obs.QMgr, rows: rows, suggestSimilar: len(out) < maxExplained}
		if s.Watch.group() != GroupQueue {
			f.rows = others
		}
		if s.Availability != "" && len(out) > 0 && out[len(out)-1].Situation == s.Availability {
			continue // the second situation of the same availability
		}
		if u, missing := f.findUnmatched(); missing {
			u.Reason = cmp.Or(whyProbeIsEmpty(&s.Watch, obs.Around), u.Reason)
			u.absent, u.finder = f.absentQueues(&u), &f
			out = append(out, u)
		}
	}
	return out
}

// WhyNot returns the reason why a situation does not watch an item, or "" if it does.
func (s *Situation) WhyNot(item string, obs *Observation) string {
	rows := sortedRows(obs.Rows)
	name := ParseItem(item)
	if name.Group != GroupQueue {
		rows = sortedRows(obs.Others)
	}
	f := itemFinder{s: s, qmgr: obs.QMgr, rows: rows, suggestSimilar: true}
	row := f.findRow(item)
	switch {
	case name.Group != s.Watch.group():
		return fmt.Sprintf("the rule is about %ss", s.Watch.group())
	case row == nil:
		return cmp.Or(whyProbeIsEmpty(&s.Watch, obs.Around), f.absentMessage(name.Name))
	case s.Watch.Match(row):
		return ""
	case !s.Watch.names().Match(name.Name):
		return "the rule is about " + s.Watch.names().toYAML("*")
	}
	return f.whyNotWatched(row)
}

// whyProbeIsEmpty explains why a watched probe has no items. It returns "" if the probe works, or if the
// situation watches no probe.
func whyProbeIsEmpty(w *Watch, around *Surroundings) string {
	if w.group() != GroupProbe || around == nil {
		return ""
	}
	switch result, known := around.Probes[w.probeName()]; {
	case !known:
		return "the probe " + w.probeName() + " has no result: its first run has not ended, or exec.allow lacks its program"
	case !result.OK:
		return "the probe " + w.probeName() + " fails: " + result.Reason
	}
	return ""
}

// itemFinder looks for the items of one situation.
type itemFinder struct {
	s              *Situation
	qmgr           string
	rows           []Row // of all items, sorted by name
	suggestSimilar bool  // search for similar names
}

func (f *itemFinder) findRow(item string) *Row {
	i, ok := slices.BinarySearchFunc(f.rows, item, func(r Row, name string) int { return strings.Compare(r.Queue, name) })
	if !ok {
		return nil
	}
	return &f.rows[i]
}

func (f *itemFinder) findUnmatched() (Unfound, bool) {
	names, group := f.s.Watch.names(), f.s.Watch.group()
	out := Unfound{Situation: cmp.Or(f.s.Availability, f.s.Name), Names: names.toYAML("*")}
	found, firstAbsent := false, ""
	for _, name := range names.exact {
		if row := f.findRow(Item{group, name}.String()); row != nil && f.s.Watch.Match(row) {
			found = true
		} else if row == nil && firstAbsent == "" {
			firstAbsent = name
		}
	}
	if len(names.patterns) > 0 || names.all {
		found = found || slices.ContainsFunc(f.rows, func(r Row) bool { return f.s.Watch.Match(&r) })
	}
	switch {
	case !found:
		out.Reason = f.whyNoMatch()
		return out, true
	case firstAbsent == "" || !f.suggestSimilar:
		return out, false
	}
	// The same rules often run on several queue managers that each have some of the queues. So a
	// missing name counts as a mistake only if a similar name exists.
	similar := f.similarName(firstAbsent)
	out.Partly, out.Names = true, firstAbsent
	out.Reason = f.absentMessage(firstAbsent)
	return out, similar != "" && !names.Match(similar)
}

// absentQueues returns the names that u is about, unless the rule fails to watch a local queue of such a name.
func (f *itemFinder) absentQueues(u *Unfound) *Names {
	names := f.s.Watch.names()
	if f.s.Watch.group() != GroupQueue {
		return nil
	}
	if u.Partly {
		one := NewNames(u.Names)
		return &one
	}
	// A pattern for cluster queues may well match other local queues too.
	if slices.ContainsFunc(f.rows, func(r Row) bool { return names.Exactly(r.Queue) }) {
		return nil
	}
	return names
}

// whyNoMatch explains why the situation matches no item.
func (f *itemFinder) whyNoMatch() string {
	names, group := f.s.Watch.names(), f.s.Watch.group()
	if group == GroupQMgr {
		return "the daemon's queue manager is " + f.qmgr
	}
	for i := range f.rows {
		row := &f.rows[i]
		if item := row.Item(); item.Group == group && names.Match(item.Name) {
			if reason := f.whyNotWatched(row); reason != "" {
				return reason
			}
		}
	}
	if len(names.exact) > 0 {
		return f.absentMessage(names.exact[0])
	}
	if group == GroupProbe {
		return "the probe " + f.s.Watch.probeName() + " prints no such item"
	}
	return fmt.Sprintf("%s has no such %s", f.qmgr, group)
}

// whyNotWatched explains why an item with a matching name is not watched.
func (f *itemFinder) whyNotWatched(row *Row) string {
	name := row.Item().Name
	cluster := &f.s.Watch.Cluster
	switch {
	case (row.System || row.Dynamic || row.Transmission || strings.HasPrefix(name, "SYSTEM.")) && !f.s.Watch.names().Exactly(name):
		return "patterns do not cover SYSTEM, dynamic and transmission queues; name " + name + " exactly"
	case cluster.Empty():
		return ""
	case len(row.Clusters) == 0:
		return fmt.Sprintf("%s is in no cluster, but the rule watches cluster %s", name, cluster.toYAML("*"))
	}
	return fmt.Sprintf("%s is in the cluster %s, but the rule watches cluster %s", name, strings.Join(row.Clusters, " "), cluster.toYAML("*"))
}

// absentMessage returns the message that no item has this name, with a similar name if there is one.
func (f *itemFinder) absentMessage(name string) string {
	text := fmt.Sprintf("%s has no %s %s", f.qmgr, f.s.Watch.group(), name)
	similar := ""
	if f.suggestSimilar {
		similar = f.similarName(name)
	}
	switch {
	case similar == "":
		return text
	case strings.EqualFold(similar, name):
		return text + ", but " + similar + "; names are case-sensitive"
	}
	return text + "; did you mean " + similar + "?"
}

// similarName returns the existing item whose name is most similar, or "".
func (f *itemFinder) similarName(name string) string {
	var candidates []string
	for i := range f.rows {
		item := f.rows[i].Item()
		other := item.Name
		if item.Group != f.s.Watch.group() || f.rows[i].System || strings.HasPrefix(other, "SYSTEM.") {
			continue
		}
		if strings.EqualFold(other, name) {
			return other
		}
		if d := len(other) - len(name); d >= -2 && d <= 2 {
			candidates = append(candidates, other)
		}
	}
	return yamlfile.Nearest(name, candidates)
}
