package report

import (
	"testing"

	"github.com/situationd/situationd/situations/sample"
)

func TestReport_Waits(t *testing.T) {
	t.Parallel()
	p := hours(1)
	// The row does not change while the message ages, so most samples are skipped.
	waitsFor := func(readers int) func(*sample.Attributes) {
		return func(a *sample.Attributes) {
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
		s.Rules = rulesOf(t, "version: 3\ntimezone: UTC\nsituations:\n  - availability: {queue: Q, by: priority, "+c.keys+"}\n")
		if cells := merge(partOf(t, s, p)).Queues[0].Cells(); cells.Wait+" "+cells.Late != c.want {
			t.Errorf("%s, %d readers: %+v, want %s", c.keys, c.readers, cells, c.want)
		}
	}
}
