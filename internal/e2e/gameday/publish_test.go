package gameday

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/situationd/situationd/internal/e2e/schedule"
)

// This file publishes some outages in docs/performance.md and the README. `make results` plays them, records their
// figures, and writes the tables and pictures. Later runs compare their results with that record.

var publishing = flag.Bool("publish", false, "play the published outages, and rewrite their tables and pictures")

const (
	publishedSeed = 1
	// publishedSchedules is the number of plays of which the worst counts. The schedule decides some figures.
	publishedSchedules = 3
	recordFile         = "testdata/published.json"
	resultsFile        = "../../../docs/performance.md"
	readmeFile         = "../../../README.md"
	chartFile          = "../../../docs/images/longest-waits.svg"
	pictureFile        = "../../../docs/images/gameday.svg"
)

// publishedOutage names an outage for a reader who does not know the game day.
type publishedOutage struct {
	id, label string
}

var publishedOutages = []publishedOutage{
	{"1a", "A reader dies"},
	{"30a", "A busy reader dies in mid-transaction"},
	{"6a", "A reader hangs"},
	{"22", "A reader is five times slower"},
	{"34", "Nine of a reader's ten threads die"},
	{"16", "A message crashes any reader"},
	{"37", "No fault: readers poll every 45 s"},
	{"21b", "A reader dies; the other is overloaded"},
	{"4a", "All readers die"},
	{"39", "One reader is overloaded; requests expire"},
	{"103g", "All readers are overloaded; requests expire"},
	{"36a", "Three of four readers stall for 45 s"},
	{"38", "No fault: jobs take up to five minutes"},
}

// readmeOutages are the ids of the outages that the README repeats. situationd does not help in the last one.
var readmeOutages = []string{"1a", "6a", "22", "37", "39", "103g"}

// publishedContender names a contender, and gives its color in the pictures.
type publishedContender struct {
	*contender
	label, class string
}

// watchdogs are the contenders of the pictures. The model has the interval at which it is quickest.
var watchdogs = []publishedContender{
	{noWatchdog, "no watchdog", "none"}, {clmFastest, "AMQSCLM model", "model"}, {asProtect, "situationd", "own"},
}

// publishedContenders are those of docs/performance.md.
var publishedContenders = append(slices.Clone(watchdogs), publishedContender{sharedQueue, "one shared queue", "shared"})

// record holds the published figures, by the id of the outage and then of the contender.
type record map[string]map[string]publishedFigures

type publishedFigures struct {
	Late        int     `json:"late"`
	LongestWait float64 `json:"longest_wait_s"`
}

// worstOf merges the results of a contender in all games of one outage. It returns nil if there are none.
func worstOf(games []*game, id string, c *contender) (worst *result) {
	for _, g := range games {
		if r := g.resultOf(c); r != nil && g.id == id {
			if worst == nil {
				worst = new(result)
			}
			worst.mergeWorst(r)
		}
	}
	return worst
}

// recordOf returns the figures of the published outages and contenders that are among the games.
func recordOf(games []*game) record {
	rec := record{}
	for _, o := range publishedOutages {
		rec[o.id] = map[string]publishedFigures{}
		for _, c := range publishedContenders {
			if r := worstOf(games, o.id, c.contender); r != nil {
				rec[o.id][c.id] = publishedFigures{r.Late, r.LongestWait}
			}
		}
	}
	return rec
}

