package report

import (
	"strings"
	"testing"

	"github.com/situationd/situationd/situations"
)

func TestReport_Waits(t *testing.T) {
	t.Parallel()
	p := hours(1)
	// The row does not change while the message ages, so most samples are skipped.
	waitsFor := func(readers int) func(*situations.Attributes) {
		return func(a *situations.Attributes) {
			if a.CURDEPTH > 0 {
				a.CURDEPTH, a.IPPROCS = 1, readers
			}
		}
	}
	for _, c := range []struct {
		keys    string
		readers int
		want    string
	}{
		{"max_wait: 5m", 0, "20m 15m"},
		{"max_wait: 5m", 1, "20m 15m"},
		{"max_wait: 5m, behind: ignore", 0, "20m 15m"},
		{"max_wait: 5m, behind: ignore", 1, "20m 0s"},
		{`max_wait: 5m, served: "00:25-23:00"`, 0, "20m 5m"},
	} {
		h := host{qmgr: "QM1", queues: oneOutage("QM1", 10, 20), peers: true}
		h.queues["Q"].define = waitsFor(c.readers)
		s := h.record(t, p)
		s.Rules = rulesOf(t, "version: 2\ntimezone: UTC\nsituations:\n  - availability: {queue: Q, by: priority, "+c.keys+"}\n")
		if cells := merge(partOf(t, s, p)).Queues[0].Cells(); cells.Wait+" "+cells.Late != c.want {
			t.Errorf("%s, %d readers: %+v, want %s", c.keys, c.readers, cells, c.want)
		}
	}
}

// The part from an earlier release has no waits. They count as unknown, not as 0.
func TestReport_EarlierRelease(t *testing.T) {
	t.Parallel()
	p := hours(10)
	for outage, want := range map[Span]string{pause(1, 1.5, 3): "60m 30m 1", pause(1, 3, 3): "- - 1"} {
		current, earlier := pausedPart("QM1", p, []Span{pause(1, 2, 3)}), pausedPart("QM2", p, []Span{outage})
		current.Queues[0].Waits, earlier.Queues[0].Waits = &PartWaits{Longest: 3600e3, Late: []Span{pause(1.5, 2, 0)}}, nil
		r := merge(current, earlier)
		if c := r.Queues[0].Cells(); c.Wait+" "+c.Late+" "+c.Outages != want || len(r.Notes) != 1 || !strings.HasPrefix(r.Notes[0], "QM2: an earlier release") {
			t.Errorf("%+v, notes %q; want %s", c, r.Notes, want)
		}
	}
}
