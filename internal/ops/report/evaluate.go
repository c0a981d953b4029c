package report

import (
	"slices"
	"strings"
)

// A lowering counts as short if the reader is back within shortLowering milliseconds.
const shortLowering = 60_000

// states are the times in which an instance was served and unserved.
type states struct{ served, unserved spans }

// evaluate builds the row of one queue. whole is set if no other queue manager can have an instance.
func evaluate(name string, group []*instance, period Span, whole bool) Queue {
	q := Queue{Name: name, Clusters: []string{}}
	all := make([]states, len(group))
	var rules, actingRules []string
	var anyServed spans
	for i, in := range group {
		all[i].unserved = union(in.unserved).and(spans{period})
		all[i].served = in.known.without(all[i].unserved)
		anyServed = union(anyServed, all[i].served)
	}
	gaps := make([]spans, len(group))
	for i, in := range group {
		gaps[i] = all[i].unserved.and(anyServed).withDepths(in.unserved)
		if in.Deleted {
			continue
		}
		q.Clusters = append(q.Clusters, in.clusters...)
		q.confirmed = q.confirmed || in.instancesKnown || len(in.clusters) == 0
		q.loweredBefore = q.loweredBefore || in.loweredBefore
		q.Details = append(q.Details, describe(in, all[i], gaps[i], period))
		if in.acts {
			q.acts = true
			actingRules = append(actingRules, in.rule)
		} else if in.rule != "" {
			rules = append(rules, in.rule)
		}
	}
	if q.acts {
		rules = actingRules
	}
	q.Clusters = append([]string{}, sortedSet(q.Clusters)...)
	q.Rule = strings.Join(sortedSet(rules), ",")
	q.complete = q.confirmed || whole
	if q.complete || len(q.Details) > 1 {
		q.Instances = new(len(q.Details))
	}
	q.countGaps(all, gaps)
	q.countWaits(group, period)
	q.countOutages(group, all, period)
	q.countActions(group, all)
	q.Advice, q.Reason = q.advise()
	return q
}

func describe(in *instance, s states, gaps spans, period Span) Instance {
	known := s.served.length() + s.unserved.length()
	out := Instance{QMgr: in.qmgr, Type: in.kind, FirstHand: in.own, Acts: in.acts, Definition: in.Definition, Sampled: percent(known, period.length())}
	out.pattern = patternOf(in, s, gaps, period)
	if known > 0 {
		out.Read = new(percent(s.served.length(), known))
		sinceFirst := in.sampled.and(spans{{From: union(s.served, s.unserved)[0].From, To: period.To}})
		out.isNew = percent(known, in.sampled.length()) < enoughPercent && percent(known, sinceFirst.length()) >= enoughPercent
	}
	return out
}

// countGaps sums up the gaps of all instances. A gap ends only when its instance is served again. Otherwise one
// late sample would split it, and its messages would count twice.
func (q *Queue) countGaps(all []states, gaps []spans) {
	var anyKnown spans
	canCompare := q.complete && len(all) == 1 // a single instance has no gaps
	for _, s := range all {
		known := union(s.served, s.unserved)
		canCompare = canCompare || len(known.and(anyKnown)) > 0
		anyKnown = union(anyKnown, known)
	}
	if !canCompare {
		return
	}
	count, stranded, longest := 0, 0, int64(0)
	for i, pieces := range gaps {
		for _, gap := range pieces.bridged(all[i].served).withDepths(pieces) {
			count++
			stranded += gap.Depth
			longest = max(longest, pieces.overlapping(gap).length())
		}
	}
	q.Gaps = &count
	q.Stranded = &stranded
	q.Longest = seconds(longest)
}

// countActions adds up the lowerings and moves of all instances.
func (q *Queue) countActions(group []*instance, all []states) {
	short, wouldShort, moved := 0, 0, 0
	for i, in := range group {
		would := oncePerOutage(in.would, all[i].unserved)
		q.Lowered += len(in.lowered)
		q.Would += len(would)
		moved += in.moved
		q.InDoubt += in.inDoubt
		short, wouldShort = short+countShort(in.lowered, all[i].served), wouldShort+countShort(would, all[i].served)
	}
	q.Short = short
	if q.observed() {
		q.Short = wouldShort
	}
	if !q.observed() || moved > 0 || q.InDoubt > 0 {
		q.Moved = &moved
	}
}

// observed reports whether no rule acts on the queue, and none has lowered it.
func (q *Queue) observed() bool { return !q.acts && q.Lowered == 0 }

// oncePerOutage drops the lowerings that a second observing rule or daemon recorded for the same outage.
func oncePerOutage(times []int64, unserved spans) (out []int64) {
	outageEnd := int64(0)
	for _, at := range slices.Sorted(slices.Values(times)) {
		if at < outageEnd {
			continue
		}
		out = append(out, at)
		if outage := unserved.overlapping(Span{From: at, To: at + 1}); len(outage) > 0 {
			outageEnd = outage[0].To
		}
	}
	return out
}

func countShort(times []int64, served spans) (n int) {
	for _, at := range times {
		if len(served.overlapping(Span{From: at, To: at + shortLowering + 1})) > 0 {
			n++
		}
	}
	return n
}
