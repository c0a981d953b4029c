package gameday

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
)

// column is one figure of the report.
type column struct {
	head, meaning string
	cell          func(*result) string
	shown         func(*result) bool // an outage has the column if this holds for one of its results
}

func always(*result) bool          { return true }
func hasBackedOut(r *result) bool  { return r.NotBackedOut != nil }
func inSeconds(s float64) string   { return fmt.Sprintf("%.1fs", s) }
func lateCell(r *result) string    { return strconv.Itoa(r.Late) }
func longestCell(r *result) string { return inSeconds(r.LongestWait) }

// counter returns a column that is left out where it has only zeros.
func counter(head, meaning string, count func(*result) int) column {
	return column{head, meaning, func(r *result) string { return strconv.Itoa(count(r)) }, func(r *result) bool { return count(r) > 0 }}
}

var columns = []column{
	{"LATE", "requests that waited longer than max_wait (usually one minute), expired, or became dead letters", lateCell, always},
	{"LONGEST", "the longest wait, from the put to the get that is committed", longestCell, always},
	{"MEAN", "the mean wait", func(r *result) string { return inSeconds(r.MeanWait) }, always},
	{"LATE*", "LATE without the requests that a reader backed out", func(r *result) string { return lateCell(r.withoutBackedOut()) }, hasBackedOut},
	{"LONGEST*", "LONGEST without those requests", func(r *result) string { return longestCell(r.withoutBackedOut()) }, hasBackedOut},
	counter("EXCUSED", "requests that a hanging reader or a lost host holds; no other column counts them", func(r *result) int { return r.Excused }),
	counter("FAILED PUTS", "puts of the sender that failed", func(r *result) int { return r.FailedPuts }),
	counter("DEAD LETTERS", "messages on a dead-letter queue", func(r *result) int { return r.DeadLetters }),
	counter("DEAD READERS", "readers that a message killed", func(r *result) int { return r.DeadReaders }),
	counter("MOVED", "messages that the watchdog moved", func(r *result) int { return r.Moved }),
	counter("ALTERS", "its changes of queue attributes", func(r *result) int { return r.Alters }),
	counter("LEFT LOWERED", "instances with a reader that a person has to restore", func(r *result) int { return r.NeedPerson }),
	counter("PAGES", "alerts that wake a person", func(r *result) int { return r.Pages }),
	counter("FALSE PAGES", "pages without a late message", func(r *result) int { return r.FalsePages }),
	counter("WARNINGS", "other alerts", func(r *result) int { return r.Warnings }),
}

func writeRows(w io.Writer, format string, seed uint64, games []*game) error {
	if format == "json" {
		var rows []*row
		for _, g := range games {
			rows = append(rows, g.rows...)
		}
		out := json.NewEncoder(w)
		out.SetIndent("", "  ")
		return out.Encode(map[string]any{"seed": seed, "max_wait_s": maxWait.Seconds(), "rows": rows})
	}
	layout := textTable
	if format == "markdown" {
		layout = markdownTable
	}
	var b strings.Builder
	for _, g := range games {
		fmt.Fprintf(&b, "\n%s: %s (%d requests, seed %d)\n\n%s", g.id, g.name, g.rows[0].Requests, g.seed, layout(g.cells()))
	}
	for _, legend := range [][][]string{columnLegend(), contenderLegend(games)} {
		b.WriteString("\n" + layout(legend))
	}
	b.WriteString("\nA column with only zeros is left out. A percentage is the load, as a share of the readers' capacity.\n")
	b.WriteString("† marks a rate and a MAXDEPTH(5000) that are scaled to a twentieth.\n")
	fmt.Fprintf(&b, "Phases played: %d; each figure is the worst. docs/contributing/gameday.md has the method and the targets.\n", *phaseCount)
	_, err := io.WriteString(w, b.String())
	return err
}

// cells returns the table of one game: its heads, and a line for each contender that has played.
func (g *game) cells() [][]string {
	rows := slices.DeleteFunc(slices.Clone(g.rows), func(r *row) bool { return !r.played })
	table := [][]string{{"CONTENDER"}}
	for _, r := range rows {
		table = append(table, []string{r.Contender})
	}
	add := func(head string, cell func(*row) string) {
		table[0] = append(table[0], head)
		for i, r := range rows {
			table[i+1] = append(table[i+1], cell(r))
		}
	}
	for _, c := range columns {
		if slices.ContainsFunc(rows, func(r *row) bool { return c.shown(&r.result) }) {
			add(c.head, func(r *row) string { return c.cell(&r.result) })
		}
	}
	if slices.ContainsFunc(rows, func(r *row) bool { return r.missedTargets() != "" }) {
		add("MISSED", (*row).missedTargets)
	}
	return table
}

