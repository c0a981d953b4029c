package triage

import (
	"cmp"
	"slices"
	"time"

	"github.com/situationd/situationd/actions/decide"
	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/situations/sample"
)

// GroupOf returns the counter of the overview that includes a condition.
func GroupOf(c apitype.Condition) Group {
	if c == apitype.ConditionLate {
		return GroupNeedsYou
	}
	return Group(c)
}

func conditionOf(it *Item) apitype.Condition {
	if it.Late {
		return apitype.ConditionLate
	}
	if it.Group == GroupNoted {
		return apitype.ConditionNormal
	}
	return apitype.Condition(it.Group)
}

// maxOthers limits the other queue managers that the report of one instance names.
const maxOthers = 16

// localInstances returns the daemon's share of the records: its guarded instances, and its other queues. It needs the
// facts of all items.
func localInstances(j *Judgement) (guarded, others []apitype.GuardedInstance) {
	guarded = []apitype.GuardedInstance{}
	if j.Sample == nil {
		return guarded, nil
	}
	items, rules := map[string][]*Item{}, map[string][]string{}
	for _, it := range j.Items {
		items[it.Key.Queue] = append(items[it.Key.Queue], it)
	}
	for i := range j.Runner.Items {
		key := &j.Runner.Items[i].Key
		rules[key.Queue] = append(rules[key.Queue], key.Situation)
	}
	verdicts := map[string]*apitype.Protection{}
	for i := range j.Protection {
		verdicts[j.Protection[i].Queue] = &j.Protection[i]
	}
	for i := range j.Sample.Rows {
		row := &j.Sample.Rows[i]
		p := verdicts[row.Queue]
		if p == nil && (row.Indirect || row.Absent) {
			continue
		}
		in := sampledValues(row, p, rules[row.Queue])
		if p != nil && isGuarded(p) {
			addGuarding(j, &in, row, items[row.Queue])
			guarded = append(guarded, in)
			continue
		}
		for _, it := range items[row.Queue] {
			in.Condition = in.Condition.Worse(conditionOf(it))
		}
		others = append(others, in)
	}
	return guarded, others
}

// InstanceOf returns the report of an instance of which only the protection is known.
func InstanceOf(p *apitype.Protection) apitype.GuardedInstance {
	in := apitype.GuardedInstance{Queue: p.Queue, Protection: p.State, ByFormula: p.ByFormula, Gap: mainGap(p)}
	if i := slices.IndexFunc(p.Gaps, func(g apitype.Gap) bool { return g.IsAboutMonitoring() }); i >= 0 && p.ByFormula {
		in.Unmonitored = &p.Gaps[i]
	}
	if i := slices.IndexFunc(p.Gaps, func(g apitype.Gap) bool { return g.IsHold() }); i >= 0 {
		in.Hold = &p.Gaps[i]
	}
	return in
}

// sampledValues returns the report of an instance before its items count. p may be nil.
func sampledValues(row *sample.Row, p *apitype.Protection, rules []string) apitype.GuardedInstance {
	in := apitype.GuardedInstance{Queue: row.Queue}
	if p != nil {
		in = InstanceOf(p)
	}
	if p != nil || len(rules) > 0 {
		in.Condition = apitype.ConditionNormal
	}
	in.Clusters, in.Rules = row.Clusters, rules
	in.WaitS = oldestAge(row)
	if env, ok := EnvOf(row); ok {
		in.Depth, in.Readers = apitype.Sampled(row, "CURDEPTH", env.CURDEPTH), apitype.Sampled(row, "IPPROCS", env.IPPROCS)
	}
	return in
}

// addGuarding adds the values that only the rules about an instance's readers know.
func addGuarding(j *Judgement, in *apitype.GuardedInstance, row *sample.Row, items []*Item) {
	in.Others, in.Lowered = otherQMgrs(row), j.IsLowered(row.Queue)
	for _, it := range items {
		if it.aboutReaders || it.Group == GroupNeedsYou { // the other conditions would read as an outage
			in.Condition = in.Condition.Worse(conditionOf(it))
		}
	}
	if it := measuringItem(items); it != nil {
		in.Service = it.Service.State
		in.MaxWaitS = seconds(it.Rule.MaxWait)
		in.Hours = it.Rule.Served.String()
		if it.Rule.Served.Includes(j.At) { // the rule counts no wait outside its hours, but the messages do wait
			in.WaitS = knownWait(j, it)
		}
	}
}

