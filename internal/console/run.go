package console

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/situationd/situationd/internal/util/atomicfile"
	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/situations"
)

const (
	progressInterval    = 500 * time.Millisecond
	historySaveInterval = 10 * time.Minute
)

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
	var saving filework.Task // it runs in the background, so that a hung disk does not stop the events
	defer c.saveHistory()
	defer saving.Wait()
	tick := time.NewTicker(progressInterval)
	defer tick.Stop()
	savedAt := time.Now()
	var last Progress
	for {
		select {
		case <-ctx.Done():
			return
		case sample := <-c.extraSamples:
			c.recordHistory(last, last) // a scheduled sample that is not recorded yet must come first
			c.history().recordExtraSample(sample)
			continue
		case <-tick.C:
		}
		progress := c.source.Progress()
		if progress == last {
			continue
		}
		c.recordHistory(last, progress)
		last = progress
		c.snapshots.invalidate() // the cached snapshot may be older than the change
		if c.broadcaster.listeners() > 0 {
			c.broadcaster.send(c.currentEvent())
		}
		if time.Since(savedAt) > historySaveInterval {
			saving.Run(c.saveHistory)
			savedAt = time.Now()
		}
	}
}

// maxExtraSamples is how many extra samples may wait while Run saves the history.
const maxExtraSamples = 16

// AddExtraSample adds a sample that the pulse has requested to the charts. A short outage often begins and ends between
// two scheduled samples. It never blocks.
func (c *Console) AddExtraSample(sample *situations.Observation) {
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
	if recorded := h.lastRecordedAt(); !sample.At.Equal(recorded) {
		h.recordSample(c.source.Active(recorded), sample)
	}
	h.recordLowerings(c.source.Lowered(), time.Now())
}

func (h *History) lastRecordedAt() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.recordedAt
}

func (c *Console) loadHistory() {
	if c.file == "" {
		return
	}
	text, err := os.ReadFile(c.file)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	var h *History
	if err == nil {
		h, err = decodeHistory(text)
	}
	if err != nil {
		c.logger.Warn("cannot read the console's history; starting an empty one", "file", c.file, "error", err)
		return
	}
	h.interrupt() // the time in which the daemon was down is a gap
	c.historyPtr.Store(h)
}

func (c *Console) saveHistory() {
	if c.file == "" {
		return
	}
	h := c.history()
	h.compact(time.Now())
	text, err := h.encode()
	if err == nil {
		err = atomicfile.Write(c.file, text, 0o640)
	}
	if err != nil {
		c.logger.Warn("cannot write the console's history", "file", c.file, "error", err)
	}
}
