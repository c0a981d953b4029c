package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/wording"
)

// Advice is the next step for a queue.
type Advice string

// The kinds of advice, in the order in which they are tried.
const (
	Unknown Advice = "unknown" // the samples do not suffice
	Acts    Advice = "acts"    // the queue has an acting rule
	Leave   Advice = "leave"   // a rule would not help
	Prepare Advice = "prepare" // the definition must change first
	Protect Advice = "protect"
)

// Advices returns all kinds of advice in the order of a report. Those that require action come first.
func Advices() []Advice { return []Advice{Protect, Prepare, Acts, Leave, Unknown} }

func (a Advice) order() int { return slices.Index(Advices(), a) }

// shortLowering is the time in milliseconds within which the reader of a short lowering is back.
const shortLowering = 60_000

// states are the times in which an instance was served and unserved.
type states struct{ served, unserved spans }

// evaluate builds the row of one queue. whole is set if no other queue manager can have an instance.
func evaluate(name string, group []*instance, period Span, whole bool) Queue {
	q := Queue{Name: name, Clusters: []string{}}
	all := make([]states, len(group))
	var rules, actingRules []string
	for i, in := range group {
		all[i].unserved = union(in.unserved).and(spans{period})
		all[i].served = in.known.without(all[i].unserved)
		if in.Deleted {
			continue
		}
		q.Clusters = append(q.Clusters, in.clusters...)
		q.confirmed = q.confirmed || in.instancesKnown || len(in.clusters) == 0
		q.loweredBefore = q.loweredBefore || in.loweredBefore
		q.Details = append(q.Details, describe(in, all[i], period))
		if in.acts {
			q.acts, actingRules = true, append(actingRules, in.rule)
		} else if in.rule != "" {
			rules = append(rules, in.rule)
		}
	}
	if q.acts {
		rules = actingRules
	}
	q.Clusters, q.Rule = append([]string{}, sortedSet(q.Clusters)...), strings.Join(sortedSet(rules), ",")
	if q.complete = q.confirmed || whole; q.complete || len(q.Details) > 1 {
		q.Instances = new(len(q.Details))
	}
	q.countGaps(group, all)
	q.countActions(group, all)
	q.Advice, q.Reason = q.advise()
	return q
}

func describe(in *instance, s states, period Span) Instance {
	known := s.served.length() + s.unserved.length()
	out := Instance{QMgr: in.qmgr, Type: in.kind, FirstHand: in.own, Acts: in.acts, Definition: in.Definition, Sampled: percent(known, period.length())}
	if known > 0 {
		out.Read = new(percent(s.served.length(), known))
	}
	return out
}

// countGaps finds the times in which an instance was unserved while another was served.
func (q *Queue) countGaps(group []*instance, all []states) {
	var anyServed, anyKnown spans
	canCompare := q.complete && len(group) == 1 // a single instance has no gaps
	for _, s := range all {
		known := union(s.served, s.unserved)
		canCompare = canCompare || len(known.and(anyKnown)) > 0
		anyServed, anyKnown = union(anyServed, s.served), union(anyKnown, known)
	}
	if !canCompare {
		return
	}
	count, stranded, longest := 0, 0, int64(0)
	for i, in := range group {
		gaps := all[i].unserved.and(anyServed)
		for _, piece := range in.unserved {
			within := gaps.overlapping(piece)
			for j := range within {
				within[j].Depth = max(within[j].Depth, piece.Depth)
			}
		}
		for _, gap := range gaps {
			count, stranded, longest = count+1, stranded+gap.Depth, max(longest, gap.length())
		}
	}
	q.Gaps, q.Stranded, q.Longest = &count, &stranded, new(float64(longest)/1000)
}

