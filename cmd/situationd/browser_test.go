//go:build browser

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

var (
	browserTime = flag.Duration("browser.time", 8*time.Minute, "how long the browser may take")
	shotsFolder = flag.String("shots", "", "a folder for the screenshots of the manual")
)

// inBrowser runs a script of the console's browser tests as the operator alice.
func inBrowser(ctx context.Context, ts *testscript.TestScript, script string, spec map[string]any) {
	ctx, cancel := context.WithTimeout(ctx, *browserTime)
	defer cancel()
	spec["headers"] = map[string]string{operatorHeader: "alice"}
	text, err := json.Marshal(spec)
	ts.Check(err)
	node := exec.CommandContext(ctx, "node", script)
	node.Dir, node.Stdin = "../../internal/console/testdata/browser", bytes.NewReader(text)
	out, err := node.CombinedOutput()
	ts.Logf("%s", out)
	ts.Check(err)
}

// The browser checks pass on the console of a daemon that connects through IBM's library.
func TestBrowser_BesideIBMMQ(t *testing.T) {
	playIncident(t, "mqi", quickRules, func(ts *testscript.TestScript, consoles []string) {
		inBrowser(t.Context(), ts, "check.mjs", map[string]any{
			"base": consoles[0],
			"views": []string{
				"/", "/queues", "/situations", "/queue/PAY.IN", "/queue/ORDERS.IN?range=24h", "/item/QM2/PAY.IN", "/situation/Payments.idle", "/actions",
				"/routing?queue=PAY.IN", "/cluster", "/report", "/change/revert?queue=PAY.IN",
			},
			"sorted": []string{"/queues"},
			"hold":   "*",
		})
	})
}

// TestScreenshots_Manual takes the screenshots for the manual; see make screenshots.
func TestScreenshots_Manual(t *testing.T) {
	if *shotsFolder == "" {
		t.Skip("no folder is named by -shots")
	}
	dir, err := filepath.Abs(*shotsFolder)
	if err != nil {
		t.Fatal(err)
	}
	shot := func(name, path, scheme string, width int, until string) map[string]any {
		return map[string]any{"name": name, "path": path, "scheme": scheme, "width": width, "until": until}
	}
	rulesOfProtect := incidentRules{maxWait: "1m", move: "{backlog: true, early: true}"}
	playIncident(t, "mqi", rulesOfProtect, func(ts *testscript.TestScript, consoles []string) {
		inBrowser(t.Context(), ts, "shots.mjs", map[string]any{"base": consoles[0], "dir": dir, "shots": []any{
			shot("console-overview", "/", "light", 1200, "#timeline"),
			shot("console-queue", "/queue/PAY.IN", "light", 1200, "#history"),
			shot("console-timeline", "/item/QM2/PAY.IN", "dark", 1200, "#history"),
			shot("console-routing", "/routing?queue=PAY.IN", "light", 1200, "main > :last-child"),
			shot("console-phone", "/queue/PAY.IN", "light", 390, "#history .chart"),
		}})
		files, err := filepath.Glob(filepath.Join(dir, "console-*.png"))
		ts.Check(err)
		for _, name := range files {
			ts.Check(reduceColours(name))
		}
	})
}

// reduceColours rewrites a picture with its 256 most frequent colours, which makes the file much smaller.
func reduceColours(name string) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	full, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		return err
	}
	counts, box := map[color.Color]int{}, full.Bounds()
	for y := range box.Dy() {
		for x := range box.Dx() {
			counts[full.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(counts), func(x, y color.Color) int { return counts[y] - counts[x] })
	small := image.NewPaletted(box, colours[:min(256, len(colours))])
	draw.Draw(small, box, full, box.Min, draw.Src)
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		return err
	}
	return os.WriteFile(name, out.Bytes(), 0o644)
}
