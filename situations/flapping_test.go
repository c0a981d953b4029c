package situations

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/situationd/situationd/internal/e2e/testseed"
	"github.com/situationd/situationd/situations/rule"
)

func walkThrough(verdicts string) *machineWalk {
	w := newWalk(machineSettings{openAfter: rule.Persistence{Samples: 2}})
	for _, letter := range verdicts {
		w.sample(letter)
	}
	return w
}

func TestFlapping_DelaysALoweringByOneCycle(t *testing.T) {
	t.Parallel()
	for crashes, want := range map[string]int{
		"TTF":                      0,
		strings.Repeat("TTF", 3):   3,
		strings.Repeat("TTF", 30):  3,
		strings.Repeat("TTTFF", 3): 5,
		"TTFTTFTTFFFFFFF":          3,
		"TTFTTFTTTTTTTF":           6, // the longest opening
	} {
		w, delay := walkThrough(crashes+"TT"), 0
		for ; w.state.delaysLowering() && delay < flapWindow; delay++ {
			w.sample('T')
		}
		if delay != want {
			t.Errorf("after %s the lowering waits for %d samples, want %d", crashes, delay, want)
		}
	}
}

// Messages arrive at any time between two polls, and some polls show only as an emptied queue.
func TestFlapping_NeverLowersAReaderThatPolls(t *testing.T) {
	t.Parallel()
	testseed.Check(t, func(t *rapid.T) {
		period := rapid.IntRange(3, 7).Draw(t, "period")
		w := walkThrough("")
		for range 40 {
			waiting := rapid.IntRange(0, period-1).Draw(t, "samples with messages")
			poll := rapid.SampledFrom([]string{"F", "F", "F", "H"}).Draw(t, "poll")
			for _, letter := range strings.Repeat("H", period-1-waiting) + strings.Repeat("T", waiting) + poll {
				w.sample(letter)
				if w.state.Flapping && w.state.isOpen() && !w.state.delaysLowering() {
					t.Fatalf("lowered with the changes %021b", w.state.History)
				}
			}
		}
	})
}