// countActions sums the journals' lines.
func (q *Queue) countActions(group []*instance, all []states) {
	short, wouldShort, moved := 0, 0, 0
	for i, in := range group {
		would := oncePerOutage(in.would, all[i].unserved)
		q.Lowered, q.Would, moved = q.Lowered+len(in.lowered), q.Would+len(would), moved+in.moved
		short, wouldShort = short+countShort(in.lowered, all[i].served), wouldShort+countShort(would, all[i].served)
	}
	if q.Short = short; q.observed() {
		q.Short = wouldShort
	}
	if !q.observed() || moved > 0 {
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

// advise returns the first advice that fits. An instance without samples of its own counts only as far as
// it is known, because some queue managers never get a daemon.
func (q *Queue) advise() (Advice, string) {
	sampled, read := 100.0, 100.0
	for _, in := range q.Details {
		if in.FirstHand {
			sampled = min(sampled, in.Sampled)
		}
		if in.Sampled >= enoughPercent {
			read = min(read, *in.Read)
		}
	}
	switch {
	case sampled < enoughPercent:
		return Unknown, fmt.Sprintf("samples for %d %% of the time", int(sampled))
	case q.acts:
		if idle := q.where(func(in *Instance) bool { return in.FirstHand && !in.Acts }); len(idle) > 0 {
			return Acts, "not on " + wording.List(idle, 3)
		}
		return Acts, ""
	case q.complete && len(q.Details) == 1:
		return Leave, "one instance"
	case q.triggered():
		return Leave, "triggered"
	case read < enoughPercent:
		return Leave, fmt.Sprintf("read %d %% of the time", int(read))
	case q.Instances == nil:
		return Unknown, "no sample shows other instances"
	}
	if findings := q.findings(); len(findings) > 0 {
		return Prepare, strings.Join(findings, ", ")
	}
	return Protect, ""
}

// where returns the queue managers of the instances that match.
func (q *Queue) where(match func(*Instance) bool) (qmgrs []string) {
	for i := range q.Details {
		if match(&q.Details[i]) {
			qmgrs = append(qmgrs, q.Details[i].QMgr)
		}
	}
	return qmgrs
}

func (q *Queue) triggered() bool {
	return len(q.where(func(in *Instance) bool { return in.Triggered })) > 0
}

// findings lists the attributes for which doctor would warn about a rule that lowers the priority and moves
// messages. A finding names queue managers unless it applies to all instances.
func (q *Queue) findings() (out []string) {
	add := func(text string, match func(*Instance) bool) {
		switch qmgrs := q.where(match); len(qmgrs) {
		case 0:
		case len(q.Details):
			out = append(out, text)
		default:
			out = append(out, text+" on "+wording.List(qmgrs, 3))
		}
	}
	add("CLWLPRTY is 0", func(in *Instance) bool { return in.Priority == 0 })
	out = append(out, q.preferred()...)
	for _, bind := range []string{"OPEN", "GROUP"} {
		add("DEFBIND is "+bind, func(in *Instance) bool { return in.DefBind == bind })
	}
	add("GET is disabled", func(in *Instance) bool { return in.GetDisabled })
	add("NOSHARE is set", func(in *Instance) bool { return in.NoShare })
	return out
}

// preferred returns a finding if one instance gets all messages whatever its priority, because it alone has
// the highest of the values that the workload algorithm compares first.
func (q *Queue) preferred() []string {
	rest := slices.Clone(q.Details)
	for _, step := range []struct {
		name  string
		value func(Instance) int
	}{
		{"the channel's CLWLRANK", func(in Instance) int { return in.ChannelRank }},
		{"CLWLRANK", func(in Instance) int { return in.Rank }},
		{"the channel's CLWLPRTY", func(in Instance) int { return in.ChannelPriority }},
	} {
		top := step.value(slices.MaxFunc(rest, func(a, b Instance) int { return step.value(a) - step.value(b) }))
		if rest = slices.DeleteFunc(rest, func(in Instance) bool { return step.value(in) < top }); len(rest) == 1 {
			return []string{step.name + " is highest on " + rest[0].QMgr}
		}
	}
	return nil
}
