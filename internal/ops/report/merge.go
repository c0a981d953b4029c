package report

import (
	"maps"
	"slices"
)

// Merger joins the parts of several daemons. It keeps only their timelines, and the order of the parts
// does not matter.
type Merger struct {
	period    Period
	sampled   map[string]spans                // by queue manager
	queues    map[string]map[string]*instance // by queue and queue manager
	notes     []hostNote
	shortages map[string]string // by queue manager
}

// hostNote is a note of a part.
type hostNote struct{ qmgr, text string }

// instance is one instance of a queue, from all parts that know it.
type instance struct {
	qmgr string
	Definition
	sampled  spans // of the daemons that describe it
	known    spans
	unserved []Span // with depths; they overlap if several daemons saw them
	// own is set if a daemon of the instance's queue manager described it. Peers' reports are then ignored.
	own bool
	// clusters are those of the instance, or of the queues whose samples list it.
	clusters []string

	// These fields are filled only if own is set.
	kind, rule     string
	acts           bool
	instancesKnown bool
	loweredBefore  bool
	lowered, would []int64
	moved, inDoubt int
	// measured is the time with MONQ, and late the part of it in which a message was late.
	measured, late spans
	longestWait    int64
}

// NewMerger returns a Merger without parts.
func NewMerger(p Period) *Merger {
	return &Merger{period: p, sampled: map[string]spans{}, shortages: map[string]string{}, queues: map[string]map[string]*instance{}}
}

// Add merges a finished part. A highly available queue manager has one part from each host.
func (m *Merger) Add(p *Part) {
	sampled := union(p.Sampled).and(spans{m.period.span()})
	m.sampled[p.QMgr] = union(m.sampled[p.QMgr], sampled)
	for _, text := range p.Notes {
		m.notes = append(m.notes, hostNote{p.QMgr, text})
	}
	m.shortages[p.QMgr] = max(m.shortages[p.QMgr], p.Shortage) // max makes the result independent of the order of the parts
	for i := range p.Queues {
		q := &p.Queues[i]
		for j := range q.Instances {
			from, own := &q.Instances[j], q.Instances[j].QMgr == p.QMgr
			in := m.instanceOf(q.Name, from.QMgr)
			in.clusters = sortedSet(in.clusters, q.Clusters)
			if own && !in.own {
				*in = instance{qmgr: in.qmgr, clusters: in.clusters, own: true}
			}
			if own {
				in.addOwn(q, from.Seen >= in.Seen)
				in.addWaits(q.Waits, sampled)
			}
			if own == in.own {
				in.addTimeline(from, sampled)
			}
		}
	}
}

func (m *Merger) instanceOf(queue, qmgr string) *instance {
	if m.queues[queue] == nil {
		m.queues[queue] = map[string]*instance{}
	}
	if m.queues[queue][qmgr] == nil {
		m.queues[queue][qmgr] = &instance{qmgr: qmgr}
	}
	return m.queues[queue][qmgr]
}

// addOwn takes the journal's counts from every host, and the rule from the host that sampled last.
func (in *instance) addOwn(q *PartQueue, newest bool) {
	if newest {
		in.kind = q.Type
		in.rule = q.Rule
		in.acts = q.Acts
		in.instancesKnown = q.InstancesKnown
	}
	in.loweredBefore = in.loweredBefore || q.LoweredBefore
	in.lowered = append(in.lowered, q.Lowered...)
	in.would = append(in.would, q.Would...)
	in.moved += q.Moved
	in.inDoubt += q.InDoubt
}

func (in *instance) addWaits(w *PartWaits, sampled spans) {
	if w == nil {
		return
	}
	in.measured = join(in.measured, sampled.without(union(w.Unknown)))
	in.late, in.longestWait = union(in.late, w.Late), max(in.longestWait, w.Longest)
}

func (in *instance) addTimeline(from *PartInstance, sampled spans) {
	if from.Seen >= in.Seen {
		in.Definition = from.Definition
	}
	in.sampled = join(in.sampled, sampled)
	in.known = join(in.known, sampled.without(union(from.Unknown)))
	in.unserved = append(in.unserved, from.Unserved...)
}

func sortedSet(lists ...[]string) []string {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

// groupByCluster splits the instances of one name into queues. Instances that share no cluster, not even
// through a third one, are different queues.
func groupByCluster(byQMgr map[string]*instance) (groups [][]*instance) {
	var rest []*instance
	for _, qmgr := range slices.Sorted(maps.Keys(byQMgr)) {
		rest = append(rest, byQMgr[qmgr])
	}
	for len(rest) > 0 {
		group := []*instance{rest[0]}
		rest = rest[1:]
		for i := 0; i < len(group); i++ {
			rest = slices.DeleteFunc(rest, func(in *instance) bool {
				shares := slices.ContainsFunc(in.clusters, func(c string) bool { return slices.Contains(group[i].clusters, c) })
				if shares {
					group = append(group, in)
				}
				return shares
			})
		}
		groups = append(groups, group)
	}
	return groups
}
