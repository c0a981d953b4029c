package situations

import (
	"slices"
	"time"

	"github.com/situationd/situationd/situations/presence"
	"github.com/situationd/situationd/situations/sample"
)

// testPulseInterval is the time between two pulses of a rule test.
const testPulseInterval = time.Second

// addPulseInterval makes the clock of a test with pulses stop for each of them.
func (t *ruleTest) addPulseInterval() {
	if t.pulse && !slices.Contains(t.intervals, testPulseInterval) {
		t.intervals = append(t.intervals, testPulseInterval)
		slices.Sort(t.intervals)
	}
}

// sendPulse simulates a daemon's pulse, and reports whether the daemon samples now. If so, it marks the rows.
func (w *testCluster) sendPulse(d *testDaemon, obs *sample.Observation) (samples bool) {
	isPulseTime := w.now.Sub(w.test.start)%testPulseInterval == 0
	isWoken := false
	var pulsed []*sample.Row
	for i := range obs.Rows {
		row := &obs.Rows[i]
		maxWait, isPulsed := d.pulsedMaxWait(row)
		if !isPulsed {
			continue
		}
		pulsed = append(pulsed, row)
		if isPulseTime && w.findQueue(d.qmgr, row.Queue).addPulse(row, w.now, maxWait) {
			isWoken = true
		}
	}
	for _, s := range d.evaluator.live {
		isHastened := isWoken && s.Quick && !s.Observe
		s.extra = s.extra || isHastened
		samples = samples || s.evaluatedNow()
	}
	if !samples {
		return false
	}
	for _, row := range pulsed {
		reader := &w.findQueue(d.qmgr, row.Queue).reader
		row.Pulse = sample.PulseMarks(reader.Sample(len(row.Readers) > 0))
	}
	return true
}

// pulsedMaxWait returns the max_wait of the rule for which the daemon sends pulses to a queue.
func (d *testDaemon) pulsedMaxWait(row *sample.Row) (time.Duration, bool) {
	if row.System || row.CanTrigger() {
		return 0, false
	}
	for _, s := range d.evaluator.live {
		acts := s.Quick && !s.Observe
		if acts && s.Watch.Match(row) {
			return s.MaxWait, true
		}
	}
	return 0, false
}

// addPulse records a pulse, and reports whether it wakes the sampler. A reader is exclusive if its queue has NOSHARE.
func (q *testQueue) addPulse(row *sample.Row, at time.Time, maxWait time.Duration) bool {
	env, ok := row.QueueAttrs()
	if !ok || slices.Contains(row.Missing, "IPPROCS") {
		return false
	}
	if q.reader.WantsInput(maxWait) {
		input := presence.Shared
		if env.SHARE == sample.No {
			input = presence.NotShared
		}
		q.reader.SetInput(input)
	}
	return q.reader.Add(presence.Pulse{At: at, Unread: env.IPPROCS == 0, Depth: env.CURDEPTH}, maxWait)
}

// reportedDepth returns the depth that the daemon of another instance reports. Only a test with pulses has one.
func (w *testCluster) reportedDepth(q *testQueue) int {
	depths := q.series["CURDEPTH"]
	if !w.test.pulse || len(depths) == 0 {
		return 0
	}
	return intOrZero(depths[w.column])
}
