package gameday

import (
	"fmt"
	"html"
	"math"
	"strings"
	"time"
)

// pictureStyle has a light and a dark palette. A picture paints its own background, so it stays readable where the
// browser chooses the other palette than the page.
const pictureStyle = `<style>
svg{--paper:#fff;--ink:#1f2328;--faint:#59636e;--grid:#d1d9e0;--band:#f0f2f5;--none:#bc4c00;--model:#8250df;--own:#0969da}
@media (prefers-color-scheme:dark){
svg{--paper:#0d1117;--ink:#f0f6fc;--faint:#9198a1;--grid:#3d444d;--band:#1c222b;--none:#f0883e;--model:#ab7df8;--own:#4493f8}
}
svg{font:14px -apple-system,"Segoe UI",Helvetica,Arial,sans-serif;fill:var(--ink,#1f2328)}
.paper{fill:var(--paper,#fff)}.band{fill:var(--band)}.faint,.shared{fill:var(--faint)}
.none{fill:var(--none)}.model{fill:var(--model)}.own{fill:var(--own)}
.axis{stroke:var(--grid)}.limit{stroke:var(--ink);stroke-dasharray:4 4}
.small{font-size:12px}.bold{font-weight:600}.title{font-size:18px}.big{font-size:28px}
.middle{text-anchor:middle}.end{text-anchor:end}
</style>
`

const pictureWidth = 830.0 // that of a page on GitHub

// canvas builds an SVG picture. Its methods take the classes of pictureStyle.
type canvas struct{ strings.Builder }

func newCanvas(height float64, title string) *canvas {
	c := &canvas{}
	fmt.Fprintf(c, `<svg xmlns="http://www.w3.org/2000/svg" width="%.0f" height="%.0f" viewBox="0 0 %.0[1]f %.0[2]f">`+"\n", pictureWidth, height)
	c.WriteString(pictureStyle)
	c.box(0, 0, pictureWidth, height, "paper")
	c.text(12, 24, "title bold", title)
	return c
}

func (c *canvas) text(x, y float64, class, words string) {
	fmt.Fprintf(c, `<text x="%.0f" y="%.0f" class="%s">%s</text>`+"\n", x, y, class, html.EscapeString(words))
}

func (c *canvas) box(x, y, width, height float64, class string) {
	fmt.Fprintf(c, `<rect x="%.0f" y="%.0f" width="%.0f" height="%.0f" class="%s"/>`+"\n", x, y, width, height, class)
}

func (c *canvas) line(x1, y1, x2, y2 float64, class string) {
	fmt.Fprintf(c, `<path d="M%.0f %.0fL%.0f %.0f" class="%s"/>`+"\n", x1, y1, x2, y2, class)
}

func (c *canvas) finish() []byte { return []byte(c.String() + "</svg>\n") }

// The picture of docs/performance.md shows this outage, whose reader hangs for hangTime.
const (
	hangOutage = "6a"
	hangTime   = 6 * time.Minute
)

// drawHang draws the wait of the oldest request while the reader hangs, in one panel for each watchdog.
func drawHang(games []*game) []byte {
	const (
		left, top, bottom = 56.0, 72.0, 202.0
		width, gap        = 238.0, 24.0
	)
	span, limit := hangTime.Seconds(), maxWait.Seconds()
	c := newCanvas(254, "One of two readers hangs. How long do requests wait?")
	y := func(seconds float64) float64 { return bottom - seconds/span*(bottom-top) }
	for _, seconds := range []float64{limit, span / 2, span} {
		c.text(left-8, y(seconds)+4, "faint small end", rounded(seconds))
	}
	for i, w := range watchdogs {
		start := left + float64(i)*(width+gap)
		end := start + width
		r := worstOf(games, hangOutage, w.contender)
		c.box(start, top, width, bottom-top, "band")
		c.text(start, top-10, "title bold "+w.class, w.label)
		fmt.Fprintf(c, `<polygon class="%s" points="%.0f,%.0f`, w.class, start, bottom)
		waits := r.waits[:int(span)+1]
		for s, wait := range waits {
			if isCorner(waits, s) {
				fmt.Fprintf(c, " %.1f,%.1f", start+float64(s)/span*width, y(wait))
			}
		}
		fmt.Fprintf(c, ` %.0f,%.0f"/>`+"\n", end, bottom)
		c.line(start, bottom, end, bottom, "axis")
		c.line(start, y(limit), end, y(limit), "limit")
		if r.LongestWait < limit { // elsewhere the curve would cover the words
			c.text(end-6, y(limit)-6, "small end", "late after "+rounded(limit))
		}
		c.text(start+10, top+20, "faint", "longest wait")
		c.text(start+10, top+50, "big bold "+w.class, rounded(r.LongestWait))
		c.text(start, bottom+16, "faint small", "reader hangs")
		c.text(end, bottom+16, "faint small end", rounded(span)+" later")
	}
	c.text(12, bottom+42, "faint small", "Simulated. The curves show the wait of the oldest request, apart from the one that the hanging reader holds.")
	return c.finish()
}

// rounded returns a time in whole seconds, or from one minute on in whole minutes.
func rounded(seconds float64) string {
	if seconds < 60 {
		return fmt.Sprintf("%.0f s", seconds)
	}
	return fmt.Sprintf("%.0f min", seconds/60)
}

// isCorner reports whether a curve needs its point i: a point on a straight stretch adds nothing.
func isCorner(values []float64, i int) bool {
	if i == 0 || i == len(values)-1 {
		return true
	}
	return math.Abs(values[i-1]+values[i+1]-2*values[i]) > 0.5
}

// drawLongestWaits draws a bar for each published outage and contender, in the layout of the table.
func drawLongestWaits(rec record) []byte {
	const (
		left, top          = 280.0, 68.0
		rowHeight          = 26.0
		columnWidth, scale = 136.0, 88.0 // the longest bar leaves room for its figure
	)
	var longest float64
	for _, figures := range rec {
		for _, f := range figures {
			longest = max(longest, f.LongestWait)
		}
	}
	c := newCanvas(top+rowHeight*float64(len(publishedOutages))+8, "The longest wait in each simulated outage")
	for i, w := range publishedContenders {
		c.text(left+float64(i)*columnWidth, top-10, "small bold "+w.class, w.label)
	}
	for n, o := range publishedOutages {
		y := top + float64(n)*rowHeight
		if n%2 == 0 {
			c.box(6, y, pictureWidth-12, rowHeight, "band")
		}
		c.text(12, y+17, "small", o.label)
		for i, w := range publishedContenders {
			x, wait := left+float64(i)*columnWidth, rec[o.id][w.id].LongestWait
			length := max(1, wait/longest*scale)
			c.box(x, y+5, length, rowHeight-10, w.class)
			c.text(x+length+5, y+17, "small", fmt.Sprintf("%.0f s", wait))
		}
	}
	return c.finish()
}
