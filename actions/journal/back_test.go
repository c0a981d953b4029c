package journal

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
)

// ReadBack yields the lines in reverse order, starting at the given time, for any line lengths and rotation.
func TestReadBack_YieldsLinesInReverse(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(rt *rapid.T) {
		dir, err := os.MkdirTemp(t.TempDir(), "journal")
		if err != nil {
			rt.Fatal(err)
		}
		path := filepath.Join(dir, "actions.jsonl")
		begin := time.Date(2026, 12, 24, 3, 0, 0, 0, time.UTC)
		lengths := rapid.SliceOfN(rapid.SampledFrom([]int{0, 1, 10, 300, 4096, 70000}), 0, 40).Draw(rt, "lengths")
		turn := rapid.IntRange(0, len(lengths)).Draw(rt, "rotated after")
		var texts [2]strings.Builder
		var all []string
		for i, n := range lengths {
			line, err := json.Marshal(Entry{Time: begin.Add(time.Duration(i) * time.Minute), ID: fmt.Sprint(i), Reason: strings.Repeat("x", n)})
			if err != nil {
				rt.Fatal(err)
			}
			all = append(all, string(line))
			file := 0
			if i >= turn {
				file = 1
			}
			texts[file].Write(append(line, '\n'))
		}
		for i, name := range []string{rotatedPath(path, 1), path} {
			if err := os.WriteFile(name, []byte(texts[i].String()), 0o600); err != nil {
				rt.Fatal(err)
			}
		}
		until, want := time.Time{}, slices.Clone(all)
		if rapid.Bool().Draw(rt, "with a time") {
			n := rapid.IntRange(0, len(all)).Draw(rt, "until")
			until, want = begin.Add(time.Duration(n)*time.Minute-time.Second), want[:n]
		}
		slices.Reverse(want)
		var got []string
		if err := ReadBack(path, until, func(line []byte) bool { got = append(got, string(line)); return true }); err != nil {
			rt.Fatal(err)
		}
		if !slices.Equal(got, want) {
			rt.Fatalf("%d lines back until %v, want %d", len(got), until, len(want))
		}
	})
}

func TestReadBack_StopsWhenYieldReturnsFalse(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "actions.jsonl")
	if err := os.WriteFile(path, []byte("{\"id\":\"1\"}\n{\"id\":\"2\"}\n{\"id\":\"3\"}\n{\"id\":\"half"), 0o600); err != nil {
		t.Fatal(err)
	}
	var got []string
	err := ReadBack(path, time.Time{}, func(line []byte) bool { got = append(got, string(line)); return len(got) < 2 })
	if want := []string{`{"id":"3"}`, `{"id":"2"}`}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v; want %q", got, err, want)
	}
}