// IsLowered reports whether the daemon has changed a lever of an item.
func (j *Judgement) IsLowered(item string) bool {
	return !j.Observe && slices.ContainsFunc(j.LoweredOn[item], func(s *decide.Standing) bool { return protection.IsLever(s.Attr) })
}

// measuringItem returns the item whose rule has the strictest max_wait, or nil. An acting rule takes precedence over an
// observing one.
func measuringItem(items []*Item) *Item {
	measuring := slices.DeleteFunc(slices.Clone(items), func(it *Item) bool { return it.Rule == nil || it.Rule.MaxWait == 0 })
	if len(measuring) == 0 {
		return nil
	}
	return slices.MinFunc(measuring, func(x, y *Item) int {
		return cmp.Or(falseFirst(x.observes(), y.observes()), cmp.Compare(x.Rule.MaxWait, y.Rule.MaxWait))
	})
}

func falseFirst(x, y bool) int {
	switch {
	case x == y:
		return 0
	case y:
		return -1
	}
	return 1
}

// oldestAge returns MSGAGE, for a queue whose rules measure no wait.
func oldestAge(row *sample.Row) *float64 {
	env, _ := EnvOf(row)
	if depth, known := WaitingMessages(row); known && depth == 0 {
		return new(0.0)
	}
	return apitype.Sampled(row, "MSGAGE", float64(env.MSGAGE))
}

func seconds(d time.Duration) *float64 { return new(d.Seconds()) }

// otherQMgrs names the queue managers of the other instances. Those without a report come first, because the table may
// have no other source for them.
func otherQMgrs(row *sample.Row) []string {
	var unreported, reported []string
	for in := range row.OtherInstances() {
		if in.HasReport() {
			reported = append(reported, in.QMgr)
		} else {
			unreported = append(unreported, in.QMgr)
		}
	}
	names := slices.Concat(unreported, reported)
	return names[:min(len(names), maxOthers)]
}

// isGuarded reports whether a rule about readers lowers the instance or moves its messages, or would do so.
func isGuarded(p *apitype.Protection) bool {
	return !slices.ContainsFunc(p.Gaps, func(g apitype.Gap) bool { return g.Reason == rating.NoLever })
}

// mainGap returns the gap that determines the protection, or nil.
func mainGap(p *apitype.Protection) *apitype.Gap {
	for _, level := range rating.Levels {
		hasLevel := func(g apitype.Gap) bool { return g.Level == level }
		i := slices.IndexFunc(p.Gaps, func(g apitype.Gap) bool { return hasLevel(g) && isFirstToMend(&g) })
		if i < 0 {
			i = slices.IndexFunc(p.Gaps, hasLevel)
		}
		if i >= 0 {
			return &p.Gaps[i]
		}
	}
	return nil
}

// unprotectedQueues returns the verdicts on the local queues whose acting rules cannot work.
func unprotectedQueues(f *Facts) (out []*apitype.Protection) {
	for i := range f.Protection {
		if p := &f.Protection[i]; p.State == rating.Unprotected && !f.Observe {
			out = append(out, p)
		}
	}
	return out
}

// QueueNote is the daemon's report to its peers on the state of one instance.
type QueueNote struct {
	Need    string // the reason why the instance needs a person, or ""
	Waiting int    // see Item
}

// QueueNotes returns a note for each queue that needs a person or has waiting messages.
func (j *Judgement) QueueNotes() map[string]QueueNote {
	notes := map[string]QueueNote{}
	for _, it := range slices.Backward(j.Items) { // the worst item of a queue comes last
		note := notes[it.Key.Queue]
		note.Waiting = max(note.Waiting, it.Waiting)
		if it.Group == GroupNeedsYou {
			note.Need = it.Note()
		}
		if note != (QueueNote{}) {
			notes[it.Key.Queue] = note
		}
	}
	return notes
}
