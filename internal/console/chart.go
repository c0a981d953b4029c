package console

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/util/wording"
	"github.com/situationd/situationd/situations/sample"
)

// chartParts is the number of equal parts into which a chart divides its span.
const chartParts = 288

// chart is a stack of lanes over one time axis. The template "chart" draws it.
type chart struct {
	Lanes []lane
	Ticks []tick
}

// lane is one row of a chart: either labelled bars, or the depth as an area with bars behind it.
type lane struct {
	Title, Note string
	Alt         string // the lane in words, for a screen reader
	Bars        []bar
	Depth       *depthShape
}

// bar is a labelled period in a lane. Its position and width are percentages of the lane's width.
type bar struct {
	X, Width string
	Class    string // level, lowered, trouble, alert or hole
	// Label is for a wide screen, and Short for a narrow one. Each is "" if nothing fits.
	Label, Short string
	Tip          string
}

// depthShape holds SVG paths for a box of chartParts by 100 units.
type depthShape struct{ Area, Line string }

// plotter builds the lanes of one item or instance.
type plotter struct {
	span      *TimeSpan
	now       time.Time
	parts     []levels
	lowerings []Lowering // those within the span
}

func newPlotter(span *TimeSpan, now time.Time, parts []levels, lowerings []Lowering) *plotter {
	return &plotter{span, now, parts, slices.DeleteFunc(slices.Clone(lowerings), func(l Lowering) bool { return !span.includes(l.Period) })}
}

// bar places a period. It uses the first label that fits.
func (p *plotter) bar(period Period, class, tip string, labels ...string) bar {
	const (
		minWidth                       = 0.3      // a narrower bar would be invisible
		wideCharacter, narrowCharacter = 1.1, 2.1 // the width of a character, in percent
	)
	x := min(p.span.position(period.From), 100-minWidth)
	width := max(minWidth, p.span.position(period.endOr(p.span.To))-x)
	b := bar{X: percent(x), Width: percent(width), Class: class, Tip: tip + " " + describePeriod(period, clockAt(p.now))}
	for _, label := range slices.Backward(labels) {
		size := float64(len(label) + 1)
		if width >= size*wideCharacter {
			b.Label = label
		}
		if width >= size*narrowCharacter {
			b.Short = label
		}
	}
	return b
}

// stretch is a period in which one value stays the same.
type stretch struct {
	Period
	value int
}

// stretches joins neighbouring parts with the same value.
func (p *plotter) stretches(value func(levels) int) (out []stretch) {
	for i, l := range p.parts {
		if n := len(out); n == 0 || out[n-1].value != value(l) {
			start := p.span.partStart(i, len(p.parts))
			if n > 0 {
				out[n-1].To = start
			}
			out = append(out, stretch{Period{From: start}, value(l)})
		}
	}
	if n := len(out); n > 0 && !p.span.endsNow {
		out[n-1].To = p.span.To
	}
	return out
}

func (p *plotter) hole(s stretch) bar { return p.bar(s.Period, "hole", "Unknown", "unknown") }

// barLane returns a lane whose text for screen readers lists the last bars.
func barLane(title string, bars []bar) lane {
	const maxListed = 6
	var tips []string
	for _, b := range bars[max(0, len(bars)-maxListed):] {
		tips = append(tips, b.Tip)
	}
	if len(tips) == 0 {
		tips = []string{"never"}
	}
	return lane{Title: title, Bars: bars, Alt: title + ": " + strings.Join(tips, "; ")}
}

func readersOf(l levels) int { return int(l.Readers) }

func (p *plotter) readersLane() lane {
	var bars []bar
	for _, s := range p.stretches(readersOf) {
		switch {
		case s.value < 0:
			bars = append(bars, p.hole(s))
		case s.value == 0:
			bars = append(bars, p.bar(s.Period, "trouble", "No reader", "no reader", "0"))
		default:
			bars = append(bars, p.bar(s.Period, "level", wording.NumberOf(s.value, "reader"), wording.Number(s.value)))
		}
	}
	return barLane("Readers", bars)
}

// lever is a queue attribute that a rule can use to lower an instance.
type lever struct {
	attribute, title string
	level            func(levels) int
}

var levers = []lever{
	{sample.AttrPriority, "Priority", func(l levels) int { return int(l.Priority) }},
	{sample.AttrRank, "Rank", func(l levels) int { return int(l.Rank) }},
	{sample.AttrPut, "Put", func(l levels) int { return int(l.Put) }},
}

