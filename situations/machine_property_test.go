package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// drawSettings draws random settings for a state machine.
func drawSettings(t *rapid.T) machineSettings {
	l := machineSettings{
		openAfter:  rule.Persistence{Samples: rapid.IntRange(1, 4).Draw(t, "open")},
		clearAfter: rule.Persistence{Samples: rapid.IntRange(1, 4).Draw(t, "clear")},
	}
	switch rapid.IntRange(0, 3).Draw(t, "again") {
	case 0:
		l.actAgain.EverySample = true
	case 1:
		l.actAgain.After = time.Duration(rapid.IntRange(1, 4).Draw(t, "after")) * minute
	}
	return l
}

// drawWalk draws a sequence of verdict letters (see verdictLetters). Each repeats a few times, as on real queues.
func drawWalk(t *rapid.T, letters string) []rune {
	var out []rune
	for range rapid.IntRange(1, 25).Draw(t, "runs") {
		v := rune(letters[rapid.IntRange(0, len(letters)-1).Draw(t, "verdict")])
		for range rapid.IntRange(1, 5).Draw(t, "length") {
			out = append(out, v)
		}
	}
	return out
}

type firedEdge struct {
	index int
	edge  rule.Edge
	id    string
}

// run returns every edge of a walk, with the id that its intent would have.
func run(l machineSettings, walk []rune) []firedEdge {
	w := newWalk(l)
	var out []firedEdge
	for i, v := range walk {
		if o := w.sample(v); o.edge != "" {
			out = append(out, firedEdge{i, o.edge, intentID(rule.Key{}, w.state.Epoch, w.state.Sequence)})
		}
	}
	return out
}

// Within an epoch, open and clear alternate, starting with open. Intent ids never repeat.
func TestProperty_OpenAndClearAlternate(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		w := newWalk(l)
		open := false
		seen := map[string]bool{}
		for _, v := range drawWalk(t, "TFHUGtf") {
			o := w.sample(v)
			if o.edge != "" {
				id := intentID(rule.Key{}, w.state.Epoch, w.state.Sequence)
				if seen[id] {
					t.Fatalf("the id %s came twice", id)
				}
				seen[id] = true
			}
			switch {
			case o.removed:
				open = false
			case o.edge == rule.EdgeOpen && open, o.edge == rule.EdgeClear && !open, o.edge == rule.EdgeRepeat && !open:
				t.Fatalf("edge %s while open is %v", o.edge, open)
			case o.edge == rule.EdgeOpen:
				open = true
			case o.edge == rule.EdgeClear:
				open = false
			}
			if w.state.Acted != open {
				t.Fatalf("Acted is %v, but by the edges open is %v", w.state.Acted, open)
			}
		}
	})
}

// Unknown samples change no edge, as long as no gap exceeds the allowed length.
func TestProperty_UnknownChangesNothing(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		l.actAgain.After = 0 // After is measured in time, and unknown samples add time
		var with, without []rune
		for _, v := range drawWalk(t, "TFH") {
			for range rapid.IntRange(0, formula.MaxGapIntervals-1).Draw(t, "unknown") {
				with = append(with, 'U')
			}
			with, without = append(with, v), append(without, v)
		}
		a, b := run(l, with), run(l, without)
		if len(a) != len(b) {
			t.Fatalf("%d edges with unknown samples, %d without", len(a), len(b))
		}
		for i := range a {
			if a[i].edge != b[i].edge {
				t.Fatalf("edge %d is %s with unknown samples, %s without", i, a[i].edge, b[i].edge)
			}
		}
	})
}

// With a persistence of N samples, the edge comes exactly at the Nth consecutive true (or false) sample.
func TestProperty_EdgeAtTheNthSample(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		l.actAgain = rule.ActAgain{}
		walk := drawWalk(t, "TFH")
		got := run(l, walk)
		var want []firedEdge
		open := false
		streak := 0
		for i, v := range walk {
			counts := v == 'T' && !open || v == 'F' && open
			if !counts {
				streak = 0
				continue
			}
			streak++
			switch {
			case !open && streak == l.openAfter.Samples:
				want, open, streak = append(want, firedEdge{i, rule.EdgeOpen, ""}), true, 0
			case open && streak == l.clearAfter.Samples:
				want, open, streak = append(want, firedEdge{i, rule.EdgeClear, ""}), false, 0
			}
		}
		same := slices.EqualFunc(got, want, func(a, b firedEdge) bool { return a.index == b.index && a.edge == b.edge })
		if !same {
			t.Fatalf("walk %s: got %v, want %v", string(walk), got, want)
		}
	})
}

