package situations

import (
	"testing"
	"time"
)

func newQuickRule(t *testing.T, keys string) *evaluatorBench {
	return newEvaluatorBench(t, "version: 3\nsituations:\n  - {name: R, watch: {queue: DCQ1}, sample: 1s, severity: minor, "+keys+"}\n")
}

// sampleFor takes a sample without a reader that lasts for some time, and reports whether a rule alerts after it.
func (b *evaluatorBench) sampleFor(took time.Duration) bool {
	obs := b.observation('T')
	b.at = b.at.Add(took)
	b.evaluator.apply(new(b.evaluate(obs)))
	return len(b.evaluator.alerts()) > 0
}

func TestSlowSamples_StillOpenAFormula(t *testing.T) {
	t.Parallel()
	for keys, lasts := range map[string]time.Duration{
		"formula: IPPROCS == 0":               0,
		"formula: IPPROCS == 0, for: 1m":      time.Minute,
		"formula: CHANGE(CURDEPTH) == 0":      0,
		`formula: 'MAX(IPPROCS, "30s") == 0'`: 30 * time.Second,
	} {
		for took := time.Second; took <= 10*time.Second; took += 1500 * time.Millisecond {
			b := newQuickRule(t, keys)
			for !b.sampleFor(took) && b.at.Sub(benchStart) < 5*time.Minute {
			}
			if got := b.at.Sub(benchStart); got < lasts || got > lasts+3*took {
				t.Errorf("%s, with samples of %v: not open before %v", keys, took, got)
			}
		}
	}
}

func TestSlowSamples_HaveLimits(t *testing.T) {
	t.Parallel()
	b := newQuickRule(t, "formula: IPPROCS == 0")
	for range 5 {
		if b.sampleFor(11*time.Second) || !b.evaluator.samples.tooSlowAt.Equal(b.at) {
			t.Fatal("a sample of 11 s is not too slow")
		}
	}
	b.sampleFor(time.Second)
	b.at = b.at.Add(time.Minute)
	if b.sampleFor(time.Second) {
		t.Error("two samples a minute apart count as consecutive")
	}
}

func TestRealIntervals_ReportOnlyLastingSlowness(t *testing.T) {
	t.Parallel()
	b := newQuickRule(t, "formula: IPPROCS == 0")
	for _, step := range []struct {
		samples    int
		took, want time.Duration
	}{{1, 9 * time.Second, 0}, {3, time.Second, 0}, {7, 4 * time.Second, 4 * time.Second}, {7, time.Second, 0}} {
		for range step.samples {
			b.sampleFor(step.took)
		}
		if got := b.evaluator.realIntervals()["R"]; got != step.want {
			t.Errorf("%d samples of %v give %v, want %v", step.samples, step.took, got, step.want)
		}
	}
}
