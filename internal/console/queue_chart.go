package console

import (
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/alerting/triage"
	"github.com/situationd/situationd/internal/util/wording"
)

// maxChartedInstances limits the size of a queue's page.
const maxChartedInstances = 8

// QueuePast is the history of a queue's instances within a time span.
type QueuePast struct {
	TimeSpan
	// Instances begins with the local instance. Those that were lowered follow.
	Instances []InstancePast `json:"instances"`
	Omitted   int            `json:"left_out"` // the number of instances that do not fit on the page
}

// InstancePast is the history of one instance, as its own daemon sampled it. Summary says if that history is missing.
type InstancePast struct {
	QMgr    string `json:"qmgr"`
	Summary string `json:"summary"`
	// Depths holds the maximum depth in each equal part of the time span, or -1 if unknown.
	Depths []int `json:"messages"`
	// Readers holds the minimum number of readers in each part, or -1 if unknown.
	Readers   []int      `json:"readers"`
	Lowerings []Lowering `json:"lowerings"`
	Chart     chart      `json:"-"`
}

// InstanceRecord holds the samples of one instance.
type InstanceRecord struct {
	// Points has an entry for each change, oldest first. A value of -1 is unknown.
	Points []point `json:"points"`
	// Gaps lists the periods without samples.
	Gaps []Period `json:"gaps"`
}

// recordOf returns this daemon's samples of an instance. qmgr is "" for its own instance.
func (h *History) recordOf(snap *snapshot, queue, qmgr string) *InstanceRecord {
	return &InstanceRecord{Points: h.pointsOf(queue, qmgr), Gaps: h.gaps(snap.SampleIsLate())}
}

// queuePast builds the charts of a queue. instances begins with the local instance.
func (h *History) queuePast(snap *snapshot, queue, rangeName string, instances []Instance) *QueuePast {
	records, lowerings := make([]*InstanceRecord, len(instances)), make([][]Lowering, len(instances))
	var troubles, lowered []Period
	for i := range instances {
		records[i], lowerings[i] = instances[i].recorded, instances[i].Lowerings
		if records[i] == nil {
			records[i] = h.recordOf(snap, queue, instances[i].QMgr)
		}
		if lowerings[i] == nil {
			lowerings[i] = inferLowerings(records[i].Points)
		}
		lowered = append(lowered, periodsOf(lowerings[i])...)
		troubles = append(troubles, withCauses(periodsOf(lowerings[i]), records[i].Points)...)
	}
	troubles = append(troubles, withCauses(h.troublesOf(snap, queue), records[0].Points)...)
	past := &QueuePast{TimeSpan: chooseSpan(rangeName, snap.At, troubles, lowered)}

	type row struct {
		*Instance
		*plotter
	}
	var rows []row
	for i, record := range records {
		parts := resample(record.Points, record.Gaps, &past.TimeSpan, chartParts)
		rows = append(rows, row{&instances[i], newPlotter(&past.TimeSpan, snap.At, parts, lowerings[i])})
	}
	slices.SortStableFunc(rows[1:], func(x, y row) int { return min(len(y.lowerings), 1) - min(len(x.lowerings), 1) })
	past.Omitted = max(0, len(rows)-maxChartedInstances)
	rows = rows[:len(rows)-past.Omitted]
	top := 0
	for _, r := range rows {
		top = max(top, r.peak())
	}
	for _, r := range rows {
		summary := r.summary()
		if r.recorded == nil && r.peak() >= 0 {
			summary += " These are the samples of " + snap.QMgr + ", which can miss a short outage."
		}
		past.Instances = append(past.Instances, InstancePast{
			QMgr: r.QMgr, Summary: summary, Depths: r.column(depthOf), Readers: r.column(readersOf), Lowerings: append([]Lowering{}, r.lowerings...),
			Chart: chart{Lanes: []lane{r.depthLane(top), r.readersLane()}, Ticks: past.ticks()},
		})
	}
	return past
}

func periodsOf(lowerings []Lowering) (out []Period) {
	for i := range lowerings {
		out = append(out, lowerings[i].Period)
	}
	return out
}

// troublesOf returns the periods in which a situation was open for an item, or is about to open.
func (h *History) troublesOf(snap *snapshot, item string) (out []Period) {
	for _, it := range snap.Find(func(it *triage.Item) bool { return it.Key.Queue == item && !it.Benign }) {
		out = append(out, h.openPeriods(it.Key.Situation, item, time.Time{})...)
		if it.State != triage.StateNormal && it.State != triage.StateUnknown && !it.Since.IsZero() {
			out = append(out, Period{From: it.Since})
		}
	}
	return out
}

// inferLowerings guesses the lowerings of an instance whose daemon does not report them. It counts each period
// in which the priority or rank had dropped to 0, or put had been disabled.
func inferLowerings(points []point) (out []Lowering) {
	for _, v := range levers {
		previous, open := unknown, false
		for _, p := range points {
			level, at := v.level(p.levels), time.UnixMilli(p.At).UTC()
			switch {
			case level < 0:
				continue
			case level == 0 && previous > 0:
				out = append(out, Lowering{v.attribute, v.spell(previous), v.spell(0), Period{From: at}})
				open = true
			case level > 0 && open:
				out[len(out)-1].To, open = at, false
			}
			previous = level
		}
	}
	slices.SortStableFunc(out, func(x, y Lowering) int { return x.From.Compare(y.From) })
	return out
}

// summary describes an instance's chart in sentences.
func (p *plotter) summary() string {
	var sentences []string
	var unread Period
	outages := 0
	previous := unknown
	holes := false
	for _, s := range p.stretches(readersOf) {
		if s.value < 0 {
			holes = true
			continue // missing data does not end an outage
		}
		if s.value == 0 && previous == 0 {
			unread.To = s.To
		} else if s.value == 0 {
			unread, outages = s.Period, outages+1
		}
		previous = s.value
	}
	if outages > 0 {
		sentences = append(sentences, "No reader "+describePeriod(unread, wording.Time)+timesInAll(outages)+".")
	}
	if n := len(p.lowerings); n > 0 {
		l := &p.lowerings[n-1]
		sentences = append(sentences, "Lowered "+describePeriod(l.Period, wording.Time)+timesInAll(n)+": "+l.words()+".")
	}
	if p.peak() < 0 && previous < 0 {
		return strings.Join(append(sentences, "Its messages and readers are unknown here."), " ")
	}
	return strings.Join(append(sentences, p.describePeak()), " ") + textIf(holes, " Part of the time is unknown.")
}

func timesInAll(n int) string { return textIf(n > 1, " ("+wording.Number(n)+" times in all)") }