func (r *row) missedTargets() string {
	var names []string
	for _, t := range targetsOf(r.Misses) {
		names = append(names, string(t))
	}
	return strings.Join(names, ", ")
}

func columnLegend() [][]string {
	legend := [][]string{{"COLUMN", "MEANING"}}
	for _, c := range columns {
		legend = append(legend, []string{c.head, c.meaning})
	}
	return append(legend, []string{"MISSED", "targets that the contender has missed"})
}

// contenderLegend describes the contenders that have played.
func contenderLegend(games []*game) [][]string {
	legend := [][]string{{"CONTENDER", "ID", "MEANING"}}
	for _, c := range contenders {
		if slices.ContainsFunc(games, func(g *game) bool { return g.resultOf(c) != nil }) {
			legend = append(legend, []string{c.name, c.id, contenderMeanings[c]})
		}
	}
	return legend
}

var contenderMeanings = map[*contender]string{
	noWatchdog:    "the cluster alone",
	clmDefault:    "our model of IBM's sample watchdog AMQSCLM, at its default interval",
	clmFast:       "our model of AMQSCLM, at situationd's sample interval",
	clmFastest:    "our model of AMQSCLM, at its shortest interval",
	article:       "the real daemon with examples/article.yaml",
	byPriority:    "the real daemon with `by: priority` and `redistribute: true`",
	withBacklog:   "the real daemon with `redistribute: {backlog: true}`",
	asProtect:     "the real daemon with `redistribute: {backlog: true, early: true}`",
	toIdle:        "the rule of protect with `to_idle: true`",
	backedOutOnce: "the rule of protect, plus `backed_out: once`",
	byPut:         "the real daemon with `by: put` and `redistribute: true`",
	togglePut:     "the real daemon with TogglePut and NoReader of examples/rules.yaml",
	toggleRank:    "the real daemon with ToggleRank and NoReader of examples/rules.yaml",
	ideal:         "a model that knows every reader's health, and acts within a second",
	sharedQueue:   "all readers read one queue, so no request waits while a reader is free",
}

// textTable aligns the cells in columns.
func textTable(lines [][]string) string {
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, cells := range lines {
		fmt.Fprintln(table, "  "+strings.Join(cells, "\t"))
	}
	_ = table.Flush() // a strings.Builder cannot fail
	return b.String()
}

// markdownTable takes the first line as the heads.
func markdownTable(lines [][]string) string {
	var b strings.Builder
	for i, cells := range lines {
		b.WriteString("| " + strings.Join(cells, " | ") + " |\n")
		if i == 0 {
			b.WriteString("|" + strings.Repeat("---|", len(cells)) + "\n")
		}
	}
	return b.String()
}

func TestReport_ShowsTheColumnsThatHaveFigures(t *testing.T) {
	g := newGame(outages[0], 1, withBacklog)
	without, own := g.rows[0], g.rows[1]
	without.played, own.played = true, true
	without.result = result{Late: 7, LongestWait: 90, MeanWait: 20}
	own.result = result{Late: 1, LongestWait: 70, MeanWait: 2, Moved: 5, NotBackedOut: &waitFigures{LongestWait: 3}}
	own.Misses = []miss{{Target: promise}, {Target: aim, Tolerated: true}}
	const want = `| CONTENDER | LATE | LONGEST | MEAN | LATE* | LONGEST* | MOVED | MISSED |
|---|---|---|---|---|---|---|---|
| no watchdog | 7 | 90.0s | 20.0s | 7 | 90.0s | 0 |  |
| situationd with backlog | 1 | 70.0s | 2.0s | 0 | 3.0s | 5 | promise |
`
	if got := markdownTable(g.cells()); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestReport_ExplainsEveryContender(t *testing.T) {
	for _, c := range contenders {
		if contenderMeanings[c] == "" {
			t.Errorf("the legend does not explain %q", c.name)
		}
	}
}
