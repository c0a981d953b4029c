package rule

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/sample"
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

// WatchesElsewhere reports whether the situation watches a queue on another queue manager, while that queue does
// not exist here. cluster is blank if it is unknown.
func (u *Unfound) WatchesElsewhere(qmgr, queue, cluster string) bool {
	if u.absent == nil || !u.absent.Match(queue) || isInstance(u.finder.findRow(queue)) {
		return false
	}
	s := u.finder.s
	return s.Runs(qmgr) && (cluster == "" || s.Watch.Cluster.Empty() || s.Watch.Cluster.Match(cluster))
}

// isInstance reports whether a row exists and is more than a pointer to a queue, such as a gateway has.
func isInstance(row *sample.Row) bool { return row != nil && !row.Indirect }

// AbsentQueues returns the sorted names and patterns of watched queues that have no instance on this queue manager.
func AbsentQueues(unfound []Unfound) []string {
	var names []string
	for i := range unfound {
		if absent := unfound[i].absent; absent != nil {
			names = append(names, absent.Included()...)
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
func (rs *Set) Unfound(obs *sample.Observation) []Unfound {
	if obs == nil || obs.Err != nil || !obs.Complete {
		return nil
	}
	rows, others := SortedRows(obs.Rows), SortedRows(obs.Others)
	var out []Unfound
	for _, s := range rs.Situations {
		if !s.Runs(obs.QMgr) || len(s.Expect) > 0 || s.mayFindNothing() || len(out) >= maxUnmatched {
			continue
		}
		f := itemFinder{s: s, qmgr: obs.QMgr, rows: rows, suggestSimilar: len(out) < maxExplained}
		if WatchedGroup(&s.Watch) != sample.GroupQueue {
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
func (s *Situation) WhyNot(item string, obs *sample.Observation) string {
	rows := SortedRows(obs.Rows)
	name := sample.ParseItem(item)
	if name.Group != sample.GroupQueue {
		rows = SortedRows(obs.Others)
	}
	f := itemFinder{s: s, qmgr: obs.QMgr, rows: rows, suggestSimilar: true}
	row := f.findRow(item)
	switch {
	case name.Group != WatchedGroup(&s.Watch):
		return fmt.Sprintf("the rule watches only %ss", WatchedGroup(&s.Watch))
	case row == nil:
		return cmp.Or(whyProbeIsEmpty(&s.Watch, obs.Around), f.absentMessage(name.Name))
	case s.Watch.Match(row):
		return ""
	case !WatchedNames(&s.Watch).Match(name.Name):
		return "the rule watches only " + WatchedNames(&s.Watch).toYAML("*")
	}
	return f.whyNotWatched(row)
}

// whyProbeIsEmpty explains why a watched probe has no items. It returns "" if the probe works, or if the
// situation watches no probe.
func whyProbeIsEmpty(w *Watch, around *sample.Surroundings) string {
	if WatchedGroup(w) != sample.GroupProbe || around == nil {
		return ""
	}
	switch result, known := around.Probes[WatchedProbe(w)]; {
	case !known:
		return "the probe " + WatchedProbe(w) + " has no result: its first run has not ended"
	case result.Unknown:
		return "the probe " + WatchedProbe(w) + " has no result: " + result.Reason
	case !result.OK:
		return "the probe " + WatchedProbe(w) + " fails: " + result.Reason
	}
	return ""
}

// itemFinder looks for the items of one situation.
type itemFinder struct {
	s              *Situation
	qmgr           string
	rows           []sample.Row // of all items, sorted by name
	suggestSimilar bool         // search for similar names
}

func (f *itemFinder) findRow(item string) *sample.Row {
	i, ok := slices.BinarySearchFunc(f.rows, item, func(r sample.Row, name string) int { return strings.Compare(r.Queue, name) })
	if !ok {
		return nil
	}
	return &f.rows[i]
}

func (f *itemFinder) findUnmatched() (Unfound, bool) {
	names, group := WatchedNames(&f.s.Watch), WatchedGroup(&f.s.Watch)
	out := Unfound{Situation: cmp.Or(f.s.Availability, f.s.Name), Names: names.toYAML("*")}
	found, firstAbsent := false, ""
	var ofOtherType *sample.Row
	for _, name := range names.exact {
		if row := f.findRow(sample.Item{Group: group, Name: name}.String()); row != nil && f.s.Watch.Match(row) {
			found = true
		} else if row == nil && firstAbsent == "" {
			firstAbsent = name
		} else if row != nil && names.Match(name) && !f.s.Watch.admitsType(row) {
			ofOtherType = cmp.Or(ofOtherType, row)
		}
	}
	if len(names.patterns) > 0 || names.all {
		found = found || slices.ContainsFunc(f.rows, func(r sample.Row) bool { return f.s.Watch.Match(&r) })
	}
	switch {
	case !found:
		out.Reason = f.whyNoMatch()
		return out, true
	case ofOtherType != nil:
		out.Partly, out.Names = true, ofOtherType.Queue
		out.Reason = f.whyNotWatched(ofOtherType)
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

// absentQueues returns the queue names that u reports. It returns nil if one of them exists locally and is
// unwatched for another reason.
func (f *itemFinder) absentQueues(u *Unfound) *Names {
	names := WatchedNames(&f.s.Watch)
	if WatchedGroup(&f.s.Watch) != sample.GroupQueue {
		return nil
	}
	if u.Partly && !isInstance(f.findRow(u.Names)) {
		one := NewNames(u.Names)
		return &one
	}
	// A pattern for cluster queues may well match other local queues too.
	if slices.ContainsFunc(f.rows, func(r sample.Row) bool { return !r.Indirect && names.Exactly(r.Queue) }) {
		return nil
	}
	return names
}

// whyNoMatch explains why the situation matches no item.
func (f *itemFinder) whyNoMatch() string {
	names, group := WatchedNames(&f.s.Watch), WatchedGroup(&f.s.Watch)
	if group == sample.GroupQMgr {
		return "the daemon's queue manager is " + f.qmgr
	}
	if types := f.s.Watch.Types; len(types) > 0 && len(names.exact) == 0 {
		return fmt.Sprintf("%s has no such queue of the type %s", f.qmgr, yamlfile.OrList(types))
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
	if group == sample.GroupProbe {
		return "the probe " + WatchedProbe(&f.s.Watch) + " prints no such item"
	}
	return fmt.Sprintf("%s has no such %s", f.qmgr, group)
}

// whyNotWatched explains why an item with a matching name is not watched.
func (f *itemFinder) whyNotWatched(row *sample.Row) string {
	name := row.Item().Name
	w := &f.s.Watch
	cluster := &w.Cluster
	isSkipped := w.needsExactName(row, name) && !WatchedNames(w).Exactly(name)
	hasType := name + " has the type " + TypeOf(row)
	needsNaming := row.Transmission || (row.Indirect && !row.System)
	switch {
	case !w.admitsType(row) && len(w.Types) > 0:
		return hasType + ", but the rule watches the type " + yamlfile.OrList(w.Types)
	case row.Indirect && f.s.IsAvailability():
		return hasType + "; an availability rule watches only local queues and their clustered aliases"
	case isSkipped && w.skipsAsReplyQueue(name):
		return "the patterns of a rule that moves messages do not cover reply queues; name " + name + " exactly"
	case isSkipped && w.allTypes && needsNaming:
		return hasType + "; name it exactly, or write in watch: type: " + TypeOf(row)
	case isSkipped:
		return "patterns do not cover SYSTEM, dynamic and transmission queues; name " + name + " exactly"
	case SkipsChannel(w, row):
		return name + " is not watched, because a channel of the type " + w.describeLack(row)
	case cluster.Empty():
		return ""
	case len(ClustersOf(row)) == 0:
		return fmt.Sprintf("%s is in no cluster, but the rule watches cluster %s", name, cluster.toYAML("*"))
	}
	return fmt.Sprintf("%s is in the cluster %s, but the rule watches cluster %s", name, strings.Join(ClustersOf(row), " "), cluster.toYAML("*"))
}

// absentMessage returns the message that no item has this name, with a similar name if there is one.
func (f *itemFinder) absentMessage(name string) string {
	text := fmt.Sprintf("%s has no %s %s", f.qmgr, WatchedGroup(&f.s.Watch), name)
	similar := ""
	if f.suggestSimilar {
		similar = f.similarName(name)
	}
	switch {
	case similar == "":
		return text
	case strings.EqualFold(similar, name):
		return text + ", but it has " + similar + "; names are case-sensitive"
	}
	return text + "; did you mean " + similar + "?"
}

// similarName returns the existing item whose name is most similar, or "".
func (f *itemFinder) similarName(name string) string {
	var candidates []string
	for i := range f.rows {
		item := f.rows[i].Item()
		other := item.Name
		if item.Group != WatchedGroup(&f.s.Watch) || f.rows[i].System || strings.HasPrefix(other, "SYSTEM.") {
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

// mayFindNothing reports whether the situation watches whatever exists, such as the survey or a rule for all listeners.
// Its watch can have no typo.
func (s *Situation) mayFindNothing() bool {
	names := WatchedNames(&s.Watch)
	if !names.all && !slices.Contains(names.patterns, "*") {
		return false
	}
	namesNothing := len(names.exact) == 0 && s.Watch.Cluster.Empty() && s.Watch.Group != sample.GroupProbe
	return s.Observe || (namesNothing && !s.IsAvailability())
}

// SortedRows returns the rows sorted by name. It copies them only if the source did not sort them.
func SortedRows(rows []sample.Row) []sample.Row {
	for i := 1; i < len(rows); i++ { // slices.IsSortedFunc would copy each row twice
		if rows[i].Queue < rows[i-1].Queue {
			rows = slices.Clone(rows)
			slices.SortStableFunc(rows, func(a, b sample.Row) int { return strings.Compare(a.Queue, b.Queue) })
			break
		}
	}
	return rows
}

// Unmeasured is an attribute in a formula that is never measured, so that the situation cannot
// decide anything.
type Unmeasured struct {
	Situation, Attribute string
	Reason               string // includes the command that fixes it, if there is one
}

// IsStuckOn reports whether a situation can never open, or never clear, with the attributes of a kind of connection.
func (s *Situation) IsStuckOn(connect string) bool {
	return slices.ContainsFunc([]*formula.Formula{s.Formula, s.Recovery}, func(f *formula.Formula) bool {
		if f == nil {
			return false
		}
		var without formula.Assumption
		info := formula.InfoOf(f)
		for _, a := range info.Table.Select(info.RequiredAttrs) {
			if !slices.Contains(a.Connect, connect) {
				without.Deciding |= info.Table.Bits(a.Name)
			}
		}
		return without.Deciding != 0 && without.Forces(f, false)
	})
}

// maxMonitoringChecks limits the items of a situation that are checked for disabled monitoring.
const maxMonitoringChecks = 100

// Unmeasured lists the attributes that the situations of a queue manager need but that are never measured.
// connect is the daemon's kind of connection, see Ways; obs is its last sample, nil before the first.
func (rs *Set) Unmeasured(qmgr, connect string, obs *sample.Observation) []Unmeasured {
	var out []Unmeasured
	for _, s := range rs.Situations {
		if !s.Runs(qmgr) || len(out) >= maxUnmatched {
			continue
		}
		needs, table := formula.InfoOf(s.Formula).RequiredAttrs, formula.InfoOf(s.Formula).Table
		if s.Recovery != nil {
			needs |= formula.InfoOf(s.Recovery).RequiredAttrs
		}
		for _, a := range table.Select(needs) {
			if !slices.Contains(a.Connect, connect) {
				out = append(out, Unmeasured{s.Name, a.Name, "connect: " + connect + " does not provide it"})
			} else if a.Monitoring && table == sample.QueueTable && obs != nil && obs.Err == nil {
				if item := s.findUnmonitoredQueue(obs); item != "" {
					out = append(out, Unmeasured{s.Name, a.Name, "MONQ is off for " + item + ": ALTER QMGR MONQ(MEDIUM)"})
				}
			}
		}
	}
	return out
}

// findUnmonitoredQueue returns a watched queue whose monitoring is off, or "". It tests MSGAGE, which has a
// value whenever monitoring is on.
func (s *Situation) findUnmonitoredQueue(obs *sample.Observation) string {
	checked := 0
	for i := range obs.Rows {
		if !s.Watch.Match(&obs.Rows[i]) {
			continue
		}
		if missing := obs.Rows[i].Missing; slices.Contains(missing, "MSGAGE") && !slices.Contains(missing, "UNCOM") { // without UNCOM, the status was not read at all
			return obs.Rows[i].Queue
		}
		checked++
		if checked >= maxMonitoringChecks {
			break
		}
	}
	return ""
}
