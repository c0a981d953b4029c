package report

import (
	"slices"

	"github.com/situationd/situationd/situations/sample"
)

// maxSpans limits the spans of a part, and so its memory and the size of its JSON.
const maxSpans = 300_000

// timeline records the states of one instance.
type timeline struct {
	PartInstance
	state sample.Service // served, unserved or unknown
	open  Span           // the span of the present state, without its end
	// cutAt is the time from which the timeline is unknown because it had too many spans, or 0.
	cutAt int64
}

// timelines keeps the spans of all timelines within a limit. Above it, unserved spans first lose detail
// about their depth. If that is not enough, the longest timelines end early.
type timelines struct {
	period Span
	limit  int
	all    []*timeline
	count  int   // spans of all timelines
	grain  int64 // a change of the depth starts a new span only after this time
	most   int   // the maximum number of spans in one timeline
}

// add starts a timeline that is unknown from the beginning of the period.
func (ts *timelines) add(qmgr string) *timeline {
	t := &timeline{PartInstance: PartInstance{QMgr: qmgr, Definition: Definition{Priority: unknownPriority}}, open: Span{From: ts.period.From}}
	ts.all = append(ts.all, t)
	return t
}

// set records the state at a sample. It applies until the next call.
func (ts *timelines) set(t *timeline, at int64, state sample.Service, depth int) {
	switch state {
	case sample.ServiceUnserved, sample.ServiceBehind:
		state = sample.ServiceUnserved
	case sample.ServiceServed:
		depth = 0
	default:
		state, depth = sample.ServiceUnknown, 0
	}
	if state == t.state && (depth == t.open.Depth || at-t.open.From < ts.grain) {
		t.open.Depth = max(t.open.Depth, depth)
		return
	}
	ts.close(t, at)
	t.state, t.open = state, Span{From: at, Depth: depth}
}

// close ends the open span.
func (ts *timelines) close(t *timeline, at int64) {
	s := Span{From: max(t.open.From, ts.period.From), To: min(at, ts.period.To), Depth: t.open.Depth}
	if s.To <= s.From || t.cutAt != 0 || t.state == sample.ServiceServed {
		return
	}
	list := &t.Unknown
	if t.state == sample.ServiceUnserved {
		list = &t.Unserved
	}
	if last := len(*list) - 1; list == &t.Unknown && last >= 0 && t.Unknown[last].To == s.From {
		t.Unknown[last].To = s.To
		return
	}
	*list = append(*list, s)
	ts.count++
	ts.cut(t)
}

// interrupt closes the open spans at end, where the samples stop, and opens new ones at resume. resume is
// before end if the clock was set back.
func (ts *timelines) interrupt(end, resume int64) {
	for _, t := range ts.all {
		if t.state != sample.ServiceUnknown || resume < end {
			ts.close(t, end)
			t.open = Span{From: resume}
		}
	}
}

// compact reduces the spans to three quarters of the limit if they exceed the limit.
func (ts *timelines) compact() {
	if ts.count <= ts.limit {
		return
	}
	for ts.count > ts.limit*3/4 && ts.most > 0 {
		if ts.grain < ts.period.length() {
			ts.grain = max(2*ts.grain, 15_000)
		} else {
			ts.most /= 2
		}
		for _, t := range ts.all {
			ts.coarsen(t)
			ts.cut(t)
		}
	}
}

// coarsen joins unserved spans that touch and begin within one grain.
func (ts *timelines) coarsen(t *timeline) {
	out := t.Unserved[:0]
	for _, s := range t.Unserved {
		if last := len(out) - 1; last >= 0 && out[last].To == s.From && s.From-out[last].From < ts.grain {
			out[last].To, out[last].Depth = s.To, max(out[last].Depth, s.Depth)
		} else {
			out = append(out, s)
		}
	}
	if joined := len(t.Unserved) - len(out); joined > 0 {
		ts.count, t.Unserved = ts.count-joined, slices.Clone(out) // the copy frees the rest
	}
}

// cut ends a timeline that has too many spans.
func (ts *timelines) cut(t *timeline) {
	before := len(t.Unserved) + len(t.Unknown)
	if before <= ts.most {
		return
	}
	starts := make([]int64, 0, before)
	for _, s := range slices.Concat(t.Unserved, t.Unknown) {
		starts = append(starts, s.From)
	}
	slices.Sort(starts)
	t.cutAt = starts[ts.most]
	late := func(s Span) bool { return s.From >= t.cutAt }
	t.Unserved, t.Unknown = slices.Clone(slices.DeleteFunc(t.Unserved, late)), slices.Clone(slices.DeleteFunc(t.Unknown, late))
	ts.count -= before - len(t.Unserved) - len(t.Unknown)
}

// finish closes a timeline. Unknown spans outside the sampled time have no meaning, and are dropped.
func (ts *timelines) finish(t *timeline, end int64, sampled spans) PartInstance {
	if t.state == sample.ServiceUnknown {
		end = ts.period.To // also for samples from before the clock was set back
	}
	ts.close(t, end)
	if t.cutAt != 0 {
		t.Unknown = append(t.Unknown, Span{From: t.cutAt, To: ts.period.To})
	}
	t.Unknown = slices.DeleteFunc(t.Unknown, func(s Span) bool { return len(sampled.overlapping(s)) == 0 })
	return t.PartInstance
}
