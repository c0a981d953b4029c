package gameday

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
)

func writeRows(w io.Writer, format string, seed uint64, games []*game) error {
	switch format {
	case "json":
		var rows []*row
		for _, g := range games {
			rows = append(rows, g.rows...)
		}
		out := json.NewEncoder(w)
		out.SetIndent("", "  ")
		return out.Encode(map[string]any{"seed": seed, "max_wait_s": maxWait.Seconds(), "rows": rows})
	case "markdown":
		_, err := io.WriteString(w, markdown(games)+headline(games))
		return err
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, g := range games {
		fmt.Fprintf(table, "\n%s: %s (%d requests, seed %d)\n", g.id, g.name, g.rows[0].Requests, g.seed)
		fmt.Fprintln(table, "  CONTENDER\tLATE\tLONGEST\tMEAN\tNOT BACKED OUT\tEXCUSED\tFAILED PUTS\tDEAD LETTERS\tDEAD READERS\tMOVED\tALTERS\tPERSON\tPAGES\tFALSE\tWARNINGS")
		for _, r := range g.rows {
			rest := r.withoutBackedOut()
			fmt.Fprintf(table, "  %s\t%d\t%.1fs\t%.1fs\t%d, %.1fs", r.Contender, r.Late, r.LongestWait, r.MeanWait, rest.Late, rest.LongestWait)
			for _, n := range []int{r.Excused, r.FailedPuts, r.DeadLetters, r.DeadReaders, r.Moved, r.Alters, r.NeedPerson, r.Pages, r.FalsePages, r.Warnings} {
				fmt.Fprintf(table, "\t%d", n)
			}
			for _, name := range targetsOf(r.Misses) {
				fmt.Fprintf(table, "  MISSED %s", name)
			}
			fmt.Fprintln(table)
		}
	}
	fmt.Fprintln(table, "\nLATE: waited longer than max_wait, expired, or became a dead letter. EXCUSED: held by a hanging reader, or on a lost host.")
	fmt.Fprintln(table, "NOT BACKED OUT: late requests and the longest wait, without the requests that a reader backed out. FALSE: false pages.")
	fmt.Fprintf(table, "Phases played: %d; each figure is the worst.\n", *phaseCount)
	return table.Flush()
}

// tableHead returns the first two lines of a Markdown table.
func tableHead(columns ...string) string {
	return "| " + strings.Join(columns, " | ") + " |\n|" + strings.Repeat("---|", len(columns))
}

// markdown returns the tables of docs/performance.md: one line for each outage, with the worst of its seeds. A new
// table begins where the contenders change.
func markdown(games []*game) string {
	var b strings.Builder
	var head string
	for i, g := range games {
		if i > 0 && games[i-1].outage == g.outage {
			continue
		}
		columns := []string{"", "outage"}
		line := fmt.Sprintf("| %s | %s |", g.id, g.name)
		for _, r := range g.rows {
			columns = append(columns, r.Contender)
			line += " " + worstOf(games, g.outage, r.contender).cell() + " |"
		}
		if next := tableHead(columns...); next != head {
			head = next
			b.WriteString("\n" + head + "\n")
		}
		b.WriteString(line + "\n")
	}
	return strings.TrimPrefix(b.String(), "\n")
}

// worstOf merges the results of a contender in all games of one outage.
func worstOf(games []*game, o *outage, c *contender) *result {
	worst := new(result)
	for _, g := range games {
		if r := g.resultOf(c); r != nil && g.outage == o {
			worst.mergeWorst(r)
		}
	}
	return worst
}

func (r *result) cell() string {
	text := fmt.Sprintf("%d, %.0f s, %.0f s%s", r.Late, r.LongestWait, r.MeanWait, r.backedOutNote())
	for n, count := range []int{r.Excused, r.FailedPuts, r.DeadLetters, r.DeadReaders, r.NeedPerson, r.Pages, r.FalsePages} {
		if count > 0 {
			text += fmt.Sprintf(", %d %c", count, "EFDRPAX"[n])
		}
	}
	return text
}

// backedOutNote returns the late requests and the longest wait without the backed-out requests, if those waited longest.
func (r *result) backedOutNote() string {
	rest := r.withoutBackedOut()
	if math.Round(rest.LongestWait) == math.Round(r.LongestWait) {
		return ""
	}
	return fmt.Sprintf(" (%d, %.0f s)", rest.Late, rest.LongestWait)
}

// headline returns the small table of the README, or nothing if one of its plays is missing.
func headline(games []*game) string {
	entrants := []*contender{noWatchdog, clmFast, clmFastest, asProtect}
	var b strings.Builder
	b.WriteString("\n" + tableHead("late requests, longest wait", "no watchdog", clmFast.name, clmFastest.name, "situationd"))
	for _, line := range []struct{ id, name string }{
		{"1a", "a reader dies"}, {"6a", "a reader hangs"}, {"22", "a reader is five times slower"},
		{"15a", "all is well, with peaks"}, {"16", "a message kills its reader"},
	} {
		i := slices.IndexFunc(games, func(g *game) bool { return g.id == line.id })
		fmt.Fprintf(&b, "\n| %s |", line.name)
		for _, c := range entrants {
			if i < 0 || games[i].resultOf(c) == nil {
				return ""
			}
			r := games[i].resultOf(c)
			fmt.Fprintf(&b, " %d, %.0f s%s", r.Late, r.LongestWait, r.backedOutNote())
			if r.DeadReaders > 0 {
				fmt.Fprintf(&b, "; %d of %d readers dead", r.DeadReaders, games[i].site.instances)
			}
			b.WriteString(" |")
		}
	}
	return b.String() + "\n"
}

// The picture's plot area in pixels, and its scales in minutes.
const (
	plotLeft, plotTop, plotWidth, plotHeight = 56.0, 48.0, 660.0, 240.0
	plotMinutes, plotWait                    = 11, 10
)

// draw returns an SVG picture of the longest wait over the minutes of one outage.
func draw(rows []*row) []byte {
	x := func(seconds float64) float64 { return plotLeft + seconds/60/plotMinutes*plotWidth }
	y := func(seconds float64) float64 { return plotTop + plotHeight - seconds/60/plotWait*plotHeight }
	var b strings.Builder
	text := func(x, y float64, anchor, color, words string) {
		fmt.Fprintf(&b, `<text x="%.0f" y="%.0f" text-anchor="%s" fill="%s">%s</text>`+"\n", x, y, anchor, color, words)
	}
	line := func(seconds float64, style string) {
		fmt.Fprintf(&b, `<path d="M%.0f %.1fh%.0f" %s/>`+"\n", plotLeft, y(seconds), plotWidth, style)
	}
	const ink = "#424a53"
	b.WriteString(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 740 336" font-family="sans-serif" font-size="13">` + "\n")
	b.WriteString(`<rect width="740" height="336" fill="#fff"/>` + "\n")
	text(12, 24, "start", ink, "Wait of the oldest request: "+rows[0].Name)
	for m := 0.0; m <= plotWait; m += 2 {
		line(m*60, `stroke="#e4e8ec"`)
		text(plotLeft-8, y(m*60)+4, "end", ink, fmt.Sprintf("%.0f min", m))
		text(x(m*60), y(0)+18, "middle", ink, fmt.Sprintf("%.0f", m))
	}
	text(plotLeft+plotWidth/2, y(0)+38, "middle", ink, "minutes since the reader died")
	line(maxWait.Seconds(), `stroke="#6e7781" stroke-dasharray="4 4"`)
	text(x(9.8*60), y(maxWait.Seconds())-5, "end", ink, "max_wait")
	colors := map[string]string{noWatchdog.name: "#c2410c", clmDefault.name: "#8250df", asProtect.name: "#0969da"}
	legend := plotTop + 20
	for _, r := range rows {
		color, shown := colors[r.Contender]
		if !shown {
			continue
		}
		fmt.Fprintf(&b, `<polyline fill="none" stroke="%s" stroke-width="2" points="`, color)
		for s, wait := range r.waits {
			// A point on a straight stretch adds nothing.
			if s == 0 || s == len(r.waits)-1 || fmt.Sprintf("%.0f", r.waits[s-1]+r.waits[s+1]-2*wait+100) != "100" {
				fmt.Fprintf(&b, "%.0f,%.0f ", x(float64(s)), y(wait))
			}
		}
		b.WriteString(`"/>` + "\n")
		text(plotLeft+12, legend, "start", color, fmt.Sprintf("%s: at most %.0f s", r.Contender, r.LongestWait))
		legend += 19
	}
	b.WriteString("</svg>\n")
	return []byte(b.String())
}
