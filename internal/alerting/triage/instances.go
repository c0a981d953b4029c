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

// worstByQueue holds the worst condition of each queue.
type worstByQueue map[string]apitype.Condition

func (w worstByQueue) add(queue string, c apitype.Condition) {
	if old, ok := w[queue]; ok {
		c = c.Worse(old)
	}
	w[queue] = c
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

// GuardedInstances returns the daemon's share of the table of the site. It needs the facts of all items.
func GuardedInstances(j *Judgement) []apitype.GuardedInstance {
	items := map[string][]*Item{}
	for _, it := range j.Items {
		items[it.Key.Queue] = append(items[it.Key.Queue], it)
	}
	out := []apitype.GuardedInstance{}
	for i := range j.Protection {
		p := &j.Protection[i]
		if row := j.Rows[p.Queue]; row != nil && isGuarded(p) {
			out = append(out, guardedInstance(j, p, row, items[p.Queue]))
		}
	}
	return out
}

func guardedInstance(j *Judgement, p *apitype.Protection, row *sample.Row, items []*Item) apitype.GuardedInstance {
	in := apitype.GuardedInstance{Queue: p.Queue, Protection: p.State, ByFormula: p.ByFormula, Gap: mainGap(p), Others: otherQMgrs(row)}
	in.Lowered = j.IsLowered(p.Queue)
	if i := slices.IndexFunc(p.Gaps, isNoMonQ); i >= 0 && p.ByFormula {
		in.Unmonitored = &p.Gaps[i]
	}
	if depth, known := WaitingMessages(row); known {
		in.Depth = &depth
	}
	condition := apitype.ConditionNormal
	for _, it := range items {
		if it.aboutReaders || it.Group == GroupNeedsYou { // the other conditions would read as an outage
			condition = condition.Worse(conditionOf(it))
		}
	}
	in.Condition = condition
	in.WaitS = oldestAge(row)
	if it := measuringItem(items); it != nil {
		in.Service = it.Service.State
		in.MaxWaitS = seconds(it.Rule.MaxWait)
		in.WaitS = knownWait(j, it)
	}
	return in
}

func isNoMonQ(g apitype.Gap) bool { return g.Reason == rating.NoMonQ }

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
	var q protection.Queue
	for _, g := range p.Gaps {
		q.Gaps = append(q.Gaps, protection.Gap{Code: g.Reason, Level: g.Level, Text: g.Text, Fix: g.Fix})
	}
	g := q.MainGap()
	if g == nil {
		return nil
	}
	return &apitype.Gap{Reason: g.Code, Level: g.Level, Text: g.Text, Fix: g.Fix}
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