func TestProperty_HoldAndUnknownGiveNoEdge(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		w := newWalk(drawSettings(t))
		for _, v := range drawWalk(t, "TFHU") {
			if o := w.sample(v); o.edge != "" && (v == 'H' || v == 'U') {
				t.Fatalf("edge %s at a sample %c", o.edge, v)
			}
		}
	})
}

// After any history, a condition that stays constant wins: Acted and the last edge match it, and flapping ends.
func TestProperty_ConstantConditionSettles(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		l.actAgain = rule.ActAgain{}
		w := newWalk(l)
		last := rule.Edge("")
		feed := func(v rune) {
			if o := w.sample(v); o.edge != "" {
				last = o.edge
			}
		}
		for _, v := range drawWalk(t, "TFHU") {
			feed(v)
		}
		final := rapid.SampledFrom([]rune{'T', 'F'}).Draw(t, "final")
		for range flapWindow + l.openAfter.Samples + l.clearAfter.Samples {
			feed(final)
		}
		if w.state.Acted != (final == 'T') || w.state.isOpen() != (final == 'T') || w.state.Flapping {
			t.Fatalf("after a long run of %c: %+v", final, w.state)
		}
		if final == 'T' && last != rule.EdgeOpen || final == 'F' && last == rule.EdgeOpen {
			t.Fatalf("after a long run of %c the last edge is %q", final, last)
		}
	})
}

// A missing queue never causes an edge, and one sample without it changes nothing. After the item is removed,
// its first edge is open.
func TestProperty_GoneNeverActs(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		w := newWalk(l)
		first := false
		for _, v := range drawWalk(t, "TFHUG") {
			before := w.state
			o := w.sample(v)
			if v == 'G' {
				if o.edge != "" {
					t.Fatalf("edge %s at a missing queue", o.edge)
				}
				after := w.state
				after.Gone = before.Gone
				if !o.removed && after != before {
					t.Fatalf("a missing sample changed %+v to %+v", before, after)
				}
			}
			if first && o.edge != "" && o.edge != rule.EdgeOpen {
				t.Fatalf("the first edge after a removal is %s", o.edge)
			}
			first = o.removed || first && o.edge == ""
		}
	})
}

// No edge fires inside a maintenance window.
func TestProperty_NoActionInsideAWindow(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		word := string(drawWalk(t, "TFHUG"))
		from := rapid.IntRange(0, len(word)).Draw(t, "from")
		to := rapid.IntRange(from, len(word)).Draw(t, "to")
		got := walkEdges(l, word, nil, between(from, to))
		if i := strings.IndexAny(got[from:to], "OCR"); i >= 0 {
			t.Fatalf("%s: %s acts in the window %d to %d", word, got, from, to)
		}
	})
}

// Open and clear also alternate with until. A situation that until has ended does not reopen before its
// formula has been false.
func TestProperty_UntilAlternates(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		l := drawSettings(t)
		l.actAgain = rule.ActAgain{}
		l.maxOpenTime = time.Duration(rapid.IntRange(0, 5).Draw(t, "until")) * minute
		word := string(drawWalk(t, "TFHU"))
		from := rapid.IntRange(0, len(word)).Draw(t, "from")
		got := walkEdges(l, word, between(from, from+rapid.IntRange(0, 6).Draw(t, "stopped")), nil)
		open, ended := false, false
		for i, c := range got {
			ended = ended && word[i] != 'F'
			switch {
			case c == 'O' && (open || ended), (c == 'C' || c == 'E') && !open:
				t.Fatalf("%s: %s at %d", word, got, i)
			case c == 'O':
				open = true
			case c == 'C' || c == 'E':
				open, ended = false, c == 'E' && word[i] != 'F'
			}
		}
	})
}
