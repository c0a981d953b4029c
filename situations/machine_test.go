package situations

import (
	"strings"
	"testing"
	"time"

	"github.com/situationd/situationd/situations/formula"
	"github.com/situationd/situationd/situations/rule"
)

// minute is the interval of the machines under test.
const minute = time.Minute

// machineWalk drives one state machine with a sequence of verdicts, one a minute.
type machineWalk struct {
	l     machineSettings
	state State
	at    time.Time
	now   int
}

func newWalk(l machineSettings) *machineWalk {
	l.interval = minute
	l.openAfter.Samples, l.clearAfter.Samples = max(l.openAfter.Samples, 1), max(l.clearAfter.Samples, 1)
	return &machineWalk{l: l, at: time.Unix(1_000_000, 0).UTC()}
}

var verdictLetters = map[rune]formula.Verdict{'T': formula.True, 'F': formula.False, 'H': formula.Hold, 'U': formula.Unknown, 'G': formula.Gone}

// sample feeds one verdict to the machine. A lowercase letter is an extra sample, half a minute later.
func (w *machineWalk) sample(letter rune) stepResult {
	v, scheduled := verdictLetters[letter], true
	if letter >= 'a' {
		v, scheduled = verdictLetters[letter-'a'+'A'], false
		w.at = w.at.Add(minute / 2)
	} else {
		w.now++
		w.at = time.Unix(1_000_000, 0).UTC().Add(time.Duration(w.now) * minute)
	}
	ticks := 0
	if !w.state.LastGood.IsZero() {
		s := rule.Schedule{Every: minute}
		ticks = rule.CountDue(&s, w.state.LastGood, w.at, time.Unix(1_000_000, 0), formula.MaxGapIntervals+1)
	}
	var out stepResult
	w.state, out = nextState(&w.l, w.state, machineInput{verdict: v, at: w.at, scheduled: scheduled, samplesDue: ticks, epoch: int64(w.now + 1)})
	return out
}

func edgeLetter(o stepResult) byte {
	switch {
	case o.removed:
		return 'x'
	case o.edge == rule.EdgeOpen:
		return 'O'
	case o.edge == rule.EdgeClear:
		return 'C'
	case o.edge == rule.EdgeRepeat:
		return 'R'
	}
	return '.'
}

func phaseLetter(p Phase) byte { return "ipor"[p] }

// Each case has one letter per sample in three strings:
//   - verdicts: see verdictLetters; lowercase is an extra sample;
//   - phases: i inactive, p pending, o open, r recovering;
//   - edges: O open, C clear, R repeat, x removed, "." none.
func TestMachine_Walks(t *testing.T) {
	t.Parallel()
	two := rule.Persistence{Samples: 2}
	three := rule.Persistence{Samples: 3}
	cases := []struct {
		name     string
		l        machineSettings
		verdicts string
		phases   string
		edges    string
	}{
		{"an initial false is no edge", machineSettings{}, "FFF", "iii", "..."},
		{"one sample opens and clears", machineSettings{}, "TTFFT", "ooiio", "O.C.O"},
		{"two samples open", machineSettings{openAfter: two}, "TTF", "poi", ".OC"},
		{"false resets the count", machineSettings{openAfter: two}, "TFTFTT", "pipipo", ".....O"},
		{"hold resets the count", machineSettings{openAfter: two}, "THTT", "pipo", "...O"},
		{"hold keeps the item open", machineSettings{}, "THHF", "oooi", "O..C"},
		{"two samples clear", machineSettings{clearAfter: two}, "TFF", "ori", "O.C"},
		{"true while recovering is no second open", machineSettings{clearAfter: two}, "TFTFF", "ororI", "O...C"},
		{"hold while recovering", machineSettings{clearAfter: two}, "TFHFF", "orori", "O...C"},
		{"unknown changes nothing", machineSettings{}, "TUUUUF", "oooooi", "O....C"},
		{"unknown as the first verdict", machineSettings{}, "UUT", "iio", "..O"},
		{"unknown keeps a count", machineSettings{openAfter: three}, "TUTT", "pppo", "...O"},
		{"two unknown samples keep a count", machineSettings{openAfter: two}, "TUUT", "pppo", "...O"},
		{"a long gap resets the count", machineSettings{openAfter: two}, "TUUUTT", "pppppo", ".....O"},
		{"a long gap while recovering", machineSettings{clearAfter: two}, "TFUUUFF", "orrrrri", "O.....C"},
		{"one sample without the queue changes nothing", machineSettings{}, "TGTF", "oooi", "O..C"},
		{"two samples without the queue remove the item without a clear edge", machineSettings{}, "TGGT", "ooio", "O.xO"},
		{"missing samples must be consecutive", machineSettings{}, "TGTGTGG", "oooooOi", "O.....x"},
		{"a pending item is removed", machineSettings{openAfter: two}, "TGGF", "ppii", "..x."},
		{"act again at every sample", machineSettings{actAgain: rule.ActAgain{EverySample: true}}, "TTUTHTF", "ooooooi", "OR.R.RC"},
		{"act again after two minutes", machineSettings{actAgain: rule.ActAgain{After: 2 * minute}}, "TTTTTF", "oooooi", "O.R.RC"},
		{"extra samples do not count", machineSettings{openAfter: two}, "TtttT", "ppppo", "....O"},
		{"an extra sample opens if one sample is enough", machineSettings{}, "Ftt", "ioo", ".O."},
		{"an extra sample resets the count", machineSettings{openAfter: two}, "TfTT", "pipo", "...O"},
		{"an extra sample clears", machineSettings{}, "Tff", "oii", "OC."},
		{"an extra sample does not repeat", machineSettings{actAgain: rule.ActAgain{EverySample: true}}, "TttT", "oooo", "O..R"},
		{"an extra sample does not make a queue gone", machineSettings{}, "TgggT", "ooooo", "O...."},
		{"for ninety seconds", machineSettings{openAfter: rule.Persistence{Duration: 90 * time.Second}}, "TTTF", "ppoi", "..OC"},
		{"time in a gap does not count in full", machineSettings{openAfter: rule.Persistence{Duration: 3 * minute}}, "TUUTTTT", "pppppoo", ".....O."},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newWalk(c.l)
			var phases, edges strings.Builder
			for _, v := range c.verdicts {
				edges.WriteByte(edgeLetter(w.sample(v)))
				phases.WriteByte(phaseLetter(w.state.Phase))
			}
			if phases.String() != strings.ToLower(c.phases) || edges.String() != c.edges {
				t.Errorf("%s: phases %s edges %s, want %s %s", c.verdicts, phases.String(), edges.String(), strings.ToLower(c.phases), c.edges)
			}
		})
	}
}

