package console

import (
	"context"
	"time"

	"github.com/situationd/situationd/situations/sample"
)

const progressInterval = 500 * time.Millisecond

// Progress has the daemon's counters of its work. They are cheap to read, and change whenever the pages would change.
type Progress struct {
	Sampled time.Time
	Failed  uint64 // samples that failed
	Lines   uint64 // lines written to the journal
	Busy    int    // running attempts
}

// Run sends events to open pages and records the history, until ctx ends.
func (c *Console) Run(ctx context.Context) {
	defer c.rounds.Close()
	defer c.broadcaster.closeAll()
	c.loadHistory()
	saver := &historySaver{wholeAt: time.Now()}
	defer c.saveHistory()
	defer saver.whole.Wait()
	defer saver.recent.Wait()
	tick := time.NewTicker(progressInterval)
	defer tick.Stop()
	var last Progress
	for {
		c.saveWhenDue(saver)
		select {
		case <-ctx.Done():
			return
		case sample := <-c.extraSamples:
			c.recordHistory(last, last) // a scheduled sample that is not recorded yet must come first
			recorded, _ := c.history().lastTimes()
			c.history().recordExtraSample(c.source.Active(recorded), sample)
			saver.hasNews = true
			continue
		case <-tick.C:
		}
		progress := c.source.Progress()
		if progress == last {
			continue
		}
		c.recordHistory(last, progress)
		last, saver.hasNews = progress, true
		c.snapshots.invalidate() // the cached snapshot may be older than the change
		if c.broadcaster.listeners() > 0 {
			c.broadcaster.send(c.currentEvent())
		}
	}
}

// maxExtraSamples is how many extra samples may wait while Run saves the history.
const maxExtraSamples = 16

// AddExtraSample adds a sample that the pulse has requested to the charts. A short outage often begins and ends between
// two scheduled samples. It never blocks.
func (c *Console) AddExtraSample(sample *sample.Observation) {
	select {
	case c.extraSamples <- sample:
	default:
	}
}

// recordHistory adds what has changed between two readings of the progress to the history.
func (c *Console) recordHistory(last, now Progress) {
	h := c.history()
	if now.Failed != last.Failed {
		h.interrupt()
	}
	sample := c.source.Sample()
	if sample == nil {
		return
	}
	if recorded, sampled := h.lastTimes(); !sample.At.Equal(sampled) {
		h.recordSample(c.source.Active(recorded), sample)
	}
	h.recordLowerings(c.source.Lowered(), time.Now())
}

// lastTimes returns the times of the last sample of any kind, and of the last sample of all queues.
func (h *History) lastTimes() (recorded, sampled time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.recordedAt, h.Sampled
}
