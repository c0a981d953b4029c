package formula

import (
	"testing"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

func TestChangeOverAPeriod_IsCloseInBoundedMemory(t *testing.T) {
	t.Parallel()
	const period = time.Hour
	call := &HistoryCall{Name: "CHANGE", attr: sample.QueueTable.Lookup("CURDEPTH"), window: period}
	var s Series
	at := time.Unix(0, 0)
	for _, interval := range []time.Duration{10 * time.Minute, 100 * time.Millisecond, 7 * time.Second} { // a reload keeps the series
		for end := at.Add(3 * period); at.Before(end); at = at.Add(interval) {
			s.update(call, int(at.Unix()), at, Step{Interval: max(interval, at.Sub(s.at)), IsScheduled: true}) // the value counts the seconds
			if len(s.buckets) > maxBuckets+2 {
				t.Fatalf("%d buckets at an interval of %v", len(s.buckets), interval)
			}
		}
		if off := time.Duration(s.result)*time.Second - period; s.unknown || off.Abs() > period/maxBuckets+interval {
			t.Errorf("at an interval of %v, the change spans %v s", interval, s.result)
		}
	}
}