// spell returns a level in MQSC's spelling.
func (v lever) spell(level int) string {
	switch {
	case v.attribute != sample.AttrPut:
		return strconv.Itoa(level)
	case level == 0:
		return sample.Disabled
	}
	return sample.Enabled
}

// leverLane shows the sampled values of a lever, and marks those that situationd set.
func (p *plotter) leverLane(v lever) lane {
	var bars []bar
	for _, s := range p.stretches(v.level) {
		value := v.spell(s.value)
		lowered := slices.ContainsFunc(p.lowerings, func(l Lowering) bool {
			return l.Attribute == v.attribute && l.Value == value && !l.endedBefore(s.From) && !s.endedBefore(l.From)
		})
		switch {
		case s.value < 0:
			bars = append(bars, p.hole(s))
		case lowered:
			bars = append(bars, p.bar(s.Period, "lowered", "Lowered to "+value, "lowered to "+value, value))
		default:
			bars = append(bars, p.bar(s.Period, "level", value, value))
		}
	}
	return barLane(v.title, bars)
}

// words describes a lowering, such as "priority 5 → 0".
func (l *Lowering) words() string {
	if l.Attribute == sample.AttrPut {
		return "put disabled"
	}
	name := l.Attribute
	if i := slices.IndexFunc(levers, func(v lever) bool { return v.attribute == l.Attribute }); i >= 0 {
		name = strings.ToLower(levers[i].title)
	}
	return name + " " + l.Before + " → " + l.Value
}

// loweredBars returns a bar for each lowering. If lowerings overlap, only the first has a label.
func (p *plotter) loweredBars() (bars []bar) {
	for i := range p.lowerings {
		l := &p.lowerings[i]
		labels := []string{"lowered: " + l.words(), "lowered"}
		if i > 0 && !p.lowerings[i-1].endedBefore(l.From) {
			labels = nil
		}
		bars = append(bars, p.bar(l.Period, "lowered", "Lowered ("+l.words()+")", labels...))
	}
	return bars
}

// peak returns the greatest depth, or unknown.
func (p *plotter) peak() int {
	peak := unknown
	for _, l := range p.parts {
		peak = max(peak, int(l.Depth))
	}
	return peak
}

// describePeak states the greatest depth in a sentence.
func (p *plotter) describePeak() string {
	switch peak := p.peak(); {
	case peak < 0:
		return "The number of messages is unknown."
	case peak == 0:
		return "No sample found a message waiting."
	default:
		return "At most " + wording.NumberOf(peak, "message") + " waited."
	}
}

// depthLane draws the queue depth on a scale from 0 to top, with the lowerings as bars behind it.
func (p *plotter) depthLane(top int) lane {
	const height = 76.0 // the rest of the box is for the lowerings' labels
	out := lane{Title: "Messages", Alt: p.describePeak()}
	if p.peak() >= 0 {
		out.Note = "0 to " + wording.Number(max(1, top))
	}
	for _, s := range p.stretches(func(l levels) int { return int(min(l.Depth, 0)) }) {
		if s.value < 0 {
			out.Bars = append(out.Bars, p.hole(s))
		}
	}
	out.Bars = append(out.Bars, p.loweredBars()...)
	var area, line strings.Builder
	for first := 0; first < len(p.parts); first++ {
		if p.parts[first].Depth < 0 {
			continue
		}
		path, end := "", first
		for ; end < len(p.parts) && p.parts[end].Depth >= 0; end++ {
			y := 99 - height*float64(p.parts[end].Depth)/float64(max(1, top))
			if end == first {
				path = fmt.Sprintf("M%d,%.1f", end, y)
			} else if p.parts[end].Depth != p.parts[end-1].Depth {
				path += fmt.Sprintf("H%dV%.1f", end, y)
			}
		}
		fmt.Fprintf(&line, "%sH%d", path, end)
		fmt.Fprintf(&area, "%sH%dV100H%dZ", path, end, first)
		first = end
	}
	out.Depth = &depthShape{area.String(), line.String()}
	return out
}

// column returns one value of each part.
func (p *plotter) column(value func(levels) int) []int {
	out := make([]int, len(p.parts))
	for i, l := range p.parts {
		out[i] = value(l)
	}
	return out
}

func depthOf(l levels) int { return int(l.Depth) }