func readRecord(t *testing.T) (rec record) {
	t.Helper()
	if err := json.Unmarshal(readFile(t, recordFile), &rec); err != nil {
		t.Fatalf("%s: %v", recordFile, err)
	}
	return rec
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// lateTable returns a Markdown table of the late requests.
func (rec record) lateTable(outages []publishedOutage, contenders []publishedContender) string {
	lines := [][]string{{"late requests"}}
	for _, c := range contenders {
		lines[0] = append(lines[0], c.label)
	}
	for _, o := range outages {
		cells := []string{o.label}
		for _, c := range contenders {
			cells = append(cells, strconv.Itoa(rec[o.id][c.id].Late))
		}
		lines = append(lines, cells)
	}
	return markdownTable(lines)
}

var lateTablePattern = regexp.MustCompile(`(?m)^\| late requests \|.*\n(\|.*\n)*`)

// withLateTable returns the text of a page with another table of late requests.
func withLateTable(t *testing.T, name, table string) []byte {
	t.Helper()
	page := readFile(t, name)
	if !lateTablePattern.Match(page) {
		t.Fatalf("%s has no table whose first head is \"late requests\"", name)
	}
	return lateTablePattern.ReplaceAllLiteral(page, []byte(table))
}

// files returns the contents that the pages and the chart must have, by file name.
func (rec record) files(t *testing.T) map[string][]byte {
	t.Helper()
	excerpt := slices.DeleteFunc(slices.Clone(publishedOutages), func(o publishedOutage) bool { return !slices.Contains(readmeOutages, o.id) })
	return map[string][]byte{
		resultsFile: withLateTable(t, resultsFile, rec.lateTable(publishedOutages, publishedContenders)),
		readmeFile:  withLateTable(t, readmeFile, rec.lateTable(excerpt, watchdogs)),
		chartFile:   drawLongestWaits(rec),
	}
}

// TestPublish is `make results`.
func TestPublish(t *testing.T) {
	if !*publishing || !schedule.IsAvailable() {
		t.Skip("it rewrites documents; run make results")
	}
	var games []*game
	for _, published := range publishedOutages {
		o := outages[slices.IndexFunc(outages, func(o *outage) bool { return o.id == published.id })]
		for number := range uint64(publishedSchedules) {
			for _, g := range gamesOf(o, publishedSeed, clmFastest, asProtect) {
				g.schedule = number
				games = append(games, g)
			}
		}
	}
	playAll(t, games...)
	for _, g := range games {
		g.reportMisses(t.Errorf)
		if slices.ContainsFunc(g.rows, func(r *row) bool { return !r.played }) {
			t.Errorf("outage %s: a contender has not played", g.id)
		}
	}
	if t.Failed() {
		t.Fatal("nothing is published")
	}
	rec := recordOf(games)
	text, err := json.MarshalIndent(rec, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	files := rec.files(t)
	files[recordFile] = append(text, '\n')
	files[pictureFile] = drawHang(games)
	for name, content := range files {
		if err := os.WriteFile(name, content, 0o644); err != nil {
			t.Error(err)
		}
	}
}

func TestPublished_PagesShowTheRecord(t *testing.T) {
	for name, want := range readRecord(t).files(t) {
		if !bytes.Equal(readFile(t, name), want) {
			t.Errorf("%s does not show the figures of %s; run make results", name, recordFile)
		}
	}
}

// Almost any change of the code gives a play another schedule, so a figure may differ a little from commit to commit.
const (
	driftShare = 0.15
	driftFloor = 3 // requests or seconds
)

func drifted(published, measured float64) bool {
	return math.Abs(measured-published) > max(driftFloor, driftShare*published)
}

// outdated describes the published figures that differ clearly from the measured ones.
func (rec record) outdated(measured record) (out []string) {
	for _, o := range publishedOutages {
		for _, c := range publishedContenders {
			was := rec[o.id][c.id]
			is, played := measured[o.id][c.id]
			differs := drifted(float64(was.Late), float64(is.Late)) || drifted(was.LongestWait, is.LongestWait)
			if played && differs {
				out = append(out, fmt.Sprintf("outage %s, %s: %d late and a longest wait of %.1f s, but %d and %.1f s are published; run make results",
					o.id, c.name, is.Late, is.LongestWait, was.Late, was.LongestWait))
			}
		}
	}
	return out
}

func TestPublished_OnlyAClearDifferenceIsOutdated(t *testing.T) {
	published := record{"6a": {asProtect.id: {0, 100}, noWatchdog.id: {104, 356}}}
	for measured, want := range map[publishedFigures]int{{0, 100}: 0, {3, 114}: 0, {4, 100}: 1, {0, 116}: 1, {0, 84}: 1} {
		if got := published.outdated(record{"6a": {asProtect.id: measured}}); len(got) != want {
			t.Errorf("measured %v: %q, want %d findings", measured, got, want)
		}
	}
}