func TestMachine_Flapping_IsKeptOverSamplesAndEnds(t *testing.T) {
	t.Parallel()
	w := newWalk(machineSettings{})
	for _, v := range "TFTFT" {
		w.sample(v)
	}
	if w.state.Flapping {
		t.Fatal("flapping after five changes, want not flapping")
	}
	w.sample('F')
	if !w.state.Flapping {
		t.Fatal("not flapping after six changes in six samples")
	}
	n := 0
	for ; w.state.Flapping && n < 2*flapWindow; n++ {
		w.sample('F')
	}
	if n >= flapWindow {
		t.Errorf("flapping ended %d quiet samples later, want less than %d", n, flapWindow)
	}
	for range flapWindow {
		w.sample('F')
	}
	if !w.state.isDiscardable() {
		t.Errorf("a quiet item keeps a history: %+v", w.state)
	}
}

// walkEdges feeds one verdict per letter and returns one letter per sample: O open, C clear, R repeat,
// x removed, E cleared by until, s suppressed, "." no edge. For sample i, stopped reports whether the situation
// named by until is open, and held whether a maintenance window is open.
func walkEdges(l machineSettings, word string, stopped, held func(i int) bool) string {
	w := newWalk(l)
	var out strings.Builder
	for i, v := range word {
		w.now++
		w.at = time.Unix(1_000_000, 0).UTC().Add(time.Duration(w.now) * minute)
		ticks := 0
		if !w.state.LastGood.IsZero() {
			ticks = rule.CountDue((&rule.Schedule{Every: minute}), w.state.LastGood, w.at, time.Unix(1_000_000, 0), formula.MaxGapIntervals+1)
		}
		in := machineInput{verdict: verdictLetters[v], at: w.at, scheduled: true, samplesDue: ticks, epoch: int64(i + 1)}
		in.endedByOther, in.inMaintenance = stopped != nil && stopped(i), held != nil && held(i)
		var o stepResult
		w.state, o = nextState(&w.l, w.state, in)
		switch {
		case o.endedByUntil:
			out.WriteByte('E')
		case o.suppressed != "":
			out.WriteByte('s')
		default:
			out.WriteByte(edgeLetter(o))
		}
	}
	return out.String()
}

func between(from, to int) func(int) bool { return func(i int) bool { return i >= from && i < to } }

// A situation that until has ended reopens only after its formula has been false. See walkEdges for the letters.
func TestMachine_Until(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, word, want string
		after            time.Duration
		stopped          func(int) bool
	}{
		{"after", "TTTTTFT", "O..E..O", 3 * minute, nil},
		{"after counts unknown samples but waits for a known one", "TUUUUTT", "O....E.", 3 * minute, nil},
		{"after, in the hysteresis band", "THHHHHF", "O..E...", 3 * minute, nil},
		{"the other situation opens", "TTTTTFT", "O.E...O", 0, between(2, 4)},
		{"the other situation is already open", "TTTTT", "..O..", 0, between(0, 2)},
		{"the other situation opens at the false sample", "TTFTT", "O.CO.", 0, between(2, 3)},
		{"a removed item can open again", "TTTTGGT", "O..E.xO", 3 * minute, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			if got := walkEdges(machineSettings{maxOpenTime: tc.after}, tc.word, tc.stopped, nil); got != tc.want {
				t.Errorf("%s: got %s, want %s", tc.word, got, tc.want)
			}
		})
	}
}

// No edge fires inside a maintenance window. After the window at most one fires, for the net change.
// See walkEdges for the letters.
func TestMachine_Maintenance(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ word, want string }{
		{"FTTTTTT", ".sssO.."}, // becomes true in the window and stays true
		{"FTTFTTT", ".ss.O.."},
		{"FTTFFFF", ".ss...."}, // false again before the window ends
		{"FTTTUUT", ".sss..O"}, // the edge waits for the first known sample after the window
	} {
		if got := walkEdges(machineSettings{}, tc.word, nil, between(1, 4)); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.word, got, tc.want)
		}
	}
	if got := walkEdges(machineSettings{}, "TFFFTF", nil, between(1, 3)); got != "OssCOC" {
		t.Errorf("a clear in the window: %s", got)
	}
	if got := walkEdges(machineSettings{actAgain: rule.ActAgain{EverySample: true}}, "TTTTT", nil, between(1, 3)); got != "OssRR" {
		t.Errorf("repeats in the window: %s", got)
	}
}
