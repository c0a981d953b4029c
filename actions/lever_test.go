package actions

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations"
)

func TestViewCountsGraceFromTheLatestStart(t *testing.T) {
	t.Parallel()
	at := func(s int) time.Time { return time.Date(2026, 11, 30, 10, 0, s, 0, time.UTC) }
	v := sampleView{graceFrom: at(0)}
	step := func(obs *situations.Observation, restarted bool, from time.Time) {
		t.Helper()
		if got := v.addSample(obs); got != restarted || !v.graceFrom.Equal(from) {
			t.Errorf("sample at %s: restarted %v, grace from %s; want %v, %s", obs.At, got, v.graceFrom, restarted, from)
		}
	}
	step(&situations.Observation{At: at(10), Started: at(5), Connected: at(8)}, false, at(8))
	step(&situations.Observation{At: at(11), Err: errCrashed}, false, at(8))
	step(&situations.Observation{At: at(20), Started: at(15), Connected: at(18)}, true, at(18))
	step(&situations.Observation{At: at(30), Started: at(15), Connected: at(29)}, false, at(29))
	// The source's clock is off: counted from the sample.
	step(&situations.Observation{At: at(40), Started: at(59), Connected: at(29)}, true, at(40))
	step(&situations.Observation{At: at(50), Started: at(1), Connected: at(29)}, true, at(50))
	step(&situations.Observation{At: at(60), Started: at(1), Connected: at(29)}, false, at(50))
}
